# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Members with lost data: what is reported, and how `replace` treats another tool's cluster."""

from __future__ import annotations

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.existing.selection import (
    host_facts,
    select_instance,
    stays_foreign,
)
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.report.changes import extended_history
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.run import pending
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.run.cluster_checks import (
    check_plan_scope,
    cluster_preflight,
)
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.run.requests import planned_hosts
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.run.sequence import moves

from tests.support.next_steps import playbook_step
from tests.unit.plugins.module_utils._core.role.instances import instance, packaged
from tests.unit.plugins.module_utils._core.role.runs import HOSTS, Run, move, summarized

DATABASE = "/var/lib/etcd/member/snap/db"
KEPT = "/var/lib/etcd/member-before-restore-1"
REBUILD = [move(action, 2) for action in ("remove", "wipe", "start", "promote")]


def foreign(entry_point="replace", name="n2", hosts=HOSTS):
    run = Run(entry_point, member=name)
    for host in hosts:
        run.discover(instance(flags={"initial-advertise-peer-urls": run.host(host)["peer_urls"][0]}), host)
    return run


def codes(problems):
    return [getattr(problem, "code", "") for problem in problems]


def test_files_that_the_process_does_not_use_are_not_its_data():
    run = Run("restart")
    run.of["h2"]["options"]["detached"] = [DATABASE]
    assert [host["data_dir"]["state"] for host in planned_hosts(run.context())] == ["data", "incomplete", "data"]


def test_the_files_are_those_of_the_roles_member_or_else_of_the_selected_instance():
    own = instance(managed=True, unit_binary="/opt/etcd", detached=[DATABASE])
    assert host_facts({"instances": [own]}, "etcd", {})["detached"] == [DATABASE]
    assert host_facts({}, "etcd", instance(detached=[DATABASE]))["detached"] == [DATABASE]
    assert host_facts({}, "etcd", {})["detached"] == []


def test_the_default_member_of_a_package_marks_a_new_host_unless_there_is_another_instance():
    def selected(*instances):
        return select_instance(instances, {"service": "etcd"}, (), "replace")

    assert (selected(packaged()), stays_foreign(packaged(), "replace")) == (packaged(), False)
    assert (selected(packaged(), instance("kv")), stays_foreign(instance("kv"), "replace")) == (instance("kv"), True)
    assert stays_foreign(packaged(), "restart")


def test_the_member_is_fenced_before_its_removal_and_keeps_its_data_until_it_joins():
    run = foreign()
    run.moves(*REBUILD)
    assert [step["file"] for step in moves(run.context())] == ["fence", "stop", "remove", "join", "promote"]
    assert list(check_plan_scope(run.context())) == []


def test_the_unit_of_another_tool_shows_an_adoption_that_the_host_was_a_member():
    assert "/lib/etcd.service" in foreign("adopt").context().desired["member_files"]


def test_nothing_of_the_role_is_installed():
    run = foreign()
    run.host("h2")["data_dir"]["state"] = "absent"
    context = run.context("h2")
    assert not any((*pending.installation(context), pending.needs_staging(context), pending.needs_enabling(context)))
    assert not run.context().desired["manages_authentication"]


def test_the_plan_names_the_data_and_a_member_that_advertises_another_address():
    run = foreign()
    assert [len(host["notes"]) for host in planned_hosts(run.context())] == [0, 1, 0]
    del run.of["h3"]["options"]["instance"]["settings"]["initial-advertise-peer-urls"]
    deleted, unreachable = planned_hosts(run.context())[1]["notes"]
    assert ("/var/lib/etcd/member" in deleted, "localhost:2380" in unreachable) == (True, True)


@pytest.mark.parametrize("name", ["h2", "n4"])
def test_the_member_needs_its_own_host(name):
    assert codes(cluster_preflight(foreign(name=name).context())) == ["managed_elsewhere"]
    assert codes(cluster_preflight(foreign().context())) == []


@pytest.mark.parametrize(("is_adopted", "playbook"), [(True, "quorum.etcd.deploy"), (False, "quorum.etcd.remove")])
def test_a_group_that_another_tool_manages_in_part(is_adopted, playbook):
    run = foreign(hosts=("h1", "h2"))
    run.of["h3"]["options"]["is_deployed"] = is_adopted
    (refusal,) = cluster_preflight(run.context())
    assert (refusal.code, playbook in playbook_step(refusal)) == ("managed_elsewhere", True)


def test_no_cluster_is_created_and_no_member_is_moved():
    run = foreign()
    run.moves(*REBUILD, move("update_peer_urls", 3))
    assert len(list(check_plan_scope(run.context()))) == 1
    run.moves(move("bootstrap", 2))
    run.plan["bootstrap"] = ["n2"]
    assert codes(check_plan_scope(run.context())) == ["data_lost"]


def test_several_members_of_the_group_may_be_rebuilt_together():
    run = Run("replace", member="n2")
    run.moves(move("remove", 3), *REBUILD, move("start", 3), move("promote", 3))
    assert list(check_plan_scope(run.context())) == []


def test_the_summary_names_a_disabled_unit_and_earlier_data():
    run = foreign()
    run.moves(*REBUILD)
    run.shared.update(history=extended_history(run.context()))
    assert summarized(run.context())["next_steps"] == []
    run.observed("h2")["service"]["enabled"] = False
    run.observed("h2")["set_aside"] = run.observed("h3")["set_aside"] = [KEPT]
    remains, disabled = summarized(run.context())["next_steps"]
    assert (KEPT in remains, "systemctl enable etcd" in disabled) == (True, True)


def test_a_repeated_removal_reports_what_it_deletes_and_what_remains():
    run = Run("remove", member="n2", wipe_stale_data=True)
    run.observed("h2").update(set_aside=[KEPT], backups={"active": False})
    run.of["h2"]["wiped"] = {"deleted": ["/member"]}
    data = summarized(run.context(removal={"members": [], "changed": False}))
    (change,) = data["changes"]
    assert "/member" in change
    assert all(path in str(data["next_steps"]) for path in (KEPT, run.context().options["backup_host_dir"]))


@pytest.mark.parametrize(("check_mode", "wipes", "named"), [(False, False, 1), (True, True, 1), (False, True, 0)])
def test_a_removal_names_the_data_that_it_has_not_deleted(check_mode, wipes, named):
    run = Run("remove", check_mode, member="n2", wipe_stale_data=wipes)
    assert (
        str(summarized(run.context(removal={"members": [], "changed": True}))["next_steps"]).count("data/member")
        == named
    )


def test_a_restore_names_the_previous_data_and_a_backup_the_files_that_it_deletes():
    run = Run("restore", restore_from="/old.db")
    run.plan["restore"] = ["n1", "n2", "n3"]
    run.of["h2"]["restored"] = {"cluster_id": "c2", "kept": [KEPT]}
    assert KEPT in str(
        summarized(
            run.context(
                restored={
                    "cluster_id": "c2",
                    "authentication": False,
                    "root_password_replaced": False,
                    "snapshot_revision": 7,
                    "kept": [],
                }
            )
        )["next_steps"]
    )
    run = Run("backup")
    run.shared.update(
        backup_run={"snapshot": {"path": "/2.db"}, "changed": True, "rehearsed": False, "removed": ["/1.db"]}
    )
    assert "/1.db" in summarized(run.context())["changes"][-1]
