# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Maintenance from a timer, and how its results are reported."""

from dataclasses import replace

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.deploy.run_lease import Instant, Lease
from ansible_collections.quorum.etcd.plugins.module_utils._core.health.defragmentation import defragmentation_steps
from ansible_collections.quorum.etcd.plugins.module_utils._core.health.job_findings import job_findings
from ansible_collections.quorum.etcd.plugins.module_utils._core.health.unattended import (
    check_no_run,
    check_not_corrupt,
    check_unattended_plan,
    plan_for_own_member,
)
from ansible_collections.quorum.etcd.plugins.module_utils._core.member.plan import Plan
from ansible_collections.quorum.etcd.plugins.module_utils._core.output.textfile import (
    HELP,
    PREFIX,
    HostState,
    textfile_text,
)
from ansible_collections.quorum.etcd.plugins.module_utils._core.refusals.refusal import FINAL, WAIT, Refusal
from ansible_collections.quorum.etcd.plugins.module_utils._core.state.model import Alarm
from ansible_collections.quorum.etcd.plugins.module_utils._core.state.steps import (
    COMPACT,
    DEFRAGMENT,
    DISARM_NOSPACE,
    Step,
)

from tests.support.accepted_codes import all_codes_but

from ..clusters import cluster, voters

THREE, WORK = cluster(*voters(3)), Plan((Step(DEFRAGMENT),))
HELD = Lease("a run", 420, Instant("boot", 0))
GOOD = {"unit": "etcd-maintain", "active": True, "late": False, "error": None}
SKIPPED = {"skipped": "cause", "first_skipped_at": 1, "skipped_at": 2}


def with_alarm(kind):
    return replace(THREE, alarms=(Alarm(THREE.leader_id, kind),))


@pytest.mark.parametrize(
    ("lease", "uptime", "is_busy"),
    [
        (None, 10, True),
        (None, 900, False),
        (HELD, 900, True),
        (HELD, 86400, False),
        (replace(HELD, is_released=True), 10, False),
    ],
)
def test_a_run_may_be_in_progress_after_a_boot_or_an_expiry(lease, uptime, is_busy):
    other = check_no_run(lease, Instant("boot", uptime))
    assert (check_unattended_plan(WORK, THREE, other, ()) != WORK) == is_busy
    assert check_unattended_plan(Plan(), THREE, other, ()) == Plan()


def test_each_timer_defragments_its_own_member_in_turn_and_the_last_disarms():
    full = with_alarm("NOSPACE")
    first, second, move, last = defragmentation_steps(full, full.members)
    compact, disarm = Step(COMPACT), Step(DISARM_NOSPACE)
    plan, rest = Plan((compact, first, second, move, last, disarm)), Plan((move, last, disarm))
    assert plan_for_own_member(plan, full, first.name, 0).steps == (compact, first)
    assert plan_for_own_member(plan, full, last.name, 6).retry_policy == WAIT
    assert plan_for_own_member(plan, full, second.name, 6).steps == (compact, second)
    assert plan_for_own_member(plan, full, last.name, 60).steps == (compact, move, last)
    assert plan_for_own_member(rest, full, last.name, 0) == rest
    assert plan_for_own_member(rest, THREE, first.name, 0) == Plan()
    skipped = plan_for_own_member(rest, full, first.name, 60)
    assert (skipped.retry_policy, plan_for_own_member(skipped, full, first.name, 0)) == (FINAL, skipped)


def test_no_timer_acts_on_corruption():
    assert [bool(check_not_corrupt(with_alarm(kind))) for kind in ("NOSPACE", "CORRUPT")] == [False, True]


def test_it_waits_for_a_member_and_needs_one_to_spare():
    found = (
        check_unattended_plan(Refusal(code, "", ""), THREE, None, ()) for code in ("member_unhealthy", "version_bug")
    )
    assert [one.retry_policy for one in found] == [WAIT, FINAL]
    assert check_unattended_plan(WORK, cluster(*voters(2)), None, ()).code == "would_stop_writes"
    assert (
        check_unattended_plan(WORK, cluster(*voters(2)), None, all_codes_but("would_stop_writes")).code
        == "would_stop_writes"
    )
    assert check_unattended_plan(WORK, cluster(*voters(2)), None, ["would_stop_writes"]) == WORK


@pytest.mark.parametrize(
    ("status", "codes"),
    [
        ({}, []),
        ({"error": "cause", **SKIPPED}, ["job_failed"]),
        ({"active": False}, ["job_inactive"]),
        ({"late": True}, ["job_overdue"]),
        (SKIPPED, ["job_skipped"]),
        ({**SKIPPED, "skipped_at": 86400}, ["job_overdue"]),
    ],
)
def test_findings(status, codes):
    host = {"host": {"name": "n1", "running": True}, "jobs": {"maintain": {**GOOD, **status}, "metrics": None}}
    assert [one.code for one in job_findings([host], [])] == codes


def test_the_textfile_has_each_series_once_and_omits_unknown_alarms():
    bundle = [('/a"b', True, expiry) for expiry in (9, 5, 7)]
    state = HostState(1, 30, bundle, {"backup": GOOD, "archive": GOOD, "maintain": GOOD}, {"backup": 1}, {"NOSPACE"})
    lines = textfile_text(state, {}).splitlines()
    assert sorted(line.split()[2] for line in lines if "# TYPE" in line) == sorted(PREFIX + name for name in HELP)
    assert [line.partition("{")[2] for line in lines if "path=" in line] == [r'path="/a\"b",kind="ca"} 5']
    assert "NOSPACE" not in textfile_text(state._replace(alarms=None), {})
