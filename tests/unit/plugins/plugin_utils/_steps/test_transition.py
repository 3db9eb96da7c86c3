# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The steps of `adopt`, `migrate_tls` and `rotate_certificates`."""

import pytest

from tests.unit.plugins.module_utils._core.role.clients.test_clients import UNREACHABLE, with_clients
from tests.unit.plugins.module_utils._core.role.existing.test_startable import BROKEN
from tests.unit.plugins.module_utils._core.role.runs import Run, member
from tests.unit.plugins.plugin_utils._steps.checked import play


@pytest.mark.parametrize("only_show", [False, True])
def test_the_variables_are_shown_before_they_are_saved(only_show):
    (call,) = play("transition.save_variables", Run("adopt").context(), {"only_show": only_show}).calls
    assert (call.host, call.args["directory"], call.check_mode) == ("localhost", "/inventory", only_show)


@pytest.mark.parametrize(("is_deployed", "outcome"), [(True, "ok"), (False, "not_adoptable")])
def test_every_host_of_an_adoption_needs_a_member(is_deployed, outcome):
    state = Run("adopt", is_deployed=is_deployed).context()
    assert play("transition.require_adoptable", state).outcome == outcome


@pytest.mark.parametrize(("numbers", "outcome"), [((1, 2, 3), "ok"), ((1, 2), "inventory_differs")])
def test_a_migration_finds_all_members_with_either_scheme(numbers, outcome):
    status = {"members": list(map(member, numbers))}
    step = play("transition.query_urls", Run("migrate_tls").context(), etcd_cluster_info=status)
    assert (step.outcome, "http://10.0.0.1:2379" in step.calls[0].args["connection"]["endpoints"]) == (outcome, True)


def test_unusable_certificates_are_announced():
    run = Run()
    run.certificates["unusable"] = ["n2"]
    assert "n2" in play("transition.plan_replacement", run.context()).result["text"]


@pytest.mark.parametrize(("healthy", "labels"), [(True, []), (False, ["etcd_gate running"])])
def test_new_cas_wait_for_all_members_and_a_backup(healthy, labels):
    run = Run("rotate_certificates", rotate_ca=True)
    run.plan["healthy"], run.certificates["text"] = healthy, "new CAs"
    step = play("transition.plan_rotation", run.context())
    assert (step.labels, step.result["back_up"], step.result["create_ca"]) == (labels, True, True)


@pytest.mark.parametrize(("guards_clients", "outcome"), [(True, "would_lock_out_clients"), (False, "ok")])
def test_no_stage_locks_out_an_unreachable_client(guards_clients, outcome):
    state = with_clients("rotate_certificates", UNREACHABLE).context()
    assert play("transition.confirm_stage", state, {"guards_clients": guards_clients}).outcome == outcome


@pytest.mark.parametrize(("restarted", "outcome"), [(["n2"], "disk_error"), ([], "ok")])
def test_a_new_ca_restarts_no_member_with_a_failed_disk(restarted, outcome):
    run = Run()
    run.certificates.update(unusable=["n2"], restart_together=restarted)
    run.observed("h2")["disks"] = [BROKEN]
    assert play("transition.plan_replacement", run.context()).outcome == outcome
