# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Verifies on each host that the hosts form one healthy etcd cluster with no other members.

Every scenario runs these tests. To run them against any cluster:

    pytest --pyargs etcd_testbed.verification --hosts='ansible://etcd' --ansible-inventory=inventory.yml
"""

from __future__ import annotations

import time
from typing import Any

from .node import Node

SECONDS_TO_ELECT = 20.0


def test_etcd_runs_on_this_host(node: Node) -> None:
    assert node.is_running


def test_this_member_lists_exactly_the_hosts_as_started_voters(node: Node, nodes: list[Node]) -> None:
    members = node.members()
    assert len(members) == len(nodes)
    assert [member["name"] for member in members if member.get("isLearner")] == []
    assert [member["peerURLs"] for member in members if not member.get("name")] == []
    if all(peer.name for peer in nodes):
        assert sorted(member["name"] for member in members) == sorted(str(peer.name) for peer in nodes)


def test_this_member_is_healthy(node: Node) -> None:
    # Equivalent to `etcdctl endpoint health`, which in 3.6.0 checks nothing if the endpoints come from the environment.
    node.etcdctl("get", "health")
    assert node.etcdctl("alarm", "list") == ""


def test_this_member_has_the_initial_data(node: Node) -> None:
    expected = node.variables.get("etcd_data", {})
    if expected:
        assert node.data("before/") == expected


def test_all_members_agree_on_cluster_id_and_leader(nodes: list[Node]) -> None:
    statuses = _settled_statuses(nodes)
    assert len({status["header"]["cluster_id"] for status in statuses}) == 1
    assert len({status["header"]["member_id"] for status in statuses}) == len(nodes)
    leaders = {status.get("leader", 0) for status in statuses}
    assert len(leaders) == 1
    assert leaders <= {status["header"]["member_id"] for status in statuses}
    assert [status["errors"] for status in statuses if status.get("errors")] == []


def test_all_members_hold_the_same_data(nodes: list[Node]) -> None:
    revision = min(node.status()["header"]["revision"] for node in nodes)
    try:
        hashes = [node.hash_of_data(revision) for node in nodes]
    except AssertionError as error:
        # etcd 3.4 cannot hash the last compacted revision, for example if nothing was written since a restore.
        if "has been compacted" not in str(error):
            raise
        hashes = [node.hash_of_data(0) for node in nodes]
    assert len(hashes) == len(nodes)
    assert len(set(hashes)) == 1


def _settled_statuses(nodes: list[Node]) -> list[dict[str, Any]]:
    """Returns all statuses. Retries until they agree on a leader, because an election can occur between queries."""
    deadline = time.monotonic() + SECONDS_TO_ELECT
    while True:
        statuses = [node.status() for node in nodes]
        leaders = {status.get("leader", 0) for status in statuses}
        if (len(leaders) == 1 and leaders != {0}) or time.monotonic() > deadline:
            return statuses
        time.sleep(0.5)
