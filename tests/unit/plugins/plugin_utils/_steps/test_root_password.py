# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The reset of a lost root password, and the timers' copies of it."""

import pytest

from tests.support.module_results import error
from tests.unit.plugins.module_utils._core.role.install.test_jobs import installed
from tests.unit.plugins.module_utils._core.role.runs import Run
from tests.unit.plugins.plugin_utils._steps.checked import play
from tests.unit.plugins.plugin_utils._steps.states import PASSWORD, with_password


@pytest.mark.parametrize(
    ("answer", "is_extra", "outcome", "resets"),
    [
        ({}, True, "ok", False),
        (error("auth_failed"), True, "ok", True),
        (error("auth_failed"), False, "root_password_lost", False),
    ],
)
def test_a_reset_needs_a_rejected_password_and_consent_for_this_run(answer, is_extra, outcome, resets):
    state = with_password(Run(accept=["root_password_lost"], accept_is_extra=is_extra)).context()
    step = play("plan.cluster", state, {"may_reset": True}, etcd_authentication=answer)
    assert (step.outcome, "resets_password" in step.result) == (outcome, resets)


def test_the_reset_uses_a_certificate_that_expires_within_minutes():
    run = with_password(Run())
    issued = play(
        "root_password.issue", run.context(), member_certificates={"certificates": ["C"], "private_keys": ["K"]}
    )
    args = issued.args("member_certificates")
    assert ([one["common_name"] for one in args["certificates"]], args["days"], args["minutes"]) == (["root"], 0, 10)
    reset = play("root_password.reset", run.context(root_certificate=issued.result)).args("root_password_reset")
    assert (reset["identity"], reset["cluster_id"], reset["root_password"]) == ("CK", "c1", PASSWORD)


@pytest.mark.parametrize(
    ("entry_point", "is_reset", "labels"),
    [("main", False, []), ("main", True, ["replace"] * 3), ("restore", False, ["etcd_user", *["replace"] * 3])],
)
def test_the_timers_get_a_new_password_secretly_and_only_if_it_works(entry_point, is_reset, labels):
    step = play("root_password.store", installed(with_password(Run(entry_point))).context(), {"is_reset": is_reset})
    assert step.labels == labels
    assert all(call.is_secret for call in step.all("replace"))


def test_without_consent_the_password_is_not_even_tried():
    step = play("plan.cluster", with_password(Run()).context(), {"may_reset": True})
    assert step.labels[0] == "cluster_plan"
