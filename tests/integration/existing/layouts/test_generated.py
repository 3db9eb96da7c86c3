# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Random units and configurations. A run refuses and changes nothing, or keeps everything that it does not list."""

from __future__ import annotations

import itertools
import os
import re

import pytest

from tests.integration.existing import day_two
from tests.integration.existing.cluster import origin
from tests.integration.existing.effective import effective, files_and_process, lost
from tests.integration.existing.generated import RIVALS, STYLES, WINNERS, random_description
from tests.support.site import codes
from tests.support.variants import sample

pytestmark = [pytest.mark.slow, pytest.mark.timeout(600)]

FIRST_SEED = int(os.environ.get("QUORUM_ETCD_SEED", "0"))
SAMPLE = ((3, "stopped"), (5, "running"))
OTHERS = [case for case in itertools.product(range(len(STYLES)), ("running", "stopped")) if case not in SAMPLE]
CASES = [
    pytest.param(FIRST_SEED + offset, state, marks=() if (offset, state) in SAMPLE else pytest.mark.expensive)
    for offset, state in (*SAMPLE, *sample(OTHERS))
]


def attempt(cluster, state, playbook, **variables):
    """Returns the codes of a refusal, or else checks what the run has changed and returns an empty set."""
    unit, before = cluster.layout.unit, effective(cluster)
    if state == "stopped":
        cluster.shell("node1", f"systemctl stop {unit}")
        before["active units"] = set()
    untouched = files_and_process(cluster)
    tasks = cluster.run(playbook, **variables)
    assert [task.name for task in tasks if "do-not-print" in str(task.result)] == []
    failures = [task.result for task in tasks if task.outcome not in ("ok", "skipped")]
    if failures:
        assert all("refusal" in one for one in failures), failures
        assert files_and_process(cluster) == untouched
        cluster.shell("node1", f"systemctl start {unit}")
    day_two.reconnect(cluster)
    plan = "".join(task.result.get("text", "") for task in tasks if task.name.endswith("Plan the cluster changes"))
    unlisted = {
        name for name in lost(before, effective(cluster)) if not re.search(rf" {re.escape(name)}([=:]|\s|$)", plan)
    }
    assert unlisted == set(), plan
    cluster.layout.start_dependents()
    print(f"[measured] {playbook}, {state}, {cluster.layout.description.style}: {[one['msg'] for one in failures]}")
    return codes(failures)


def assert_winners(cluster):
    """etcd runs with the values that win against the rivals, and no playbook has used the rival directory."""
    used = effective(cluster)
    assert {name: used[name] for name in WINNERS} == {name: {str(value)} for name, value in WINNERS.items()}
    cluster.shell("node1", f"test ! -e {RIVALS['data-dir']}")


@pytest.mark.parametrize(("seed", "state"), CASES)
def test_a_run_keeps_lists_or_refuses(seed, state, tmp_path):
    described = random_description(seed)
    with origin("generated", tmp_path, size=1, description=described) as cluster:
        cluster.put("kept", "yes")
        assert_winners(cluster)
        snapshot, files = day_two.back_up(cluster), cluster.configuration()
        refused = attempt(cluster, state, "restore", restore_from=snapshot, forget="etcd")
        assert refused == ({"not_understood"} if (described.style, state) == ("opaque", "stopped") else set())
        assert cluster.configuration() == files
        refused = attempt(cluster, state, "adopt")
        assert refused <= {"not_understood", "not_adoptable", "settings_overridden", "would_drop_settings"}
        if refused == {"would_drop_settings"} and not described.allowed_cn:
            refused = attempt(cluster, state, "adopt", accept="would_drop_settings")
        if not refused:
            assert day_two.changes(day_two.succeeds(cluster, "deploy")) == []
        assert cluster.get("kept") == "yes"
        assert_winners(cluster)
