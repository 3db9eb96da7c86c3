# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Clients change the membership at the same time, and the lists that all members tell meanwhile fit one order."""

from __future__ import annotations

import re
from functools import partial

from etcd_testbed import Cluster
from tests.robustness.traffic.member_lists import check_member_lists, member_list_of
from tests.robustness.traffic.membership import change_members
from tests.support.timing import print_measurement


def judged(version, requests, learners=0, halfway=bool):
    """What was asked for, and what is wrong. `halfway` is done to the cluster meanwhile."""
    with Cluster(3, learners=learners, version=version, strict=False) as cluster:
        before = member_list_of(cluster.member_list())
        asked = change_members(cluster, drivers=3, requests=requests, halfway=partial(halfway, cluster))
    return {one.kind for one in asked}, [violation.text for violation in check_member_lists(before, asked)]


def test_lists_fit_one_order_of_the_changes_also_when_a_learner_gets_its_vote_and_the_leader_dies(capsys):
    kinds, violations = judged("3.5", 100, learners=1, halfway=lambda cluster: cluster.leader.kill())
    print_measurement(capsys, f"concurrent membership requests that etcd accepted: {', '.join(sorted(kinds))}")
    assert "list" in kinds
    assert violations == []


def test_the_search_for_etcd_s_own_bug_reports_its_result(capsys):
    """A learner that gets other URLs becomes a voter in the list: issue 21694, in all releases up to 3.5.30.

    Whether concurrent clients trigger it is a race. test_histories.py reproduces it deterministically.
    """
    kinds, violations = judged("3.5.30", requests=50)
    # Only learners are added, each at an address of its driver.
    hits = [
        text
        for text in violations
        if re.search(r"voter \w+ at http://127\.[123]\.", text.partition("; possible was ")[0])
    ]
    others = [text for text in violations if text not in hits]
    print_measurement(
        capsys, f"etcd issue 21694 on 3.5.30: {'found' if hits else 'not found'}; other findings: {others}"
    )
    assert "list" in kinds
