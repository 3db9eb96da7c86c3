# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which transfers leave the compressed connection. Ansible's own SSH plugin resolves the options."""

from types import SimpleNamespace

import pytest
from ansible.errors import AnsibleConnectionFailure
from ansible.playbook.play_context import PlayContext
from ansible_collections.quorum.etcd.plugins.plugin_utils import _transfer
from ansible_collections.quorum.etcd.plugins.plugin_utils._compat import new_connection
from ansible_collections.quorum.etcd.plugins.plugin_utils._transfer import Transfer, at_link_speed

DEFAULT = "-C -o ControlMaster=auto -o ControlPersist=60s"
UPLOAD = Transfer(_transfer.MIN_PROBED_BYTES, is_upload=True)
FETCH = UPLOAD._replace(is_upload=False)
ARCHIVE = Transfer(_transfer.MIN_COMPRESSED_BYTES, is_upload=True, is_compressed=True)
GIGABIT = 125_000_000
SLOW = GIGABIT / 10


class Link:
    """Runs no command, and advances a clock by the time that it would take."""

    def __init__(self):
        self.now = 0.0
        self.up = GIGABIT
        self.down = GIGABIT
        self.zlib = GIGABIT / 4
        self.delays = []
        self.outcome = 0
        self.probed = []
        self.stopped = []

    def connect(self, plugin="ssh", **variables):
        self.variables = variables
        self.task = SimpleNamespace(delegate_to=None)
        self.connection = new_connection(plugin, PlayContext())
        self.connection.set_options(var_options=variables)
        self.connection.exec_command = self._execute
        self.connection.reset = lambda: self.stopped.append(self.options())

    def options(self):
        return self.connection.get_option("ssh_args"), self.connection.get_option("control_path")

    def transferring(self, transfer):
        return at_link_speed(SimpleNamespace(_connection=self.connection, _task=self.task), self.variables, transfer)

    def compresses(self, transfer):
        with self.transferring(transfer):
            return "-C" in self.options()[0].split()

    def compress(self, text):
        self.now += len(text) / self.zlib

    def _execute(self, command, in_data=b"", sudoable=True):
        assert not sudoable
        self.probed.append(self.options())
        if isinstance(self.outcome, Exception):
            raise self.outcome
        received = 0 if in_data else int(command.split()[2])
        self.now += 0.1 + len(in_data) / self.up + received / self.down
        if self.delays:
            self.now += self.delays.pop(0)
        return self.outcome, b"", b""


@pytest.fixture
def link(monkeypatch):
    link = Link()
    monkeypatch.delenv("ANSIBLE_SSH_ARGS", raising=False)
    monkeypatch.setattr(_transfer, "time", SimpleNamespace(monotonic=lambda: link.now))
    monkeypatch.setattr(_transfer, "zlib", link)
    link.connect()
    return link


@pytest.mark.parametrize("plugin", ["ssh", "ansible.legacy.ssh"])
def test_each_transfer_has_its_own_master_and_stops_only_that(link, plugin):
    link.connect(plugin)
    used = []
    for transfer in (UPLOAD, FETCH):
        with link.transferring(transfer):
            used.append(link.options())
    assert {arguments for arguments, _socket in used} == {DEFAULT[3:] + " -o RequestTTY=no"}
    assert used[0] != used[1]
    assert (link.stopped, set(link.probed), link.options()) == (used, set(used), (DEFAULT, None))


def test_a_failed_transfer_restores_the_connection(link):
    with pytest.raises(AnsibleConnectionFailure), link.transferring(UPLOAD):
        raise AnsibleConnectionFailure("lost")
    assert (len(link.stopped), link.options()) == (1, (DEFAULT, None))


@pytest.mark.parametrize(("direction", "expected"), [("up", [True, False, False]), ("down", [False, True, False])])
def test_only_a_snapshot_in_the_slow_direction_is_compressed(link, direction, expected):
    setattr(link, direction, SLOW)
    assert [link.compresses(transfer) for transfer in (UPLOAD, FETCH, ARCHIVE)] == expected


@pytest.mark.parametrize(("speed", "zlib", "expected"), [(3, 2, False), (3, 4, True), (1, 0.5, True)])
def test_the_link_must_be_faster_than_zlib_and_than_100_megabits(link, speed, zlib, expected):
    link.up = speed * SLOW
    link.zlib = zlib * SLOW
    assert link.compresses(UPLOAD) == expected


@pytest.mark.parametrize(("transfer", "expected"), [(UPLOAD, True), (UPLOAD._replace(size=2**30), False)])
def test_a_larger_upload_tolerates_more_delayed_probes(link, transfer, expected):
    link.delays = [0] * 3 + [0.3] * 4
    assert link.compresses(transfer) == expected


def test_a_very_slow_link_is_measured_once(link):
    link.up = SLOW / 10
    assert (link.compresses(UPLOAD), len(link.probed)) == (True, 4)


@pytest.mark.parametrize("position", range(4))
@pytest.mark.parametrize("speed", [SLOW, GIGABIT])
def test_one_delayed_command_does_not_change_the_choice(link, position, speed):
    link.up = speed
    link.delays = [0] * position + [0.12]
    assert link.compresses(UPLOAD) == (speed == SLOW)


@pytest.mark.parametrize("transfer", [UPLOAD, ARCHIVE])
def test_a_small_file_needs_no_second_login(link, transfer):
    assert (link.compresses(transfer._replace(size=transfer.size - 1)), link.probed) == (True, [])


@pytest.mark.parametrize("transfer", [UPLOAD, ARCHIVE])
@pytest.mark.parametrize("outcome", [127, AnsibleConnectionFailure("refused")])
def test_the_first_connection_is_used_if_the_second_fails(link, transfer, outcome):
    link.outcome = outcome
    assert link.compresses(transfer)


@pytest.mark.parametrize(
    ("name", "value"),
    [
        ("ssh_args", DEFAULT),
        ("control_path", "/sockets/%%C"),
        ("ssh_common_args", "-o ControlPath=/sockets/%C"),
        ("ssh_common_args", "-ocontrolmaster=no"),
        ("ssh_common_args", "-o 'Compression yes'"),
        ("ssh_extra_args", "-S /socket"),
        ("ssh_extra_args", "-tt"),
        ("sftp_extra_args", "-C"),
        ("scp_extra_args", "-O -4C"),
    ],
)
def test_the_choice_of_the_user_stays(link, name, value):
    link.connect(**{f"ansible_{name}": value})
    assert (link.compresses(UPLOAD), link.probed, link.stopped) == (True, [], [])


def test_ssh_args_from_the_environment_stay(link, monkeypatch):
    monkeypatch.setenv("ANSIBLE_SSH_ARGS", DEFAULT)
    link.connect()
    assert link.compresses(UPLOAD)


def test_ssh_args_of_a_delegate_stay(link):
    link.connect(ansible_ssh_args=DEFAULT)
    link.task.delegate_to = "other"
    link.variables = {"ansible_delegated_vars": {"other": link.variables}}
    assert link.compresses(UPLOAD)


@pytest.mark.parametrize("arguments", ["-J jump-C", "-oStrictHostKeyChecking=no", "-o ProxyCommand='ssh -W %h:%p j'"])
def test_other_arguments_do_not_keep_the_compression(link, arguments):
    link.connect(ansible_ssh_common_args=arguments)
    assert not link.compresses(UPLOAD)


def test_another_connection_plugin_is_left_alone(link):
    link.connect("local")
    with link.transferring(UPLOAD):
        assert link.probed == []
