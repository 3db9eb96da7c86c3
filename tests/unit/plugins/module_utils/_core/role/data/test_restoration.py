# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The plan and the summary of a restore."""

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.backup import restore_password
from ansible_collections.quorum.etcd.plugins.module_utils._core.records.cluster import PlanData
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.clients import clients, endpoints
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.data import quota, restoration, revision
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.data.disposal import NOTHING
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.install import files
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.report import differences, outcomes
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.run import sequence

from tests.support.next_steps import playbook_step
from tests.unit.plugins.module_utils._core.role.instances import instance
from tests.unit.plugins.module_utils._core.role.runs import HOSTS, Run, member

SNAPSHOT = {"cluster_id": None, "revision": 15, "authentication": True}
OPEN = {"cluster_id": "new", "authentication": False, "root_password_replaced": False}
CLIENT = {
    "name": "app",
    "type": "generic",
    "hosts": ["c1"],
    "dest": "/etc/app",
    "prefixes": ["/app/"],
    "has_password": False,
    "reload_command": ["reload"],
    "manifest": "",
}


def restoring(login="current", **options):
    run = Run("restore", **options)
    run.variables["groups"]["all"] = [*HOSTS, "c1"]
    run.shared["snapshot"] = {"snapshot": SNAPSHOT, "time": "T1", "key_count": 7, "root_login": login}
    run.shared["snapshot"].update(notes="", host="", replay=None)
    return run


@pytest.mark.parametrize(
    ("match", "may_reset", "expected"),
    [
        ("current", True, False),
        ("unused", True, False),
        ("previous", False, True),
        ("neither", True, True),
        ("disabled", False, True),
    ],
)
def test_password_is_replaced_only_if_it_differs(match, may_reset, expected):
    assert restore_password.replaces_password(match, may_reset) is expected


def test_accepting_its_code_overrides_no_password_refusal():
    wrong = restoration.replaces_password(restoring("neither").context())
    for refusal in (wrong, restore_password.cannot_hash(), restore_password.restored_with_other_password("/data")):
        assert (refusal.code, refusal.is_accepted([refusal.code])) == ("root_password_unknown", False)


def test_snapshot_is_shown_beside_the_replaced_data():
    text = restoration.comparison_text(restoring().context(), restoration.Column("Old", "T2", "c1", 90, 0, False))
    rows = [line.split()[1:] for line in text.splitlines()[2:]]
    assert rows == [["T1", "T2"], ["unknown", "c1"], ["15", "90"], ["7", "0"], ["enabled", "disabled"]]


def test_newest_data_stands_for_all():
    found = {host: {"directories": ["/d"], "revision": one} for host, one in zip(HOSTS, (None, 9, 8), strict=True)}
    assert restoration.newest_host(found) == "h2"
    assert restoration.newest_host({"h1": {"directories": []}}) == ""


def test_plan_names_a_new_password_and_the_reloaded_clients():
    assert restoration.access_text(restoring().context()) == ""
    text = restoration.access_text(restoring("previous", clients=[CLIENT]).context())
    assert "etcd_cluster_root_password" in text
    assert "app on c1" in text


def test_only_a_restore_verifies_the_access_of_clients():
    run = restoring(clients=[CLIENT])
    assert clients.access_request(Run().context(client=CLIENT)) is None
    assert clients.access_request(run.context(client=CLIENT))["prefixes"] == ["/app/"]
    for problem, code in (("", None), ("permission denied", "client_failed")):
        context = run.context(client_states={"results": [{"access_problem": problem}]})
        failure = restoration.access_failure(context)
        assert (failure and failure.code) == code


def test_disabled_authentication_gets_the_consents_that_deploy_needs():
    run = restoring()
    assert restoration.authentication_failure(run.context(root_password="secret")) is None
    found = {"differences": differences.authentication_differences(["enable"]), "consents": ["would_lock_out_clients"]}
    failure = restoration.authentication_failure(run.context(root_password="secret", compared_access=found))
    assert failure.code == "verification_failed"
    assert "quorum.etcd.deploy -e etcd_cluster_accept=would_lock_out_clients." in playbook_step(failure)


def test_plan_and_summary_say_that_clients_need_users_once_authentication_is_enabled():
    context = restoring("disabled").context(restored={**OPEN, "root_password_replaced": True})
    (step,) = restoration.authentication_steps(context)
    assert restoration.access_text(context).split() == step.split()


@pytest.mark.parametrize(
    ("login", "api_servers", "accept", "code"),
    [
        ("disabled", ["/manifest"], [], "would_lock_out_clients"),
        ("disabled", ["/manifest"], ["would_lock_out_clients"], None),
        ("disabled", [], [], None),
        ("current", ["/manifest"], [], None),
    ],
)
def test_authentication_is_not_enabled_under_api_servers_without_consent(login, api_servers, accept, code):
    run = restoring(login, accept=accept).discover(instance(api_servers=api_servers))
    refusal = restoration.check_api_servers(run.context())
    assert (refusal and refusal.code) == code


@pytest.mark.parametrize("was_enabled", [False, True])
def test_without_a_password_only_lost_authentication_is_reported(was_enabled):
    run = restoring()
    run.plan["disposal"] = {**NOTHING, "found": {"h1": {"authentication": was_enabled}}}
    context = run.context(restored=OPEN)
    assert len(list(restoration.authentication_steps(context))) == was_enabled


def test_summary_reports_a_replaced_password():
    restored = {"cluster_id": "new", "authentication": True, "root_password_replaced": True}
    context = restoring().context(restored=restored, history={"reported": [], "applied": [["restore", "n1"]]})
    assert any(
        kind == outcomes.CHANGE and "etcd_cluster_root_password" in text
        for kind, text in outcomes.summary_notes(context)
    )


@pytest.mark.parametrize(
    ("cluster_id", "index", "is_raised"), [("old", 3, True), ("new", 10**9 + 5, True), ("new", 3, False)]
)
def test_all_members_start_at_the_same_raft_index(cluster_id, index, is_raised):
    planned = {"found": {"h1": {"cluster_id": cluster_id, "raft_index": index}}}
    assert revision.initial_raft_index(planned, 10**9 + 5, "new") == (10**9 + 5) * is_raised


def recovered(action="nothing", is_finished=False, **options):
    run = Run("recover", **{"recover_from": "n1", **options})
    run.shared["recovery"] = {"action": action}
    run.observed()["set_aside"] = ["/data/member-before-restore-1"]
    run.observed()["files"][files.recovery_marker(run.context())] = None if is_finished else "checksum"
    return run


@pytest.mark.parametrize(
    ("run", "is_resumed"),
    [
        (recovered(), True),
        (recovered("start"), True),
        (recovered("recover"), False),
        (recovered(is_finished=True), False),
        (recovered("start", is_finished=True), False),
        (recovered(recover_from=""), False),
        (recovered(check_mode=True), False),
    ],
)
def test_only_a_confirmed_run_on_recovered_data_resumes(run, is_resumed):
    assert restoration.is_resumed(run.context()) is is_resumed


@pytest.mark.parametrize("marker", [None, "checksum"])
def test_the_marker_is_named_after_the_unit_of_its_host(marker):
    run = recovered(is_finished=True)
    run.of["h2"]["options"]["service"] = "etcd-two"
    paths = files.inspected_files(run.context("h2"))
    run.observed("h2").update(files=dict.fromkeys(paths, marker), set_aside=["/data/member-before-restore-1"])
    assert restoration.is_resumed(run.context()) is bool(marker)


def test_check_mode_shows_the_remaining_work():
    assert "recover_from" in restoration.remaining_work_text(recovered(check_mode=True).context())
    assert not restoration.remaining_work_text(recovered(is_finished=True).context())


@pytest.mark.parametrize(("operation", "is_deleted"), [("main", True), ("recover", False)])
def test_a_deployment_ends_an_interrupted_recovery(operation, is_deleted):
    run = Run(operation).context()
    assert (files.recovery_marker(run) in files.obsolete_files(run, has_unpacked=False)) is is_deleted


def test_a_resumed_recovery_gives_the_clients_no_cas_that_the_members_lack():
    run = recovered()
    run.certificates["hosts"][1].update(due=True, installs_ca=True)
    assert not restoration.is_resumed(run.context())
    assert "quorum.etcd.deploy" in restoration.remaining_work_text(run.context())
    run.host("h2")["running"] = False
    assert restoration.is_resumed(run.context())


def test_a_resumed_recovery_has_no_moves_and_keeps_unlisted_members():
    run = recovered()
    plan = restoration.plan_without_moves(run.context(), {**run.plan, "members": [*run.plan["members"], member(4)]})
    assert set(plan) == set(PlanData.__annotations__)
    assert sequence.moves(run.context(plan=plan)) == []
    assert len(endpoints.client_endpoints(run.context(plan=plan))) == 4


def test_unknown_authentication_is_not_shown_as_disabled():
    assert restoration.Column("Old", "T2", "c1", 90, 0, None).cells[-1] == "unknown"


def test_plan_notes_a_password_that_the_controller_cannot_verify():
    context = restoring(restore_password.UNVERIFIABLE).context()
    assert restoration.replaces_password(context) is False
    assert restoration.access_text(context)


def test_deploy_is_not_offered_to_enable_authentication_on_another_tools_cluster():
    run = restoring().discover(instance())
    run.plan["disposal"] = {**NOTHING, "found": {"h1": {"authentication": True}}}
    compared = {"differences": differences.authentication_differences(["enable"]), "consents": []}
    without_password = run.context(restored=OPEN)
    with_password = run.context(root_password="secret", compared_access=compared)
    (step,) = restoration.authentication_steps(without_password)
    assert "quorum.etcd.deploy" not in step + playbook_step(restoration.authentication_failure(with_password))


def test_another_tools_quota_is_not_raised_in_the_inventory():
    run = Run("restore").discover(instance(flags={"quota-backend-bytes": "900"}))
    refusal = quota.check_snapshot(run.context())
    assert refusal.code == "quota_exceeded"
    assert "etcd_cluster_settings" not in playbook_step(refusal)
