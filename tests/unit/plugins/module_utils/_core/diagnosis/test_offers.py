# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A playbook is offered only if its preflight and its planner accept the observed state."""

from __future__ import annotations

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.diagnosis.failures import discarding_offer
from ansible_collections.quorum.etcd.plugins.module_utils._core.diagnosis.offers import (
    LATER,
    Objection,
    Offer,
    objection_in,
    offer_in,
    offer_of,
)
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.report.offers import (
    objection,
    preflight_objection,
    question,
)
from ansible_collections.quorum.etcd.plugins.module_utils._core.state.finding import Finding

from tests.unit.plugins.module_utils._core.diagnosis.incidents import IN_USE, Incident
from tests.unit.plugins.module_utils._core.role.instances import instance
from tests.unit.plugins.module_utils._core.role.runs import move

DEPLOY, REPLACE = Offer("deploy"), Offer("replace", (("member", "n3"),))
RESTART = Offer("restart", (("members", "n2"),))
OBJECTION = Objection("version_bug", "it would fail", "Upgrade first.")


def refusal(code, step="Step."):
    return {"refusal": {"code": code, "message": "no", "next_step": step}}


def asked(incident, offer):
    return question(incident.context(), incident.seen(), offer)


@pytest.mark.parametrize(
    ("step", "offer"),
    [
        ("Run quorum.etcd.deploy.", DEPLOY),
        ("Rebuild it (quorum.etcd.replace -e etcd_cluster_member=n3), or run quorum.etcd.deploy.", REPLACE),
        ("Run quorum.etcd.remove -e etcd_cluster_member='a b'.", Offer("remove", (("member", "a b"),))),
        ("Stop n3. Run quorum.etcd.replace -e etcd_cluster_member=n3.", REPLACE._replace(is_prepared=True)),
        ("Run quorum.etcd.recover, and then quorum.etcd.deploy.", None),
        ("Read the log.", None),
    ],
)
def test_the_offer_is_the_first_command(step, offer):
    assert offer_in(step) == offer


def test_a_playbook_that_repairs_before_it_plans_is_not_planned():
    offer = offer_of(Finding("certificate_expired", "", "Run quorum.etcd.deploy."), "playbook")
    assert asked(Incident(), offer) is None


def test_a_member_is_started_by_hand_if_the_playbook_refuses():
    found = Incident().down("h3").findings(objections={DEPLOY: OBJECTION})[0]
    assert (offer_in(found["next_step"]), "systemctl start" in found["next_step"]) == (None, True)


def test_a_start_after_a_repair_does_not_depend_on_the_plan_before_it():
    found = Incident().down("h3", "invalid downgrade").findings(objections={DEPLOY: OBJECTION})[0]
    assert offer_in(found["next_step"]) == DEPLOY


def test_a_refused_offer_gives_way_to_the_next_step_of_the_refusal():
    found = Incident().emptied("h3").findings(objections={REPLACE: OBJECTION})[0]
    assert found["next_step"].endswith(f"mounted. {OBJECTION.next_step}")
    assert OBJECTION.code in found["evidence"][-1]


@pytest.mark.parametrize(
    ("incident", "step"), [(Incident().down("h3", IN_USE), LATER), (Incident(), OBJECTION.next_step)]
)
def test_a_refused_offer_waits_only_for_a_finding_with_a_step(incident, step):
    drift = Finding("drift", "It differs.", "Run quorum.etcd.deploy.")
    objections = dict.fromkeys((DEPLOY, DEPLOY._replace(is_prepared=True), REPLACE), OBJECTION)
    assert incident.findings(others=[drift], objections=objections)[-1]["next_step"] == step


@pytest.mark.parametrize("step", ["Run quorum.etcd.recover.", "If it is lost, add -e etcd_cluster_accept=data_lost."])
def test_a_refusal_adds_no_step_that_discards_data(step):
    assert objection_in(refusal("data_lost", f"Mount it. {step}")).next_step == "Mount it."
    assert objection_in(refusal("data_lost", step)).next_step.endswith("#data_lost.")


@pytest.mark.parametrize("answer", [{}, {"error": {"code": "timeout"}}, refusal("cluster_unsettled")])
def test_an_error_or_a_passing_refusal_is_no_objection(answer):
    assert objection(Incident().seen(), DEPLOY, answer) is None


def test_endpoints_that_the_inventory_lacks_are_named():
    assert "https://10.0.0.3:2379" in objection(Incident().seen(), DEPLOY, refusal("no_quorum")).next_step


@pytest.mark.parametrize(("origin", "is_refused"), [(None, True), ("unit", False)])
def test_restart_starts_only_the_members_of_another_tool(origin, is_refused):
    answer = {"plan": [move("start", 3), move("restart", 2)], "sequence": [move("restart", 2)]}
    assert bool(objection(Incident(origin).seen(), RESTART, answer)) == is_refused


def test_each_playbook_has_its_planner():
    incident = Incident()
    assert [one["outdated"] for one in asked(incident, RESTART)[1]["hosts"]] == [[], ["requested"], []]
    assert asked(incident, REPLACE)[1]["rebuild"] == "n3"
    assert asked(incident, Offer("remove", (("member", "0xa3"),)))[1]["member_id"] == "0xa3"
    assert asked(incident, Offer("maintain"))[0] == "etcd_alarm"
    assert asked(incident.gone("h3"), DEPLOY) is None


def test_the_preflight_is_asked_too():
    def codes(incident):
        found = (preflight_objection(incident.context(), incident.seen(), one) for one in (REPLACE, Offer("remove")))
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


def test_a_refusal_that_offers_a_rebuild_is_verified():
    assert discarding_offer(refusal("data_lost", "Run quorum.etcd.replace -e etcd_cluster_member=n3.")) == REPLACE
    assert discarding_offer(refusal("data_lost", "Run quorum.etcd.deploy.")) is None
