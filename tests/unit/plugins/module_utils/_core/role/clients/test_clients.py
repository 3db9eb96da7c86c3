# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the role does for etcd_cluster_clients, and when."""

from __future__ import annotations

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.options.clients import convert
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.clients import client_checks, clients
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.clients.endpoints import client_endpoints
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.report.summary import summary
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.run.sequence import moves
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.tls.certificates import certificate_requests
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.tls.rotation import (
    replacement_text,
    rotation_stages,
    rotation_text,
)

from tests.support.accepted_codes import all_codes_but
from tests.support.next_steps import playbook_step
from tests.unit.plugins.module_utils._core.role.instances import instance
from tests.unit.plugins.module_utils._core.role.runs import HOSTS, PKI, ROLE, Run, member, move

RAW = [
    {
        "name": "api",
        "type": "kube-apiserver",
        "hosts": "cp",
        "dest": "/k",
        "reload_command": "true",
        "prefixes": ["/registry/"],
    },
    {"name": "db", "type": "patroni", "hosts": ["pg"], "dest": "/p", "password": "secret"},
]
CURRENT = {"installed": True, "changed_paths": [], "interrupted": False, "due": "", "tls_problem": ""}
UNREACHABLE = {"unreachable": True}
DUE = {**CURRENT, "due": "it has expired"}
OLD_BUNDLE = {**CURRENT, "changed_paths": ["/k/ca.crt"]}
ACCEPT = ["would_lock_out_clients"]
OTHER_CODES = all_codes_but("would_lock_out_clients")


def with_clients(entry_point="main", *states, **options):
    """The targets are api on cp1, api on cp2, and db on pg. Those without a state are current."""
    run = Run(entry_point, clients=convert(RAW), **options)
    run.variables["groups"]["cp"] = ["cp1", "cp2"]
    run.shared.update(raw_clients=RAW, client_states={"results": [*states, *[CURRENT] * (3 - len(states))]})
    return run


def urls(*numbers):
    return [f"https://10.0.0.{number}:2379" for number in numbers]


def request(run, index, **fields):
    return clients.client_request(run.context(client={**clients.client_targets(run.context())[index], **fields}))


def updates(run):
    return [(one["host"], one["issued"]) for one in clients.client_updates(run.context())]


def codes(problems):
    return [problem.code for problem in problems]


def test_another_tools_cluster_has_no_managed_clients():
    assert clients.has_clients(with_clients("check").context())
    assert not clients.has_clients(with_clients("check").discover(instance()).context())


def test_endpoints_are_the_voters_without_loopback_addresses():
    run = with_clients()
    run.of["h1"]["options"]["client_urls"] = ["https://127.0.0.1:2379", *urls(1)]
    run.plan["unlisted"] = [member(5), member(6, is_learner=True)]
    assert client_endpoints(run.context()) == urls(1, 2, 3, 5)
    local = Run(client_urls=["http://127.0.0.1:2379"])
    assert client_endpoints(local.context()) == ["http://127.0.0.1:2379"]


def test_a_tls_migration_delivers_https_and_check_agrees():
    run = with_clients("migrate_tls", client_urls=["http://stage:2379"])
    final = {host: {"client_urls": urls(number)} for number, host in enumerate(HOSTS, 1)}
    run.shared["before_migration"] = {"members": [], "final_options": final}
    advertised = [member(number, client_urls=[f"http://10.0.0.{number}:2379"]) for number in (1, 2, 3)]
    checked = with_clients("check").context(status={"members": advertised})
    assert client_endpoints(run.context()) == client_endpoints(checked) == urls(1, 2, 3)


@pytest.mark.parametrize(
    ("sequence", "healthy", "expected"),
    [
        ([move("start", 3, id=None), move("promote", 3, id=None), move("remove", 9)], True, [urls(1, 2, 3)]),
        ([move("remove", 9), move("start", 3, id=None), move("promote", 3, id=None)], True, [urls(1, 2)]),
        ([move("remove", 9), move("start", 3, id=None), move("promote", 3, id=None)], False, []),
    ],
)
def test_clients_leave_a_running_member_before_its_removal(sequence, healthy, expected):
    run = with_clients("replace")
    run.plan["members"] = [member(1), member(2), member(9, healthy=healthy)]
    run.moves(*sequence)
    steps = moves(run.context())
    drains = [index for index, step in enumerate(steps) if step["file"] == "update_clients"]
    assert [client_endpoints(run.context(move=steps[index])) for index in drains] == expected
    assert all(steps[index + 1]["file"] == "remove" for index in drains)
    assert (ROLE / "tasks/moves/update_clients.yml").exists()


def test_files_with_a_password_or_key_are_secrets():
    run = with_clients()
    run.shared.update(issued={"certificates": ["", "C"], "private_keys": ["", "K"]})
    api, db = request(run, 0, issued=1), request(run, 2)
    assert (set(api["files"]), api["secrets"]) == ({"client.env", "ca.crt", "client.crt"}, {"client.key": "K"})
    assert (db["files"], set(db["secrets"])) == ({"ca.crt": "BUNDLE"}, {"client.env", "etcd3.yml"})
    assert [(one["certificate"]["common_name"], bool(one["live_files"])) for one in (api, db)] == [
        ("api", True),
        ("", False),
    ]
    assert [account["name"] for account in clients.client_accounts(run.context())] == ["api"]


def test_remove_changes_only_the_endpoints_of_clients_that_have_files():
    run = with_clients("remove", {**DUE, "changed_paths": ["/k/client.env"]}, {**OLD_BUNDLE, "installed": False})
    run.shared["removal"] = {"members": [member(1), member(2)]}
    made = request(run, 0)
    assert (list(made["files"]), made["certificate"]) == (["client.env"], None)
    assert made["flags"]["etcd-servers"] == ",".join(urls(1, 2))
    assert updates(run) == [("cp1", None)]


def test_check_needs_no_ca_and_connects_only_to_healthy_members():
    run = with_clients("check")
    del run.shared["ca"]
    for host in HOSTS:
        run.observed(host)["contents"] = {f"{PKI}/ca.crt": None if host == "h1" else "INSTALLED"}
    assert (request(run, 0)["files"], request(run, 0)["flags"]) == ({"ca.crt": "INSTALLED"}, {})
    run.shared["status"] = {"members": [member(1), member(2, healthy=False)]}
    assert request(run, 0)["certificate"]["accepted_by"] == urls(1)


def test_an_interrupted_host_is_first_and_keeps_its_own_certificate():
    run = with_clients("main", DUE, UNREACHABLE, {**DUE, "interrupted": True})
    assert updates(run) == [("pg", 1), ("cp1", 0)]
    issued = certificate_requests(run.context(), for_clients=True)
    assert [(one["common_name"], one["usages"]) for one in issued] == [("api", ["clientAuth"]), ("", ["clientAuth"])]


def test_a_renewal_covers_every_client_and_a_ca_rotation_those_that_are_due():
    assert updates(with_clients("rotate_certificates")) == [("cp1", 0), ("cp2", 1), ("pg", 2)]
    assert updates(with_clients("rotate_certificates", CURRENT, DUE, rotate_ca=True)) == [("cp2", 0)]


def test_given_certificates_are_reported_instead_of_issued():
    run = with_clients("main", DUE, UNREACHABLE, certificates="given")
    assert (updates(run), "ca" in request(run, 0)["certificate"]) == ([], False)
    assert ["cp2" in note for note in client_checks.client_notes(run.context()).splitlines()] == [True, False]
    assert client_checks.client_notes(with_clients("main", DUE).context()) == ""


@pytest.mark.parametrize(
    ("run", "phase"),
    [
        (Run(), ""),
        (with_clients(), ""),
        (with_clients("main", DUE, check_mode=True), ""),
        (with_clients("main", OLD_BUNDLE), "after"),
        (with_clients("main", UNREACHABLE), "after"),
        (with_clients("restore"), "after"),
        (with_clients("main", DUE, accept=ACCEPT), "before"),
        (with_clients("main", DUE, accept=OTHER_CODES), "after"),
    ],
)
def test_running_clients_get_their_credentials_before_authentication(run, phase):
    assert clients.client_phase(run.context()) == phase


@pytest.mark.parametrize(("accept", "refused"), [([], ACCEPT), (OTHER_CODES, ACCEPT), (ACCEPT, [])])
def test_a_given_bundle_keeps_the_ca_of_every_client(accept, refused):
    run = with_clients("main", {**OLD_BUNDLE, "loses_trust": True}, certificates="given", accept=accept)
    assert codes(client_checks.client_preflight(run.context())) == refused


@pytest.mark.parametrize(
    ("stage", "state", "refused"),
    [
        ("new_ca_trusted", UNREACHABLE, ACCEPT),
        ("new_ca_signs", UNREACHABLE, ACCEPT),
        ("new_ca_takes_over", UNREACHABLE, []),
        ("new_ca_signs", CURRENT, []),
    ],
)
def test_an_unreachable_client_stops_a_rotation(stage, state, refused):
    run = with_clients("rotate_certificates", state, rotate_ca=True)
    run.ca["stage"] = stage
    assert codes(client_checks.check_clients_ready_for_rotation(run.context())) == refused
    assert ("cp1" in rotation_text(run.context())) is (state is UNREACHABLE)


@pytest.mark.parametrize(("entry_point", "stops"), [("main", True), ("check", False)])
def test_a_failed_inspection_stops_a_change(entry_point, stops):
    failure = client_checks.inspection_failure(with_clients(entry_point, UNREACHABLE, {"msg": "no"}).context())
    found = failure and (failure.code, "cp1" in failure.message, "cp2" in failure.message)
    assert found == (("client_failed", False, True) if stops else None)


def test_no_client_has_failed_if_the_update_did_not_run():
    assert client_checks.update_failure(with_clients("main", DUE).context()) is None


@pytest.mark.parametrize("result", [UNREACHABLE, {"msg": "reload failed"}])
def test_a_host_that_is_lost_or_fails_during_its_update_stops_the_run(result):
    results = [CURRENT, result, {"skipped": True}]
    context = with_clients("main", DUE, DUE, DUE).context(client_results={"results": results})
    failure = client_checks.update_failure(context)
    assert (failure.code, "cp2" in failure.message, "cp3" in failure.message) == ("client_failed", True, False)


@pytest.mark.parametrize(("state", "begins"), [(OLD_BUNDLE, False), ({**OLD_BUNDLE, "installed": False}, True)])
def test_a_client_that_still_trusts_the_old_ca_finishes_that_rotation(state, begins):
    run = with_clients("rotate_certificates", state, rotate_ca=True)
    run.certificates["text"] = "CREATE"
    assert (rotation_stages(run.context()).create_ca, "CREATE" in rotation_text(run.context())) == (begins, begins)


@pytest.mark.parametrize(
    ("state", "count"),
    [
        (CURRENT, 0),
        (UNREACHABLE, 1),
        ({"msg": "there is no user"}, 1),
        ({**DUE, "installed": False}, 1),
        ({**DUE, "changed_paths": ["/k/client.env"], "interrupted": True, "tls_problem": "unknown CA"}, 4),
    ],
)
def test_findings(state, count):
    findings = client_checks.client_findings(with_clients("check", CURRENT, state).context())
    assert ["api on cp2" in finding.message for finding in findings] == [True] * count


def test_the_summary_repeats_what_the_clients_still_need():
    assert [
        "cp2" in step
        for step in summary(with_clients("main", CURRENT, UNREACHABLE).context(), None, bool)["next_steps"]
    ] == [True]


def test_the_restarts_before_the_plan_are_named():
    run = Run("rotate_certificates")
    run.certificates.update(unusable=["n1", "n2"], restart_together=["n2"])
    lines = replacement_text(run.context()).splitlines()[1:]
    assert [(line.split()[1], "restart" in line) for line in lines] == [("n1", False), ("n2", True)]


def test_a_limit_leaves_the_clients_alone():
    assert clients.managed_clients(with_clients().limit("h1").context()) == []


@pytest.mark.parametrize(("state", "needs_deploy"), [(DUE, False), (OLD_BUNDLE, True), (CURRENT, False)])
def test_deploy_repairs_a_handshake_with_a_given_certificate_only_if_files_are_outdated(state, needs_deploy):
    run = with_clients("check", {**state, "tls_problem": "rejected"}, certificates="given")
    finding = client_checks.client_findings(run.context(status=run.plan))[-1]
    assert finding.code == "client_access_missing"
    assert ("quorum.etcd.deploy" in playbook_step(finding)) is needs_deploy
    assert ("client.crt" in playbook_step(finding)) is not needs_deploy


def test_the_user_must_give_new_endpoints_only_to_unmanaged_clients():
    context = with_clients().context(history={"applied": [["promote", "n3"]], "reported": {}})
    (step,) = summary(context, None, bool)["next_steps"]
    assert "etcd_cluster_clients" in step
