# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""An existing file counts only if it is of the requested source. Any other is kept under another name."""

from __future__ import annotations

import functools
from collections.abc import Callable
from pathlib import Path

import pytest

from etcd_testbed import Cluster
from tests.support.differences import oldest_and_newest, sampled_from

from .driver import Run, run_main
from .test_data_dir_snapshot import snapshot_of
from .test_snapshot import snapshot, verify

each_release = pytest.mark.parametrize("version", sampled_from(oldest_and_newest("3.4")))


def replaces(task: Callable[..., Run], dest: Path) -> Run:
    """Requires that the task keeps the existing file, as check mode has predicted, and is then idempotent."""
    before = verify(dest)["snapshot"]
    planned = task(check_mode=True)
    assert (planned.changed, verify(dest)["snapshot"]) == (True, before)
    done = task()
    assert (done.changed, done["set_aside"], done["diff"]) == (True, planned["set_aside"], planned["diff"])
    assert verify(Path(done["set_aside"]))["snapshot"] == {**before, "path": done["set_aside"]}
    keeps(task)
    return done


def keeps(task: Callable[..., Run]) -> None:
    for check_mode in (True, False):
        run = task(check_mode=check_mode)
        assert (run.ok, run.changed) == (True, False), run


def rebuild(cluster: Cluster) -> None:
    """Starts the only member again without its data, which gives it the same IDs."""
    (member,) = cluster.members
    member.kill()
    member.wipe()
    member.restart()


@each_release
def test_a_data_directory_is_saved_again_after_further_writes(version, tmp_path):
    with Cluster(1, version=version) as cluster:
        member, dest = cluster.members[0], tmp_path / "survivor.db"
        task = functools.partial(snapshot_of, member, dest, version)
        cluster.put("key", "practice")
        member.kill()
        assert task().changed
        keeps(task)

        member.restart()
        assert task().refusal == "data_in_use"
        revision = cluster.put("key", "real")
        member.kill()
        assert replaces(task, dest)["snapshot"]["revision"] == revision

        # The file that was set aside is no obstacle, and the restored directory is another source.
        target = {"data_dir": str(member.data_dir), "name": "n1", "initial_cluster": {"n1": [member.peer_url]}}
        restored = run_main("etcd_snapshot_restore", {"snapshot": str(dest), "replace": True, **target})
        assert restored.changed, restored
        assert replaces(task, dest)["snapshot"]["cluster_id"] == restored["cluster_id"]


def test_a_rebuilt_data_directory_with_as_many_writes_is_another_source(tmp_path):
    with Cluster(1) as cluster:
        member, dest = cluster.members[0], tmp_path / "survivor.db"
        task = functools.partial(snapshot_of, member, dest, cluster.version)
        cluster.put("key", "practice")
        member.kill()
        first = task()["snapshot"]
        rebuild(cluster)
        cluster.put("key", "real")
        member.kill()
        second = replaces(task, dest)["snapshot"]
        assert (second["cluster_id"], second["revision"]) == (first["cluster_id"], first["revision"])


@pytest.mark.parametrize("has_record", [True, False])
def test_a_snapshot_counts_only_for_its_own_cluster(tmp_path, has_record):
    with Cluster(1) as first, Cluster(1, tls=True, auth=True) as second:
        dest = tmp_path / "etcd.db"
        snapshot(first, dest)
        if not has_record:
            dest.with_name("etcd.db.json").unlink()
        first.put("a", "later write")
        keeps(functools.partial(snapshot, first, dest))
        done = replaces(functools.partial(snapshot, second, dest, keep=1), dest)
        assert int(done["snapshot"]["cluster_id"], 16) == second.leader.status()["cluster_id"]


@each_release
@pytest.mark.parametrize(("writes", "compacts"), [(1, False), (3, False), (5, False), (5, True)])
def test_a_snapshot_does_not_count_for_a_rebuilt_cluster(version, tmp_path, writes, compacts):
    def fill(prefix: str, count: int) -> None:
        revisions = [cluster.put(f"{prefix if compacts else ''}key{number}", prefix) for number in range(count)]
        if compacts:
            cluster.etcdctl("compact", "--physical", str(revisions[-1]))

    with Cluster(1, version=version) as cluster:
        dest = tmp_path / "etcd.db"
        task = functools.partial(snapshot, cluster, dest, keep=1)
        fill("practice", 3)
        task()
        fill("practice", 2)
        keeps(task)
        rebuild(cluster)
        fill("real", writes)
        replaces(task, dest)


def test_a_snapshot_does_not_count_for_a_cluster_that_cannot_be_identified(tmp_path):
    with Cluster(1) as cluster:
        dest = tmp_path / "etcd.db"
        taken = snapshot(cluster, dest)["snapshot"]
        cluster.members[0].kill()
        assert snapshot(cluster, dest).error == "connection_refused"
        assert verify(dest)["snapshot"] == taken


def test_a_restored_directory_counts_only_for_its_own_snapshot(tmp_path):
    target = {"data_dir": str(tmp_path / "data"), "name": "n1", "initial_cluster": {"n1": ["http://127.0.0.1:1"]}}
    with Cluster(1) as cluster:
        dest = tmp_path / "etcd.db"
        snapshot(cluster, dest)
        assert run_main("etcd_snapshot_restore", {"snapshot": str(dest), **target}).changed
        cluster.put("a", "later write")
        snapshot(cluster, dest, force=True)
    assert run_main("etcd_snapshot_restore", {"snapshot": str(dest), **target}).refusal == "stale_data"
