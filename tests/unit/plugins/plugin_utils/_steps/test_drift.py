# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The comparison of the hosts and etcd's users with the inventory."""

import base64

import pytest
from ansible.errors import AnsibleConnectionFailure, AnsibleError

from tests.support.module_results import error, inspection, refused
from tests.unit.plugins.module_utils._core.role.clients.test_clients import with_clients
from tests.unit.plugins.module_utils._core.role.install.test_jobs import installed
from tests.unit.plugins.module_utils._core.role.instances import instance
from tests.unit.plugins.module_utils._core.role.runs import PKI, Run
from tests.unit.plugins.plugin_utils._steps.checked import play
from tests.unit.plugins.plugin_utils._steps.states import PASSWORD, with_password

GIVEN = {"certificates": "given", "ca_cert": "/a.pem", "peer_ca_cert": "/a.pem"}


def compare(run, **answers):
    like_plan = Run("plan")
    like_plan.observed().update(
        backups=run.observed()["backups"], files={**like_plan.observed()["files"], **run.observed()["files"]}
    )
    like_plan.observed()["contents"] = {f"{PKI}/{name}.crt": "BUNDLE" for name in ("ca", "peer-ca")}
    return play("drift.compare_host", run.context(), **{"host_info": inspection(like_plan.observed()), **answers})


def kinds(step):
    return [one["kind"] for one in step.result["differences"]]


def test_a_job_with_another_password_is_found_without_showing_it():
    run = with_password(installed(Run("check", backup_schedule="daily")))
    run.observed()["files"]["/etc/etcd/backup.conf"] = "other"
    stored = base64.b64encode(b'{"connection": {"password": "former-password"}}').decode()
    step = compare(run, probes={"content": stored})
    assert ("job_login" in kinds(step), len(step.all("probes read_file"))) == (True, 1)
    assert not any(secret in str([step.result, step.shown]) for secret in (stored, "former-password", PASSWORD))


@pytest.mark.parametrize(
    ("options", "answers", "has_obstacle"),
    [
        ({}, {"host_info": [AnsibleConnectionFailure("no route"), {}]}, False),
        ({}, {"host_info": error("server_error")}, False),
        ({"problems": ["etcd_cluster_preset is wrong."], "tls": False}, {}, False),
        (GIVEN, {"lookup": AnsibleError("there is no /a.pem")}, True),
    ],
)
def test_a_missing_backup_timer_is_reported_even_if_the_rest_cannot_be_compared(options, answers, has_obstacle):
    step = compare(Run("check", backup_schedule="daily", **options), **answers)
    assert (step.outcome, kinds(step), bool(step.result["unknown"])) == ("ok", ["schedule"], True)
    assert bool(step.result["obstacle"]) == has_obstacle


def test_of_another_tools_member_only_the_timers_are_compared():
    step = compare(Run("check").discover(instance(), backup_schedule="daily"))
    assert (kinds(step), step.calls) == (["schedule"], [])


LOCK_OUT = refused("would_lock_out_clients")


@pytest.mark.parametrize(
    ("answers", "found", "consents", "is_unknown"),
    [
        ([LOCK_OUT, {"plan": [{"action": "enable"}]}], ["authentication"], ["would_lock_out_clients"], False),
        ([LOCK_OUT], [], [], True),
        ([error("auth_failed")], ["login"], [], True),
    ],
)
def test_authentication_is_compared_with_the_consents_that_it_would_need(answers, found, consents, is_unknown):
    state = with_password(Run("check")).context(status={"has_quorum": True})
    step = play("drift.compare_access", state, etcd_authentication=answers)
    assert (kinds(step), step.result["consents"], bool(step.result["unknown"])) == (found, consents, is_unknown)


@pytest.mark.parametrize(("has_quorum", "found"), [(True, ["access"]), (False, [])])
def test_the_accounts_are_compared_if_the_cluster_has_quorum(has_quorum, found):
    state = with_clients("check").context(status={"has_quorum": has_quorum})
    step = play("drift.compare_access", state, etcd_role={"plan": []}, etcd_user={"plan": [{"action": "add_user"}]})
    assert kinds(step) == found
