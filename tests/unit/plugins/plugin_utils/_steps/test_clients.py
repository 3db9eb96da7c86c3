# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Authentication and the managed clients."""

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.clients.clients import client_targets

from tests.unit.plugins.module_utils._core.role.clients.test_clients import CURRENT, DUE, RAW, UNREACHABLE, with_clients
from tests.unit.plugins.module_utils._core.role.runs import Run
from tests.unit.plugins.plugin_utils._steps.checked import play
from tests.unit.plugins.plugin_utils._steps.states import PASSWORD, with_password

ACCOUNTS = ["etcd_role", "etcd_user"]
BROKEN = {"failed": True, "msg": "no such user"}


def test_authentication_is_enabled_only_with_a_root_password():
    assert play("clients.enable_authentication", Run().context()).outcome == "idle"
    args = play("clients.enable_authentication", with_password(Run()).context()).args("etcd_authentication")
    assert (args["root_password"], args["accept"]) == (PASSWORD, [])


def test_a_user_gets_the_password_of_its_client_and_keeps_its_other_roles():
    step = play("clients.create_accounts", with_clients().context(raw_clients=[{**RAW[1], "name": "api"}]))
    user = step.args("etcd_user")
    assert (step.labels, user["user_password"], user["append"]) == (ACCOUNTS, "secret", True)


@pytest.mark.parametrize(("entry_point", "labels"), [("main", ACCOUNTS), ("remove", [])])
def test_clients_can_log_in_before_they_are_moved(entry_point, labels):
    assert play("clients.before_update", with_clients(entry_point).context(draining=True)).labels == labels


def at_client(run, **fields):
    return run.context(client={**client_targets(run.context())[2], **fields})


@pytest.mark.parametrize("show", [False, True])
def test_an_inspection_reports_a_change_only_for_a_plan(show):
    step = play("clients.inspect", at_client(with_clients()), {"show": show}, client_files={"changed": True})
    assert (step.calls[0].host, step.result["changed"]) == ("pg", show)


def test_a_clients_key_and_password_are_passed_as_secrets():
    run = with_clients()
    run.shared["issued"] = {"certificates": ["CERTIFICATE"], "private_keys": ["KEY"]}
    (call,) = play("clients.update", at_client(run, force=False, issued=0)).calls
    assert (call.host, call.args["secrets"]["client.key"]) == ("pg", "KEY")
    assert set(call.args["files"]) == {"ca.crt", "client.crt"}


@pytest.mark.parametrize("name", ["require_inspected", "require_connected", "plan", "find_work"])
@pytest.mark.parametrize(("state", "outcome"), [(CURRENT, "ok"), (BROKEN, "client_failed")])
def test_a_client_that_cannot_be_inspected_ends_the_run(name, state, outcome):
    run = with_clients("main", state)
    run.plan["has_quorum"] = True
    assert play(f"clients.{name}", run.context()).outcome == outcome


@pytest.mark.parametrize(("result", "outcome"), [(CURRENT, "ok"), (UNREACHABLE, "client_failed")])
def test_a_client_that_was_not_updated_ends_the_run(result, outcome):
    state = with_clients("main", DUE).context(client_results={"results": [result]})
    assert play("clients.require_updated", state).outcome == outcome


def test_a_client_that_would_be_locked_out_ends_the_run():
    run = with_clients("main", UNREACHABLE, {**CURRENT, "tls_problem": "unknown CA"})
    run.certificates["switches_ca"] = True
    assert play("clients.plan", run.context()).outcome == "would_lock_out_clients"
    assert play("clients.require_connected", run.context(handover=True)).outcome == "would_lock_out_clients"


@pytest.mark.parametrize(("has_quorum", "labels"), [(True, ACCOUNTS), (False, [])])
def test_check_mode_plans_the_accounts_of_a_cluster_with_quorum(has_quorum, labels):
    run = with_clients(check_mode=True)
    run.plan["has_quorum"] = has_quorum
    assert play("clients.plan", run.context()).labels == labels


@pytest.mark.parametrize(
    ("state", "differs", "has_work"), [(CURRENT, False, False), (CURRENT, True, True), (DUE, False, True)]
)
def test_files_and_accounts_are_both_work(state, differs, has_work):
    step = play(
        "clients.find_work",
        with_clients("main", state).context(),
        etcd_role={"changed": False},
        etcd_user={"changed": differs},
    )
    assert (step.result["has_work"], step.result["changed"]) == (has_work, False)
