# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The reports of `status` and `check`, and the diagnosis of a step that has failed."""

import pytest
from ansible.errors import AnsibleConnectionFailure
from ansible_collections.quorum.etcd.plugins.module_utils._core.backup.later_writes.latest import Latest
from ansible_collections.quorum.etcd.plugins.module_utils._core.backup.later_writes.refusal import later_writes_refusal
from ansible_collections.quorum.etcd.plugins.module_utils._core.backup.later_writes.state import KnownState
from ansible_collections.quorum.etcd.plugins.module_utils._core.refusals import terms
from ansible_collections.quorum.etcd.plugins.module_utils._operations.archive import known_states
from ansible_collections.quorum.etcd.plugins.plugin_utils._steps import later_writes

from tests.support.module_results import default_result, error, refused
from tests.unit.plugins.module_utils._core.diagnosis.incidents import CRC, Incident
from tests.unit.plugins.module_utils._core.diagnosis.test_copies import HELD
from tests.unit.plugins.module_utils._core.diagnosis.test_diagnose import playbooks
from tests.unit.plugins.module_utils._core.role.report.test_archive_verdicts import archiving
from tests.unit.plugins.module_utils._core.role.runs import HOSTS
from tests.unit.plugins.module_utils._core.role.situations import place
from tests.unit.plugins.plugin_utils._steps.checked import play

LOST = error("server_error")


def status_of(incident):
    """The recorded result, with the members and concerns of the incident."""
    found, recorded = incident.cluster(), default_result("etcd_cluster_info", {})
    details = {one["name"]: one for one in recorded["members"]}
    members = [{**details[one["name"]], **one} for one in found["members"]]
    concerns = [{"code": one["code"], "message": one["message"]} for one in found["concerns"]]
    return {**recorded, **found, "members": members, "concerns": concerns, "findings": found["concerns"]}


def diagnosed(name, incident, **answers):
    defaults = {"etcd_cluster_info": status_of(incident)}
    return play(name, incident.context(status=status_of(incident), move={"host": "h1"}), **{**defaults, **answers})


def test_a_healthy_cluster_costs_no_further_call():
    assert diagnosed("diagnosis.status", Incident()).labels == ["host_lease take", "etcd_cluster_info"]


def test_a_cluster_that_does_not_respond_fails_the_status():
    assert diagnosed("diagnosis.status", Incident(), etcd_cluster_info=error("timeout")).outcome == "timeout"


@pytest.mark.parametrize(("name", "outcome"), [("diagnosis.status", "ok"), ("diagnosis.check", "failed")])
def test_two_clusters_are_reported_without_a_query(name, outcome):
    step = diagnosed(name, place(Incident(), "h3", "c2"))
    assert (step.outcome, step.result["findings"][0]["code"]) == (outcome, "cluster_id_mismatch")
    assert step.all("etcd_cluster_info") == []


@pytest.mark.parametrize("entry_point", ["status", "check"])
@pytest.mark.parametrize(("version", "is_refused"), [("3.6.16", False), ("3.5.34", True)])
def test_the_report_judges_an_archive_by_the_version_that_new_hosts_get(entry_point, version, is_refused):
    incident = archiving(Incident(entry_point=entry_point, version=version), "3.6.16")
    incident.observed()["jobs"]["archive"]["cluster_id"] = status_of(incident)["cluster_id"]
    incident.host()["data_dir"]["cluster_id"] = None
    step = diagnosed(f"diagnosis.{entry_point}", incident)
    assert ("version_unsupported" in str(step.result)) == is_refused


def test_check_fails_for_a_member_that_is_down():
    assert diagnosed("diagnosis.check", Incident(entry_point="check")).outcome == "ok"
    assert diagnosed("diagnosis.check", Incident(entry_point="check").down("h2")).outcome == "failed"


@pytest.mark.parametrize(("third", "named"), [("right", "n1"), (LOST, None)])
def test_all_databases_are_compared_from_the_same_compaction(third, named):
    def member_data(call):
        if call.function == "origin":
            return {"was_copied": False}
        if call.function == "describe":
            return {"data": {"revision": 89 + int(call.host[1]), "compacted_revision": int(call.host[1])}}
        found = dict(zip(HOSTS, ("wrong", "right", third), strict=True))[call.host]
        return found if found is LOST else {"digests": dict.fromkeys(("90", "91", "92"), found)}

    incident = Incident().down("h2", HELD)
    for host in HOSTS:
        incident.observed(host)["history"].update(revision=89 + int(host[1]), compacted_revision=int(host[1]))
    step = diagnosed("diagnosis.status", incident, member_data=member_data)
    assert (step.result["findings"][0]["member"] or None) == named
    asked = [(call.args["compacted"], call.args["revisions"]) for call in step.all("member_data digest")]
    assert asked == [(3, [90, 91, 92])] * 3


def databases(values, compactions=(0,)):
    """Answers member_data for hosts with these values. Each digest moves the compaction on to the next one given."""
    compacted = list(compactions)

    def member_data(call):
        if call.function == "origin":
            return {"was_copied": False}
        if call.function == "describe":
            return {"data": {"revision": 90, "compacted_revision": compacted[0]}}
        if len(compacted) > 1:
            compacted.pop(0)
        value = values[HOSTS.index(call.host)]
        if value is None or call.args["compacted"] < compacted[0]:
            return {"digests": {}, "problem": "unread"}
        return {"digests": {"90": value}}

    return member_data


@pytest.mark.parametrize(
    ("values", "compactions", "outcome", "found"),
    [
        ("aaa", [0], "ok", []),
        ("aba", [0], "failed", [("data_differs", "n2")]),
        ("aba", [0, 0, 5], "failed", [("data_differs", "n2")]),
        ("aaa", range(50), "ok", [("data_not_compared", None)]),
        (["a", None, "a"], [0], "ok", [("data_not_compared", None)]),
    ],
    ids=["equal", "different", "compacted once", "always compacted", "unreadable"],
)
def test_check_compares_the_databases_of_a_healthy_cluster(values, compactions, outcome, found):
    step = diagnosed("diagnosis.check", Incident(entry_point="check"), member_data=databases(values, compactions))
    findings = [(finding["code"], finding["member"] or None) for finding in step.result["findings"]]
    assert (step.outcome, findings) == (outcome, found)
    assert bool(step.all("member_data origin")) == (outcome == "failed")


def test_check_reads_no_database_if_the_comparison_is_off():
    assert diagnosed("diagnosis.check", Incident(entry_point="check", check_hashes=False)).all("member_data") == []


@pytest.mark.parametrize(("answer", "is_offered"), [({"changed": True}, True), (refused("no_quorum"), False)])
def test_the_planner_is_asked_once_and_changes_nothing(answer, is_offered):
    step = diagnosed("diagnosis.status", Incident().down("h2").down("h3"), cluster_plan=answer)
    assert ("quorum.etcd.deploy" in step.result["findings"][0]["next_step"]) == is_offered
    assert (len(step.all("cluster_plan")), step.result["changed"]) == (1, False)


@pytest.mark.parametrize(("answer", "playbook"), [({}, "replace"), (refused("no_quorum"), "recover")])
def test_a_refusal_offers_no_rebuild_that_would_be_refused(answer, playbook):
    lost = refused("data_lost", terms.rebuild("n2"))
    incident = Incident(entry_point="main").emptied("h2").emptied("h3")
    step = diagnosed("plan.cluster", incident, cluster_plan=[lost, answer], etcd_cluster_info=error("timeout"))
    assert f"quorum.etcd.{playbook}" in step.result["refusal"]["next_step"]


@pytest.mark.parametrize(
    ("inspection", "causes"), [({}, ["data_damaged"]), ({"host_info": LOST}, [])], ids=["inspected", "failed too"]
)
def test_a_symptom_keeps_its_code_and_gets_its_cause(inspection, causes):
    incident = Incident(entry_point="main").down("h2", CRC)
    step = diagnosed("members.stop", incident, etcd_gate=refused("would_lose_quorum"), **inspection)
    assert (step.outcome, [one["code"] for one in step.result.get("findings", ())][:1]) == ("would_lose_quorum", causes)


def test_the_planner_of_a_recovery_gets_the_data_of_every_host():
    incident = Incident().down("h1", CRC).down("h2", CRC).down("h3", CRC)
    step = diagnosed("diagnosis.status", incident, recovery_plan=refused("no_survivor"))
    assert [(call.host, call.args["count_keys"]) for call in step.all("etcd_data_dir_info")] == [
        (host, True) for host in HOSTS
    ]
    assert [host["name"] for host in step.args("recovery_plan")["hosts"]] == ["n1", "n2", "n3"]
    assert playbooks(step.result["findings"][0]) == ["restore"]


def test_a_later_backup_is_advised_instead_of_a_recovery():
    incident = Incident().down("h1", CRC).down("h2", CRC).down("h3", CRC)
    saved = KnownState("backup", "/later.db", "c1", raft_index=30)
    refusal = later_writes_refusal([saved], Latest(saved._replace(restore_from="/later.db"), "end"), [], "restore")

    step = diagnosed(
        "diagnosis.status",
        incident,
        member_logs={"states": [saved._asdict()]},
        recovery_plan=refused(refusal.code, refusal.next_step),
    )

    outage = step.result["findings"][0]
    assert [state["host"] for state in step.args("recovery_plan")["known_states"]] == list(HOSTS)
    assert playbooks(outage) == ["restore"]
    assert "-e etcd_cluster_restore_from=/later.db -e etcd_cluster_restore_until=end" in outage["next_step"]


def test_an_encrypted_backup_is_compared_before_it_is_advised(monkeypatch):
    incident = Incident().down("h1", CRC).down("h2", CRC).down("h3", CRC)
    for host in HOSTS:
        incident.of[host]["options"]["backup_identity"] = "/identity.txt"
    saved = KnownState("backup", "/trial.db.age", "c1", raft_index=30, backup="/trial.db.age")
    monkeypatch.setattr(later_writes, "states_on_controller", lambda _directory: [saved])
    monkeypatch.setattr(known_states, "read_backup_state", lambda *_arguments: saved._replace(put_digests=[(2, 1)]))

    def plan(call):
        is_compared = all(state["put_digests"] for state in call.args["known_states"])
        return refused("recovery_unconfirmed" if is_compared else "later_writes_exist")

    outage = diagnosed("diagnosis.status", incident, recovery_plan=plan).result["findings"][0]
    assert playbooks(outage)[0] == "recover"


def test_the_planner_of_a_recovery_connects_like_the_query_and_gets_no_consent():
    incident = Incident().down("h1", CRC).down("h2", CRC).down("h3", CRC)
    step = diagnosed("diagnosis.status", incident, recovery_plan=refused("no_survivor"))
    query, planning = step.args("etcd_cluster_info"), step.args("recovery_plan")
    for name in ("endpoints", "ca_cert", "request_timeout"):
        assert planning["connection"][name] == query["connection"][name]
    assert planning["accept"] == []


def test_a_host_that_is_lost_meanwhile_does_not_end_the_diagnosis():
    incident = Incident(entry_point="main").silent("h2")
    answers = [{}, AnsibleConnectionFailure("no route"), {}]
    step = diagnosed("members.stop", incident, etcd_gate=refused("no_quorum"), host_info=answers)
    assert "host_unreachable" in [one["code"] for one in step.result["findings"]]


@pytest.mark.parametrize(
    ("name", "failure", "is_offered"),
    [("plan.cluster", "cluster_plan", False), ("members.stop", "etcd_gate", True)],
)
def test_only_a_refused_plan_rules_out_its_own_playbook(name, failure, is_offered):
    """The members were running when the plan was made, and are stopped now."""
    incident = Incident(entry_point="main").down("h2").down("h3")
    step = diagnosed(name, incident, **{failure: [refused("no_quorum", terms.RESTORE_QUORUM), {}]})
    next_step = step.result["refusal"]["next_step"]
    assert ("quorum.etcd.deploy" in next_step, "systemctl start" in next_step) == (is_offered, not is_offered)
