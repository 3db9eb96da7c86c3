# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The options of etcd_restart, and their effect on the cluster and the host."""

import os
from functools import partial

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.state.hosts import DATA, DataDir
from ansible_collections.quorum.etcd.plugins.module_utils._functions import etcd_restart as module
from ansible_collections.quorum.etcd.plugins.module_utils._operations.host import disks
from ansible_collections.quorum.etcd.plugins.module_utils._operations.host.host_files import Access, File
from ansible_collections.quorum.etcd.plugins.module_utils._operations.lease import lease_file
from ansible_collections.quorum.etcd.plugins.module_utils._operations.member import restart
from ansible_collections.quorum.etcd.plugins.module_utils._operations.service import activation, dependents, static_pod
from ansible_collections.quorum.etcd.plugins.module_utils._operations.service.staged_files import open_change

from tests.support.accepted_codes import all_codes_but
from tests.unit.plugins.module_utils._module.host_leases import give_lease
from tests.unit.plugins.module_utils._module.scripted_tasks import about, among_unrelated, cluster_of, run_task
from tests.unit.plugins.module_utils._operations.restore.test_point_in_time import write_member
from tests.unit.plugins.module_utils._operations.scripted_cluster import peer_url

UNTESTED_OPTIONS = {"stall_timeout": "It limits only the waits of a promotion, and a restart promotes no member."}


class Host:
    """A systemd whose units are all active. `restarts` has the unit and the leader at the time of each restart."""

    def __init__(self):
        self.cluster = cluster_of(3)
        self.restarts = []
        self.time_limits = []
        self.on_restart = lambda: None
        # Above the kernel's limit, so no such process exists.
        self.pid = 5_000_000

    def run(self, command):
        if "restart" in command:
            self.time_limits.append(float(command[1]))
            self.restart(command[-1])
        return 0, f"LoadState=loaded\nActiveState=active\nMainPID={self.pid}", ""

    def restart(self, unit):
        self.restarts.append((unit, self.cluster.leader))
        self.pid += 1
        self.on_restart()

    def etcd_restart(self, name="m3", **options):
        return run_task("etcd_restart", self.cluster, name=name, **options)


@pytest.fixture
def host(monkeypatch, tmp_path):
    host = Host()
    monkeypatch.setattr(module, "run_in_task", host.run)
    monkeypatch.setattr(dependents, "DIRECTORY", str(tmp_path / "state"))
    monkeypatch.setattr(lease_file, "DIRECTORY", str(tmp_path / "leases"))
    # The thread that advances the log would open real connections.
    monkeypatch.setattr(restart, "_ADVANCE_SECONDS", 3600)
    return host


@pytest.mark.option("name", "service")
@pytest.mark.parametrize(
    ("options", "restarts"),
    [({}, [("etcd", 1)]), ({"service": "orders"}, [("orders", 1)]), ({"name": "m1"}, [("etcd", 2)])],
    ids=str,
)
def test_unit_is_restarted_after_its_member_has_given_up_leadership(host, options, restarts):
    run = host.etcd_restart(**options)
    assert (run.changed, run["version"]) == (True, host.cluster.version)
    assert (host.restarts, host.cluster.voters) == (restarts, [1, 2, 3])


@pytest.mark.option("data_dir")
@pytest.mark.parametrize(("name", "code", "restarts"), [("m2", None, [("etcd", 1)]), ("m3", "ambiguous_identity", [])])
def test_data_directory_must_belong_to_the_member(host, monkeypatch, tmp_path, name, code, restarts):
    monkeypatch.setattr(
        module, "inspect_data_dir", lambda path, *_wal: DataDir(DATA, member_id=2 * (path == str(tmp_path)))
    )
    assert host.etcd_restart(name, data_dir=str(tmp_path)).refusal == code
    assert host.restarts == restarts


@pytest.mark.option("service")
@pytest.mark.parametrize(
    ("name", "code", "restarts"), [("m2", None, [("orders", 1)]), ("m3", "ambiguous_identity", [])]
)
def test_unit_must_run_the_member(host, monkeypatch, name, code, restarts):
    monkeypatch.setattr(module, "running_directories", lambda _run, unit: {"orders": ("/data", "/wal")}[unit])
    monkeypatch.setattr(
        module, "inspect_data_dir", lambda *paths: {("/data", "/wal"): DataDir(DATA, member_id=2)}[paths]
    )
    assert host.etcd_restart(name, service="orders").refusal == code
    assert host.restarts == restarts


@pytest.mark.option("accept", "check_mode")
@pytest.mark.parametrize("check_mode", [False, True])
@pytest.mark.parametrize(("error", "code"), [("EROFS", "disk_read_only"), ("EIO", "disk_error")])
def test_member_with_a_failed_disk_is_restarted_only_with_its_own_code(
    host, monkeypatch, tmp_path, error, code, check_mode
):
    write_member(tmp_path / "member")
    monkeypatch.setattr(module, "running_directories", lambda _run, _unit: (str(tmp_path), ""))
    monkeypatch.setattr(disks, "write_error", lambda _directory: error)
    assert host.etcd_restart("m1", accept=all_codes_but(code), check_mode=check_mode).refusal == code
    assert (host.restarts, host.cluster.leader) == ([], 1)
    assert host.etcd_restart("m1", accept=among_unrelated(code), check_mode=check_mode).changed


def test_snapshot_gap_that_opens_during_the_wait_prevents_the_restart(host, monkeypatch, tmp_path):
    write_member(tmp_path / "member")
    monkeypatch.setattr(module, "running_directories", lambda _run, _unit: (str(tmp_path), ""))
    # The real write would race with the simulated clock.
    monkeypatch.setattr(disks, "write_error", lambda _directory: None)
    monkeypatch.setattr(restart, "find_gap", lambda *_paths: "" if host.cluster.leader == 1 else "a gap")
    run = host.etcd_restart("m1")
    assert (run.refusal, host.restarts) == ("would_not_start", []), run


@pytest.mark.option("manifest", "data_dir")
def test_static_pod_is_restarted_instead_of_the_unit(host, monkeypatch, tmp_path):
    first_pid = host.pid
    monkeypatch.setattr(static_pod, "kubelet_runs", lambda: True)
    monkeypatch.setattr(static_pod, "database_holder", lambda data_dir: {str(tmp_path): host.pid}[data_dir])
    monkeypatch.setattr(os, "kill", lambda pid, _signal: host.restart(pid))
    assert host.etcd_restart(manifest=str(tmp_path / "etcd.yaml"), data_dir=str(tmp_path)).changed
    assert host.restarts == [(first_pid, 1)]


@pytest.mark.option("accept")
def test_one_of_two_voters_is_restarted_only_with_its_own_code(host):
    host.cluster = cluster_of(2)
    assert host.etcd_restart("m2", accept=all_codes_but("would_lose_quorum")).refusal == "would_lose_quorum"
    assert host.restarts == []
    assert host.etcd_restart("m2", accept=among_unrelated("would_lose_quorum")).changed
    assert host.restarts == [("etcd", 1)]


@pytest.mark.option("wait_timeout")
def test_wait_timeout_limits_the_wait_for_the_other_members(host):
    host.cluster = cluster_of(4, stopped={4})
    assert host.etcd_restart(wait_timeout=7, stall_timeout=3).refusal == "would_lose_quorum"
    assert (host.restarts, host.cluster.clock.elapsed) == ([], about(7))


@pytest.mark.option("wait_timeout", "wait_for_return")
@pytest.mark.parametrize(
    ("options", "code", "seconds"), [({}, "cluster_unsettled", 7), ({"wait_for_return": False}, None, 0)]
)
def test_return_of_the_member_is_awaited_by_default(host, options, code, seconds):
    host.on_restart = partial(host.cluster.stopped.add, 3)
    run = host.etcd_restart(wait_timeout=7, stall_timeout=3, **options)
    assert (run.refusal, run["changed"]) == (code, True)
    assert (host.time_limits, host.cluster.clock.elapsed) == ([7], about(seconds))


@pytest.mark.option("wait_timeout")
def test_wait_timeout_limits_the_wait_for_a_single_member(host):
    host.cluster = cluster_of(1)
    host.on_restart = partial(host.cluster.stopped.add, 1)
    assert host.etcd_restart("m1", wait_timeout=7, stall_timeout=3).error == "connection_refused"
    assert host.cluster.clock.elapsed == about(7)


@pytest.mark.option("run_id")
@pytest.mark.parametrize(
    ("run_id", "code", "restarts"), [("mine", None, 1), ("other", "lease_lost", 0), (None, None, 1)]
)
def test_run_must_still_hold_the_host_lease(host, run_id, code, restarts):
    give_lease(lease_file.DIRECTORY, "orders", "mine")
    run = host.etcd_restart(service="orders", run_id=run_id)
    assert (run.refusal, run["changed"], len(host.restarts)) == (code, restarts > 0, restarts)


@pytest.fixture
def settings(tmp_path):
    """A settings file that contains `old`, with a staged change to `new` in change.json."""
    path = tmp_path / "etcd.env"
    path.write_text("old")
    (tmp_path / "data" / "member").mkdir(parents=True)
    with open_change(str(tmp_path / "change.json"), "etcd", 0) as change:
        change.data_dir = str(tmp_path / "data")
        change.settings_file = str(path)
        change.stage([], [File(str(path), b"new", Access(str(os.getuid()), str(os.getgid()), 0o644))], [])
    return path


@pytest.mark.option("change_record", "wait_for_return")
@pytest.mark.parametrize(("wait_for_return", "is_pending"), [(True, False), (False, True)])
def test_member_starts_with_the_staged_files(host, settings, wait_for_return, is_pending):
    record = settings.with_name("change.json")
    started_with = []
    host.on_restart = lambda: started_with.append(settings.read_text())
    assert host.etcd_restart(change_record=str(record), wait_for_return=wait_for_return).changed
    assert (started_with, settings.read_text(), record.exists()) == (["new"], "new", is_pending)


@pytest.mark.option("change_record")
def test_files_are_rolled_back_if_the_member_does_not_return(host, settings):
    def start():
        host.cluster.stopped = {3} if settings.read_text() == "new" else set()

    host.on_restart = start
    run = host.etcd_restart(change_record=str(settings.with_name("change.json")), wait_timeout=1)
    assert (run.error, settings.read_text(), host.cluster.stopped) == ("rolled_back", "old", set())


@pytest.mark.parametrize(
    ("fault", "refusal", "error", "content"),
    [
        ({"stopped": {3}}, None, "rollback_failed", "old"),
        ({"raft_indexes": {1: 90_000, 2: 90_000}}, "cluster_unsettled", None, "new"),
    ],
    ids=["down", "lagging"],
)
def test_rollback_is_verified_and_spares_a_member_that_only_lags(host, settings, fault, refusal, error, content):
    host.on_restart = partial(vars(host.cluster).update, fault)
    run = host.etcd_restart(change_record=str(settings.with_name("change.json")), wait_timeout=1)
    assert (run.refusal, run.error, settings.read_text()) == (refusal, error, content)


def test_new_peer_url_is_rolled_back_while_the_old_one_is_registered(host, settings, monkeypatch):
    urls = {"old": peer_url(3), "new": peer_url(9)}
    variable = "ETCD_INITIAL_ADVERTISE_PEER_URLS"
    monkeypatch.setattr(activation, "read_environment_file", lambda _path: {variable: urls[settings.read_text()]})
    monkeypatch.setattr(activation, "_listens", lambda _url: False)
    run = host.etcd_restart(change_record=str(settings.with_name("change.json")))
    assert (run.error, settings.read_text()) == ("rolled_back", "old")


def test_files_are_rolled_back_if_the_process_runs_with_other_settings(host, settings, monkeypatch):
    monkeypatch.setattr(activation, "read_environment_file", lambda _path: {"ETCD_SNAPSHOT_COUNT": "100"})
    monkeypatch.setattr(activation, "command_line", lambda _pid: ["etcd", "--snapshot-count=5"])
    monkeypatch.setattr(activation, "environment", lambda _pid: {})
    run = host.etcd_restart(change_record=str(settings.with_name("change.json")))
    assert (run.error, settings.read_text(), len(host.restarts)) == ("rolled_back", "old", 2)


@pytest.mark.option("wait_for_return", "check_mode")
@pytest.mark.parametrize(
    ("options", "starts"), [({}, [("etcd", 7)]), ({"wait_for_return": False}, []), ({"check_mode": True}, [])], ids=str
)
def test_dependent_units_are_started_once_the_member_has_returned(host, monkeypatch, options, starts):
    started = []
    monkeypatch.setattr(module, "start_dependents", lambda _run, unit, seconds: started.append((unit, seconds)))
    assert host.etcd_restart(wait_timeout=7, **options).changed
    assert started == starts


@pytest.mark.option("check_mode")
def test_check_mode_changes_neither_the_cluster_nor_the_host(host, settings):
    run = host.etcd_restart("m1", check_mode=True, change_record=str(settings.with_name("change.json")))
    assert (run.changed, run.planned, run.done) == (True, ["move_leader", "restart"], [])
    assert (host.restarts, settings.read_text(), host.cluster.request_urls) == ([], "old", [])
    assert settings.with_name("change.json").exists()
