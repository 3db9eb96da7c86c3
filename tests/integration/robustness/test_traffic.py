# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Traffic goes on through changes and faults, its history is judged right, and what etcd must not do is convicted."""

from __future__ import annotations

import os
import subprocess
import sys
from collections import Counter
from dataclasses import replace
from pathlib import Path
from typing import get_args

import pytest

from etcd_testbed import Cluster, waiting
from etcd_testbed.go_modules import find_go
from etcd_testbed.release_cache import FetchFailed
from tests.robustness.traffic import Traffic, check
from tests.robustness.traffic.by_porcupine import opinions
from tests.robustness.traffic.history import Kind, read_operations
from tests.robustness.traffic.judgement import LEASES
from tests.robustness.traffic.planted import Fault, planted_history

ROOT = Path(__file__).resolve().parents[3]


def wait_acknowledged(traffic: Traffic, count: int) -> None:
    """Until so many more operations were acknowledged."""
    goal = traffic.acknowledged + count
    waiting.until(
        f"{count} operations", lambda: None if traffic.acknowledged >= goal else f"{traffic.acknowledged} of {goal}"
    )


def kinds_missing(traffic: Traffic) -> str | None:
    """The kinds of operations of which none was acknowledged yet."""
    missing = set(get_args(Kind)) - {one.kind for one in traffic.operations if one.outcome == "acknowledged"}
    return ", ".join(sorted(missing)) or None


def test_drivers_go_on_through_kill_pause_and_partition():
    with Cluster(3, partitionable=True) as cluster, Traffic(cluster, rate=100) as traffic:
        wait_acknowledged(traffic, 50)
        killed = cluster.leader
        killed.kill()
        wait_acknowledged(traffic, 50)
        killed.restart()
        paused = cluster.leader
        paused.pause()
        wait_acknowledged(traffic, 50)
        paused.resume()
        cluster.wait_healthy()
        cluster.leader.cut_off()
        wait_acknowledged(traffic, 50)
        cluster.heal()
        waiting.until("an operation of each kind", lambda: kinds_missing(traffic))
        history = traffic.stop()
    # A leader that stood still may revoke leases that others have kept alive since (etcd issue 15247).
    assert {violation.property for violation in check(history)} <= {LEASES}
    assert {one.outcome for one in history.operations} >= {"acknowledged", "failed"}
    assert any(watch.transactions for watch in history.watches)
    assert len(history.replicas) == 3


def test_whoever_stops_is_told_which_voter_cannot_be_read(monkeypatch):
    with Cluster(3, partitionable=True) as cluster, Traffic(cluster, rate=100) as traffic:
        lonely = cluster.followers[0]
        lonely.cut_off()
        wait_acknowledged(traffic, 50)
        with monkeypatch.context() as impatient:
            impatient.setattr("tests.robustness.traffic.traffic.READABLE_SECONDS", 0.5)
            with pytest.raises(waiting.NotInTime, match="last saw"):
                traffic.stop()
        cluster.heal()
        cluster.wait_healthy()
        assert check(traffic.stop()) == []


def test_drivers_follow_members_that_come_and_go():
    """All give their places to new ones, the leader before the others."""
    with Cluster(3, strict=False) as cluster, Traffic(cluster, rate=100) as traffic:
        first = [cluster.leader, *cluster.followers]
        for leaving in first:
            wait_acknowledged(traffic, 20)
            spare = cluster.spare()
            cluster.leader.gateway.member_add([spare.peer_url])
            spare.start()
            spare.gateway.member_remove(leaving.status()["member_id"])
        wait_acknowledged(traffic, 50)
        history = traffic.stop()
    assert check(history) == []
    assert {member.name for member in first}.isdisjoint(replica.watch.member for replica in history.replicas)


def test_what_was_compacted_is_judged_by_what_was_watched():
    with Cluster(1) as cluster, Traffic(cluster, drivers=1, rate=100) as traffic:
        wait_acknowledged(traffic, 100)
        cluster.leader.gateway.call("/kv/compaction", {"revision": cluster.revision()})
        wait_acknowledged(traffic, 100)
        history = traffic.stop()
    assert history.replicas[0].compacted > 20
    assert check(history) == []
    assert check(replace(history, watches=())) == []


def test_serializable_reads_under_a_partition_are_no_linearizable_ones():
    with Cluster(3, partitionable=True) as cluster, Traffic(cluster, rate=100) as traffic:
        wait_acknowledged(traffic, 20)
        lonely = cluster.followers[0]
        lonely.cut_off()
        wait_acknowledged(traffic, 50)
        count = len(traffic.operations)

        def look() -> str | None:
            later = {(one.member, one.kind, one.outcome) for one in traffic.operations[count:]}
            return None if (lonely.name, "serializable read", "acknowledged") in later else f"{len(later)} others"

        waiting.until(f"a read of what {lonely.name} still has", look)
        cluster.heal()
        history = traffic.stop()
    assert check(history) == []
    booked = tuple(replace(one, kind="read") if one.kind == "serializable read" else one for one in history.operations)
    found = check(replace(history, operations=booked))
    assert {violation.property for violation in found} == {"P1"}
    assert "was known" in found[0].text


@pytest.fixture
def _go():
    try:
        find_go()
    except FetchFailed as missing:
        if "CI" in os.environ:
            raise
        pytest.skip(str(missing))


@pytest.mark.timeout(1800)
@pytest.mark.usefixtures("_go")
def test_a_checker_that_others_wrote_is_of_the_same_opinion():
    with Cluster(3) as cluster, Traffic(cluster, rate=400) as traffic:
        wait_acknowledged(traffic, 200)
        cluster.leader.kill()
        wait_acknowledged(traffic, 200)
        seen = traffic.stop()
    histories = [seen, *(planted_history(fault, 2000) for fault in get_args(Fault))]
    assert [check(history) == [] for history in histories] == [True, False, False, False]
    judged = opinions(histories)
    assert [opinion.verdict for opinion in judged] == ["Ok", "Illegal", "Illegal", "Illegal"]
    assert min(opinion.operations for opinion in judged) > 100


def test_a_driver_is_a_program_that_needs_endpoints_only(tmp_path):
    noted = tmp_path / "history.jsonl"
    program = [sys.executable, "-m", "tests.robustness.traffic"]
    with Cluster(3, tls=True, auth=True) as cluster:
        connection = cluster.connection
        environment = {
            **os.environ,
            "ETCDCTL_ENDPOINTS": ",".join(connection["endpoints"]),
            "ETCDCTL_CACERT": connection["ca_cert"],
            "ETCDCTL_CERT": connection["client_cert"],
            "ETCDCTL_KEY": connection["client_key"],
            "ETCDCTL_USER": f"{connection['username']}:{connection['password']}",
            "TRAFFIC_HISTORY": str(noted),
            "TRAFFIC_SECONDS": "600",
        }
        drivers = [subprocess.Popen([*program, "drive"], cwd=ROOT, env=environment) for _ in range(2)]

        def look() -> str | None:
            operations = read_operations([noted]) if noted.exists() else ()
            writes = Counter(one.driver for one in operations if one.changed)
            return None if len(writes) == 2 and min(writes.values()) > 20 else f"{dict(writes)}"

        waiting.until("twenty writes of each driver", look)
        for driver in drivers:
            driver.terminate()
        assert [driver.wait(30) for driver in drivers] == [0, 0]
        judged = subprocess.run(
            [*program, "check", str(noted)], cwd=ROOT, env=environment, capture_output=True, text=True, check=False
        )
    assert judged.stdout.endswith("operations, 3 voters: no violations\n"), judged.stdout + judged.stderr
    assert judged.returncode == 0


@pytest.mark.parametrize(
    ("arguments", "environment", "said"),
    [
        (["drive"], {}, "ETCDCTL_ENDPOINTS is not set"),
        (["drive"], {"ETCDCTL_ENDPOINTS": "http://127.0.0.1:1"}, "TRAFFIC_HISTORY is not set"),
        (["check"], {}, "no file was named"),
    ],
)
def test_wrong_use_is_told_in_one_line(arguments, environment, said, capsys):
    from tests.robustness.traffic.__main__ import main

    assert main(arguments, environment) == 2
    assert capsys.readouterr().err.startswith(f"error: {said}")
