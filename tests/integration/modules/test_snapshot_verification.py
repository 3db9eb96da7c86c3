# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Snapshot verification on databases that etcd wrote, compared with `etcdutl snapshot status`."""

from __future__ import annotations

import base64
import hashlib
import os
import random
import shutil
import subprocess
from collections import Counter

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._formats.bbolt.database_pages import Database
from ansible_collections.quorum.etcd.plugins.module_utils._operations.backup.verification import read_snapshot
from ansible_collections.quorum.etcd.plugins.module_utils._operations.cluster.exceptions import Refused

from etcd_testbed import Cluster
from tests.support.differences import one_of_each_minor, sampled_from
from tests.support.peak_memory import run_measured
from tools.benchmarks.snapshot import MODULE, RESTORE_MODULE, fill, flags

from .driver import run_main
from .test_snapshot import snapshot, told_by_etcd, verify

each_minor = pytest.mark.parametrize("version", sampled_from(one_of_each_minor("3.4")))


def encoded(content):
    return base64.b64encode(content).decode()


def populate(cluster):
    """Writes puts of many sizes, leases, tombstones and a role."""
    call, draw = cluster.leader.gateway.call, random.Random(0)
    leases = [0, 0, *(call("/lease/grant", {"TTL": 3600, "ID": number})["ID"] for number in (0, 7, -7))]
    for batch in range(4):
        puts = [
            {
                "key": encoded(b"/%d/%d" % (batch, number) + b"k" * draw.choice((0, 0, 20, 130))),
                "value": encoded(draw.randbytes(draw.choice((0, 1, 10, 30, 200)) if number != 50 else 17_000)),
                "lease": draw.choice(leases),
            }
            for number in range(120)
        ]
        call("/kv/txn", {"success": [{"request_put": put} for put in puts]})
    call("/kv/deleterange", {"key": encoded(b"/1"), "range_end": encoded(b"/2")})
    call("/auth/role/add", {"name": "app"})
    call("/auth/role/grant", {"name": "app", "perm": {"permType": "READWRITE", "key": encoded(b"/0")}})


def with_checksum(path, content):
    path.write_bytes(content + hashlib.sha256(content).digest())
    return path


def database_of(member):
    return member.data_dir / "member" / "snap" / "db"


def restore_options(member, path, data_dir):
    return {
        "snapshot": str(path),
        "min_lease_ttl": 0,
        "data_dir": str(data_dir),
        "name": member.name,
        "initial_cluster": {member.name: [member.peer_url]},
    }


@each_minor
@pytest.mark.etcd(size=1)
def test_healthy_database_is_accepted_throughout_its_life(cluster, version, tmp_path):
    member, dest = cluster.leader, tmp_path / "etcd.db"

    def check():
        run = snapshot(cluster, dest, force=True)
        assert run.changed, run
        assert not run.warnings
        assert run["snapshot"]["revision"] == cluster.revision()
        assert told_by_etcd(version, dest)["totalSize"] == run["snapshot"]["size"] - 32

    def compact():
        member.gateway.call("/kv/compaction", {"revision": cluster.revision(), "physical": True})

    check()
    populate(cluster)
    check()
    compact()
    check()
    cluster.etcdctl("defrag")
    check()

    member.kill()
    shutil.rmtree(member.data_dir / "member")
    assert run_main("etcd_snapshot_restore", restore_options(member, dest, member.data_dir)).changed
    bumped = with_checksum(tmp_path / "bumped.db", database_of(member).read_bytes())
    assert read_snapshot(str(bumped)).revision == told_by_etcd(version, bumped)["revision"]
    member.restart()
    check()
    cluster.put("after", "restore")
    compact()
    cluster.enable_auth()
    check()

    member.kill()
    assert read_snapshot(str(with_checksum(tmp_path / "copy.db", database_of(member).read_bytes()))).authentication


def damage(content, page_size, draw):
    """Applies one of the faults of a disk or of memory."""
    page, other = (draw.randrange(0, len(content), page_size) for _ in range(2))
    used = max(len(content[page : page + page_size].rstrip(b"\0")), 1)
    byte, head, sector = page + draw.randrange(used), page + draw.randrange(64), page + draw.randrange(0, used, 512)
    position, new = draw.choice(
        [
            (byte, bytes([content[byte] ^ 1 << draw.randrange(8)])),
            (head, bytes([content[head] ^ 1 << draw.randrange(8)])),
            (byte & ~7, draw.randbytes(8)),
            (sector, bytes(512)),
            (sector, draw.randbytes(512)),
            (page, bytes(page_size)),
            (page, content[other : other + page_size]),
            (page + 8, content[other + 8 : other + page_size]),
        ]
    )
    return content[:position] + new + content[position + len(new) :]


@each_minor
@pytest.mark.slow
@pytest.mark.parametrize("cases", [60, pytest.param(1500, marks=pytest.mark.expensive)])
@pytest.mark.etcd(size=1)
def test_everything_that_etcdutl_rejects_is_rejected(cluster, version, cases, tmp_path):
    """etcdutl only runs on the files that we accept, because only those can disprove the claim."""
    populate(cluster)
    cluster.etcdctl("defrag")
    cluster.enable_auth()
    cluster.etcdctl("snapshot", "save", str(tmp_path / "good.db"))
    content = (tmp_path / "good.db").read_bytes()[:-32]
    outcomes = Counter()
    for case in range(cases):
        seed = f"{os.environ.get('QUORUM_ETCD_SEED', '')}/{version}/{case}"
        path = with_checksum(tmp_path / "damaged.db", damage(content, os.sysconf("SC_PAGESIZE"), random.Random(seed)))
        try:
            read_snapshot(str(path))
            told_by_etcd(version, path)
            outcomes["accepted"] += 1
        except Refused as refused:
            outcomes[refused.refusal.code] += 1
        except subprocess.CalledProcessError as error:
            pytest.fail(f"only etcdutl rejects seed {seed}: {error.stderr[:500]}")
    assert set(outcomes) == {"accepted", "snapshot_damaged"}


def zero_sector_of_a_leaf(member, offset=1024):
    """Zeroes 512 bytes of records in a leaf of the key bucket, leaving the page header intact."""
    # A defragmentation commits pending writes, so that the leaf stays in use.
    member.gateway.call("/maintenance/defragment", timeout=30)
    with database_of(member).open("r+b") as file:
        database = Database(lambda position, size: os.pread(file.fileno(), size, position))
        leaf = database.last_branches(b"key")[-1][0].number
        os.pwrite(file.fileno(), bytes(512), leaf * database.meta.page_size + offset)


@pytest.mark.slow
@pytest.mark.etcd(size=3)
def test_damaged_members_survive_a_backup_and_never_replace_a_good_one(cluster, version, tmp_path):
    populate(cluster)
    leader, followers = cluster.leader, cluster.followers
    for member in followers:
        member.gateway.call("/kv/range", {"key": encoded(b"wait until applied")})
        zero_sector_of_a_leaf(member)
    run = snapshot(cluster, tmp_path / "good.db", keep=1)
    assert run["snapshot"]["member"] == leader.name
    assert set(run["damaged_members"]) == {member.name for member in followers}

    zero_sector_of_a_leaf(leader)
    assert snapshot(cluster, tmp_path / "next.db", keep=1).refusal == "snapshot_damaged"
    assert sorted(os.listdir(tmp_path)) == [".retention", "good.db", "good.db.json"]
    assert verify(tmp_path / "good.db")["snapshot"] == run["snapshot"]
    assert all(member.status() for member in cluster.members)

    damaged = with_checksum(tmp_path / "damaged.db", database_of(leader).read_bytes())
    # etcdctl 3.4 does not notice this damage.
    if not version.startswith("3.4."):
        with pytest.raises(subprocess.CalledProcessError):
            told_by_etcd(version, damaged)
    assert verify(damaged).refusal == "snapshot_damaged"
    assert (
        run_main("etcd_snapshot_restore", restore_options(leader, damaged, tmp_path / "data")).refusal
        == "snapshot_damaged"
    )
    assert not (tmp_path / "data").exists()


@pytest.mark.expensive
def test_four_34_mb_values_are_saved_and_restored_in_bounded_memory(tmp_path):
    dest = tmp_path / "etcd.db"
    with Cluster(1, flags=flags(16), timing="default") as cluster:
        member, arguments = cluster.leader, {**cluster.connection, "dest": str(dest), "force": True}
        empty = run_measured(MODULE, arguments)
        fill(cluster, 4, 34_000_000)
        saved = run_measured(MODULE, arguments)
        member.kill()
        shutil.rmtree(member.data_dir / "member")
        restored = run_measured(RESTORE_MODULE, restore_options(member, dest, member.data_dir))
        member.restart(timeout=60)
        answer = member.gateway.call("/kv/range", {"key": "AQ==", "range_end": "AA==", "count_only": True}, timeout=60)
    assert int(answer["count"]) == 4
    assert max(saved.mebibytes, restored.mebibytes) - empty.mebibytes < 32
