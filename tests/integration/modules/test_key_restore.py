# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Copies keys into running clusters with member_keys, and reads the result with the test bed's client."""

from __future__ import annotations

import base64
import contextlib
import json
import uuid

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._client import transactions, transport_auto
from ansible_collections.quorum.etcd.plugins.module_utils._client.errors import TIMEOUT, EtcdError
from ansible_collections.quorum.etcd.plugins.module_utils._client.grpc.transport_http2 import Http2Transport
from ansible_collections.quorum.etcd.plugins.module_utils._client.transport_endpoint import TransportEndpoint
from ansible_collections.quorum.etcd.plugins.module_utils._core.state.model import hex_id
from ansible_collections.quorum.etcd.plugins.module_utils._functions import member_keys
from ansible_collections.quorum.etcd.plugins.module_utils._operations.backup.verification import read_snapshot

from etcd_testbed import Cluster
from tests.integration.modules.driver import call_function
from tests.integration.modules.test_point_in_time import SECRET, put_many, replay, save, search_to_end
from tests.support.differences import one_of_each_minor


def encoded(content):
    return base64.b64encode(content).decode()


def put(cluster, key, value, lease=0):
    cluster.leader.gateway.call("/kv/put", {"key": encoded(key), "value": encoded(value), "lease": str(lease)})


def delete(cluster, key):
    cluster.leader.gateway.call("/kv/deleterange", {"key": encoded(key)})


def stored(cluster):
    """Returns the value and the lease of each key."""
    found = json.loads(cluster.etcdctl("get", "", "--from-key", "--write-out=json")).get("kvs", ())
    return {base64.b64decode(kv["key"]): (base64.b64decode(kv.get("value", "")), kv.get("lease", 0)) for kv in found}


def plan(cluster, backup, patterns=("*",), database=None, transport="auto", **options):
    """Returns the run, and the file with the planned writes."""
    snapshot = read_snapshot(str(backup))
    source = {
        "cluster_id": snapshot.cluster_id,
        "member_ids": [hex_id(member.member_id) for member in snapshot.members],
        "revision": snapshot.revision,
        "has_other_history": False,
    }
    file = backup.with_name(uuid.uuid4().hex)
    arguments = {"path": database or backup, "patterns": patterns, "source": source, "staging": file, **options}
    return call_function(member_keys.plan, connection={**cluster.connection, "transport": transport}, **arguments), file


def write(cluster, file, check_mode=False, transport="auto", **options):
    connection = {**cluster.connection, "transport": transport}
    return call_function(member_keys.write, check_mode, connection=connection, path=file, **options)


def counts(run):
    assert run.ok, run
    assert SECRET not in json.dumps(run.json)
    return {outcome: found["count"] for outcome, found in run["outcomes"].items()}


def after_first_write(monkeypatch, action):
    """Calls `action` when etcd has applied the first transaction with puts, before the module gets the response."""
    send = TransportEndpoint.txn

    def txn(endpoint, request, timeout=None):
        result = send(endpoint, request, timeout)
        if "request_put" in request["success"][0]:
            monkeypatch.setattr(TransportEndpoint, "txn", send)
            action()
        return result

    monkeypatch.setattr(TransportEndpoint, "txn", txn)


@pytest.mark.parametrize("version", one_of_each_minor("3.4"))
def test_single_deletions_are_found_and_undone_and_later_writes_stay(version, tmp_path):
    with Cluster(3, version=version, auth=True, flags={"bcrypt_cost": 4, "unsafe_no_fsync": True}) as cluster:
        put_many(cluster, "/orders/old-", 100)
        put(cluster, b"/orders/\xff\0\n", b"")
        backup = save(cluster, tmp_path / "backup.db")
        delete(cluster, b"/orders/old-0")
        put_many(cluster, "/orders/new-", 50)
        put(cluster, b"/orders/old-1", b"newer than the backup")
        before = stored(cluster)
        with contextlib.closing(cluster.gateway_of(cluster.leader.client_url, keeps_alive=True)) as gateway:
            for key in before:
                gateway.call("/kv/deleterange", {"key": encoded(key)})
                gateway.put("/locks/worker", "held")
                gateway.call("/kv/deleterange", {"key": encoded(b"/locks/worker")})
        cluster.etcdctl("compaction", "--physical", str(cluster.put("/orders/old-2", "later")))

        found = search_to_end(cluster, backup, ["/orders/old-1"])["found"]
        assert [request["action"] for request in found["writes"]] == ["put", "delete"]
        group = found["deletions"][0]
        assert (group["patterns"], group["key_count"]) == (["/orders/*"], 150)
        _run, database = replay(cluster, backup, cluster.leader, group["until"], only_keys=True)
        revision = cluster.revision()
        planned, file = plan(cluster, backup, group["patterns"], database)
        assert counts(planned) == {"create": 149, "different": 1}
        assert write(cluster, file, check_mode=True).changed
        assert cluster.revision() == revision

        assert counts(write(cluster, file)) == {"create": 149}
        assert stored(cluster) == {**before, b"/orders/old-2": (b"later", 0)}
        planned, file = plan(cluster, backup, group["patterns"], database)
        assert counts(planned) == {"same": 149, "different": 1}
        assert not write(cluster, file).changed


@pytest.mark.etcd(size=1)
def test_no_write_since_the_plan_or_the_backup_is_overwritten(cluster, tmp_path):
    put_many(cluster, "key", 6)
    backup = save(cluster, tmp_path / "backup.db")
    put_many(cluster, "key", 3, "wrong")
    backup_revision = cluster.revision()
    put(cluster, b"key3", b"not backed up")
    cluster.etcdctl("del", "key4", "key6")
    planned, file = plan(cluster, backup, accept=["keys_differ"])
    assert counts(planned) == {"overwrite": 4, "create": 2}
    put(cluster, b"key0", b"since the plan")
    delete(cluster, b"key1")
    put(cluster, b"key4", b"since the plan")

    written = write(cluster, file, backup_revision=backup_revision)
    assert counts(written) == {"overwrite": 1, "create": 1, "changed_since_plan": 4, "gone": 1}
    assert {key: value for key, (value, _lease) in stored(cluster).items()} == {
        b"key0": b"since the plan",
        b"key2": SECRET.encode(),
        b"key3": b"not backed up",
        b"key4": b"since the plan",
        b"key5": SECRET.encode(),
    }


@pytest.mark.parametrize("transport", ["gateway", "grpc"])
@pytest.mark.etcd(size=1)
def test_a_key_returns_only_with_its_lease(cluster, transport, tmp_path):
    leases = {b"kept": 2**62 + 1, b"gone": 2, b"ends": 3}
    for key, lease in leases.items():
        cluster.leader.gateway.call("/lease/grant", {"ID": str(lease), "TTL": "3600"})
        put(cluster, key, b"value", lease)
    backup = save(cluster, tmp_path / "backup.db")
    cluster.etcdctl("del", "", "--from-key")
    cluster.etcdctl("lease", "revoke", "2")
    planned, file = plan(cluster, backup, transport=transport)
    assert counts(planned) == {"create": 2, "lease_gone": 1}
    cluster.etcdctl("lease", "revoke", "3")
    assert counts(write(cluster, file, transport=transport)) == {"create": 1, "lease_gone": 1}
    assert stored(cluster) == {b"kept": (b"value", leases[b"kept"])}


@pytest.mark.parametrize("transport", ["gateway", "grpc"])
@pytest.mark.etcd(size=1)
def test_a_key_that_another_lease_holds_is_never_overwritten(cluster, transport, tmp_path):
    former, holder = -5, 2**62 + 1
    for lease in (former, holder):
        cluster.leader.gateway.call("/lease/grant", {"ID": str(lease), "TTL": "3600"})
    for key in (b"leader", b"member"):
        put(cluster, key, b"old", former)
    backup = save(cluster, tmp_path / "backup.db")
    put(cluster, b"leader", b"new", holder)
    put(cluster, b"member", b"new", former)
    options = {"transport": transport, "accept": ["keys_differ"]}
    # A single key is compared in another way.
    assert counts(plan(cluster, backup, ["leader"], **options)[0]) == {"taken_over": 1}
    assert counts(plan(cluster, backup, **options)[0]) == {"taken_over": 1, "overwrite": 1}


@pytest.mark.parametrize("has_gateway", [False, True])
@pytest.mark.etcd(size=1, tls=True)
def test_values_beyond_one_response_and_one_flow_control_window(cluster, has_gateway, tmp_path, monkeypatch):
    put_many(cluster, "large", 2, "x" * 1_400_000)
    put_many(cluster, "small", 4)
    backup = save(cluster, tmp_path / "backup.db")
    before = stored(cluster)
    delete(cluster, b"large0")
    put_many(cluster, "small", 4, "y" * 1_400_000)
    if not has_gateway:
        monkeypatch.setattr(transport_auto, "GatewayTransport", Http2Transport)
    planned, file = plan(cluster, backup, accept=["keys_differ"])
    assert counts(planned) == {"create": 1, "same": 1, "overwrite": 4}
    assert counts(write(cluster, file)) == {"create": 1, "overwrite": 4}
    assert stored(cluster) == before


@pytest.mark.parametrize("version", one_of_each_minor("3.5"))
def test_the_limits_of_another_cluster_are_respected(version, tmp_path):
    with Cluster(1, version=version) as source:
        put_many(source, "key", 40, "x" * 3000)
        expected = stored(source)
        put(source, b"above the limit of etcd", bytes(20_000))
        put(source, b"above the limit of gRPC", bytes(900_000))
        backup = save(source, tmp_path / "backup.db")
        put_many(source, "large", 3, "x" * 1_400_000)
        large = save(source, tmp_path / "large.db")
    flags = {"max_txn_ops": 5, "max_request_bytes": 10_000, "quota_backend_bytes": 6_000_000}
    with Cluster(1, version=version, flags=flags) as cluster:
        assert plan(cluster, backup)[0].refusal == "other_cluster_backup"
        accept = ["other_cluster_backup"]
        assert plan(cluster, backup, ["key"], accept=accept)[0].refusal == "no_keys_selected"
        assert plan(cluster, large, accept=accept)[0].refusal == "quota_exceeded"
        _planned, file = plan(cluster, backup, accept=accept)
        assert counts(write(cluster, file)) == {"create": 40, "too_large": 2}
        assert stored(cluster) == expected


@pytest.mark.etcd(size=3, timing="fast")
def test_a_lost_response_and_a_lost_leader_write_each_key_once(cluster, tmp_path, monkeypatch):
    put_many(cluster, "key", 140)
    backup = save(cluster, tmp_path / "backup.db")
    before = stored(cluster)
    cluster.etcdctl("del", "--prefix", "key")
    revision = cluster.revision()

    def lose_leader():
        cluster.leader.kill()
        raise EtcdError(TIMEOUT, "no response")

    after_first_write(monkeypatch, lose_leader)
    assert counts(write(cluster, plan(cluster, backup)[1])) == {"create": 140}
    assert (stored(cluster), cluster.revision()) == (before, revision + 2)


@pytest.mark.etcd(size=1)
def test_clients_may_change_keys_before_the_read_back_and_a_killed_run_is_finished(cluster, tmp_path, monkeypatch):
    put_many(cluster, "key", 140)
    backup = save(cluster, tmp_path / "backup.db")
    cluster.etcdctl("del", "--prefix", "key")

    def kill():
        raise KeyboardInterrupt

    def interfere():
        delete(cluster, b"key138")
        put(cluster, b"key139", b"changed")

    after_first_write(monkeypatch, kill)
    with pytest.raises(KeyboardInterrupt):
        write(cluster, plan(cluster, backup)[1])
    assert set(stored(cluster)) == {b"key%d" % number for number in range(128)}
    after_first_write(monkeypatch, interfere)
    assert counts(write(cluster, plan(cluster, backup)[1])) == {"create": 12, "changed_again": 2, "gone": 1}
    assert len(stored(cluster)) == 139


@pytest.mark.etcd(size=1)
def test_an_acknowledged_write_that_is_not_stored_fails_the_run(cluster, tmp_path, monkeypatch):
    put_many(cluster, "key", 2)
    backup = save(cluster, tmp_path / "backup.db")
    cluster.etcdctl("del", "--prefix", "key")
    put_guarded = transactions.put_guarded
    monkeypatch.setattr(transactions, "put_guarded", lambda batch: put_guarded(batch[:1]))
    run = write(cluster, plan(cluster, backup)[1])
    assert (run.ok, run.error, run["changed"]) == (False, "verification_failed", True)
