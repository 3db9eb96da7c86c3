# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The arguments with which members are added, promoted, changed and removed."""

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.data import disposal

from tests.unit.plugins.module_utils._core.role.instances import POD
from tests.unit.plugins.module_utils._core.role.runs import member
from tests.unit.plugins.plugin_utils._steps.arguments.cluster import (
    ACCEPT,
    WAITING,
    arguments,
    change_of,
    cluster,
    connection,
    data_of,
    foreign,
    record,
    service_of,
    status_query,
)
from tests.unit.plugins.plugin_utils._steps.states import at_move, planned_disposal

PEER_URLS = ["https://10.0.0.3:2380"]


def removing(name="n3", **options):
    run = cluster("remove", member=name, **options)
    run.shared["status"] = {"members": [member(1), member(2), member(3)]}
    return run


def test_member_is_added_with_the_version_of_its_own_host():
    step = record("members.add", at_move(cluster(), "start", host="h2"))
    assert arguments(step, "etcd_member", "h1") == {
        **connection("h1"),
        "name": "n3",
        "peer_urls": PEER_URLS,
        "release": "3.6.13",
        "accept": [*ACCEPT, "raft_files_unread"],
        "wait_timeout": 91,
    }


def test_new_voter_is_awaited_by_its_peer_urls():
    step = record("members.await_voter", at_move(cluster(), "await_voter", host="h2"))
    assert [call.args["state"] for call in step.calls] == ["promoted"]
    assert arguments(step, "etcd_member", "h1") == {
        **connection("h1"),
        "state": "promoted",
        "name": "n3",
        "peer_urls": PEER_URLS,
        "accept": ACCEPT,
        "wait_timeout": 91,
    }


def test_promotion_names_the_learner():
    step = record("members.promote", at_move(cluster(), "promote", host="h2"))
    assert arguments(step, "etcd_member", "h1") == {
        **connection("h1"),
        "state": "promoted",
        "name": "n3",
        "peer_urls": PEER_URLS,
        "accept": ACCEPT,
        "wait_timeout": 10,
        "stall_timeout": 33,
    }


def test_planned_removal_uses_only_the_member_id():
    step = record("members.remove", at_move(cluster(), "remove", host="h2"))
    assert arguments(step, "etcd_member", "h1") == {
        **connection("h1"),
        **WAITING,
        "state": "absent",
        "member_id": "0xa3",
        "is_interim": False,
    }


@pytest.mark.parametrize(
    ("name", "given", "identity"),
    [
        ("removal.check", "n3", {"name": "n3"}),
        ("removal.remove", "n3", {"name": "n3"}),
        ("removal.remove", "0xa3", {"member_id": "0xa3"}),
    ],
)
def test_requested_removal_identifies_the_member_as_given(name, given, identity):
    step = record(name, removing(given).context("h2"), etcd_member={"members": [member(1), member(2)]})
    assert arguments(step, "etcd_member", "h1") == {**connection("h1"), **WAITING, "state": "absent", **identity}


def test_peer_urls_are_updated_by_member_id():
    step = record("members.update_peer_urls", at_move(cluster(), "update_peer_urls", host="h2"))
    assert arguments(step, "etcd_member", "h1") == {
        **connection("h1"),
        **WAITING,
        "member_id": "0xa3",
        "peer_urls": PEER_URLS,
    }


def test_new_peer_urls_are_committed_once_the_member_runs():
    run = cluster()
    run.plan["restart"] = ["n3"]
    step = record("members.commit_peer_urls", at_move(run, "update_peer_urls", update={}))
    assert step.args("etcd_gate") == {
        **connection("h3"),
        "state": "running",
        "name": "n3",
        "accept": ["ambiguous_name"],
        "wait_timeout": 91,
    }
    assert arguments(step, "member_change commit", "h3") == change_of("h3")


def test_refused_peer_urls_are_rolled_back_with_the_cause():
    run = cluster()
    run.plan["restart"] = ["n3"]
    step = record("members.commit_peer_urls", at_move(run, "update_peer_urls", update={"refusal": {}, "msg": "Cause."}))
    assert arguments(step, "member_change roll_back", "h3") == {**change_of("h3"), "cause": "Cause"}


def test_wipe_sets_aside_and_deletes_only_the_data_of_its_host():
    run = cluster()
    run.plan["disposal"] = planned_disposal(disposal.DIFFERENT)
    step = record("members.wipe", at_move(run, "wipe"))
    stop = {"manifest_copies": [], "kill": False, "disable": False}
    assert arguments(step, "member_service stop", "h3") == {**service_of("h3"), **stop}
    assert [file["path"] for file in step.args("host_files")["files"]] == ["/h3/etc/unfinished"]
    assert arguments(step, "member_data keep", "h3") == {**data_of("h3"), "suffix": "-kept"}
    deleted = [path for call in step.all("host_cleanup") for path in call.args["paths"]]
    assert deleted == ["/h3/data/member.new", "/h3/data/member", "/h3/log/wal.new", "/h3/log/wal"]


def test_wipe_is_planned_with_the_data_of_each_host():
    stored = {"data": {"revision": 1, "compacted_revision": 1}}
    step = record(
        "removal.plan_wipe",
        removing(wipe_stale_data=True).context("h2"),
        member_data=lambda call: {"digests": {"1": "same"}} if call.function == "digest" else stored,
    )
    assert arguments(step, "etcd_cluster_info", "h1") == status_query("h1")
    digest = {"compacted": 0, "revisions": [1]}
    assert [(call.host, call.args) for call in step.all("member_data")] == [
        ("h3", data_of("h3")),
        *((host, {"data_dir": f"/{host}/data", **digest}) for host in ("h3", "h1", "h2")),
    ]


@pytest.mark.parametrize(
    ("function", "more"),
    [
        ("fence", {}),
        ("join", {**service_of("h3"), "manifest": POD["name"], "member_id": "0xb3", "cluster_id": "0xc1"}),
    ],
)
def test_static_pod_is_rebuilt_in_its_own_directories(function, more):
    run = foreign("replace", supervisor=POD)
    run.plan["disposal"] = planned_disposal(disposal.REPLICA)
    step = record(
        f"members.{function}",
        run.context("h3", move={"host": "h3"}, joining={"environment": {}, "member": {"id": "b3"}, "cluster_id": "c1"}),
    )
    assert arguments(step, f"member_service {function}", "h3") == {**data_of("h3"), **more, "user": "h3-user"}


@pytest.mark.parametrize(
    ("name", "expected"),
    [
        ("members.enable_downgrade", {"release": "3.5.30"}),
        ("plan.verify_version", {"release": "3.5.30", "state": "finished"}),
        ("reports.cancel_downgrade", {"state": "cancelled"}),
    ],
)
def test_downgrade_requests(name, expected):
    run = cluster("downgrade", downgrade_to="3.5.30")
    run.plan.update(has_moves=False, text="")
    step = record(name, run.context("h2"))
    assert arguments(step, "etcd_downgrade", "h1") == {**connection("h1"), "wait_timeout": 91, **expected}
