# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The plan for the whole group."""

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.data import disposal

from tests.support.accepted_codes import all_codes_but
from tests.support.module_results import refused
from tests.support.recorder import Recorder
from tests.unit.plugins.module_utils._core.role.clients.test_clients import DUE, UNREACHABLE, with_clients
from tests.unit.plugins.module_utils._core.role.runs import HOSTS, Run, move
from tests.unit.plugins.plugin_utils._steps.checked import play
from tests.unit.plugins.plugin_utils._steps.states import restoring, upgrading, with_password

PLAN = "cluster_plan"
ON_HOSTS = {
    "certificates": "host",
    **{
        f"{kind}_{part}": f"/ssl/{kind}.{part}"
        for kind in ("ca", "peer_ca", "server", "peer", "client")
        for part in ("cert", "key")
    },
}


def planning(*moves, **fields):
    return {"changed": True, "plan": list(moves), "sequence": list(moves), "diff": {"prepared": "moves"}, **fields}


RESTORE = planning(*(move("restore", number) for number in (1, 2, 3)), restore=["n1", "n2", "n3"])


def test_a_deployment_plans_first_unless_the_hosts_need_preparation():
    run = Run()
    assert play("plan.first", run.context()).result["has_work"] is False
    run.of["h1"]["checked"]["preparations"] = ["h2: a change was interrupted"]
    step = play("plan.first", run.context())
    assert (step.result["has_work"], step.calls) == (True, [])


def test_members_that_are_cut_off_are_not_planned_for():
    run = Run()
    run.certificates["cut_off"] = "n1 has an expired certificate"
    step = play("plan.cluster", run.context())
    assert (step.result["is_cut_off"], step.calls) == (True, [])


def test_a_plan_that_exceeds_the_playbook_is_refused_without_a_change():
    step = play("plan.cluster", Run("restart").context(), cluster_plan=planning(move("remove", 3)))
    assert (step.outcome, step.result["changed"]) == ("inventory_differs", False)


def test_the_plan_says_what_happens_to_the_data_that_it_discards():
    wipe = planning(move("wipe", 3))
    step = play("plan.cluster", Run().context(), cluster_plan=wipe, member_data={"data": {"cluster_id": "c0"}})
    result = step.result
    assert [call.host for call in step.all("member_data describe")] == ["h3"]
    assert (result["disposal"]["fates"], "h3" in result["diff"]["prepared"]) == ({"h3": disposal.SET_ASIDE}, True)


@pytest.mark.parametrize(
    ("accept", "outcome", "warnings"),
    [([], "v2_keys", 0), (all_codes_but("v2_keys"), "v2_keys", 0), (["v2_keys"], "ok", 1)],
)
def test_a_restore_that_loses_v2_keys_needs_consent(accept, outcome, warnings):
    state = restoring(accept=accept).context()
    step = play("plan.cluster", state, cluster_plan=RESTORE, member_data={"data": {"v2_keys": ["/flannel"]}})
    assert (step.outcome, len(step.warnings), step.result["changed"]) == (outcome, warnings, outcome == "ok")


def test_a_restore_of_a_snapshot_with_an_unknown_password_is_refused():
    step = play("plan.cluster", restoring(root_login="neither").context(), cluster_plan=RESTORE)
    assert (step.outcome, step.result["changed"]) == ("root_password_unknown", False)


@pytest.mark.parametrize("entry_point", ["restore", "recover"])
def test_a_restore_does_not_set_a_password_that_bcrypt_would_cut(entry_point):
    run = restoring(entry_point, root_login="disabled")
    run.shared["root_password"] = "x" * 73
    step = play("plan.cluster", run.context(), cluster_plan=RESTORE)
    assert (step.outcome, step.result["changed"]) == ("limit_exceeded", False)


def test_a_restore_keeps_a_long_password_that_the_snapshot_has():
    run = restoring(root_login="current")
    run.shared["root_password"] = "x" * 73
    assert not play("plan.cluster", run.context(), cluster_plan=RESTORE).result.get("failed")


@pytest.mark.parametrize(("bootstrap", "is_refused"), [(["n1", "n2", "n3"], True), ([], False)])
def test_no_cluster_is_created_for_a_password_that_bcrypt_would_cut(bootstrap, is_refused):
    run = with_password(Run())
    run.shared["root_password"] = "x" * 73
    step = play("plan.cluster", run.context(), cluster_plan=planning(bootstrap=bootstrap))
    assert (step.outcome == "limit_exceeded") is is_refused


@pytest.mark.parametrize(("directories", "is_compared"), [(["/data/member"], True), ([], False)])
def test_a_restore_without_consent_compares_the_snapshot_with_the_data(directories, is_compared):
    run = restoring()
    run.host()["running"] = False
    answers = {
        PLAN: refused("would_replace_data"),
        "member_data": {"key_count": 4711, "data": {"directories": directories}},
    }
    step = play("plan.cluster", run.context(), **answers)
    assert (step.outcome, "4711" in step.result["text"]) == ("would_replace_data", is_compared)


@pytest.mark.parametrize(
    ("answer", "limit", "outcome"),
    [
        (refused("would_lock_out_clients"), HOSTS, "would_lock_out_clients"),
        ({"changed": True, "password_changed": False}, HOSTS, "ok"),
        ({"changed": True, "password_changed": False}, ["h1"], "needs_all_hosts"),
        ({"changed": False, "password_changed": True}, ["h1"], "needs_all_hosts"),
    ],
)
def test_authentication_is_tried_before_any_change(answer, limit, outcome):
    run = with_password(Run())
    run.plan["is_checked"] = False
    assert play("plan.check", run.limit(*limit).context(), etcd_authentication=answer).outcome == outcome


@pytest.mark.parametrize(("connected", "handshakes"), [(["n2"], ["served_certificate"]), ([], [])])
def test_certificates_of_the_hosts_are_checked_before_the_plan_is(connected, handshakes):
    run = Run(**ON_HOSTS)
    result = play("plan.cluster", run.context(), cluster_plan=planning(move("restart", 1), connected=connected)).result
    assert (result["is_checked"], result["needs_review"]) == (False, True)
    assert play("plan.check_host_certificates", run.context(plan=result)).labels == [
        "etcd_certificate_check",
        *handshakes,
    ]


def test_the_conditions_follow_imported_cas():
    run = Run()
    run.plan["needs_certificates"] = True
    assert play("plan.update_conditions", run.context()).result["needs_certificates"] is False


@pytest.mark.parametrize(
    ("plan", "labels", "changes"),
    [
        ({}, [], 0),
        ({"changed": True}, ["etcd_authentication"], 0),
        ({"bootstrap": ["n1"]}, [], 1),
        ({"has_quorum": False, "changed": True}, [], 0),
    ],
)
def test_a_preview_asks_about_authentication_only_if_it_may_differ(plan, labels, changes):
    run = with_password(Run("plan"))
    run.plan.update({"has_quorum": True, "plans_clients": False, "text": "", **plan})
    step = play("plan.show_other_changes", run.context(), etcd_authentication={"plan": []})
    assert (step.labels, len(step.result["changes"])) == (labels, changes)


def test_a_preview_lists_a_reset_and_the_clients():
    reset = play("plan.show_other_changes", Run("plan").context(plan={"resets_password": True}))
    run = with_clients("plan", DUE, UNREACHABLE)
    run.plan.update(has_quorum=True, plans_clients=True, text="")
    clients = play("plan.show_other_changes", run.context()).result
    assert (len(reset.result["changes"]), len(clients["changes"]), "cp2" in clients["text"]) == (1, 1, True)


@pytest.mark.parametrize(
    ("entry_point", "has_moves", "left", "outcome", "labels"),
    [
        ("upgrade", True, {}, "ok", [PLAN]),
        ("downgrade", True, planning(move("downgrade", 2)), "verification_failed", [PLAN]),
        ("downgrade", False, {}, "ok", ["etcd_downgrade finished"]),
    ],
)
def test_a_downgrade_is_finished_only_when_no_move_remains(entry_point, has_moves, left, outcome, labels):
    run = upgrading(entry_point)
    run.plan.update(has_moves=has_moves, text="")
    step = Recorder(run.context()._variables, {PLAN: left}, ignore_errors=True).run("plan.verify_version")
    assert (play("plan.verify_version", run.context(), cluster_plan=left).outcome, step.labels) == (
        outcome,
        labels,
    )


@pytest.mark.parametrize(("cluster_id", "is_shown"), [("c1", True), ("other", False)])
def test_a_restore_shows_the_key_count_only_of_the_cluster_that_it_replaces(cluster_id, is_shown):
    answers = {
        PLAN: refused("would_replace_data"),
        "member_data": {"data": {"directories": ["/data/member"], "cluster_id": "c1"}},
        "etcd_cluster_info": {"cluster_id": cluster_id, "key_count": 4711},
    }
    step = play("plan.cluster", restoring().context(), **answers)
    assert (step.outcome, "4711" in step.result["text"]) == ("would_replace_data", is_shown)
