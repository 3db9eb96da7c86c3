# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Deletions are found in the snapshots of real members, and the keys of a revision are those that etcd returns."""

from __future__ import annotations

import base64
import json
import random

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._functions import member_keys
from ansible_collections.quorum.etcd.plugins.module_utils._operations.keys.selection import select_keys
from ansible_collections.quorum.etcd.plugins.module_utils._operations.keys.spool import read_records

from etcd_testbed import Cluster
from tests.integration.modules.driver import call_function
from tests.integration.modules.test_key_restore import counts, delete, plan, put, stored, write
from tests.integration.modules.test_point_in_time import put_many, save
from tests.support.differences import one_of_each_minor


def search(snapshot):
    run = call_function(member_keys.search, path=snapshot)
    assert run.ok, run
    return run["found"]


@pytest.mark.parametrize("version", one_of_each_minor("3.4"))
def test_a_snapshot_of_etcdctl_undoes_a_deletion_after_the_next_compaction(version, tmp_path):
    with Cluster(1, version=version, flags={"unsafe_no_fsync": True}) as cluster:
        gateway = cluster.leader.gateway
        kept, revoked = (int(gateway.call("/lease/grant", {"TTL": 600})["ID"]) for _lease in range(2))
        put_many(cluster, "/orders/old-", 150)
        put(cluster, b"/orders/\xff\0", b"", kept)
        for number in range(5):
            put(cluster, b"/sessions/%d" % number, b"session", revoked)
        compacted = cluster.revision()
        cluster.etcdctl("compaction", "--physical", str(compacted))
        put(cluster, b"/orders/old-1", b"newer than the compaction")
        gateway.call("/lease/revoke", {"ID": str(revoked)})
        before = stored(cluster)
        cluster.etcdctl("del", "--prefix", "/orders/")
        snapshot = tmp_path / "etcdctl.db"
        cluster.etcdctl("snapshot", "save", str(snapshot))
        cluster.etcdctl("compaction", "--physical", str(cluster.put("/later", "stays")))

        found = search(snapshot)
        (group,) = found["deletions"]
        assert (found["first_revision"], group["patterns"], group["key_count"]) == (compacted, ["/orders/*"], 151)
        planned, file = plan(cluster, snapshot, group["patterns"], revision=group["until"])
        assert counts(planned) == counts(write(cluster, file)) == {"create": 151}
        assert stored(cluster) == {**before, b"/later": (b"stays", 0)}


@pytest.mark.parametrize("version", one_of_each_minor("3.4"))
def test_every_revision_has_the_keys_that_etcd_returns(version, tmp_path):
    draw = random.Random(0)
    with Cluster(1, version=version, flags={"unsafe_no_fsync": True}) as cluster:
        for number in range(90):
            key = b"/%d/%d" % (draw.randrange(3), draw.randrange(4))
            if number % 15 == 14:
                cluster.etcdctl("del", "--prefix", key[:3].decode())
            elif draw.random() < 0.3:
                delete(cluster, key)
            else:
                put(cluster, key, b"%d" % number)
            if number == 44:
                put(cluster, b"/stays", b"always")
                cluster.etcdctl("compaction", str(cluster.revision()))
        snapshot = save(cluster, tmp_path / "snapshot.db")
        found = search(snapshot)
        assert found["last_revision"] - found["first_revision"] > 20
        for revision in range(found["first_revision"], found["last_revision"] + 1):
            answer = json.loads(cluster.etcdctl("get", "--prefix", "/", f"--rev={revision}", "--write-out=json"))
            expected = {base64.b64decode(pair["key"]): base64.b64decode(pair["value"]) for pair in answer["kvs"]}
            file = tmp_path / str(revision)
            select_keys(str(snapshot), ["*"], str(file), revision)
            with file.open("rb") as records:
                assert {record.key: record.value for record in read_records(records)} == expected
