# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""etcd_alarm loses no key to a compaction, whatever the last transactions were (etcd issue 22376)."""

from __future__ import annotations

from typing import Any

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.state.versions import COMPACTION_LOSES_KEYS, affected

from etcd_testbed import Cluster
from etcd_testbed.filling import MIB
from etcd_testbed.gateway import encoded
from tests.support.differences import oldest_and_newest, sampled_from

from .driver import PATIENCE, Run, run_main

QUOTA = 8 * MIB
one_member = pytest.mark.etcd(size=1, flags={"quota_backend_bytes": QUOTA})


def puts(keys: list[str], size: int = 1) -> list[dict[str, Any]]:
    return [{"requestPut": {"key": encoded(key), "value": encoded("v" * size)}} for key in keys]


KEYS = ["z/a", "z/b"]
DELETE = {"requestDeleteRange": {"key": encoded("z/"), "range_end": encoded("\0")}}
FLAT = [DELETE, *puts(KEYS)]
NESTED = [{"requestTxn": {"success": [DELETE]}}, {"requestTxn": {"success": puts(KEYS)}}]
BULK = puts([f"bulk/{number}" for number in range(100)], size=900)


def transact(cluster: Cluster, operations: list[dict[str, Any]]) -> int:
    return int(cluster.leader.gateway.call("/kv/txn", {"success": operations})["header"]["revision"])


def fill_to_the_limit(cluster: Cluster, operations: list[dict[str, Any]]) -> None:
    """Repeats a transaction until the database has over 90% of its quota, but still accepts writes."""
    gateway = cluster.leader.gateway
    transact(cluster, puts(KEYS))
    while int(gateway.call("/maintenance/status")["dbSize"]) < 0.92 * QUOTA:
        transact(cluster, operations)
        # It commits the database, and so updates its size.
        gateway.call("/maintenance/hash")


def raise_nospace(cluster: Cluster) -> None:
    member_id = cluster.member_list()[0]["ID"]
    cluster.leader.gateway.call("/maintenance/alarm", {"action": "ACTIVATE", "memberID": member_id, "alarm": "NOSPACE"})


def free_space(cluster: Cluster, **options: Any) -> Run:
    common = {"state": "absent", "compact": True, "wait_timeout": PATIENCE["wait_timeout"]}
    return run_main("etcd_alarm", {**cluster.connection, **common, **options})


def assert_keys_survive(cluster: Cluster) -> None:
    # Before a restart, a read of a lost key would end etcd.
    member = cluster.leader
    member.stop()
    member.restart()
    assert list(member.gateway.range("z/", prefix=True)[1]) == KEYS


@one_member
@pytest.mark.parametrize("version", sampled_from(oldest_and_newest("3.4")))
@pytest.mark.parametrize(
    ("operations", "repeats", "distance", "transport"),
    [(FLAT, 1, 1, "gateway"), (NESTED, 1, 1, "grpc"), (FLAT, 3, 4, "grpc"), (puts([*KEYS, "new"]), 1, 0, "gateway")],
    ids=["flat", "nested", "repeated", "harmless"],
)
def test_the_newest_safe_revision_is_compacted(
    cluster: Cluster, operations: list[dict[str, Any]], repeats: int, distance: int, transport: str
):
    fill_to_the_limit(cluster, BULK)
    newest = [transact(cluster, operations) for _ in range(repeats)][-1]
    made = free_space(cluster, transport=transport)
    assert_keys_survive(cluster)
    assert made.done == ["compact", "defragment"]
    expected = newest - distance if affected(COMPACTION_LOSES_KEYS, [cluster.version]) else newest
    assert made["compacted_revision"] == expected
    assert bool(made.warnings) == (expected != newest)


@pytest.mark.etcd(size=1, auth=True, flags={"quota_backend_bytes": QUOTA})
@pytest.mark.parametrize("version", sampled_from(oldest_and_newest("3.6")))
def test_nothing_is_compacted_until_a_revision_is_safe(cluster: Cluster):
    fill_to_the_limit(cluster, [*FLAT, *BULK])
    raise_nospace(cluster)
    refused = free_space(cluster)
    assert refused.refusal == "space_not_freed"
    assert "compact" not in [step["action"] for step in refused["done"]]

    deleted = transact(cluster, [{"requestDeleteRange": {"key": encoded("bulk/0")}}])
    cured = free_space(cluster)
    assert (cured["compacted_revision"], cured["alarms"]) == (deleted, [])
    assert_keys_survive(cluster)
