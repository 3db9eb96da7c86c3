# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Disks and units that keep a member from starting."""

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.diagnosis.disks import disk_findings
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.existing.startable import check_masked_takeover
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.run.cluster_checks import (
    check_plan_scope,
    cluster_preflight,
)
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.run.host_prerequisites import host_preflight

from tests.support.accepted_codes import all_codes_but

from ..runs import Run, member, move

MB = 1_000_000
DISK = {
    "path": "/data",
    "size": 999 * MB,
    "free": 500 * MB,
    "free_inodes": None,
    "read_only": False,
    "write_error": None,
    "database_size": 20 * MB,
    "leftovers": {},
    "wal_spare": 64 * MB,
}
BROKEN = {**DISK, "write_error": "EIO"}


@pytest.mark.parametrize(
    ("disk", "running", "code"),
    [
        ({}, True, ""),
        ({"size": None, "free": None}, True, ""),
        ({"free": 8 * MB}, True, "disk_full"),
        ({"free": 30 * MB}, True, "disk_low"),
        ({"free": 30 * MB, "wal_spare": 0}, True, "disk_full"),
        ({"free": 30 * MB, "wal_spare": None}, True, ""),
        ({"free": 70 * MB}, True, "disk_low"),
        ({"free": 70 * MB, "database_size": None}, True, ""),
        ({"free": 0, "leftovers": {"db.tmp.1": 99 * MB}}, True, "disk_full"),
        ({"free": 0, "leftovers": {"db.tmp.1": 99 * MB}}, False, ""),
        ({"free_inodes": 0}, True, "disk_full"),
        ({"free_inodes": 50}, True, "disk_low"),
        ({"read_only": True, "free": 0}, False, "disk_read_only"),
        ({"write_error": "EIO", "free": 0}, True, "disk_error"),
        ({"write_error": "ETIMEDOUT"}, True, "disk_error"),
        ({"write_error": "ESTALE", "size": None, "free": None}, False, "disk_error"),
        ({"write_error": "ENOSPC", "free": 0}, True, "disk_full"),
        ({"write_error": "ENOSPC", "free_inodes": 0}, True, "disk_full"),
        ({"write_error": "ENOSPC", "free": 0, "leftovers": {"db.tmp.1": 99 * MB}}, False, ""),
        ({"write_error": "ENOSPC"}, True, "disk_full"),
        ({"write_error": "EDQUOT", "free": None}, True, "disk_full"),
        ({"write_error": "EACCES"}, True, "writes_unverified"),
        ({"write_error": "EPERM", "free": 0}, True, "disk_full"),
    ],
)
def test_findings(disk, running, code):
    found = disk_findings("n1", {"disks": [{**DISK, **disk}], "host": {"running": running}})
    assert [one.code for one in found] == code.split()


@pytest.mark.parametrize("kind", ["restart", "upgrade", "downgrade"])
@pytest.mark.parametrize(
    ("stopped", "free", "accept", "codes"),
    [("n2", 0, [], ["disk_full"]), ("n1", 0, [], []), ("n2", 30 * MB, [], []), ("n2", 0, ["disk_full"], [])],
)
def test_only_stopping_a_member_with_a_full_disk_is_refused(kind, stopped, free, accept, codes):
    run = Run(accept=accept)
    run.plan[kind] = [stopped]
    run.observed("h2")["disks"] = [{**DISK, "free": free}]
    assert [one.code for one in check_plan_scope(run.context())] == codes


@pytest.mark.parametrize("code", ["disk_full", "disk_read_only", "disk_error"])
def test_each_disk_problem_needs_its_own_consent(code):
    run = Run(accept=all_codes_but(code))
    run.plan["restart"] = ["n1", "n2", "n3"]
    run.observed("h3")["disks"] = [BROKEN]
    run.observed("h1")["disks"] = [{**DISK, "free": 0}]
    run.observed("h2")["disks"] = [{**DISK, "read_only": True}]
    assert [refusal.code for refusal in check_plan_scope(run.context())] == [code]


def scope_codes(run):
    return [refusal.code for refusal in check_plan_scope(run.context())]


@pytest.mark.parametrize("kind", ["restart", "upgrade", "downgrade", "start"])
@pytest.mark.parametrize(
    ("stopped", "is_running", "codes"), [("n2", True, ["would_not_start"]), ("n1", True, []), ("n2", False, [])]
)
def test_a_member_with_a_snapshot_gap_is_not_stopped(kind, stopped, is_running, codes):
    run = Run()
    run.plan[kind] = [stopped]
    run.host("h2")["running"] = is_running
    run.host("h2")["data_dir"]["snapshot_gap"] = "a gap"
    assert scope_codes(run) == codes


@pytest.mark.parametrize("action", ["wipe", "restore"])
def test_data_with_a_snapshot_gap_can_be_replaced(action):
    run = Run()
    run.moves(move(action, 2))
    run.host("h2")["data_dir"]["snapshot_gap"] = "a gap"
    assert scope_codes(run) == []


@pytest.mark.parametrize("action", ["wipe", "restore"])
@pytest.mark.parametrize(("disk", "codes"), [(BROKEN, ["disk_error"]), ({**DISK, "free": 0}, [])])
def test_new_data_needs_a_disk_that_works_but_may_be_full(action, disk, codes):
    run = Run()
    run.moves(move(action, 2))
    run.host("h2")["running"] = False
    run.observed("h2")["disks"] = [disk]
    assert scope_codes(run) == codes


@pytest.mark.parametrize(("is_running", "codes"), [(True, ["disk_error"]), (False, [])])
def test_a_start_is_refused_only_if_it_may_restart_the_member(is_running, codes):
    run = Run()
    run.plan["start"] = ["n2"]
    run.host("h2")["running"] = is_running
    run.observed("h2")["disks"] = [BROKEN]
    assert scope_codes(run) == codes


@pytest.mark.parametrize("is_limited", [False, True])
@pytest.mark.parametrize(
    ("members", "accept", "codes"),
    [
        ([member(1), member(2), member(3)], [], ["disk_error"]),
        ([member(1), member(2), member(3)], ["disk_error"], []),
        ([member(1), member(2), member(3), member(4)], [], ["disk_error"]),
        ([member(1), member(2), member(3), member(4), member(5)], [], []),
        ([member(1), member(2), member(3), member(4), member(5, healthy=False)], [], ["disk_error"]),
        ([member(1), member(2, is_learner=True), member(3), member(4)], [], []),
        # The quorum checks have already counted it out.
        ([member(1), member(2, healthy=False), member(3)], [], []),
    ],
)
def test_no_member_stops_while_the_quorum_would_need_a_failed_disk(is_limited, members, accept, codes):
    run = Run(accept=accept)
    run.plan.update(restart=["n1"], members=members)
    run.observed("h2")["disks"] = [BROKEN]
    if is_limited:
        run.limit("h1")
    assert scope_codes(run) == codes


@pytest.mark.parametrize(("removed", "codes"), [(1, ["disk_error"]), (2, [])])
def test_only_the_member_with_the_failed_disk_can_be_removed(removed, codes):
    run = Run()
    run.moves(move("remove", removed))
    run.observed("h2")["disks"] = [BROKEN]
    assert scope_codes(run) == codes


@pytest.mark.parametrize(
    ("state", "disk", "codes"), [("unreadable", BROKEN, ["disk_error"]), ("unreadable", DISK, []), ("data", BROKEN, [])]
)
def test_data_on_a_failed_disk_is_not_taken_for_stale_data(state, disk, codes):
    run = Run()
    run.host("h2")["data_dir"]["state"] = state
    run.observed("h2")["disks"] = [disk]
    assert [refusal.code for refusal in cluster_preflight(run.context())] == codes


@pytest.mark.parametrize(
    ("entry_point", "members", "unfinished", "codes"),
    [
        ("main", [], False, ["unit_masked"]),
        ("main", [], True, []),
        ("restart", ["n2"], False, ["unit_masked"]),
        ("restart", ["n1"], False, []),
    ],
)
def test_a_mask_is_refused_unless_it_is_the_roles_or_the_member_is_not_selected(
    entry_point, members, unfinished, codes
):
    run = Run(entry_point, members=members)
    run.observed("h2")["service"]["masked"] = True
    run.host("h2")["past"]["unfinished"] = unfinished
    assert [one.code for one in cluster_preflight(run.context())] == codes


@pytest.mark.parametrize(("entry_point", "problems"), [("main", 0), ("restart", 1)])
def test_a_running_member_without_a_unit_file_needs_a_deployment(entry_point, problems):
    run = Run(entry_point)
    run.observed()["service"]["known"] = False
    assert len(list(host_preflight(run.context()))) == problems


@pytest.mark.parametrize(
    ("entry_point", "masked", "is_refused"),
    [("adopt", "etcd", True), ("adopt", "kv", False), ("status", "etcd", False)],
)
def test_a_masked_unit_is_not_taken_over(entry_point, masked, is_refused):
    assert bool(check_masked_takeover(Run(entry_point).context().options, {"masked": [masked]})) == is_refused
