# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Values about the whole group, and the input of the planning modules."""

from __future__ import annotations

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.run import requests
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.run.group import (
    connection,
    desired_members,
    first_host,
    lost_vote_ids,
    needs_raft_files,
    other_host,
    query_host,
)

from tests.unit.plugins.module_utils._core.role.runs import HOSTS, PKI, Run, member


def test_unreachable_hosts_are_left_out():
    run = Run("status")
    run.of["h1"]["observed"] = {"unreachable": True}
    assert (first_host(run.context("h3")), other_host(run.context("h2"))) == ("h2", "h3")
    assert run.context().reachable == {"h2": run.observed("h2"), "h3": run.observed("h3")}
    assert [one["name"] for one in desired_members(run.context())] == ["n2", "n3"]


@pytest.mark.parametrize(
    ("members", "joining", "is_read"),
    [
        (["3.6.16", "3.6.16"], None, False),
        (["3.6.16", "3.6.16"], "3.7.3", True),
        (["3.6.16", "3.7.3"], "3.7.3+vendor", True),
        (["3.6.16", "3.6.16"], "3.6.16", False),
        (["3.7.3", "3.7.3"], "3.7.3", False),
        (["3.5.34", "3.5.34"], "3.6.16", True),
        (["3.6.16", "3.7.3"], "3.6.16", False),
    ],
)
def test_wals_are_read_only_for_a_newer_joining_member(members, joining, is_read):
    run = Run()
    run.make_new("h3")
    for host, version in zip(HOSTS, [*members, joining]):
        run.host(host)["release"] = version
    assert needs_raft_files(run.context()) is is_read


@pytest.mark.parametrize(("target", "is_read"), [("3.4.37", False), ("3.5.34", True), ("3.7.3", True)])
def test_wals_are_read_for_an_upgrade(target, is_read):
    assert needs_raft_files(Run("upgrade", upgrade_to=target).context()) is is_read


def test_the_query_host_is_a_running_member_with_valid_certificates():
    run = Run()
    run.make_new("h1")
    assert query_host(run.context()) == "h2"
    run.host("h2")["running"] = False
    assert query_host(run.context()) == "h3"
    run.certificates["unusable"] = ["n3"]
    assert query_host(run.context()) == "h2"


@pytest.mark.parametrize(("checksum", "expected"), [("checksum", "h2"), (None, "h1")])
def test_a_run_without_a_certificate_plan_avoids_a_host_with_an_expired_certificate(checksum, expected):
    run, path = Run("check"), f"{PKI}/client.crt"
    run.observed("h1")["certificates"] = [{"path": path, "due": None, "usable": False}]
    run.observed("h1")["files"][path] = checksum
    assert query_host(run.context()) == expected


def test_a_removal_is_not_sent_from_the_removed_member():
    assert query_host(Run("remove", member="n1").context()) == "h2"


def test_unlisted_members_are_endpoints_only_while_moves_are_applied():
    run = Run()
    run.plan["members"] += [member(4), member(5, healthy=False)]
    listed = [f"https://10.0.0.{number}:2379" for number in (1, 2, 3)]
    assert connection(run.context(), "h1")["endpoints"] == listed
    assert connection(run.context(move={"action": "restart"}), "h1")["endpoints"] == [*listed, "https://10.0.0.4:2379"]


def test_a_host_without_options_knows_no_lost_votes():
    assert lost_vote_ids(Run().context(options=None)) == []


def test_the_connection_has_only_the_configured_credentials():
    assert set(connection(Run(tls=False).context(), "h1")) == {"endpoints", "request_timeout"}
    assert connection(Run(validate_certs=False).context(), "h1")["validate_certs"] is False
    found = connection(Run().context(root_password="123456"), "h1")
    assert (found["username"], found["password"], found["client_key"]) == ("root", "123456", "/etc/etcd/pki/client.key")


@pytest.mark.parametrize(("name", "expected"), [("n2", (False, "n2")), ("n4", (True, ""))])
def test_replace_rebuilds_a_listed_member_and_removes_an_unlisted_one(name, expected):
    request = requests.plan_request(Run("replace", member=name).context())
    assert (request["remove_unlisted"], request["rebuild"]) == expected


def test_only_a_recovery_forgets_the_old_cluster_by_itself():
    assert requests.plan_request(Run("recover", name="orders").context(snapshot={"snapshot": {}}))["forget"] == "orders"
    assert requests.plan_request(Run("restore", name="orders").context(snapshot={"snapshot": {}}))["forget"] == ""


def test_snapshots_are_not_planned_twice():
    run = Run("upgrade", upgrade_to="3.7.3")
    assert requests.plan_request(run.context())["take_snapshots"]
    assert not requests.plan_request(run.context(second_pass=True))["take_snapshots"]


@pytest.mark.parametrize(("names", "restarted"), [([], ["n1", "n2", "n3"]), (["n2"], ["n2"])])
def test_restart_plans_only_the_requested_members(names, restarted):
    run = Run("restart", members=names)
    run.host()["outdated"] = ["etcd"]
    assert [host["name"] for host in requests.planned_hosts(run.context()) if host["outdated"]] == restarted


def test_a_rotation_is_first_planned_with_all_its_restarts():
    run = Run("rotate_certificates")
    run.certificates["planned_hosts"] = [{"name": "n1", "outdated": ["trust"], "notes": [], "data_dir": {}}]
    assert requests.planned_hosts(run.context(whole_rotation=True)) == run.certificates["planned_hosts"]
    assert requests.planned_hosts(run.context()) == [{**run.host(host), "notes": []} for host in HOSTS]


def test_a_recovery_uses_each_hosts_own_data():
    run = Run("recover")
    run.of["h2"]["options"]["data_dir"] = "/srv/other"
    for host in HOSTS:
        run.of[host]["data_dir"] = {"directory": {"path": host}}
    context = run.context(recovery={"action": "recover", "survivor": "n2"})
    assert [host["directory"]["path"] for host in requests.recovery_hosts(context)] == list(HOSTS)
    assert context.of(requests.survivor_host(context)).options["data_dir"] == "/srv/other"


@pytest.mark.parametrize(
    ("current", "step", "peer", "listeners"),
    [("http", "clients", "http", 4), ("http", "peers", "https", 4), ("https", "clients", "https", 2)],
)
def test_a_tls_migration_never_goes_back_to_plaintext(current, step, peer, listeners):
    run = Run("migrate_tls")
    before = member(1, peer_urls=[f"{current}://10.0.0.1:2380"], client_urls=[f"{current}://10.0.0.1:2379"])
    context = run.context(
        before_migration={"members": [before], "final_options": {"h1": run.of["h1"]["options"]}}, migration_stage=step
    )
    options = requests.migration_options(context)
    assert options["peer_urls"] == [f"{peer}://10.0.0.1:2380"]
    assert options["client_urls"] == before["client_urls"]
    assert len(options["listen_client_urls"]) == listeners
    assert requests.plan_request(context)["serve_both"] is (current == "http")


def test_a_query_host_is_chosen_before_the_hosts_are_checked():
    run = Run()
    run.host("h1")["running"] = False
    assert query_host(run.context(checked=None)) == "h2"
