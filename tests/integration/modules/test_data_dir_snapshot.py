# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Snapshots of members that were killed: whatever was acknowledged and is in the log of the survivor is in them."""

from __future__ import annotations

import contextlib
import os
import signal
from collections.abc import Iterator
from pathlib import Path

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.backup.survivors import SurvivingData, assess_survivors
from ansible_collections.quorum.etcd.plugins.module_utils._operations.data.offline import read_data_directory

from etcd_testbed import Cluster, Member, releases
from etcd_testbed.writer import Writer
from tests.integration.modules.driver import Run, run_main
from tests.support.differences import one_of_each_minor

RELEASES = sorted({*one_of_each_minor("3.4"), "3.5.16"})
WRITES = 150


def kill_under_writer(cluster: Cluster) -> int:
    """SIGKILL for all members at once, while a writer writes; returns the newest revision that it was told."""
    with Writer(cluster, rate=400) as writer:
        writer.wait_acknowledged(WRITES)
        for member in cluster.live:
            os.kill(member.pid or 0, signal.SIGKILL)
        for member in cluster.members:
            member.kill()
    return writer.revision


def survivor_of(members: list[Member]) -> Member:
    """The one that the core picks."""
    remains = [SurvivingData(one.name, False, False, read_data_directory(str(one.data_dir))) for one in members]
    best = assess_survivors(remains).best.name  # type: ignore[union-attr]
    return next(member for member in members if member.name == best)


def last_index(member: Member) -> int:
    return read_data_directory(str(member.data_dir)).last_index or 0


def snapshot_of(member: Member, dest: Path, version: str, check_mode: bool = False, **options: object) -> Run:
    arguments = {"data_dir": str(member.data_dir), "program": str(releases.find(version).etcd), "dest": str(dest)}
    return run_main("etcd_data_dir_snapshot", {**arguments, **options}, check_mode)


@contextlib.contextmanager
def untouched(member: Member) -> Iterator[None]:
    """Neither a byte nor a name of its data changes in here."""

    def content() -> dict[str, bytes]:
        return {str(path): path.read_bytes() for path in member.data_dir.rglob("*") if path.is_file()}

    before = content()
    yield
    assert content() == before


@pytest.fixture(autouse=True)
def _writer_that_gives_up_soon(monkeypatch):
    monkeypatch.setattr("etcd_testbed.writer.DEADLINE_SECONDS", 1)


@pytest.mark.parametrize("version", RELEASES)
def test_no_acknowledged_write_of_the_survivor_is_lost(version, tmp_path):
    with Cluster(3, learners=1, strict=False, version=version, flags={"snapshot_count": 50}) as cluster:
        (learner,) = cluster.learners
        acknowledged = kill_under_writer(cluster)
        best = survivor_of(cluster.members)
        with untouched(best):
            run = snapshot_of(best, tmp_path / "best.db", version)
        assert run["snapshot"]["revision"] >= acknowledged
        assert len(run["snapshot"]["members"]) == 4
        # Etcd panics if the only member that it keeps has no vote. Who follows may lack what the leader sent last.
        behind = last_index(best) - last_index(learner)
        run = snapshot_of(learner, tmp_path / "learner.db", version)
        assert run["snapshot"]["revision"] >= acknowledged - behind
        assert run["snapshot"]["member"] == learner.name


def test_of_five_with_three_lost_the_one_with_more_is_picked(tmp_path):
    with Cluster(5) as cluster:
        early = cluster.followers[0]
        cluster.put("before", "its end")
        early.kill()
        acknowledged = kill_under_writer(cluster)
        left = [early, *[member for member in cluster.members if member is not early][:1]]
        best = survivor_of(left)
        assert best is left[1]
        # Three lost voters were a quorum, and may have acknowledged what no other has.
        lost = acknowledged - snapshot_of(best, tmp_path / "best.db", cluster.version)["snapshot"]["revision"]
        assert lost <= max(map(last_index, cluster.members)) - last_index(best)


@pytest.mark.parametrize("version", RELEASES)
@pytest.mark.parametrize("is_leader", [False, True])
def test_a_removed_member_has_the_writes_before_its_removal(version, is_leader, tmp_path):
    # Of two members, both must log the removal.
    with Cluster(2, strict=False, version=version) as cluster:
        revision = cluster.put("key", "value")
        leader, (follower,) = cluster.leader, cluster.followers
        removed, remaining = (leader, follower) if is_leader else (follower, leader)
        remaining.gateway.member_remove(removed.gateway.status()["member_id"])
        removed.wait_end()
        remaining.kill()
        with untouched(removed):
            run = snapshot_of(survivor_of([removed]), tmp_path / "removed.db", version)
        assert run.ok, run.message
        assert (run["snapshot"]["revision"], "removed" in run.warnings) == (revision, True)


def test_a_snapshot_is_made_once_and_not_of_a_member_that_runs(tmp_path):
    with Cluster(1) as cluster:
        cluster.put("key", "value")
        member, dest = cluster.members[0], tmp_path / "one.db"
        assert snapshot_of(member, dest, cluster.version).refusal == "data_in_use"
        member.kill()
        # Of a run that was killed, or one that is at work.
        (member.data_dir / "snapshot.work").mkdir()
        (member.data_dir / "snapshot.work" / "log").touch()
        with untouched(member):
            planned = snapshot_of(member, dest, cluster.version, check_mode=True)
        assert planned.changed
        assert not list(tmp_path.iterdir())
        first = snapshot_of(member, dest, cluster.version)
        again = snapshot_of(member, dest, cluster.version)
        assert (first.changed, again.changed) == (True, False)
        assert first["snapshot"] == again["snapshot"]
        assert sorted(path.name for path in tmp_path.iterdir()) == ["one.db", "one.db.json"]
        assert dest.stat().st_mode & 0o777 == 0o600
        assert snapshot_of(member, dest, cluster.version, force=True).changed


def test_what_goes_wrong_is_told_and_leaves_nothing(tmp_path, tmp_path_factory):
    """A program that is not there, one that ends, and one that does not answer."""
    silent = tmp_path_factory.mktemp("program") / "etcd"
    silent.write_text("#!/bin/sh\nexec sleep 60\n")
    silent.chmod(0o700)
    with Cluster(1) as cluster:
        member, dest = cluster.members[0], tmp_path / "one.db"
        member.kill()
        missing = snapshot_of(member, dest, cluster.version, program="/nowhere/etcd")
        assert (missing.error, "cannot be started" in missing.message) == ("server_error", True)
        ended = snapshot_of(member, dest, cluster.version, program="/bin/false")
        assert "exited with code 1" in ended.message
        hanging = snapshot_of(member, dest, cluster.version, program=str(silent), wait_timeout=0.2)
        assert "it did not respond in time; its log: none" in hanging.message
        assert snapshot_of(member, dest, cluster.version, data_dir=str(tmp_path)).refusal == "data_damaged"
        assert not list(tmp_path.iterdir())
