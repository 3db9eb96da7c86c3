# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The removal of two wrong members of five, in the advice of etcd_alarm and for the diagnosis."""

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.health.alarm_override import removals_blocked_by_alarms
from ansible_collections.quorum.etcd.plugins.module_utils._core.health.alarms import DisarmOptions, Hash, plan_disarming

from tests.support.next_steps import playbook_step

from ..clusters import alarmed, cluster, founded, healthy, id_of

NAMES = ("m1", "m2", "m3", "m4", "m5")
WRONG = NAMES[:2]


@pytest.mark.parametrize(
    ("with_alarm", "broken_links", "overrides"),
    [
        pytest.param(["m3", "m4", "m5"], [], [True, True], id="alarms of the right members"),
        pytest.param(["m1", "m2"], [], [False, False], id="alarms of the wrong members"),
        pytest.param(["m1", "m3"], [], [False, False], id="the first removal takes an alarm along"),
        pytest.param(["m2", "m3"], [], [True, False], id="the second removal does"),
        pytest.param(["m3", "m4"], [("m3", "m4"), ("m3", "m5"), ("m4", "m5")], [False, False], id="broken links"),
    ],
)
def test_each_removal_is_judged_after_the_earlier_ones(with_alarm, broken_links, overrides):
    hosts = [alarmed(name, "CORRUPT") if name in with_alarm else healthy(name) for name in NAMES]
    pairs = tuple((id_of(first), id_of(second)) for first, second in broken_links)
    observed = founded(cluster(*hosts, disconnected_pairs=pairs))
    hashes = [Hash(id_of(name), int(name in WRONG), 0) for name in NAMES]

    refusal = plan_disarming(observed, DisarmOptions(), hashes)
    removals = playbook_step(refusal).split("quorum.etcd.remove")[1:]
    assert (refusal.code, ["would_lose_quorum" in removal for removal in removals]) == ("member_corrupt", overrides)
    blocked = removals_blocked_by_alarms(observed)
    assert [sorted(f"{id_of(name):x}" for name in WRONG[:count]) in blocked for count in (1, 2)] == overrides
