# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""client_files on real files, with commands that record their calls."""

from __future__ import annotations

import os
import shutil
import socket
import subprocess
import sys
import time

import pytest
import trustme
from ansible_collections.quorum.etcd.plugins.module_utils._core.config.client_config import PATRONI, ClientConfig
from ansible_collections.quorum.etcd.plugins.module_utils._functions import client_files
from ansible_collections.quorum.etcd.plugins.module_utils._operations.clients import access, delivery, history

from tests.integration.modules.driver import call_function
from tests.support.checkouts import make_checkout, staged_files, track
from tests.unit.plugins.module_utils._module.host_tasks import fake_commands, fake_function

FILES = {"client.env": "one\n", "ca.crt": "bundle\n"}
CHANGED = {**FILES, "client.env": "two\n"}


@pytest.fixture(autouse=True)
def without_systemd(monkeypatch):
    fake_commands(monkeypatch, lambda _command: (127, "", ""))


class Host:
    """The reload succeeds unless the file `broken` exists, and the client is healthy unless `sick` does."""

    def __init__(self, folder):
        self.folder, self.dest = folder, folder / "client"

    @property
    def reload_command(self):
        return ["sh", "-c", 'cd "$0" && test ! -e broken && echo >> reloads', str(self.folder)]

    def call(self, files=FILES, check_mode=False, **options):
        usual = {
            "dest": self.dest,
            "owner": str(os.getuid()),
            "files": files,
            "reload_command": self.reload_command,
            "health_command": ["test", "!", "-e", str(self.folder / "sick")],
            "wait_timeout": 1,
        }
        return call_function(client_files.deliver, check_mode, **{**usual, **options})

    def deliver(self, *arguments, **options):
        run = self.call(*arguments, **options)
        assert run.ok, run
        return run

    def fails(self, *arguments, **options):
        return self.call(*arguments, **options).error

    @property
    def reloads(self):
        log = self.folder / "reloads"
        return len(log.read_text()) if log.exists() else 0


@pytest.fixture
def host(tmp_path):
    return Host(tmp_path)


def test_only_a_change_reloads_the_client(host):
    assert host.deliver(check_mode=True)["changed"]
    assert not host.dest.exists()
    deliveries = [{}, {}, {"files": CHANGED}, {"live_files": ["client.env"]}]
    results = [(host.deliver(**options)["changed"], host.reloads) for options in deliveries]
    assert results == [(True, 1), (False, 1), (True, 2), (True, 2)]
    assert (host.reloads, sorted(path.name for path in host.dest.iterdir())) == (2, ["ca.crt", "client.env"])


def test_a_reload_can_be_forced(host):
    host.deliver()
    assert (host.deliver(force_reload=True)["changed"], host.reloads) == (True, 2)


@pytest.mark.parametrize("family", [socket.AF_INET, socket.AF_INET6])
def test_a_connected_process_has_the_endpoints_of_its_start(host, monkeypatch, family):
    monkeypatch.setattr(history, "DIRECTORY", str(host.folder / "run"))
    wanted = {"type": "generic", "endpoints": [], "seconds": 0.05}
    with socket.create_server(("127.0.0.1", 0)) as server:
        server.settimeout(60)
        port = server.getsockname()[1]
        address, peer = f"127.0.0.1:{port}", ("127.0.0.1" if family == socket.AF_INET else "::ffff:127.0.0.1", port)

        def processes(scheme):
            found = host.deliver({"client.env": f'ETCDCTL_ENDPOINTS="{scheme}://{address}"\n'}, processes=wanted)
            return [(one["pid"], one["endpoints"], one["connected"]) for one in found["processes"]]

        assert processes("http") == []
        script = f"import socket; s = socket.socket({int(family)}); s.connect({peer}); s.recv(1)"
        with subprocess.Popen([sys.executable, "-c", script]) as client, server.accept()[0]:
            # Start times have the resolution of a clock tick.
            time.sleep(0.05)
            assert processes("https") == processes("https") == [(client.pid, [f"http://{address}"], [address])]
            shutil.rmtree(history.DIRECTORY)
            assert processes("https") == [(client.pid, [], [address])]


def test_an_existing_directory_is_left_as_it_is(host):
    host.dest.mkdir(0o750)
    (host.dest / "other").touch()
    result = host.deliver(secrets={"client.key": "PRIVATE"})
    modes = [path.stat().st_mode & 0o777 for path in (host.dest, host.dest / "client.key")]
    assert (modes, (host.dest / "other").exists(), "PRIVATE" in str(result.json)) == ([0o750, 0o600], True, False)


def test_a_diff_shows_neither_a_former_secret_nor_the_rest_of_a_manifest(host):
    host.deliver({}, secrets={"client.env": "PRIVATE"})
    manifest = host.folder / "pod.yaml"
    manifest.write_text("- --token=PRIVATE\n- --etcd-servers=https://old:1\n")
    result = host.deliver(check_mode=True, manifest=str(manifest), flags={"etcd-servers": "https://new:1"})
    assert [word in str(result["diff"]) for word in ("PRIVATE", "https://old:1", "https://new:1")] == [
        False,
        True,
        True,
    ]


@pytest.mark.parametrize("fault", ["broken", "sick"])
def test_a_failed_reload_is_repeated(host, fault):
    host.deliver()
    (host.folder / fault).touch()
    assert host.fails(CHANGED) == host.fails(CHANGED) == "restart_failed"
    assert host.deliver(CHANGED, check_mode=True)["interrupted"]
    (host.folder / fault).unlink()
    before = host.reloads
    results = [(host.deliver(CHANGED)["changed"], host.reloads - before) for _run in range(2)]
    assert results == [(True, 1), (False, 1)]


def test_the_first_files_may_precede_the_client(host):
    (host.folder / "broken").touch()
    (host.folder / "sick").touch()
    assert host.deliver().warnings
    assert not host.deliver()["changed"]


def test_a_running_client_must_survive_its_first_files(host):
    (host.folder / "broken").touch()
    assert host.fails() == "restart_failed"


def test_a_running_client_that_its_first_reload_broke_keeps_failing(host):
    breaks = ["touch", str(host.folder / "sick")]
    assert host.fails(reload_command=breaks) == host.fails(reload_command=breaks) == "restart_failed"


@pytest.mark.parametrize("options", [{"owner": "no-such-user"}, {"dest": "/dev/null/a"}])
def test_bad_input_changes_nothing(host, options):
    assert (host.fails(**options), list(host.folder.iterdir())) == ("preflight_failed", [])


def test_a_pod_that_is_not_installed_yet_is_not_reloaded(host):
    manifest = host.folder / "pod.yaml"
    options = {"manifest": str(manifest), "flags": {"etcd-servers": "https://a:1"}, "reload_command": []}
    assert {"prepared": "The client is reloaded.\n"} not in host.deliver(**options)["diff"]
    manifest.write_text("kind: Pod\n")
    assert host.fails(CHANGED, **options) == "preflight_failed"
    assert (host.dest / "client.env").read_text() == FILES["client.env"]


def test_the_certificate_must_fit_its_key_ca_and_name(host):
    old, new = trustme.CA(), trustme.CA()
    leaf, bundles = old.issue_cert("app", common_name="app"), [ca.cert_pem.bytes().decode() for ca in (old, new)]
    host.deliver({"ca.crt": bundles[0], "client.crt": leaf.cert_chain_pems[0].bytes().decode()})
    leaf.private_key_pem.write_to_path(host.dest / "client.key")

    def inspect(bundle=bundles[0], **wanted):
        required = {"ca": bundles[0], "common_name": "app", "renew_before_days": 1, "accepted_by": [], **wanted}
        result = host.deliver({"ca.crt": bundle}, check_mode=True, certificate=required)
        assert result["can_wait"] == (list(wanted) == ["renew_before_days"])
        return bool(result["due"]), result["loses_trust"]

    assert inspect() == inspect("".join(bundles)) == inspect(common_name=None) == (False, False)
    assert inspect(common_name="", renew_before_days=10**6) == (True, False)
    assert inspect(common_name="") == inspect(ca=bundles[1]) == inspect(renew_before_days=10**6) == (True, False)
    assert inspect(bundles[1]) == (False, True)
    shutil.copy(host.dest / "client.crt", host.dest / "client.key")
    assert inspect() == (True, False)


@pytest.mark.parametrize(("check_mode", "reloads"), [(False, 2), (True, 1)])
def test_a_requested_reload_happens_in_the_next_run(host, check_mode, reloads):
    host.deliver()
    assert call_function(
        client_files.request_reload, check_mode, dest=host.dest, reload_command=host.reload_command
    ).changed
    assert (host.reloads, (host.dest / "client.env").read_text()) == (1, FILES["client.env"])
    host.deliver()
    assert host.reloads == reloads


def test_no_reload_is_requested_for_a_client_without_files(host):
    assert not call_function(client_files.request_reload, dest=host.dest, reload_command=host.reload_command).changed
    assert not host.dest.exists()


def settings_with(host, password):
    return ClientConfig("app", PATRONI, str(host.dest), ("http://127.0.0.1:1",), password).files()


@pytest.mark.parametrize("command", ["reload_command", "health_command"])
@pytest.mark.parametrize(
    "script",
    [
        "cat client.env",
        "cat etcd3.yml",
        "cat client.key",
        "echo $(cat client.key)",
        '. ./client.env; printf %s "$ETCDCTL_PASSWORD"',
        ". ./client.env; printf '%s ' $ETCDCTL_PASSWORD",
        "echo former-sesame",
        # The shown end of the output would begin within the password.
        '. ./client.env; printf "%s%490s" "$ETCDCTL_PASSWORD" .',
    ],
)
def test_a_failed_command_shows_neither_the_password_nor_the_key(host, command, script):
    key = "-----BEGIN PRIVATE KEY-----\nsesameA\nsesameB\n-----END PRIVATE KEY-----\n"
    host.deliver({}, secrets={**settings_with(host, "former-sesame"), "client.key": key})
    failing = ["sh", "-c", f'cd "$0"; {script}; exit 1', str(host.dest)]
    run = host.call({}, secrets=settings_with(host, 'sesame  "$\\ä sesame'), wait_timeout=0.5, **{command: failing})
    assert (run.error, "********" in run.message, "sesame" in str(run.json)) == ("restart_failed", True, False)


def test_the_warning_about_a_first_reload_shows_no_secret(host):
    (host.folder / "sick").touch()
    failing = ["sh", "-c", 'cd "$0"; cat client.key client.env; exit 1', str(host.dest)]
    run = host.deliver({}, secrets={**settings_with(host, "sesame"), "client.key": "sesame2\n"}, reload_command=failing)
    assert ('ETCDCTL_USER="app"' in run.warnings, "sesame" in run.warnings) == (True, False)


def test_the_reload_has_the_wait_timeout(host, monkeypatch):
    commands = fake_function(monkeypatch, delivery, "run_user_command")
    call_function(
        client_files.deliver,
        dest=host.dest,
        owner=str(os.getuid()),
        files=FILES,
        reload_command=["reload"],
        wait_timeout=9,
    )
    assert [(list(command.arguments), command.seconds) for command in commands] == [(["reload"], 9)]


def test_access_is_tested_with_the_login_and_the_prefixes(host, monkeypatch):
    reads = fake_function(monkeypatch, access, "access_problem", "denied")
    wanted = {"endpoints": ["http://127.0.0.1:1"], "prefixes": ["/app/"], "login": "app:4711"}
    assert not call_function(client_files.deliver, dest=host.dest, access=wanted)["access_problem"]
    host.deliver()
    assert (
        call_function(client_files.deliver, dest=host.dest, access=wanted, request_timeout=7)["access_problem"]
        == "denied"
    )
    (read,) = reads
    assert {"endpoints": read.urls, "prefixes": read.prefixes, "login": read.login} == wanted
    assert (read.directory, read.timeout) == (str(host.dest), 7)


def test_the_handshake_is_tested_at_the_given_urls(host, monkeypatch):
    handshakes = fake_function(monkeypatch, client_files, "handshake_problem", "rejected")
    urls = ["https://127.0.0.1:1"]
    result = call_function(client_files.deliver, dest=host.dest, certificate={"accepted_by": urls}, request_timeout=7)
    assert (result["tls_problem"], [(call.urls, call.timeout) for call in handshakes]) == ("rejected", [(urls, 7)])


@pytest.mark.parametrize("fails", [False, True])
def test_the_history_is_saved_before_and_after_the_files_change(host, monkeypatch, fails):
    saved = []
    monkeypatch.setattr(history, "DIRECTORY", str(host.folder / "run"))
    monkeypatch.setattr(history.History, "save", lambda _history: saved.append((host.dest / "client.env").read_text()))
    host.deliver()
    if fails:
        (host.folder / "broken").touch()
    deliver_files = host.fails if fails else host.deliver
    deliver_files(CHANGED, processes={"type": "generic", "endpoints": [], "seconds": 0})
    assert saved == [FILES["client.env"], CHANGED["client.env"]]


def test_git_stages_neither_the_key_nor_the_password(tmp_path):
    host = Host(make_checkout(tmp_path))
    host.deliver({"ca.crt": "bundle"}, secrets={"client.env": "password", "etcd3.yml": "password"}, reload_command=[])
    (host.dest / "client.key").touch()
    assert staged_files(tmp_path) == ["client/.gitignore", "client/ca.crt"]


def test_exceptions_of_the_user_expose_no_password(tmp_path):
    host = Host(make_checkout(tmp_path))
    host.dest.mkdir(exist_ok=True)
    (host.dest / ".gitignore").write_text("*\n!*/\n!*.*\n")
    host.deliver({"ca.crt": "bundle"}, secrets={"client.env": "password"}, reload_command=[])
    assert staged_files(tmp_path) == ["client/.gitignore", "client/ca.crt"]


def test_a_tracked_secret_may_stay_but_is_not_replaced(tmp_path):
    host = Host(make_checkout(tmp_path))
    host.deliver({"ca.crt": "old"}, secrets={"client.key": "old"}, reload_command=[])
    track(tmp_path, "client")
    host.deliver({"ca.crt": "new"}, secrets={"client.key": "old"}, reload_command=[])
    before = {path.name: path.read_text() for path in host.dest.iterdir()}
    host.fails({"ca.crt": "newer"}, secrets={"client.key": "new"})
    assert {path.name: path.read_text() for path in host.dest.iterdir()} == before
