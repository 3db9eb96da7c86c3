# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A running member whose database ends before its Raft snapshot is not stopped, and a healthy one is."""

from __future__ import annotations

from concurrent.futures import ThreadPoolExecutor

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._operations.data.offline import read_data_directory
from ansible_collections.quorum.etcd.plugins.module_utils._operations.data.snapshot_gap import find_gap
from ansible_collections.quorum.etcd.plugins.module_utils._operations.service import supervisor

from etcd_testbed import catalogue, waiting
from tests.support import snapshot_gap
from tests.support.differences import on_releases, one_of_each_minor

from .driver import PATIENCE, run_main

FLAGS = {"quota_backend_bytes": snapshot_gap.QUOTA, "snapshot_count": snapshot_gap.SNAPSHOT_COUNT}


def gap_of(member):
    return find_gap(str(member.data_dir), "")


def open_gaps(cluster):
    snapshot_gap.write_to_full_database(cluster.leader.gateway)
    waiting.until("the snapshots", lambda: None if all(map(gap_of, cluster.members)) else "missing", 10)


@pytest.mark.parametrize("version", on_releases([snapshot_gap.RELEASE]))
@pytest.mark.etcd(size=1, flags=FLAGS)
def test_not_even_a_fixed_release_starts_and_the_diagnosis_finds_the_same_gap(cluster):
    open_gaps(cluster)
    member = cluster.leader
    gap = gap_of(member)
    member.stop()
    member.install(catalogue.exact("3.5"))
    member.restart(wait=False)
    member.wait_end()
    assert "failed to find database snapshot" in member.log_tail(200)
    assert read_data_directory(str(member.data_dir)).damaged == (gap,)


@pytest.mark.follows("would_not_start")
@pytest.mark.parametrize("version", on_releases([snapshot_gap.RELEASE]))
@pytest.mark.etcd(size=3, flags=FLAGS)
def test_a_member_is_restarted_only_after_the_printed_write(cluster, monkeypatch):
    open_gaps(cluster)
    member = cluster.followers[0]
    options = {**PATIENCE, **cluster.connection, "name": member.name, "data_dir": str(member.data_dir)}
    monkeypatch.setattr(supervisor, "restart_unit", lambda *_arguments: pytest.fail("restarted"))
    for check_mode in (True, False):
        run = run_main("etcd_restart", options, check_mode)
        assert (run.refusal, run["changed"]) == ("would_not_start", False)

    for command in snapshot_gap.printed_command(run.message).split(" && "):
        cluster.etcdctl(*command.split()[1:])
    waiting.until("the commit", lambda: gap_of(member) or None, 10)
    monkeypatch.setattr(supervisor, "restart_unit", lambda *_arguments: member.restart(wait=False))
    run = run_main("etcd_restart", options)
    assert (run.done[-1:], run["version"]) == (["restart"], cluster.version)


@pytest.mark.parametrize("version", on_releases(one_of_each_minor("3.4")))
@pytest.mark.etcd(size=1, flags={"snapshot_count": 5})
def test_a_member_that_takes_snapshots_under_load_never_has_a_gap(cluster):
    member = cluster.leader

    def write():
        for number in range(500):
            member.gateway.put(f"key{number}", "value")
            # These entries write nothing to the database.
            member.gateway.call("/maintenance/alarm")

    with ThreadPoolExecutor() as pool:
        writing = pool.submit(write)
        gaps = set()
        while not writing.done():
            gaps.add(gap_of(member))
        writing.result()
    assert gaps == {""}
    assert list((member.data_dir / "member" / "snap").glob("*.snap"))
