# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The comparison of the members' key-value hashes."""

import itertools
import threading
from concurrent.futures import ThreadPoolExecutor

import pytest

from etcd_testbed.gateway import encoded
from etcd_testbed.writer import Writer
from tests.support.differences import oldest_and_newest, sampled_from

from .driver import run_main
from .test_snapshot import snapshot
from .test_snapshot_verification import database_of, populate, zero_sector_of_a_leaf

pytestmark = [pytest.mark.etcd(size=3), pytest.mark.parametrize("version", sampled_from(oldest_and_newest("3.4")))]


def concerns(cluster):
    found = run_main("etcd_cluster_info", {**cluster.connection, "hash": True})["findings"]
    return {one["code"]: one["member"] for one in found if one["code"].startswith(("data_", "hash_"))}


def change_a_value(cluster, member):
    cluster.put("key", "as it was written")
    assert member.gateway.range("key")[1]
    member.stop()
    database_of(member).write_bytes(database_of(member).read_bytes().replace(b"was written", b"was altered"))
    member.restart()
    cluster.wait_healthy()


def compact(cluster, revision):
    cluster.leader.gateway.call("/kv/compaction", {"revision": str(revision)})


def test_a_changed_value_is_not_saved_in_a_snapshot(cluster, tmp_path):
    change_a_value(cluster, cluster.followers[0])
    run = snapshot(cluster, tmp_path / "etcd.db")
    assert (run.changed, bool(run.warnings)) == (True, True), run
    content = (tmp_path / "etcd.db").read_bytes()
    assert (b"was written" in content, b"was altered" in content) == (True, False)


def test_a_changed_value_names_its_member_also_at_the_compacted_revision(cluster):
    compact(cluster, cluster.put("earlier", "value"))
    assert concerns(cluster) == {}
    wrong = cluster.followers[0]
    change_a_value(cluster, wrong)
    assert concerns(cluster)["data_differs"] == wrong.name
    compact(cluster, cluster.revision())
    assert concerns(cluster)["data_differs"] == wrong.name


@pytest.mark.slow
def test_writes_deletions_and_compactions_cause_no_false_alarm(cluster):
    done = threading.Event()

    def churn():
        for number in itertools.takewhile(lambda _number: not done.wait(0.02), itertools.count()):
            cluster.put(f"churn/{number % 7}", str(number))
            deleted = cluster.leader.gateway.call("/kv/deleterange", {"key": encoded(f"churn/{number % 3}")})
            compact(cluster, deleted["header"]["revision"])
        return number

    with Writer(cluster), ThreadPoolExecutor() as pool:
        compactions = pool.submit(churn)
        try:
            found = {tuple(concerns(cluster)) for _ in range(40)}
        finally:
            done.set()
    assert compactions.result() > 0
    assert found - {("data_not_compared",)} == {()}


def test_at_most_one_damaged_member_crashes_and_it_is_named(cluster):
    populate(cluster)
    for member in cluster.members:
        member.gateway.range("wait until applied")
        # The element headers. Before 3.6, etcd hashes zeroed keys and values without crashing.
        zero_sector_of_a_leaf(member, offset=16)
    found = concerns(cluster)
    assert "hash_failed" in found, found
    named = [member for member in cluster.members if member.name == found["hash_failed"]]
    assert len(named) == 1
    assert all(member.status() for member in cluster.members if member not in named)
