# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A change that is killed at any file operation ends with one complete set of files, and a running member."""

from __future__ import annotations

import contextlib
import itertools
import json
import os

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._client.errors import EtcdError
from ansible_collections.quorum.etcd.plugins.module_utils._operations.cluster.exceptions import Refused
from ansible_collections.quorum.etcd.plugins.module_utils._operations.host.host_files import (
    Access,
    Directory,
    File,
    HostFileProblem,
)
from ansible_collections.quorum.etcd.plugins.module_utils._operations.service.activation import IF_CHANGED, Activation
from ansible_collections.quorum.etcd.plugins.module_utils._operations.service.staged_files import open_change

OLD = {"etcd.env": "old", "etcd.service": "old"}
GOOD = {"etcd.env": "new", "etcd.service": "new", "ca.crt": "new"}
BAD = {**GOOD, "etcd.service": "bad"}
SLOW = {**GOOD, "etcd.service": "slow"}
COPY = "etcd.service.replaced"
OWNER = (str(os.getuid()), str(os.getgid()))


class Killed(BaseException):
    pass


class Host:
    """Real files, and a systemd that starts etcd unless its unit is `bad` or `slow`."""

    def __init__(self, root):
        self.config, self.data = root / "etc", root / "data"
        self.config.mkdir(parents=True)
        (self.data / "member").mkdir(parents=True)
        self.data.chmod(0o750)
        for name, text in OLD.items():
            (self.config / name).write_text(text)
        # Above the kernel's limit, so no such process exists.
        self.pid, self.state, self.runs = 5_000_000, "active", OLD

    @property
    def files(self):
        return {
            path.name: path.read_text() for path in self.config.iterdir() if path.name not in ("change.json.new", COPY)
        }

    def run(self, command):
        if "restart" in command or ("start" in command and self.state == "failed"):
            self.pid += 1
            self.runs = {name: text for name, text in self.files.items() if name in GOOD}
            self.state = {"bad": "failed", "slow": "activating"}.get(self.runs["etcd.service"], "active")
        code = {"active": 0, "failed": 1, "activating": 124}[self.state] if command[0] == "timeout" else 0
        return code, f"LoadState=loaded\nActiveState={self.state}\nMainPID={self.pid}", ""

    def open(self):
        return open_change(str(self.config / "change.json"), "etcd", 0)

    def stage(self, files):
        with self.open() as change:
            change.settings_file, change.data_dir = str(self.config / "etcd.env"), str(self.data)
            wanted = [
                File(str(self.config / name), text.encode(), Access(*OWNER, 0o644)) for name, text in files.items()
            ]
            change.stage([Directory(str(self.data), Access(*OWNER, 0o700))], wanted, [])

    def apply(self, files):
        """Returns the code of the failure, if any."""
        self.stage(files)
        with self.open() as change:
            activation = Activation(self.run, change, 0)
            try:
                activation.start(IF_CHANGED, [], [])
                activation.commit(None)
            except EtcdError as error:
                return error.code
        return None

    def resolve(self):
        with self.open() as change, contextlib.suppress(EtcdError):
            Activation(self.run, change, 0).resolve()


def kill_at(step, patch, host):
    calls = itertools.count()

    def killing(function):
        def call(*arguments, **options):
            if next(calls) >= step:
                raise Killed
            return function(*arguments, **options)

        return call

    for owner, name in ((os, "rename"), (os, "link"), (os, "unlink"), (os, "chmod"), (host, "run")):
        patch.setattr(owner, name, killing(getattr(owner, name)))


@pytest.mark.parametrize(("files", "code", "end"), [(GOOD, None, GOOD), (BAD, "rolled_back", OLD)])
def test_a_kill_at_any_step_is_resolved(tmp_path, monkeypatch, files, code, end):
    for step in itertools.count():
        host = Host(tmp_path / str(step))
        with monkeypatch.context() as patch, contextlib.suppress(Killed):
            kill_at(step, patch, host)
            assert (host.apply(files), host.files) == (code, end)
            break
        host.resolve()
        assert host.files in (OLD, end), step
        assert [path.read_text() for path in host.config.glob(COPY)] == ([] if host.files == OLD else ["old"]), step
        assert (host.state, host.runs) == ("active", host.files), step
        assert host.data.stat().st_mode & 0o777 == (0o750 if host.files == OLD else 0o700), step
    assert step > 20


def test_the_last_working_files_survive_a_start_that_never_finished(tmp_path):
    host = Host(tmp_path)
    assert host.apply(SLOW) == "restart_failed"
    host.resolve()
    assert host.runs == SLOW
    assert (host.apply(BAD), host.files) == ("rolled_back", OLD)


def test_previous_files_that_do_not_work_either_are_reported(tmp_path):
    host = Host(tmp_path)
    (host.config / "etcd.service").write_text("bad")
    assert host.apply(BAD) == "rollback_failed"


def test_a_changed_peer_url_is_not_rolled_back_blindly(tmp_path):
    host = Host(tmp_path)
    (host.config / "etcd.env").write_text("ETCD_INITIAL_ADVERTISE_PEER_URLS=http://127.0.0.1:1")
    moved = {**BAD, "etcd.env": "ETCD_INITIAL_ADVERTISE_PEER_URLS=http://127.0.0.1:2"}
    assert (host.apply(moved), host.files) == ("rollback_unsafe", moved)


def test_uncommitted_files_are_restored_without_a_restart(tmp_path):
    host = Host(tmp_path)
    pid = host.pid
    host.stage(GOOD)
    with host.open() as change:
        change.activate([str(host.config / "ca.crt")])
    assert (host.files["ca.crt"], host.files["etcd.env"]) == ("new", "old")
    host.resolve()
    assert (host.files, host.pid) == (OLD, pid)


def test_two_tasks_do_not_work_on_one_change(tmp_path):
    host = Host(tmp_path)
    with host.open(), pytest.raises(HostFileProblem):
        host.stage(GOOD)


@pytest.mark.parametrize(("version", "code"), [(1, "record_unreadable"), (2, "format_too_new")])
def test_a_record_that_cannot_be_read_is_refused(tmp_path, version, code):
    host = Host(tmp_path)
    (host.config / "change.json").write_text(json.dumps({"format_version": version}))
    with pytest.raises(Refused) as raised:
        host.resolve()
    assert raised.value.refusal.code == code


def test_a_record_of_version_1_opens(pytestconfig):
    sample = pytestconfig.rootpath / "tests/unit/stored_formats/fixtures/change/change.json"
    with open_change(str(sample), "etcd", 0) as change:
        assert (change.phase, change.previous.replaced) == ("starting", ["/etc/etcd/etcd.env"])
