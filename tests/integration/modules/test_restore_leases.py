# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What real members make of the revocations in a restored WAL, and of the origin in a restored database."""

from __future__ import annotations

import base64
import json
import os
import shutil
import time

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.backup.origin import parse_origin
from ansible_collections.quorum.etcd.plugins.module_utils._operations.data.database_file import (
    read_database,
    read_database_file,
)
from ansible_collections.quorum.etcd.plugins.module_utils._operations.member.registry import Registry

from etcd_testbed import Cluster, releases, waiting
from tests.integration.modules.driver import ensure, leases
from tests.integration.modules.restoring import restored, save
from tests.integration.modules.test_restore import start
from tests.support.differences import oldest_and_newest, one_of_each_minor

SHORT, LONG, UNUSED, NEGATIVE = 11, 12, 13, -14
DAY = 86400


def corruption_checks(version):
    """The flags for etcd's checks at the start and every second."""
    if releases.numbers(version) < releases.numbers("3.6.0"):
        return {"experimental_initial_corrupt_check": "true", "experimental_corrupt_check_time": "1s"}
    return {"feature_gates": "InitialCorruptCheck=true", "corrupt_check_time": "1s"}


def put(gateway, key, lease):
    gateway.call("/kv/put", {"key": base64.b64encode(key.encode()).decode(), "lease": lease})


def keys_on(member):
    """The keys in this member's own database."""
    request = {"key": "AA==", "range_end": "AA==", "serializable": True}
    return {base64.b64decode(pair["key"]).decode() for pair in member.gateway.call("/kv/range", request)["kvs"]}


def restore_all(cluster, snapshot, **options):
    """Stops and restores each member. Returns the first one's result."""
    urls = {member.name: [member.peer_url] for member in cluster.members}
    # A neighboring directory may have another test's snapshot, whose members had the same ports and so the same IDs.
    options.update(initial_cluster=urls, replace=True, accept=["later_writes_exist"])
    results = []
    for member in cluster.members:
        member.kill()
        results.append(restored(snapshot, member.data_dir, member.name, **options))
    return results[0]


def origin_on(member):
    return read_database(str(member.data_dir)).origin


@pytest.mark.parametrize(("size", "auth", "min_raft_index"), [(3, False, 0), (1, True, 10**9)])
@pytest.mark.parametrize("version", one_of_each_minor("3.4"))
def test_no_client_sees_the_keys_of_an_expired_lease(version, size, auth, min_raft_index, tmp_path):
    with Cluster(size, version=version, auth=auth) as cluster:
        gateway = cluster.leader.gateway
        for lease, ttl in {SHORT: 599, LONG: 600, UNUSED: 300, NEGATIVE: 300}.items():
            gateway.call("/lease/grant", {"ID": lease, "TTL": ttl})
        leases = {"lock": SHORT, "leader": SHORT, "negative": NEGATIVE, "moved": SHORT, "detached": SHORT, "long": LONG}
        for key, lease in [*leases.items(), ("moved", LONG), ("detached", 0)]:
            put(gateway, key, lease)
        cluster.wait_settled()
        snapshot = tmp_path / "whole.db"
        chunks = gateway.stream("/maintenance/snapshot", {}, timeout=30)
        snapshot.write_bytes(b"".join(base64.b64decode(chunk["blob"]) for chunk in chunks))

        result = restore_all(cluster, snapshot, min_lease_ttl=600, min_raft_index=min_raft_index)
        start(cluster.members)

        assert [keys_on(member) for member in cluster.members] == [{"moved", "detached", "long"}] * size
        assert cluster.leader.gateway.call("/lease/leases")["leases"] == [{"ID": str(LONG)}]
        (text,) = set(map(origin_on, cluster.members))
        origin = parse_origin(text, result["cluster_id"])
        assert (result["revoked_keys"], origin.revoking_revisions) == (3, 2)
        assert cluster.revision() == result["revision"] + origin.revoking_revisions

        # A lease that a client has granted since, with the same ID, survives the next start.
        cluster.leader.gateway.call("/lease/grant", {"ID": SHORT, "TTL": 599})
        put(cluster.leader.gateway, "lock", SHORT)
        for member in cluster.members:
            member.kill()
        start(cluster.members)
        assert cluster.get("lock") == ""


@pytest.mark.parametrize(
    ("ages", "kept"),
    [
        pytest.param((0, 0, 400), {"plain", "day", "month"}, id="the last member's log is truncated"),
        pytest.param((2, 0, 0), {"plain", "month"}, id="the other members' logs are extended"),
    ],
)
@pytest.mark.parametrize("version", one_of_each_minor("3.4"))
def test_members_whose_copies_have_other_ages_revoke_the_same_leases(version, ages, kept, tmp_path):
    with Cluster(3, version=version) as cluster:
        gateway = cluster.leader.gateway
        for lease, (key, ttl) in enumerate({"leader": 100, "lock": 600, "day": DAY, "month": 30 * DAY}.items(), 1):
            gateway.call("/lease/grant", {"ID": lease, "TTL": ttl})
            put(gateway, key, lease)
        put(gateway, "plain", 0)
        cluster.wait_settled()
        snapshot = save(cluster, tmp_path / "etcdctl.db")
        urls = {member.name: [member.peer_url] for member in cluster.members}

        def restore(member, days):
            copy = shutil.copy(snapshot, tmp_path / f"{member.name}.db")
            os.utime(copy, (time.time() - days * DAY,) * 2)
            options = {"initial_cluster": urls, "replace": True, "accept": ["later_writes_exist"]}
            return restored(copy, member.data_dir, member.name, **options)

        for member in cluster.members:
            member.kill()
        *early, late = cluster.members
        # Of two members, only one whose log is not shorter can be elected.
        for member, days in zip(early, ages):
            restore(member, days)
        start(early)
        assert [keys_on(member) for member in early] == [kept] * 2

        assert restore(late, ages[-1])["changed"]
        start([late])
        assert keys_on(late) == kept
        cluster.put("later", "write")
        cluster.wait_settled()
        hashes = json.loads(cluster.etcdctl("endpoint", "hashkv", "--cluster", "--write-out=json"))
        assert [entry["HashKV"]["hash"] for entry in hashes] == [hashes[0]["HashKV"]["hash"]] * 3
        assert len(set(map(origin_on, cluster.members))) == 1
        assert not any(restore(member, 800)["changed"] for member in cluster.members)

        for member in cluster.members:
            member.kill()
        start(cluster.members)
        assert [keys_on(member) for member in cluster.members] == [{*kept, "later"}] * 3


@pytest.mark.parametrize("is_killed", [False, True])
def test_the_record_of_a_join_names_no_member_of_the_restored_cluster(is_killed, tmp_path, monkeypatch):
    with Cluster(1, strict=False) as cluster:
        (member,) = cluster.members
        host = cluster.spare()
        with monkeypatch.context() as patch:
            if is_killed:
                # The record then has no member ID yet.
                patch.setattr(Registry, "confirm", lambda *_arguments: None)
            assert ensure(cluster, host).changed

        def removal_by_name():
            return ensure(cluster, name=host.name, state="absent", check_mode=True)

        assert removal_by_name().planned == ["remove"]
        (record,) = leases(cluster)
        snapshot = save(cluster, tmp_path / "joining.db")
        member.kill()
        options = {"initial_cluster": {member.name: [member.peer_url]}, "accept": ["later_writes_exist"]}
        result = restored(snapshot, member.data_dir, member.name, replace=True, **options)
        start([member])
        assert (leases(cluster), result["revoked_keys"], cluster.revision()) == ([record], 0, result["revision"])

        cluster.etcdctl("member", "add", "other", "--learner", f"--peer-urls={host.peer_url}")
        # As for any member without a record, the name neither selects it nor rules it out.
        assert removal_by_name().refusal == "member_may_remain"


@pytest.mark.parametrize("version", oldest_and_newest("3.4"))
def test_the_origin_stays_in_every_copy_of_the_database(version, tmp_path):
    with Cluster(3, strict=False, version=version) as cluster:
        cluster.put("key", "value")
        cluster.wait_settled()
        result = restore_all(cluster, save(cluster, tmp_path / "old.db"))
        origin = origin_on(cluster.members[0])
        assert parse_origin(origin).cluster_id == result["cluster_id"]
        checks = corruption_checks(cluster.version)
        for member in cluster.members:
            member.restart(wait=False, **checks)
        cluster.wait_healthy()

        cluster.etcdctl("compact", "--physical", str(cluster.put("key", "later")))
        cluster.etcdctl("defrag", "--cluster")
        # The restored log does not begin with the first entry, so the leader sends its database.
        joined = cluster.spare()
        joined.join()
        cluster.members[0].stop()
        cluster.members[0].restart(**checks)

        def passed_checks():
            return sum(member.log_tail(10**5).count("finished peer corruption check") for member in cluster.members)

        before = passed_checks()
        waiting.until("a periodic corruption check", lambda: None if passed_checks() > before else "none")
        assert "alarms" not in json.loads(cluster.etcdctl("alarm", "list", "--write-out=json"))
        assert {origin_on(member) for member in (*cluster.members, joined)} == {origin}
        assert read_database_file(str(save(cluster, tmp_path / "new.db"))).origin == origin
