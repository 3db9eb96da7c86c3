# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A playbook is offered only if its preflight and its planner accept the observed state."""

from __future__ import annotations

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.backup.later_writes.latest import Latest
from ansible_collections.quorum.etcd.plugins.module_utils._core.backup.later_writes.refusal import later_writes_refusal
from ansible_collections.quorum.etcd.plugins.module_utils._core.backup.later_writes.state import BACKUP, KnownState
from ansible_collections.quorum.etcd.plugins.module_utils._core.diagnosis.diagnose import diagnose
from ansible_collections.quorum.etcd.plugins.module_utils._core.diagnosis.failures import discarding_offer
from ansible_collections.quorum.etcd.plugins.module_utils._core.diagnosis.offers import (
    Objection,
    Offer,
    objection_in,
    offers_in,
    without_refused,
)
from ansible_collections.quorum.etcd.plugins.module_utils._core.output.report import refusal_result
from ansible_collections.quorum.etcd.plugins.module_utils._core.refusals import terms
from ansible_collections.quorum.etcd.plugins.module_utils._core.refusals.advice import (
    PLAYBOOK,
    advise,
    commands_of,
    either,
    wording,
)
from ansible_collections.quorum.etcd.plugins.module_utils._core.refusals.remedy import STOP, Command
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.report.offers import (
    Planners,
    objection_to,
    verified_diagnosis,
)
from ansible_collections.quorum.etcd.plugins.module_utils._core.state.finding import Finding

from tests.small_scope.advice import functions
from tests.small_scope.advice.states import HEALTHY, LEARNER, STOPPED, UNSTARTED, Node, State
from tests.support.module_results import refused
from tests.unit.plugins.module_utils._core.diagnosis.incidents import CRC, IN_USE, Incident, planners_answering
from tests.unit.plugins.module_utils._core.role.instances import instance
from tests.unit.plugins.module_utils._core.role.runs import move

DEPLOY = Offer("deploy")
REPLACE = Offer("replace", (("member", "n3"),))
RESTART = Offer("restart", (("members", "n2"),))
RECOVER = Offer("recover")
OBJECTION = Objection("version_bug", "it would fail", terms.upgrade())


def actions(step):
    return [command.action for command in commands_of(step, PLAYBOOK)]


def findings(incident, **fields):
    return diagnose(incident.seen(**fields)).findings


def objection(incident, offer, answer, data=None):
    planners = planners_answering(answer, read_data=lambda _host: data or {"directory": {}, "states": []})
    return objection_to(incident.context(), incident.seen(), offer, planners)


def asked(incident, offer):
    """Returns the name of the planner and its request, or None."""
    questions = [None]
    names = set(Planners._fields) - {"read_data"}
    recording = {name: lambda request, name=name: questions.append((name, request)) or {} for name in names}
    planners = planners_answering({}, **recording)
    objection_to(incident.context(), incident.seen(), offer, planners)
    return questions[-1]


@pytest.mark.parametrize(
    ("step", "offers"),
    [
        (either(terms.rebuild("n3"), terms.START), [REPLACE, DEPLOY]),
        (terms.RECOVER + " and then " + terms.START, [RECOVER]),
        (advise("{}, {}", Command("halt", STOP), terms.rebuild("n3")), [REPLACE._replace(is_prepared=True)]),
        ("Stop worrying. " + terms.rebuild("n3"), [REPLACE]),
        (terms.rebuild(terms.NAME), [Offer("replace", (("member", "NAME"),), is_prepared=True)]),
        ("Read the log of the member quorum.etcd.deploy.", []),
    ],
)
def test_each_remedy_offers_its_first_playbook_whatever_its_words(step, offers):
    assert offers_in(step, PLAYBOOK) == offers


def test_a_playbook_that_repairs_before_it_plans_is_not_planned():
    (offer,) = offers_in(terms.START, PLAYBOOK, "certificate_expired")
    assert asked(Incident(), offer) is None


def test_a_member_is_started_by_hand_if_the_playbook_refuses():
    assert actions(findings(Incident().down("h3"), objections={DEPLOY: OBJECTION})[0].next_step) == ["start"]


def test_a_start_after_a_repair_does_not_depend_on_the_plan_before_it():
    found = findings(Incident().down("h3", "invalid downgrade"), objections={DEPLOY: OBJECTION})[0]
    assert actions(found.next_step) == ["deploy"]


@pytest.mark.parametrize(
    ("offers", "expected"), [([DEPLOY], ["replace"]), ([REPLACE], ["deploy"]), ([DEPLOY, REPLACE], ["upgrade"])]
)
def test_a_refused_remedy_is_dropped_alone(offers, expected):
    finding = Finding("member_unhealthy", "", either(terms.START, terms.rebuild("n3")))
    (found,) = without_refused([finding], dict.fromkeys(offers, OBJECTION), PLAYBOOK)
    assert actions(found.next_step) == expected
    assert [OBJECTION.code in line for line in found.evidence] == [True] * len(offers)


def test_the_remedy_of_a_refusal_is_checked_too():
    objections = {REPLACE: OBJECTION._replace(next_step=terms.START), DEPLOY: OBJECTION}
    found = findings(Incident().emptied("h3"), objections=objections)[0]
    assert (actions(found.next_step), "#version_bug" in found.text(PLAYBOOK)) == ([], True)


@pytest.mark.parametrize(("incident", "action"), [(Incident().down("h3", IN_USE), "wait"), (Incident(), "upgrade")])
def test_a_refused_offer_waits_only_for_a_finding_with_a_step(incident, action):
    drift = Finding("drift", "It differs.", terms.START)
    assert actions(findings(incident, others=[drift], objections={DEPLOY: OBJECTION})[-1].next_step) == [action]


@pytest.mark.parametrize(
    ("third", "code"),
    [
        (Node(STOPPED), "would_lose_quorum"),
        (Node(HEALTHY, LEARNER), "another_learner"),
        (Node(UNSTARTED), "member_unstarted"),
    ],
)
def test_a_refusal_keeps_its_safe_remedy_and_loses_the_one_that_discards(third, code):
    state = State((Node(HEALTHY), Node(HEALTHY), third))
    answer = functions.ensure_member(state, PLAYBOOK, {"state": "absent", "name": "n2"})
    found = objection_in(answer, PLAYBOOK)
    assert "quorum.etcd.remove" in answer["refusal"]["next_step"]
    assert (found.code, actions(found.next_step)) == (code, ["deploy"])


@pytest.mark.parametrize("answer", [{}, {"error": {"code": "timeout"}}, refused("cluster_unsettled")])
def test_an_error_or_a_passing_refusal_is_no_objection(answer):
    assert objection(Incident(), DEPLOY, answer) is None


def test_a_recovery_is_ruled_out_only_if_all_data_was_read():
    assert objection(Incident(), RECOVER, refused("no_survivor"))
    assert not objection(Incident(), RECOVER, refused("no_survivor"), data={"failed": True})
    assert not objection(Incident().failed("h3"), RECOVER, refused("no_survivor"))
    assert not objection(Incident(), RECOVER, refused("recovery_unconfirmed"))


@pytest.mark.parametrize(("code", "action"), [("no_survivor", "restore"), ("quorum_can_return", "deploy")])
def test_a_restore_replaces_a_recovery_only_for_lack_of_a_survivor(code, action):
    incident = Incident().down("h1", CRC).down("h2", CRC).down("h3", CRC)
    found = findings(incident, objections={RECOVER: Objection(code, "", terms.START)})[0]
    assert actions(found.next_step) == [action]


@pytest.mark.parametrize(
    ("stopped", "is_behind", "expected"),
    [(("h1", "h2", "h3"), True, True), (("h1", "h2", "h3"), False, False), (("h1",), True, False)],
)
def test_restore_precedes_the_start_of_members_that_lack_saved_writes(stopped, is_behind, expected):
    source = Latest(
        KnownState(BACKUP, "monday.db", "c1", restore_from="/backups/monday.db"), "end", is_other_history=True
    )
    later = refusal_result(later_writes_refusal([source.state], source, [], "restore"))
    answer = later if is_behind else refused("quorum_can_return")
    planners = planners_answering({}, plan_recovery=lambda _request: answer)
    incident = Incident()
    for host in stopped:
        incident.down(host)

    first = verified_diagnosis(incident.context(), incident.seen(), planners).findings[0]

    assert (offers_in(first.next_step, PLAYBOOK) == [Offer("restore", tuple(source.variables.items()))]) is expected
    assert ("another history" in wording(first.next_step, PLAYBOOK)) is expected


def test_endpoints_that_the_inventory_lacks_are_named():
    assert "https://10.0.0.3:2379" in objection(Incident(), DEPLOY, refused("no_quorum")).next_step


@pytest.mark.parametrize(("origin", "is_refused"), [(None, True), ("unit", False)])
def test_restart_starts_only_the_members_of_another_tool(origin, is_refused):
    answer = {"plan": [move("start", 3), move("restart", 2)], "sequence": [move("restart", 2)]}
    assert bool(objection(Incident(origin), RESTART, answer)) == is_refused


def test_each_playbook_has_its_planner():
    incident = Incident()
    assert [one["outdated"] for one in asked(incident, RESTART)[1]["hosts"]] == [[], ["requested"], []]
    assert asked(incident, REPLACE)[1]["rebuild"] == "n3"
    assert asked(incident, Offer("remove", (("member", "0xa3"),)))[1]["member_id"] == "0xa3"
    assert asked(incident, Offer("maintain"))[0] == "plan_disarming"
    assert asked(incident.failed("h3"), DEPLOY) is None


def test_the_preflight_is_asked_too():
    def codes(incident):
        found = (objection(incident, one, {}) for one in (REPLACE, Offer("remove")))
        return [one and one.code for one in found]

    overridden, mixed = Incident(), Incident()
    overridden.of["h2"]["options"]["own"]["overrides"] = [["/etc/drop-in.conf", "ETCD_MAX_WALS", "9"]]
    mixed.discover(instance(), "h2")
    assert [codes(one) for one in (Incident(), Incident().other_directory("h2", "wal_dir"), overridden, mixed)] == [
        [None, None],
        ["wal_dir_changed", None],
        ["settings_overridden", None],
        ["managed_elsewhere", None],
    ]
    assert codes(Incident().gone("h2")) == ["host_unreachable", None]


def test_a_refusal_that_offers_a_rebuild_is_verified():
    assert discarding_offer(refused("data_lost", terms.rebuild("n3")), PLAYBOOK) == REPLACE
    assert discarding_offer(refused("data_lost", terms.START), PLAYBOOK) is None


@pytest.mark.parametrize("is_other_history", [None, False, True])
def test_recovery_that_gives_up_later_writes_is_advised_unless_a_restore_surely_keeps_them(is_other_history):
    incident = Incident().down("h1", CRC).down("h2", CRC).down("h3", CRC)
    later = [KnownState(BACKUP, "monday.db", "c1")]
    source = later[0]._replace(restore_from="monday.db")
    latest = None if is_other_history is None else Latest(source, "end", is_other_history=is_other_history)
    refusal = later_writes_refusal(later, latest, [], "restore", terms.setting("survivor", "n1"))

    def plan(request):
        return refused("recovery_unconfirmed") if request["accept"] else refusal_result(refusal)

    findings = verified_diagnosis(
        incident.context(), incident.seen(), planners_answering({}, plan_recovery=plan)
    ).findings

    offers = {offer[:2] for finding in findings for offer in offers_in(finding.next_step, PLAYBOOK)}
    recoveries = [variables for playbook, variables in offers if playbook == "recover"]
    assert recoveries == (
        [] if is_other_history is False else [(("accept", "later_writes_exist"), ("recover_from", "n1"))]
    )
