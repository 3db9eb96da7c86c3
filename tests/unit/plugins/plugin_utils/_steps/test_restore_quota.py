# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The plan of a restore or recovery compares the snapshot with the quota of each member."""

from __future__ import annotations

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.data.quota import harmless_size, quota_of
from ansible_collections.quorum.etcd.plugins.plugin_utils._steps.plan import restored_cluster_id

from tests.support.accepted_codes import all_codes_but
from tests.unit.plugins.module_utils._core.role.runs import Run
from tests.unit.plugins.plugin_utils._steps.checked import play
from tests.unit.plugins.plugin_utils._steps.states import SNAPSHOT, foreign, restoring
from tests.unit.plugins.plugin_utils._steps.test_plan import RESTORE

MIB = 1024 * 1024
FLAG = "quota-backend-bytes"


def with_snapshot(size, entry_point="restore", **options):
    run = restoring(entry_point, **options)
    run.shared["snapshot"]["database_size"] = size
    return run


def plan(run):
    return play("plan.cluster", run.context(), cluster_plan=RESTORE)


@pytest.mark.parametrize(
    ("size", "options", "outcome"),
    [
        (30 * MIB, {"settings": {FLAG: 32 * MIB}}, "ok"),
        (32 * MIB - 4096, {"settings": {FLAG: 32 * MIB}}, "quota_exceeded"),
        (2040 * MIB, {}, "ok"),
        (2048 * MIB, {}, "quota_exceeded"),
        (2048 * MIB, {"accept": all_codes_but("quota_exceeded")}, "quota_exceeded"),
        (2048 * MIB, {"settings": {FLAG: 0}}, "quota_exceeded"),
        (2048 * MIB, {"settings": {FLAG: -1}}, "ok"),
        (2048 * MIB, {"preset": "ssd"}, "ok"),
        (1024 * MIB, {"preset": "small"}, "quota_exceeded"),
        (1024 * MIB, {"preset": "small", "settings": {"quota_backend_bytes": "2147483648"}}, "ok"),
    ],
)
def test_a_snapshot_needs_room_below_the_quota(size, options, outcome):
    step = plan(with_snapshot(size, **options))
    assert (step.outcome, step.result["changed"]) == (outcome, outcome == "ok")


@pytest.mark.parametrize("entry_point", ["restore", "recover"])
def test_the_smallest_quota_counts(entry_point):
    run = with_snapshot(80 * MIB, entry_point)
    run.of["h3"]["options"]["desired"]["settings"][FLAG] = 32 * MIB
    assert plan(run).outcome == "quota_exceeded"


def test_an_accepted_or_interrupted_restore_continues_with_a_warning():
    accepted = with_snapshot(4096 * MIB, accept=["quota_exceeded"])
    interrupted = with_snapshot(4096 * MIB)
    interrupted.host("h2")["data_dir"]["cluster_id"] = restored_cluster_id(interrupted.context())
    usual = len(plan(with_snapshot(MIB)).warnings)
    for step in (plan(accepted), plan(interrupted)):
        assert (step.outcome, len(step.warnings)) == ("ok", usual + 1)


@pytest.mark.parametrize(("next_settings", "quota"), [({}, 1000), ({FLAG: "2000"}, 2000), ({"name": "n1"}, 2048 * MIB)])
def test_another_tools_member_has_the_quota_of_its_next_start(next_settings, quota):
    run = foreign("restore")
    run.of["h1"]["options"]["instance"].update(settings={FLAG: "1000"}, next_settings=next_settings)
    assert quota_of(run.context()) == quota


def test_the_preallocated_space_of_a_copied_database_does_not_count(tmp_path):
    database = SNAPSHOT.read_bytes()[:-32]
    (tmp_path / "db").write_bytes(database + bytes(MIB))
    run = Run("restore", restore_from=str(tmp_path / "db"), restore_skip_hash_check=True)
    assert play("restore_source.verify", run.context()).result["database_size"] == len(database)


@pytest.mark.parametrize(("quotas", "size"), [((8, 4, 12), 3), ((-1, 8, -1), 6), ((-1, -1, -1), 2**50)])
def test_a_harmless_size_leaves_a_quarter_of_the_smallest_quota(quotas, size):
    run = restoring()
    for host, quota in zip(("h1", "h2", "h3"), quotas, strict=True):
        run.of[host]["options"]["desired"]["settings"] = {FLAG: quota}
    assert harmless_size(run.context()) == size
