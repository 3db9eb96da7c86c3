# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The first step if several faults meet. These states need more than three members, or other kinds of fault."""

from __future__ import annotations

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.diagnosis.diagnose import diagnose
from ansible_collections.quorum.etcd.plugins.module_utils._core.diagnosis.failures import with_diagnosis
from ansible_collections.quorum.etcd.plugins.module_utils._core.refusals.advice import PLAYBOOK, commands_of

from tests.small_scope.advice.judge import diagnoses
from tests.small_scope.advice.search import search
from tests.small_scope.advice.states import DAMAGED, HEALTHY, LEARNER, LOST, STOPPED, UNSTARTED, Node, State
from tests.support.module_results import refused
from tests.unit.plugins.module_utils._core.diagnosis.incidents import CRC, IN_USE, Incident
from tests.unit.plugins.module_utils._core.diagnosis.test_diagnose import moved
from tests.unit.plugins.module_utils._core.diagnosis.test_lost_vote import reporting
from tests.unit.plugins.module_utils._core.diagnosis.test_offers import actions, findings
from tests.unit.plugins.module_utils._core.role.runs import member


@pytest.mark.parametrize(
    ("third", "fourth", "commands"),
    [
        (Node(LOST), Node(HEALTHY, LEARNER), ["bring_back h3", "promote 0xa4", "remove n4"]),
        (Node(LOST), Node(UNSTARTED, LEARNER), ["bring_back h3", "remove 0xa4"]),
        (Node(LOST), Node(STOPPED, LEARNER), ["start h4"]),
        (Node(DAMAGED), Node(HEALTHY, LEARNER), ["replace n3"]),
        (Node(DAMAGED), Node(HEALTHY, LEARNER, is_listed=False), ["promote 0xa4", "remove n4"]),
        (Node(DAMAGED), Node(DAMAGED, LEARNER), ["remove n4", "replace n3"]),
    ],
)
def test_a_join_ends_before_the_change_that_it_blocks(third, fourth, commands):
    state = State((Node(HEALTHY), Node(HEALTHY), third, fourth))
    context, outputs = diagnoses(state)
    first = commands_of(outputs[0][0].next_step, context)
    assert [" ".join((command.action, *command.targets)) for command in first] == commands
    assert not search([state]).broken


@pytest.mark.parametrize(("reason", "name", "first"), [(IN_USE, "n3", ["start"]), (CRC, "n2", ["remove"])])
def test_a_moved_member_waits_only_for_a_repair_that_does_not_wait_for_it(reason, name, first):
    incident = Incident().down("h3", reason)
    incident.members.update(h4=member(4, reachable=True), h5=member(5, reachable=True))
    moved(incident, "h2")
    found = findings(incident)[0]
    assert (found.member, actions(found.next_step)) == (name, first)


@pytest.mark.parametrize(
    ("fields", "expected"), [({}, ["deploy"]), ({"is_resumable": True}, ["rerun"]), ({"skipped": ["h4"]}, [])]
)
def test_an_unfinished_join_is_no_loss_of_data(fields, expected):
    incident = Incident().emptied("h3")
    incident.host("h3")["past"]["unfinished"] = True
    found = findings(incident, **fields)[0]
    assert (found.code, actions(found.next_step)) == ("member_unstarted", expected)


@pytest.mark.parametrize(("origin", "playbook"), [(None, "deploy"), ("unit", "replace")])
def test_a_member_that_was_added_again_cannot_start_with_its_old_data(origin, playbook):
    incident = Incident(origin).down("h3")
    incident.members["h3"].update(id="b3", name="")
    (found,) = findings(reporting(incident, "member_unstarted", "b3"))
    assert (found.code, actions(found.next_step)) == ("member_removed", ["drop_host", playbook])


def test_a_lost_vote_is_not_rebuilt_without_all_hosts():
    found = findings(reporting(Incident(), "vote_lost", "n3"), skipped=["h4"])[0]
    assert (found.code, actions(found.next_step)) == ("vote_lost", [])


def test_a_failed_task_prints_the_step_for_which_its_causes_wait():
    incident = Incident().down("h3", CRC)
    incident.members.update(h4=member(4, reachable=True), h5=member(5, healthy=False))
    result = with_diagnosis(refused("would_lose_quorum"), diagnose(incident.seen()), PLAYBOOK)
    assert actions(result["refusal"]["next_step"]) == ["add_host", "remove"]


def test_a_rebuild_waits_for_the_decision_about_a_removed_member():
    incident = Incident().emptied("h2").down("h3")
    del incident.members["h3"]
    incident.members["h4"] = member(4, reachable=True)
    steps = {finding.code: commands_of(finding.next_step, PLAYBOOK) for finding in diagnose(incident.seen()).findings}
    assert [command.action for command in steps["data_lost"]] == ["wait"]
    drop, rejoin = steps["member_removed"]
    assert (drop.action, drop.targets) == ("drop_host", ("h3",))
    assert (rejoin.action, dict(rejoin.variables)) == ("replace", {"member": "n2", "wipe_stale_data": "true"})
