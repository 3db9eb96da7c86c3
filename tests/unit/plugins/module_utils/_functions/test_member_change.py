# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""member_change, from its arguments to a member's files and its unit."""

import json
import os

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._client.errors import EtcdError
from ansible_collections.quorum.etcd.plugins.module_utils._core.deploy.run_lease import take
from ansible_collections.quorum.etcd.plugins.module_utils._formats.raft.bootstrap_files import WAL_NAME, new_wal
from ansible_collections.quorum.etcd.plugins.module_utils._functions import (
    etcd_certificate_check,
    member_change,
    member_preflight,
    served_certificate,
)
from ansible_collections.quorum.etcd.plugins.module_utils._operations.lease import lease_file
from ansible_collections.quorum.etcd.plugins.module_utils._operations.service import activation

from tests.integration.modules.driver import call_function
from tests.support.trees import read_tree, write_tree
from tests.unit.plugins.module_utils._module.host_tasks import OWNER, fake_function, in_both_modes, mode_of
from tests.unit.plugins.module_utils._module.systemd import Systemd
from tests.unit.plugins.module_utils._operations.lease.test_lease_file import ME

OLD = {"etcd.env": b"# old", "ca.crt": b"old"}
NEW = {"etcd.env": b"# new", "ca.crt": b"new"}
LISTEN_URLS = ["http://127.0.0.1:1"]
FAILURE = EtcdError("preflight_failed", "it has failed", next_step="Correct it.")


class Member:
    """A running member of the unit `kv`, whose files in `etc` are OLD."""

    def __init__(self, monkeypatch, root):
        self.root = root
        self.etc = root / "etc"
        self.systemd = Systemd(monkeypatch, root, "kv")
        write_tree(self.etc, OLD)
        (root / "data/member").mkdir(parents=True)

    @property
    def live(self):
        return {name: content for name, content in read_tree(self.etc).items() if not name.startswith(".")}

    def files(self, contents):
        return [{"path": self.etc / name, "content": content.decode(), **OWNER} for name, content in contents.items()]

    def change(self, function, run_id="", wait_timeout=120, **options):
        access = {"record": self.root / "change.json", "service": "kv", "run_id": run_id, "wait_timeout": wait_timeout}
        return call_function(function, change=access, **options)

    def stage(self, contents=NEW, **options):
        paths = {"program": self.etc / "etcd", "settings_file": self.etc / "etcd.env", "data_dir": self.root / "data"}
        return self.change(member_change.stage, **{**paths, "files": self.files(contents), **options})

    def start(self, **options):
        return self.change(member_change.start, listen_urls=LISTEN_URLS, **{"restart": "if_changed", **options})


@pytest.fixture
def member(monkeypatch, tmp_path):
    return Member(monkeypatch, tmp_path)


def test_files_are_staged_started_and_committed(member):
    assert (member.stage().changed, member.live, member.systemd.restarted) == (True, OLD, [])
    assert (member.start().changed, member.live, member.systemd.restarted) == (True, NEW, ["kv"])
    assert (member.root / "change.json").exists()
    assert not member.change(member_change.commit)["pending"]
    assert read_tree(member.etc) == NEW
    assert not member.stage().changed


def test_record_has_the_paths_that_a_rollback_needs(member):
    member.stage()
    record = json.loads((member.root / "change.json").read_text())
    expected = [member.etc / "etcd", member.etc / "etcd.env", member.root / "data"]
    assert [record[name] for name in ("program", "settings_file", "data_dir")] == list(map(str, expected))


def test_secrets_binaries_and_permissions_change_only_at_the_start(member):
    write_tree(member.root, {"unpacked": b"binary"})
    data = member.root / "data"
    data.chmod(0o750)
    member.stage(
        files=[{"path": member.etc / "key", **OWNER}],
        secrets={str(member.etc / "key"): "secret-4711"},
        renames=[{"source": member.root / "unpacked", "path": member.etc / "etcd"}],
        directories=[{"path": data, "mode": "0700", **OWNER}],
    )
    assert (member.live, mode_of(data)) == (OLD, 0o750)
    member.start()
    assert (member.live, mode_of(data)) == ({**OLD, "key": b"secret-4711", "etcd": b"binary"}, 0o700)


@pytest.mark.parametrize("name", ["activate", "start", "commit", "roll_back", "resolve"])
def test_check_mode_changes_nothing(member, name):
    assert member.stage(check_mode=True).changed
    assert read_tree(member.etc) == OLD
    member.stage()
    before = read_tree(member.root)
    options = {
        "start": {"listen_urls": LISTEN_URLS, "restart": "always", "live_files": member.files(NEW)},
        "commit": {"live_files": member.files(NEW)},
        "roll_back": {"cause": "a test"},
    }
    assert member.change(getattr(member_change, name), check_mode=True, **options.get(name, {})).changed
    assert (read_tree(member.root), member.systemd.restarted) == (before, [])


@pytest.mark.parametrize("is_running", [False, True])
def test_check_mode_predicts_the_start_of_a_stopped_member(member, is_running):
    if not is_running:
        member.systemd.active.clear()
    assert member.start(check_mode=True).changed is not is_running
    assert not member.change(member_change.commit, check_mode=True).changed


def test_only_what_differs_from_the_live_files_is_staged(member):
    assert list(member.stage({**OLD, "ca.crt": b"new"})["staged"]) == [str(member.etc / "ca.crt")]
    assert not member.stage(OLD)["pending"]
    assert read_tree(member.etc) == OLD


def test_diff_hides_the_unit_of_another_tool(member):
    write_tree(member.etc, {"kv.service": b"Environment=PRIVATE"})
    diff = str(member.stage({**NEW, "kv.service": b"new"})["diff"])
    assert ("PRIVATE" in diff, "# old" in diff) == (False, True)


def test_failed_preflight_in_check_mode_keeps_the_staged_files(member, monkeypatch):
    preflights = fake_function(monkeypatch, member_preflight, "preflight", FAILURE)
    member.stage()
    before = read_tree(member.root)
    assert not member.stage(preflight={"service": "kv"}, check_mode=True).ok
    assert (read_tree(member.root), preflights[0].staged) == (before, {})


@pytest.mark.parametrize(
    ("options", "contents", "live", "restarted"),
    [
        ({}, NEW, OLD, []),
        ({"restart": "if_changed"}, OLD, OLD, []),
        ({"restart": "if_changed"}, NEW, NEW, ["kv"]),
        ({"restart": "always"}, OLD, OLD, ["kv"]),
    ],
)
def test_running_member_is_restarted_only_on_request(member, options, contents, live, restarted):
    member.stage(contents)
    assert member.change(member_change.start, listen_urls=LISTEN_URLS, **options).changed is bool(restarted)
    assert (member.live, member.systemd.restarted) == (live, restarted)


@pytest.mark.parametrize("function", [member_change.activate, member_change.commit])
def test_only_the_named_files_become_live(member, function):
    member.stage()
    assert member.change(function, only=[member.etc / "ca.crt"]).changed
    assert (member.live, member.systemd.restarted) == ({**OLD, "ca.crt": b"new"}, [])


def test_abandoned_change_leaves_nothing(member):
    member.stage()
    member.change(member_change.activate)
    assert member.change(member_change.resolve).changed
    assert read_tree(member.etc) == OLD


def test_rollback_restarts_the_member_with_its_previous_files(member):
    member.stage()
    member.start()
    result = member.change(member_change.roll_back, cause="the cause", wait_timeout=9)
    assert (result.error, "the cause" in result.message) == ("rolled_back", True)
    assert (read_tree(member.etc), member.systemd.restarted, member.systemd.timeouts[-1]) == (OLD, ["kv", "kv"], 9)


@pytest.mark.parametrize(("port", "code"), [(2380, "rolled_back"), (2381, "rollback_unsafe")])
def test_peer_url_is_rolled_back_only_while_the_cluster_has_the_previous_one(member, monkeypatch, port, code):
    monkeypatch.setattr(activation.Activation, "_verify_settings", lambda _activation: None)
    write_tree(member.etc, {"etcd.env": b"ETCD_INITIAL_ADVERTISE_PEER_URLS=http://127.0.0.1:2380"})
    member.stage({"etcd.env": b"ETCD_INITIAL_ADVERTISE_PEER_URLS=http://127.0.0.1:2381"})
    member.start(peer_urls=[f"http://127.0.0.1:{port}"])
    assert member.change(member_change.roll_back, cause="a test").error == code


def test_start_ends_once_the_member_listens(member, monkeypatch):
    fake_function(monkeypatch, activation, "run_job", activation.NotReady("restart_failed", "it awaits its peers"))
    probes = fake_function(monkeypatch, activation, "_listens", True)
    member.stage()
    assert member.start().changed
    assert [probe.url for probe in probes] == LISTEN_URLS


def test_live_files_are_written_without_a_restart(member):
    assert member.change(member_change.commit, live_files=member.files(NEW)).changed
    assert (read_tree(member.etc), member.systemd.restarted) == (NEW, [])


def test_history_gets_the_cluster_id_of_the_data(member, monkeypatch):
    write_tree(member.root, {f"wal/{WAL_NAME}": new_wal(1, 7), "data/member/snap/db": b"data"})
    path = member.root / "state/history.json"
    directories = {"data_dir": member.root / "data", "wal_dir": member.root / "wal"}
    # The file belongs to root.
    monkeypatch.setattr(os, "chown", lambda *_arguments: None)
    member.change(member_change.commit, history={"path": path, "record": {"replaced_ids": ["6", "7"]}, **directories})
    history = json.loads(path.read_text())
    assert (history["cluster_id"], history["replaced_ids"]) == ("7", ["6"])


@in_both_modes
def test_obsolete_paths_are_deleted_neither_recursively_nor_through_links(tmp_path, member, check_mode):
    write_tree(tmp_path, {"emptied/key": b"", "used/key": b""})
    (tmp_path / "link").symlink_to("used")
    paths = [tmp_path / name for name in ("emptied/key", "emptied", "link/key", "link", "used", "missing")]
    assert member.stage(OLD, obsolete=paths, check_mode=check_mode).changed
    assert (tmp_path / "emptied").exists() is check_mode
    assert (tmp_path / "link/key").exists()


@pytest.mark.parametrize(("run_id", "code", "live"), [(ME.run_id, None, NEW), ("killed", "lease_lost", OLD)])
def test_only_the_holder_of_the_lease_changes_files(member, monkeypatch, run_id, code, live):
    monkeypatch.setattr(lease_file, "DIRECTORY", str(member.root / "leases"))
    lease_file.update_lease(lease_file.DIRECTORY, "kv", lambda found, now: take(found, ME, 60, now))
    member.stage()
    assert (member.start(run_id=run_id).refusal, member.live) == (code, live)


@pytest.mark.parametrize(
    ("contents", "always_test", "code"),
    [(NEW, False, "preflight_failed"), (OLD, False, None), (OLD, True, "preflight_failed")],
)
def test_files_that_fail_the_preflight_do_not_stay_staged(member, monkeypatch, contents, always_test, code):
    fake_function(monkeypatch, member_preflight, "preflight", FAILURE)
    assert member.stage(contents, preflight={"service": "kv"}, always_test=always_test).error == code
    assert read_tree(member.etc) == OLD


def test_checks_get_the_staged_files(member, monkeypatch):
    checks = fake_function(monkeypatch, etcd_certificate_check, "check_files")
    preflights = fake_function(monkeypatch, member_preflight, "preflight", {"warnings": ["a warning"]})
    certificate = {"certificate": "/pki/peer.crt", "key": "/pki/peer.key", "ca_cert": member.etc / "ca.crt"}
    result = member.stage(certificates=[certificate], preflight={"service": "kv"})
    (checked,) = checks[0].certificates
    assert (checked["key"], checked["ca_cert"]) == ("/pki/peer.key", str(member.etc / ".ca.crt.staged"))
    assert (preflights[0].staged, result.warnings) == (result["staged"], "a warning")


def test_change_is_not_committed_after_a_failed_handshake(member, monkeypatch):
    checks = fake_function(monkeypatch, served_certificate, "verify_served_certificates", FAILURE)
    member.stage()
    member.start()
    assert not member.change(member_change.commit, handshakes={"certificates": [], "listen_urls": LISTEN_URLS}).ok
    assert checks[0].listen_urls == LISTEN_URLS
    member.change(member_change.roll_back, cause="a test")
    assert read_tree(member.etc) == OLD
