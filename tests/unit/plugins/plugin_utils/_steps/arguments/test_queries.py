# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The arguments with which the cluster is queried and planned."""

import json

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.refusals import terms

from tests.support.module_results import error, inspection, refused
from tests.support.recorder import SUMMARY
from tests.unit.plugins.module_utils._core.role.runs import HOSTS
from tests.unit.plugins.plugin_utils._steps.arguments.cluster import (
    ENDPOINTS,
    WAITING,
    arguments,
    cluster,
    connection,
    connection_options,
    foreign,
    record,
    status_query,
)

INFO = status_query("h1")
MEMBERS = [{"name": f"n{number}", "peer_urls": [f"https://10.0.0.{number}:2380"]} for number in (1, 2, 3)]


@pytest.mark.parametrize("name", ["identity.verify", "maintenance.show_sizes", "reports.query", SUMMARY])
def test_cluster_is_queried_with_the_credentials_of_the_query_host(name):
    assert arguments(record(name, cluster("maintain").context("h2")), "etcd_cluster_info", "h1") == INFO


def test_status_is_queried_with_the_credentials_of_the_query_host():
    step = record("diagnosis.status", cluster("status").context("h2"))
    assert arguments(step, "etcd_cluster_info", "h1") == INFO


@pytest.mark.parametrize(("password", "expected"), [("", "/tool/password"), ("given", None)])
def test_password_file_of_another_tool_is_used_unless_a_password_is_given(password, expected):
    run = foreign("maintain", password_file="/tool/password", authentication=True)
    args = record("reports.query", run.context("h2", root_password=password)).args("etcd_cluster_info")
    assert args["connection"].get("root_password_file") == expected


def test_check_compares_the_members_before_their_hashes():
    run = cluster("check", check_hashes=True)
    run.host("h3")["data_dir"]["member_id"] = None
    step = record("reports.compare", run.context("h2"))
    assert [call.args for call in step.calls] == [
        {**INFO, "desired_members": MEMBERS},
        {**INFO, "desired_members": MEMBERS, "hash": True},
    ]


def test_deployment_verifies_the_members_of_the_group():
    run = cluster()
    run.plan.update(has_moves=True, needs_completion=False)
    step = record("change.finish", run.context("h1"))
    assert arguments(step, "etcd_cluster_info", "h1") == {**INFO, "desired_members": MEMBERS}


def test_migration_tries_tls_before_plaintext():
    step = record("transition.query_urls", cluster("migrate_tls").context("h2"))
    plain = ["http://10.0.0.1:2379", "http://10.0.0.2:2379", "http://10.0.0.3:2379"]
    assert arguments(step, "etcd_cluster_info", "h1") == {
        "connection": {**connection_options("h1"), "endpoints": [*ENDPOINTS, *plain]}
    }


def test_each_reachable_host_is_asked_about_an_unreachable_one():
    run = cluster()
    run.of["h3"] = {"options": {"connection_error": "no route"}}
    step = record("controller.check", run.context("h2"), etcd_cluster_info=error("timeout"))
    assert {call.host: call.args for call in step.calls} == {
        host: status_query(host, endpoints=ENDPOINTS[:2]) for host in ("h1", "h2")
    }


def test_plan_of_a_deployment_has_no_consent_by_default():
    run = cluster()
    run.certificates["due"] = [{"name": "n3", "file": "peer.crt", "reason": "expired"}]
    args = arguments(record("plan.cluster", run.context("h2")), "cluster_plan", "h1")
    assert [{"name": host["name"], "peer_urls": host["peer_urls"]} for host in args.pop("hosts")] == MEMBERS
    assert args == {
        **connection("h1"),
        **WAITING,
        "cluster_name": "orders",
        "ca_dir": "/ca",
        "certificates": [{"name": "n3", "file": "peer.crt", "reason": "expired"}],
        "limit": [],
        "wipe_stale_data": False,
        "remove_unlisted": False,
        "assume_stopped": False,
        "take_snapshots": False,
        "serve_both": False,
    }


@pytest.mark.parametrize(
    ("entry_point", "options", "expected"),
    [
        ("upgrade", {"upgrade_to": "3.7.3"}, {"upgrade_to": "3.7.3", "downgrade_to": None, "take_snapshots": True}),
        (
            "downgrade",
            {"downgrade_to": "3.5.30"},
            {"upgrade_to": None, "downgrade_to": "3.5.30", "take_snapshots": False},
        ),
        ("replace", {"member": "n3"}, {"rebuild": "n3", "remove_unlisted": False}),
        ("replace", {"member": "gone"}, {"rebuild": None, "remove_unlisted": True}),
    ],
)
def test_plan_gets_the_request_of_its_playbook(entry_point, options, expected):
    args = record("plan.cluster", cluster(entry_point, **options).context("h2")).all("cluster_plan")[0].args
    assert {name: args.get(name) for name in expected} == expected


def test_plan_gets_the_members_within_the_limit():
    run = cluster()
    for host in HOSTS:
        run.observed(host)["host"] = inspection(run.observed(host))["host"]
    step = record("plan.cluster", run.limit("h2").context("h2"))
    assert arguments(step, "cluster_plan", "h2")["limit"] == ["n2"]


def test_planner_is_asked_about_an_offered_rebuild_without_waiting():
    lost = refused("data_lost", terms.rebuild("n3"))
    step = record("plan.cluster", cluster().context("h2"), cluster_plan=[lost, {}])
    question = step.all("cluster_plan")[1]
    assert (question.host, question.check_mode) == ("h1", True)
    assert [host["name"] for host in question.args.pop("hosts")] == ["n1", "n2", "n3"]
    assert question.args == {
        **connection("h1"),
        "accept": [],
        "wait_timeout": 0,
        "rebuild": "n3",
        "wipe_stale_data": False,
    }


def test_planner_is_asked_about_an_offered_removal_without_waiting():
    lost = refused("data_lost", terms.playbook("remove", member="n3"))
    question = record("plan.cluster", cluster().context("h2"), cluster_plan=lost).all("etcd_member")[0]
    assert (question.host, question.check_mode) == ("h1", True)
    assert question.args == {**connection("h1"), "accept": [], "wait_timeout": 0, "state": "absent", "name": "n3"}


def test_monitoring_files_are_readable_by_prometheus():
    step = record("reports.write_monitoring_files", cluster("monitor", monitoring_dir="/m").context("h2"))
    targets = json.loads(step.calls[-1].args.pop("content"))
    assert [group["targets"] for group in targets] == [["10.0.0.1:2379"], ["10.0.0.2:2379"], ["10.0.0.3:2379"]]
    assert [call.args for call in step.calls] == [
        {"path": "/m", "state": "directory", "mode": "0755"},
        {"src": "etcd-alerts.yml", "dest": "/m/etcd-alerts.yml", "mode": "0644"},
        {"src": "etcd-dashboard.json", "dest": "/m/etcd-dashboard.json", "mode": "0644"},
        {"dest": "/m/targets-orders.json", "mode": "0644"},
    ]
