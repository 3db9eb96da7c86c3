# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A backup and a member's WAL must give what a later snapshot has, or be refused."""

from __future__ import annotations

import base64
import contextlib
import json
import subprocess
from concurrent.futures import ThreadPoolExecutor

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.backup import point_in_time
from ansible_collections.quorum.etcd.plugins.module_utils._core.state.model import hex_id
from ansible_collections.quorum.etcd.plugins.module_utils._formats.bbolt.database_pages import Database
from ansible_collections.quorum.etcd.plugins.module_utils._formats.wire_format import decode
from ansible_collections.quorum.etcd.plugins.module_utils._functions import (
    member_logs,
    member_replay,
    member_replay_search,
)
from ansible_collections.quorum.etcd.plugins.module_utils._operations.backup.verification import read_snapshot
from ansible_collections.quorum.etcd.plugins.module_utils._operations.data.database_file import (
    open_database,
    raft_index_of,
    read_database,
)
from ansible_collections.quorum.etcd.plugins.module_utils._operations.data.raft_files import read_span

from etcd_testbed import Cluster, releases, waiting
from tests.integration.modules.driver import call_function, run_main
from tests.support.differences import one_of_each_minor
from tests.support.log_sources import log_source
from tests.support.raft_log import CATCH_UP_BY_SNAPSHOT, fill_log

BUCKETS = (b"lease", b"auth", b"authUsers", b"authRoles")
SECRET = "a-secret-value"


def save(cluster, path):
    assert run_main("etcd_snapshot", {**cluster.connection, "dest": str(path)}).changed
    return path


def contents(path):
    """Returns the revision, the last record of each existing key, and the leases, users and roles."""
    keys = {}
    with open_database(str(path)) as (read_at, _size, _in_use):
        for revision, record in Database(read_at).items(b"key"):
            key = decode("KeyValue", record)["key"]
            keys[key] = record
            if revision[17:] == b"t":
                del keys[key]
        buckets = {name: list(Database(read_at).items(name)) for name in BUCKETS}
    return read_snapshot(str(path)).revision, keys, buckets


def put_many(cluster, prefix, count, value=SECRET):
    with contextlib.closing(cluster.gateway_of(cluster.leader.client_url, keeps_alive=True)) as gateway:
        for number in range(count):
            gateway.put(f"{prefix}{number}", value)


def wait_stored(cluster):
    """A playbook takes longer to start than etcd to commit its database."""
    revision = cluster.revision()

    def behind():
        stored = {one.name: read_database(str(one.data_dir)) for one in cluster.live}
        return ", ".join(name for name, one in stored.items() if not one or one.revision < revision) or None

    waiting.until("the databases", behind)


def kill_all_with_uncommitted_deletion(cluster, key):
    """Kills every member, leaving the key's deletion only in the leader's WAL."""
    leader = cluster.leader
    first, last = cluster.followers
    first.kill()
    _start, last_index = read_span(str(leader.data_dir), "")

    def missing():
        span = read_span(str(leader.data_dir), "")
        return None if span and span[1] > last_index else f"the entries {span}"

    # A leader without a quorum steps down after an election timeout. While it is paused, that time does not run.
    leader.pause()
    last.kill()
    deletion = {"key": base64.b64encode(key).decode()}
    with ThreadPoolExecutor(1) as client:
        request = client.submit(leader.gateway.call, "/kv/deleterange", deletion, waiting.DEADLINE_SECONDS)
        leader.resume()
        waiting.until("the deletion in the leader's WAL", missing)
        leader.kill()
    assert request.exception()


def choose(backup, members, until="end"):
    found = read_snapshot(str(backup))
    described = ((one, call_function(member_logs.describe, data_dir=one.data_dir)) for one in members)
    logs = [(one.name, log) for one, run in described for log in run["logs"]]
    ids = frozenset(hex_id(one.member_id) for one in found.members)
    # etcd 3.4 stores no index before the first write.
    raft_index = raft_index_of(str(backup)) or 0
    return point_in_time.choose_replay(point_in_time.Backup(raft_index, None, ids), logs, str(until), False)


def search(backup, member, last_index, patterns=()):
    arguments = {
        "log": log_source(member.data_dir),
        "path": str(backup),
        "last_index": last_index,
        "committed": last_index,
        "patterns": list(patterns),
    }
    return call_function(member_replay_search.search, **arguments)


def search_to_end(cluster, backup, patterns=()):
    choice = choose(backup, cluster.members)
    return search(backup, cluster[choice.candidates[0].host], choice.last_index, patterns)


def replay(cluster, backup, member, last_index, only_keys=False, **options):
    """Returns the run, and the path of its result."""
    result = backup.with_name(f"{backup.stem}-{member.name}-{last_index}.db")
    arguments = {
        "log": log_source(member.data_dir),
        "path": str(backup),
        "sha256": read_snapshot(str(backup)).sha256,
        "staging": str(result),
        "last_index": last_index,
        "only_keys": only_keys,
        "program": str(releases.find(cluster.version).etcd),
        **options,
    }
    run = call_function(member_replay.apply, **arguments)
    assert list(backup.parent.glob("*.work")) == []
    return run, result


def replay_to_end(cluster, backup, members, **options):
    choice = choose(backup, members)
    return replay(cluster, backup, cluster[choice.candidates[0].host], choice.last_index, **options)


def zero_database(member):
    with (member.data_dir / "member/snap/db").open("r+b") as file:
        file.write(bytes(32768))


@pytest.mark.parametrize("version", one_of_each_minor("3.5"))
def test_a_deletion_is_listed_and_undone_after_a_compaction(version, tmp_path):
    with Cluster(3, version=version, auth=True, flags={"snapshot_count": 20, "bcrypt_cost": 4}) as cluster:
        put_many(cluster, "/orders/old/", 20)
        backup = save(cluster, tmp_path / "backup.db")
        put_many(cluster, "/orders/new/", 30)
        lease = cluster.etcdctl("lease", "grant", "3600").split()[1]
        for command in (
            f"put /orders/leased {SECRET} --lease {lease}",
            "role add reader",
            "role grant-permission reader read /orders/ --prefix",
            "user add app:password",
            "user grant-role app reader",
            "del /orders/old/0",
        ):
            cluster.etcdctl(*command.split())
        denied = ["--endpoints", cluster.endpoints[0], "--user", "app:password", "del", "--prefix", "/orders/"]
        assert subprocess.run([releases.find(version).etcdctl, *denied], capture_output=True, check=False).returncode
        expected = save(cluster, tmp_path / "expected.db")
        assert cluster.etcdctl("del", "--prefix", "/orders/").strip() == "50"
        cluster.etcdctl("compaction", "--physical", str(cluster.put("later", "write")))
        wait_stored(cluster)

        run = search_to_end(cluster, backup)
        assert SECRET not in json.dumps(run.json)
        user = cluster.connection["username"]
        groups = run["found"]["deletions"]
        assert [(group["patterns"], group["user"], group["key_count"]) for group in groups] == [
            (["/orders/*"], user, 50),
            (["/orders/*"], "app", 50),
            (["/orders/old/0"], user, 1),
        ]
        _run, at_end = replay_to_end(cluster, backup, cluster.members)
        assert read_snapshot(str(at_end)).revision == cluster.revision()
        before_deletion = groups[0]["until"]
        _run, result = replay(cluster, backup, cluster.followers[0], before_deletion)
        assert contents(result) == contents(expected)

        _run, halfway = replay(cluster, backup, cluster.leader, raft_index_of(str(backup)) + 10)
        assert contents(replay(cluster, halfway, cluster.leader, before_deletion)[1]) == contents(expected)


@pytest.mark.etcd(size=3, timing="default")
def test_end_has_the_last_acknowledged_write_in_one_wal_of_three(cluster, tmp_path):
    backup = save(cluster, tmp_path / "backup.db")
    put_many(cluster, "key", 10)
    expected, survivor = save(cluster, tmp_path / "expected.db"), cluster.leader
    for member in cluster.members:
        member.kill()
    zero_database(survivor)

    assert contents(replay_to_end(cluster, backup, [survivor])[1]) == contents(expected)


@pytest.mark.follows("entry_not_committed")
@pytest.mark.etcd(size=3, timing="default")
def test_end_applies_a_request_of_unknown_outcome_and_an_index_leaves_it_out(cluster, tmp_path):
    """The shorter WALs do not prove that it has failed, because their disks may have been reverted."""
    backup = save(cluster, tmp_path / "backup.db")
    put_many(cluster, "key", 10)
    expected, deposed = save(cluster, tmp_path / "expected.db"), cluster.leader
    kill_all_with_uncommitted_deletion(cluster, b"key0")
    for member in cluster.members:
        zero_database(member)

    end = choose(backup, cluster.members).last_index
    assert choose(backup, cluster.members, end + 1).code == "entry_not_committed"
    assert (
        read_snapshot(str(replay(cluster, backup, deposed, end)[1])).revision
        == read_snapshot(str(expected)).revision + 1
    )
    assert contents(replay(cluster, backup, deposed, end - 1)[1]) == contents(expected)


@pytest.mark.follows("wal_mismatch")
@pytest.mark.parametrize("has_database", [True, False])
def test_the_wal_of_a_cluster_that_was_created_again_is_refused(has_database, tmp_path):
    with Cluster(1) as cluster:
        (member,) = cluster.members
        put_many(cluster, "key", 10, "first")
        backup, environment = save(cluster, tmp_path / "backup.db"), member.environment
        member.kill()
        member.wipe()
        member.start(environment=environment)
        put_many(cluster, "key", 20, "other")
        newer = save(cluster, tmp_path / "newer.db")
        assert read_snapshot(str(newer)).cluster_id == read_snapshot(str(backup)).cluster_id
        revision = cluster.put("last", "write")
        member.stop()
        if not has_database:
            zero_database(member)
        assert replay_to_end(cluster, backup, [member])[0].refusal == "wal_mismatch"
        assert search_to_end(cluster, backup)["difference"]
        assert not search_to_end(cluster, newer)["difference"]
        assert read_snapshot(str(replay_to_end(cluster, newer, [member])[1])).revision == revision


@pytest.mark.follows("wal_incomplete")
@pytest.mark.parametrize("version", one_of_each_minor("3.6"))
def test_a_member_that_has_received_a_snapshot_has_a_gap(version, tmp_path):
    flags = {**CATCH_UP_BY_SNAPSHOT, "snapshot_count": 50}
    with Cluster(3, version=version, timing="default", flags=flags) as cluster:
        cluster.put("first", "write")
        backup, lagging = save(cluster, tmp_path / "backup.db"), cluster.followers[0]
        lagging.stop()
        fill_log(cluster)
        lagging.restart()
        newer = save(cluster, tmp_path / "newer.db")
        cluster.put("last", "write")
        expected = save(cluster, tmp_path / "expected.db")
        wait_stored(cluster)

        start, last = raft_index_of(str(backup)), raft_index_of(str(expected))
        spans = {one: read_span(str(one.data_dir), "") for one in cluster.members}
        assert [one for one, span in spans.items() if not span[0] <= start < last <= span[1]] == [lagging]
        assert replay(cluster, backup, lagging, last)[0].refusal == "wal_incomplete"
        assert search(backup, lagging, last)["gap"]
        assert contents(replay(cluster, backup, cluster.leader, last)[1]) == contents(expected)
        assert contents(replay(cluster, newer, lagging, last)[1]) == contents(expected)
