# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Changing and resetting the root password."""

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.clients import root_password
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.install import jobs
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.report import differences
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.run import conditions
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.run.group import connection

from tests.support.accepted_codes import all_codes_but

from ..install.test_jobs import ALL, FILES, edited, installed
from ..instances import instance
from ..report.test_drift_findings import checking, findings, result
from ..runs import Run, summarized

LOST = "root_password_lost"
CONFIRMED = {"accept": [LOST], "accept_is_extra": True}
BOTH = {"root_password": 'n"e\\1w é', "previous_root_password": 'o", ld'}
REJECTED = {"error": {"code": "auth_failed", "message": "rejected", "next_step": "Log in."}}


def refusals(run):
    return [one.code for one in root_password.check_reset(run.context())]


def test_modules_get_the_previous_password_and_timers_only_the_new_one():
    run = installed(Run(**ALL))
    old, new = run.context(**FILES, root_password=BOTH["previous_root_password"]), run.context(**FILES, **BOTH)
    assert connection(new, "h1")["previous_password"] == old.root_password
    with_login = [job for job in new.desired["jobs"].values() if "password" in jobs.config_text(new, job)]
    for job, edit in zip(with_login, jobs.password_edits(new), strict=True):
        assert edited(jobs.config_text(old, job), edit) == jobs.config_text(new, job)
    assert jobs.password_edits(run.context()) == []


def test_a_login_that_no_step_has_verified_is_tested_before_timers_get_it():
    assert conditions.has_unverified_login(Run("backup").discover(instance()).context(**BOTH))
    assert conditions.has_unverified_login(installed(Run()).context())
    assert not conditions.has_unverified_login(installed(Run()).context(**BOTH))
    assert not conditions.has_unverified_login(Run().context())


@pytest.mark.parametrize(("restored", "is_unverified"), [(["n1"], False), ([], True)])
def test_a_restore_has_verified_the_password_only_if_it_has_staged_data(restored, is_unverified):
    run = Run("restore")
    run.plan["restore"] = restored
    assert conditions.has_unverified_login(run.context(**BOTH)) is is_unverified


def test_only_a_deployment_with_a_password_and_this_code_requests_a_reset():
    assert not conditions.can_plan_first(Run(**CONFIRMED).context(**BOTH))
    assert not root_password.is_reset_requested(Run(**CONFIRMED).context())
    for run in (Run("restart", **CONFIRMED), Run(accept=all_codes_but(LOST), accept_is_extra=True)):
        assert not root_password.is_reset_requested(run.context(**BOTH))


def test_no_other_code_confirms_a_reset():
    assert root_password.is_reset_confirmed(Run(**CONFIRMED).context())
    assert not root_password.is_reset_confirmed(Run(accept=all_codes_but(LOST), accept_is_extra=True).context())


@pytest.mark.parametrize("options", [{"tls": False}, {"certificates": "given"}, {"accept_is_extra": False}])
def test_a_reset_needs_the_private_ca_and_an_extra_variable(options):
    assert refusals(Run(**{**CONFIRMED, **options})) == [LOST]


def test_a_reset_needs_the_ca_key_and_all_hosts():
    run = Run(**CONFIRMED)
    assert refusals(run) == []
    assert refusals(run.limit("h1")) == ["needs_all_hosts"]
    run.ca["problems"] = ["The key is missing."]
    assert refusals(run) == [LOST]


def test_a_reset_goes_to_the_members_of_the_cluster_on_the_disks():
    issued = {"certificates": ["c"], "private_keys": ["k"]}
    request = root_password.reset_request(Run(endpoints=["https://proxy"]).context(root_certificate=issued))
    assert (request["cluster_id"], len(request["endpoints"])) == ("c1", 3)


def test_the_reset_is_offered_only_where_it_can_work():
    def step(run):
        return root_password.with_login_step(run.context(**BOTH), REJECTED)["error"]["next_step"]

    assert f"quorum.etcd.deploy -e etcd_cluster_accept=disk_full,{LOST}" in step(Run("status", accept=["disk_full"]))
    for run in (Run(tls=False), Run(certificates="given"), Run("status").discover(instance()), Run("restore")):
        assert LOST not in step(run)


def test_check_warns_of_a_pending_change_and_fails_for_a_rejected_password():
    run, pending = checking(), differences.authentication_differences(["set_root_password"])
    run.shared["compared_access"] = result([*pending, differences.difference("", differences.LOGIN)])
    assert [one.code for one in findings(run)] == ["auth_failed", "drift"]


def test_the_summary_tells_a_change_from_enabling():
    results = ({"changed": True, "password_changed": one} for one in (True, False))
    (changed,), (enabled,) = (summarized(Run().context(enabled=one))["changes"] for one in results)
    assert changed != enabled
