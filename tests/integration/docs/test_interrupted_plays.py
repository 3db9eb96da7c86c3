# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Stops each published play of etcd_member after each task. The next run must reach the goal, and accept no code.

The cluster has five members besides the target, n4. In a degraded one, a member that no play concerns is down.
"""

from __future__ import annotations

from pathlib import Path
from types import SimpleNamespace

import pytest

from etcd_testbed import waiting
from tests.integration.docs import test_published_plays as published
from tests.integration.docs.member_site import Site
from tests.integration.docs.test_published_plays import AT_ONCE, PLAYS, TARGET, run_play
from tests.support.documentation import tasks_in

OTHERS = ["n1", "n2", "n3", "n5", "n6"]
REPLACED = "n3"
BYSTANDER = "n6"


def interruptions():
    """Yields each play with each number of completed tasks. A `meta` task changes nothing."""
    site = Site.__new__(Site)
    vars(site).update(network="127.0.0", directory=Path(), starter=SimpleNamespace(command=str))
    for name, (load, _assert_goal, _states) in PLAYS.items():
        (play,) = load(site)
        for count, task in enumerate(tasks_in(play["tasks"]), 1):
            assert "accept" not in str(task)
            if "ansible.builtin.meta" not in task:
                yield name, count


def prepare(site, name, is_degraded):
    """Starts the cluster on which the play has work to do, and returns the voting members that it must leave."""
    joins = PLAYS[name][1] is published.assert_healthy_voter
    members = OTHERS if joins else [*OTHERS, TARGET]
    for host in members:
        site.start(host, members, **AT_ONCE, **(published.listen_on_both_ports(site) if host == TARGET else {}))
    for host in members:
        site.wait_until_healthy(host)
    expected = set(OTHERS) if PLAYS[name][1] is published.assert_gone else {*OTHERS, TARGET}
    if name.endswith("replace"):
        site.kill(REPLACED)
        expected.remove(REPLACED)
    if is_degraded:
        site.kill(BYSTANDER)
    waiting.for_answer("a write", lambda: site.gateway.put("key", "value"))
    return expected


@pytest.mark.parametrize("is_degraded", [False, True], ids=["healthy", "degraded"])
@pytest.mark.parametrize(("name", "completed_tasks"), list(interruptions()))
def test_the_next_run_reaches_the_goal(site, name, completed_tasks, is_degraded):
    expected_voters = prepare(site, name, is_degraded)

    assert run_play(site, name, "-e", f"member={TARGET}", stop_after=completed_tasks) == []
    assert run_play(site, name, "-e", f"member={TARGET}") == []

    assert site.voters() == expected_voters
    assert len(site.gateway.member_list()) == len(expected_voters)
    if TARGET in expected_voters:
        PLAYS[name][1](site)
    assert site.etcdctl("n1", "lease", "list")["leases"] in (None, [])
