# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""An alarm blocks writes even if no member has it."""

from __future__ import annotations

from dataclasses import replace

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.health.concerns import find_concerns
from ansible_collections.quorum.etcd.plugins.module_utils._core.refusals.advice import MODULE, wording
from ansible_collections.quorum.etcd.plugins.module_utils._core.refusals.alarms import disarm_step
from ansible_collections.quorum.etcd.plugins.module_utils._core.state.model import CORRUPT, NOSPACE, Alarm
from ansible_collections.quorum.etcd.plugins.module_utils._core.state.quorum import alarms_of, is_healthy_cluster

from tests.support.next_steps import options_in
from tests.unit.plugins.module_utils._core.clusters import (
    absent,
    alarmed,
    cluster,
    present,
    refusal,
    url,
    voters,
    warnings,
)

REMOVED = 0xDEAD


@pytest.mark.parametrize("kind", [CORRUPT, NOSPACE])
def test_the_alarm_of_a_removed_member(kind):
    observed = cluster(*voters(3), alarms=(Alarm(REMOVED, kind),))
    assert not is_healthy_cluster(observed)
    assert [(finding.code, finding.next_step) for finding in find_concerns(observed)] == [("alarm", disarm_step(kind))]


@pytest.mark.parametrize(
    ("kind", "options"), [(CORRUPT, {"accept": ["corruption_passed"]}), (NOSPACE, {"compact": True})]
)
def test_a_removal_and_its_repetition_name_the_step_that_is_left(kind, options):
    before = cluster(*voters(3), alarmed("m4", kind))
    after = cluster(*voters(3), alarms=before.alarms)
    for observed in (before, after):
        (warning,) = warnings(observed, absent("m4"))
        assert options_in(warning, "state") == {"state": "absent", **options}


def test_a_join_is_refused_with_that_step():
    observed = cluster(*voters(3), alarms=(Alarm(REMOVED, CORRUPT),))
    assert refusal(observed, present("m4", [url(4)])).next_step == disarm_step(CORRUPT)


def test_an_alarm_without_a_member_id_needs_a_comparison_first():
    healthy = cluster(*voters(3))
    observed = replace(
        healthy, statuses=tuple(replace(status, errors=("alarm:CORRUPT ",)) for status in healthy.statuses)
    )
    (finding,) = find_concerns(observed)
    assert (alarms_of(observed), is_healthy_cluster(observed)) == ((Alarm(0, CORRUPT),), False)
    assert (finding.member, options_in(wording(finding.next_step, MODULE), "state")) == ("", {"state": "absent"})
