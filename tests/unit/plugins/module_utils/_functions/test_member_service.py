# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""member_service, from its arguments to a member's unit, pod and data."""

import os

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._formats.raft.bootstrap_files import new_wal
from ansible_collections.quorum.etcd.plugins.module_utils._functions import member_service
from ansible_collections.quorum.etcd.plugins.module_utils._functions.member_service import (
    activate_restored,
    enable,
    fence,
    join,
    record_dependents,
    start,
    start_dependents,
    stop,
)
from ansible_collections.quorum.etcd.plugins.module_utils._operations.data.data_dir import FENCE
from ansible_collections.quorum.etcd.plugins.module_utils._operations.host.service import Service
from ansible_collections.quorum.etcd.plugins.module_utils._operations.restore import restore, writer
from ansible_collections.quorum.etcd.plugins.module_utils._operations.service import static_pod
from ansible_collections.quorum.etcd.plugins.module_utils._operations.service.supervisor import SystemdUnit

from tests.integration.modules.driver import call_function
from tests.support.trees import locked, read_tree, write_tree
from tests.unit.plugins.module_utils._module.host_tasks import as_root, fake_function, in_both_modes
from tests.unit.plugins.module_utils._module.systemd import PID, Systemd
from tests.unit.plugins.module_utils._operations.restore.test_replacement import (
    SEPARATE_WAL,
    identity_in,
    over_old_data,
)


@pytest.fixture
def staged(tmp_path, monkeypatch):
    """A restore that is staged beside the data of member 1 of cluster 7."""
    monkeypatch.setattr(writer, "WAL_SEGMENT_BYTES", 4096)
    request = over_old_data(tmp_path, SEPARATE_WAL)
    restore.stage(request)
    return request


class Unit:
    """Records whether the database exists at each stop and start."""

    def __init__(self, layout):
        self.layout = layout
        self.is_running = True
        self.events = []

    def find(self):
        return Service(True, True, "active" if self.is_running else "inactive", int(self.is_running))

    def stop(self, *_limits, **_options):
        self.is_running = False
        self.events.append(("stop", os.path.exists(self.layout.database)))

    def start(self, _seconds):
        self.is_running = True
        self.events.append(("start", os.path.exists(self.layout.database)))


@pytest.fixture
def unit(staged, monkeypatch):
    found = Unit(staged.layout)
    monkeypatch.setattr(member_service, "supervisor_of", lambda *_names: found)
    return found


@pytest.fixture
def systemd(tmp_path, monkeypatch):
    return Systemd(monkeypatch, tmp_path, "kv", "other")


def run(function, **options):
    return call_function(function, service="kv", **options)


def control(layout, function, identity, **options):
    """Calls `join` or `activate_restored` for the member and cluster with these IDs."""
    if function is activate_restored:
        options["marker"] = {"path": f"{layout.data_dir}/unfinished", "content": "marker"}
    return call_function(
        function,
        data_dir=layout.data_dir,
        wal_dir=layout.wal_dir,
        member_id=f"{identity[0]:x}",
        cluster_id=f"{identity[1]:x}",
        **options,
    )


@pytest.mark.parametrize(
    ("function", "options", "was_up", "is_active", "is_enabled"),
    [
        (stop, {}, True, False, True),
        (stop, {"disable": True}, True, False, False),
        (start, {}, False, True, False),
        (enable, {}, False, False, True),
    ],
)
def test_only_the_named_unit_reaches_the_state(tmp_path, monkeypatch, function, options, was_up, is_active, is_enabled):
    before = {"kv", "other"} if was_up else {"other"}
    systemd = Systemd(monkeypatch, tmp_path, *before)
    assert run(function, check_mode=True, **options).changed
    assert systemd.active == systemd.enabled == before

    assert [run(function, **options).changed for _run in range(2)] == [True, False]
    assert ("kv" in systemd.active, "kv" in systemd.enabled) == (is_active, is_enabled)
    assert "other" in systemd.active & systemd.enabled


@in_both_modes
def test_changed_unit_file_is_loaded(systemd, check_mode):
    systemd.needs_reload = True
    assert run(enable, check_mode=check_mode).changed
    assert systemd.reloads == (0 if check_mode else 1)


@pytest.mark.parametrize(("kill", "kills"), [(False, 0), (True, 1)])
def test_member_is_killed_only_on_request(systemd, monkeypatch, kill, kills):
    calls = fake_function(monkeypatch, SystemdUnit, "_kill_when_stopping")
    assert run(stop, kill=kill, wait_timeout=9).changed
    assert (len(calls), systemd.timeouts) == (kills, [9])


def test_stop_fails_while_a_process_uses_the_data(tmp_path, systemd):
    write_tree(tmp_path, {"member/snap/db": b""})
    with locked(tmp_path / "member/snap/db"):
        assert run(stop, data_dir=tmp_path, wait_timeout=0).error == "restart_failed"


@pytest.mark.parametrize(
    ("recording_is_checked", "start_is_checked", "is_started"),
    [(False, False, True), (True, False, False), (False, True, False)],
)
def test_recorded_dependents_are_started_again(systemd, recording_is_checked, start_is_checked, is_started):
    systemd.bound_by["kv"] = "other.service"
    run(record_dependents, check_mode=recording_is_checked)
    systemd.active.remove("other")
    assert run(start_dependents, check_mode=start_is_checked, wait_timeout=9).changed is not recording_is_checked
    assert ("other" in systemd.active) is is_started
    assert systemd.timeouts == ([9] if is_started else [])


def test_static_pod_is_controlled_through_its_manifest(tmp_path, systemd, monkeypatch):
    manifest = tmp_path / "etcd.yaml"
    manifest.write_text("pod")
    monkeypatch.setattr(static_pod, "kubelet_runs", lambda: True)
    monkeypatch.setattr(static_pod.StaticPod, "_pid", lambda _pod: PID if manifest.exists() else 0)
    assert run(stop, manifest=manifest, data_dir=tmp_path).changed
    assert (manifest.exists(), "kv" in systemd.active) == (False, True)
    assert run(start, manifest=manifest, data_dir=tmp_path).changed
    assert read_tree(tmp_path) == {"etcd.yaml": b"pod"}


def test_fence_keeps_a_new_member_from_bootstrapping(tmp_path, monkeypatch):
    owners = as_root(monkeypatch)
    options = {"data_dir": tmp_path / "data", "user": "54321"}
    assert call_function(fence, check_mode=True, **options).changed
    assert os.listdir(tmp_path) == []

    assert call_function(fence, **options).changed
    assert list(read_tree(tmp_path)) == [f"data/member/wal/{FENCE}"]
    assert 54321 in owners.values()


def test_staged_data_is_activated_once_and_marked_as_unfinished(tmp_path, staged):
    assert len(control(staged.layout, activate_restored, staged.member.identity)["kept"]) == 2
    assert identity_in(staged.layout) == staged.member.identity
    assert (tmp_path / "data/unfinished").read_text() == "marker"
    assert not control(staged.layout, activate_restored, staged.member.identity)["changed"]


def test_staged_data_of_another_restore_is_not_activated(staged):
    assert control(staged.layout, activate_restored, (2, 8)).refusal == "path_unusable"
    assert identity_in(staged.layout) == (1, 7)


def test_staged_data_is_not_activated_under_a_running_member(tmp_path, staged):
    before = read_tree(tmp_path)
    with locked(tmp_path / "data/member/snap/db"):
        assert control(staged.layout, activate_restored, staged.member.identity).refusal == "data_in_use"
    assert read_tree(tmp_path) == before


@pytest.mark.parametrize("function", [activate_restored, join])
def test_check_mode_leaves_a_running_member_alone(tmp_path, staged, unit, function):
    before = read_tree(tmp_path)
    with locked(staged.layout.database):
        assert control(staged.layout, function, staged.member.identity, check_mode=True)["changed"]
    assert (read_tree(tmp_path), unit.events) == (before, [])


def test_data_of_a_rejoining_member_is_deleted_while_it_is_stopped(tmp_path, staged, unit):
    write_tree(tmp_path, {"disk/wal/notes": b"", "data/member/snap/lost+found/1": b""})
    control(staged.layout, join, (2, 7))
    assert unit.events == [("stop", True), ("start", False)]
    assert (tmp_path / SEPARATE_WAL / writer.WAL_NAME).read_bytes() == new_wal(2, 7)
    assert set(read_tree(tmp_path)) == {
        f"disk/wal/{writer.WAL_NAME}",
        "disk/wal/notes",
        "data/member/snap/lost+found/1",
    }


def test_member_that_has_joined_keeps_its_data(tmp_path, staged, unit):
    before = read_tree(tmp_path)
    assert not control(staged.layout, join, (1, 7)).changed
    assert not call_function(fence, data_dir=staged.layout.data_dir, wal_dir=staged.layout.wal_dir).changed
    assert (read_tree(tmp_path), unit.events) == (before, [])


def test_stopped_member_that_has_joined_is_only_started(staged, unit):
    unit.is_running = False
    assert control(staged.layout, join, (1, 7)).changed
    assert unit.events == [("start", True)]


def test_manifest_is_restored_even_if_its_pod_has_not_stopped_yet(tmp_path, systemd, monkeypatch):
    write_tree(tmp_path, {".etcd.yaml.stopped": b"pod"})
    monkeypatch.setattr(static_pod.StaticPod, "_pid", lambda _pod: PID)
    assert run(start, manifest=tmp_path / "etcd.yaml", data_dir=tmp_path).changed
    assert read_tree(tmp_path) == {"etcd.yaml": b"pod"}


def test_unknown_unit_is_loaded_before_it_is_enabled(systemd, monkeypatch):
    fake_function(monkeypatch, member_service, "find_service", Service())
    assert (run(enable).changed, systemd.reloads) == (True, 1)


def test_manifest_of_a_crashed_pod_is_removed_by_a_stop(tmp_path, systemd, monkeypatch):
    write_tree(tmp_path, {"etcd.yaml": b"pod"})
    monkeypatch.setattr(static_pod, "kubelet_runs", lambda: True)
    assert run(stop, manifest=tmp_path / "etcd.yaml", data_dir=tmp_path).changed
    assert read_tree(tmp_path) == {".etcd.yaml.stopped": b"pod"}
