# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The comparison of the members' revisions, which every call of etcd_cluster_info makes."""

import re
from concurrent.futures import ThreadPoolExecutor

import pytest

from etcd_testbed.writer import Writer
from tests.support.differences import oldest_and_newest, sampled_from

from .driver import run_main
from .test_snapshot_verification import database_of

pytestmark = pytest.mark.parametrize("version", sampled_from(oldest_and_newest("3.4")))


def set_consistent_index(file, index):
    """A member with this database ignores the raft entries up to the index."""
    key = b"consistent_index"
    file.write_bytes(
        re.sub(key + b"\0.{7}", lambda _match: key + index.to_bytes(8, "big"), file.read_bytes(), flags=re.DOTALL)
    )


def skip_writes(cluster, member, count):
    cluster.put("before", "value")
    member.gateway.range("before")
    member.stop()
    for number in range(count):
        cluster.put(f"skipped/{number}", "value")
    set_consistent_index(database_of(member), cluster.leader.status()["index"])
    member.restart()
    cluster.wait_healthy()


def differing(cluster, **options):
    found = run_main("etcd_cluster_info", {**cluster.connection, **options})["findings"]
    return [one["member"] for one in found if one["code"] == "data_differs"]


@pytest.mark.etcd(size=3)
@pytest.mark.parametrize("count", [1, 40])
def test_a_member_that_skipped_writes_is_named_once_also_under_load(cluster, count):
    wrong = cluster.followers[0]
    skip_writes(cluster, wrong, count)
    assert differing(cluster) == [wrong.name]
    assert run_main("etcd_cluster_info", {**cluster.connection, "hash": True})["hash"]["consistent"] is False
    with Writer(cluster, rate=5 * count) as writer:
        writer.wait_acknowledged()
        assert differing(cluster) == [wrong.name]
        assert differing(cluster, hash=True) == [wrong.name]


@pytest.mark.etcd(size=3, learners=1)
def test_load_lag_and_restarts_cause_no_false_alarm(cluster):
    members = [cluster.followers[0], *cluster.learners]

    def disturb():
        for member in members:
            for stop, start in ((member.pause, member.resume), (member.kill, member.restart)):
                stop()
                writer.wait_acknowledged(100)
                start()
                writer.wait_acknowledged(100)

    with Writer(cluster, rate=200, endpoints=[cluster.leader.client_url]) as writer, ThreadPoolExecutor() as pool:
        disturbing = pool.submit(disturb)
        while not disturbing.done():
            assert differing(cluster) == []
        disturbing.result()
