# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Retention across rebuilds, compactions and rehearsals of a real cluster."""

from __future__ import annotations

import itertools

import pytest

from etcd_testbed import releases

from .driver import run_main

pytestmark = pytest.mark.etcd(size=1)


@pytest.fixture
def take(etcd_cluster, tmp_path):
    numbers = itertools.count()

    def run(**options):
        dest = str(tmp_path / f"{next(numbers)}.db")
        return run_main("etcd_snapshot", {"endpoints": etcd_cluster.endpoints, "dest": dest, "keep": 1, **options})

    return run


def write(cluster, prefix, count):
    for number in range(count):
        cluster.put(f"{prefix}{number % 7}", str(number) * 300)


def compact(cluster):
    cluster.etcdctl("compact", "--physical", str(cluster.put("last", "")))


@pytest.mark.parametrize("compacted", [False, pytest.param(True, marks=pytest.mark.expensive)])
def test_rebuild_is_detected_after_the_revision_has_passed_the_old_one(etcd_cluster, take, tmp_path, compacted):
    for _ in range(2):
        write(etcd_cluster, "old", 10)
        old = take(keep=2)["snapshot"]
    (member,) = etcd_cluster.members
    member.kill()
    member.wipe()
    member.restart()
    for _ in range(4):
        write(etcd_cluster, "new", 30)
        if compacted:
            compact(etcd_cluster)
        new = take(keep_days=0)["snapshot"]
        assert (new["cluster_id"], new["revision"] > old["revision"]) == (old["cluster_id"], True)
    assert sorted(path.stem for path in tmp_path.glob("*.db")) == ["0", "1", "2", "3", "5"]


def test_ordinary_use_is_not_mistaken_for_a_rebuild(etcd_cluster, take):
    take()
    for count, deletes, compacts in itertools.product((30, 3), (False, True), (False, True)):
        if deletes:
            etcd_cluster.etcdctl("del", "--prefix", "key")
        write(etcd_cluster, "key", count)
        if compacts:
            compact(etcd_cluster)
        assert len(take()["removed"]) == 1


def test_failed_rehearsal_removes_and_replaces_nothing(etcd_cluster, take, tmp_path):
    take()
    dest = take(keep=2)["snapshot"]["path"]
    before = {path: path.read_bytes() for path in tmp_path.iterdir()}
    etcd_cluster.put("a", "b")
    for options in ({}, {"dest": dest, "force": True}, {"dest": dest, "state": "verified"}):
        assert take(rehearse_with="/bin/false", **options).refusal == "rehearsal_failed"
        assert {path: path.read_bytes() for path in tmp_path.iterdir()} == before
    run = take(rehearse_with=str(releases.find(etcd_cluster.version).etcd))
    assert (run["rehearsed"], len(run["removed"]), run.warnings) == (True, 2, "")
    assert take(dest=run["snapshot"]["path"], state="verified")["snapshot"] == run["snapshot"]
