# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A run with --limit."""

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.deploy.deployment import Deployment
from ansible_collections.quorum.etcd.plugins.module_utils._core.deploy.move import Move
from ansible_collections.quorum.etcd.plugins.module_utils._core.output.deployment_text import plan_text
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.run import group, limit
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.run.requests import plan_request
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.run.sequence import moves
from ansible_collections.quorum.etcd.plugins.module_utils._core.rollout.limit import limit_plan, needs_all_hosts

from ..runs import Run, move, summarized


def plan(*steps, **fields):
    return Deployment(tuple(Move(action, 1, name, ()) for action, name in map(str.split, steps)), **fields)


def codes(problems):
    return [one.code for one in problems]


def test_the_restarts_and_upgrades_of_other_members_are_deferred():
    found = limit_plan(plan("start n2", "take_snapshot n2", "restart n3", "upgrade n1", starts=("n2",)), ["n2"])
    assert found == plan("start n2", "take_snapshot n2", starts=("n2",), deferred=("n1", "n3"))
    assert plan_text(None, [], found).endswith("n1, n3\n")
    assert limit_plan(needs_all_hosts("cause"), ["n2"]) == needs_all_hosts("cause")


@pytest.mark.parametrize(
    "step", ["start n1", "take_snapshot n1", "start n2", "bootstrap n2", "remove n2", "update_peer_urls n2", "wipe n2"]
)
def test_any_other_move_is_refused(step):
    assert limit_plan(plan("restart n2", step, starts=("n1",)), ["n2"]).code == "needs_all_hosts"


def test_the_plan_has_all_hosts_and_the_tasks_only_the_selected_ones():
    run = Run().limit("h2")
    run.moves(move("restart", 2))
    run.plan["deferred"] = ["n1"]
    context = run.context("h2")
    request = plan_request(context)
    assert (len(request["hosts"]), request["limit"], context.outside_limit) == (3, ["n2"], ["h1", "h3"])
    assert {rule(context) for rule in (group.query_host, group.first_host, group.other_host)} == {"h2"}
    assert group.lease_host(context) == "h1"
    assert [one["file"] for one in moves(context)] == ["renew_leases", "restart"]
    assert len(summarized(context)["next_steps"]) == 1
    assert codes([*limit.check_hosts(context), *limit.check_client_urls(context)]) == []
    assert Run("restore").limit("h2").context("h2").outside_limit == []


def test_an_interrupted_change_new_certificates_and_new_client_urls_need_all_hosts():
    run = Run()
    run.observed("h3")["files"]["/etc/etcd/change.json"] = "checksum"
    run.certificates["hosts"][1]["due"] = True
    run.host()["changes"] = {"advertise-client-urls": ["old", "new"]}
    context = run.limit("h1").context()
    assert codes([*limit.check_hosts(context), *limit.check_client_urls(context)]) == ["needs_all_hosts"] * 3


def test_a_named_member_must_be_within_the_limit():
    assert codes(limit.check_hosts(Run("restart", members=["n1", "n2"]).limit("h1").context())) == ["invalid_variable"]
