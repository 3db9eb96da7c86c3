# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A backup and its increments must give what a later snapshot has."""

from __future__ import annotations

import subprocess
import time

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.state.times import utc_text
from ansible_collections.quorum.etcd.plugins.module_utils._functions import member_replay
from ansible_collections.quorum.etcd.plugins.module_utils._operations.archive.bundle import archived_writes
from ansible_collections.quorum.etcd.plugins.module_utils._operations.data.database_file import raft_index_of
from ansible_collections.quorum.etcd.plugins.module_utils._operations.host.digest import file_digest
from ansible_collections.quorum.etcd.plugins.module_utils._operations.restore import batches, isolated_member
from ansible_collections.quorum.etcd.plugins.module_utils._operations.restore.logged_password import match_after_writes

from etcd_testbed import Cluster, releases
from etcd_testbed.cluster import PASSWORD
from tests.integration.modules.driver import call_function
from tests.integration.modules.test_point_in_time import (
    contents,
    kill_all_with_uncommitted_deletion,
    put_many,
    save,
    wait_stored,
)
from tests.support.archives import ArchivingHost, archived_option, collect_for
from tests.support.differences import one_of_each_minor
from tests.support.log_sources import log_source
from tests.support.raft_log import CATCH_UP_BY_SNAPSHOT, fill_log

# Every kind of request that etcd logs. Each change is the last one of its subject, so losing it would show.
CHANGES = (
    *(f"role add {name}" for name in ("reader", "revoked", "deleted")),
    *(f"role grant-permission reader read {key}" for key in ("kept", "revoked")),
    *(f"user add {name}:password" for name in ("app", "deleted")),
    *(f"user grant-role app {name}" for name in ("reader", "revoked")),
    "role revoke-permission reader revoked",
    "user revoke-role app revoked",
    "role delete deleted",
    "user delete deleted",
    "del first0",
)
READS = ("alarm list", "auth status", "user list", "user get app", "role list", "role get reader", "get first1")


def replay(cluster, backup, until="end", member=None):
    """Replays the increments, and the WAL of `member`. Returns the run, and the path of its result."""
    bundle = backup.parent.with_name("bundle")
    archive = collect_for(backup, bundle, until)
    assert archive["gap"] == ""
    last_index = int(until) if until.isdigit() else archive["last_index"]
    result = backup.parent.with_name("result.db")
    result.unlink(missing_ok=True)
    data_dir = member.data_dir if member else backup.with_name("absent")
    arguments = {
        "log": log_source(data_dir, uses_wal=bool(member), archived=archived_option(archive, bundle)),
        "path": str(backup),
        "sha256": file_digest(str(backup)),
        "staging": str(result),
        "last_index": archive["moment"]["index"] if archive["moment"] else last_index,
        "program": str(releases.find(cluster.version).etcd),
    }
    return call_function(member_replay.apply, **arguments), result


def restored(*arguments):
    run, result = replay(*arguments)
    assert run.ok, run.json
    return contents(result)


@pytest.mark.parametrize("version", one_of_each_minor("3.5"))
def test_increments_have_the_keys_leases_and_users(version, tmp_path, monkeypatch):
    with Cluster(3, version=version, auth=True, flags={"snapshot_count": 20, "bcrypt_cost": 4}) as cluster:
        host = ArchivingHost(tmp_path, cluster.connection, cluster.followers[0].data_dir)
        backup = host.back_up()
        put_many(cluster, "first", 20)
        lease, revoked = (cluster.etcdctl("lease", "grant", "3600").split()[1] for _ in range(2))
        host.archive()
        earlier = save(cluster, tmp_path / "earlier.db")
        moment = utc_text(time.time())

        for command in (*CHANGES, f"put leased value --lease {lease}", f"lease revoke {revoked}"):
            cluster.etcdctl(*command.split())
        cluster.etcdctl("compaction", "--physical", str(cluster.put("compacted", "here")))
        host.archive()
        for command in READS:
            cluster.etcdctl(*command.split())
        host.archive()
        assert len(host.increments) == 2

        newer = host.back_up()
        cluster.leader.restart()
        put_many(cluster, "second", 20)
        host.archive()
        expected = contents(save(cluster, tmp_path / "expected.db"))
        assert restored(cluster, newer) == expected
        assert restored(cluster, backup, moment) == contents(earlier)
        with monkeypatch.context() as patch:
            patch.setattr(batches, "batch_bytes", lambda _size: 1500)
            assert restored(cluster, backup) == expected

        put_many(cluster, "unarchived", 3)
        latest = save(cluster, tmp_path / "latest.db")
        wait_stored(cluster)
        assert restored(cluster, backup, str(raft_index_of(str(latest))), cluster.leader) == contents(latest)


@pytest.mark.etcd(size=3, timing="default")
def test_entries_of_a_deposed_leader_are_not_archived(cluster, tmp_path):
    deposed = cluster.leader
    followers = cluster.followers
    host = ArchivingHost(tmp_path, cluster.connection, deposed.data_dir)
    backup = host.back_up()
    put_many(cluster, "key", 3)
    kill_all_with_uncommitted_deletion(cluster, b"key0")
    assert host.archive()["skipped"]

    followers[0].restart(wait=False)
    followers[1].restart()
    put_many(cluster, "later", 3)
    assert host.archive()["skipped"]

    deposed.restart()
    assert "skipped" not in host.archive()
    assert restored(cluster, backup) == contents(save(cluster, tmp_path / "expected.db"))


@pytest.mark.parametrize("version", one_of_each_minor("3.6"))
def test_received_snapshot_causes_a_new_backup(version, tmp_path):
    with Cluster(3, version=version, timing="default", flags={**CATCH_UP_BY_SNAPSHOT, "snapshot_count": 50}) as cluster:
        lagging = cluster.followers[0]
        host = ArchivingHost(tmp_path, cluster.connection, lagging.data_dir)
        backup = host.back_up()
        cluster.put("first", "write")
        host.archive()
        lagging.stop()
        fill_log(cluster)
        lagging.restart()

        assert "gap" not in host.archive()
        cluster.put("last", "write")
        host.archive()

        assert collect_for(backup, tmp_path / "bundle")["gap"]
        assert restored(cluster, host.newest_backup) == contents(save(cluster, tmp_path / "expected.db"))


def test_cluster_that_was_created_again_has_an_archive_of_its_own(tmp_path):
    with Cluster(1) as cluster:
        (member,) = cluster.members
        host = ArchivingHost(tmp_path, cluster.connection, member.data_dir)
        backup = host.back_up()
        put_many(cluster, "key", 10, "first")
        host.archive()
        last_index = collect_for(backup, tmp_path / "bundle")["last_index"]
        environment = member.environment
        member.kill()
        member.wipe()
        member.start(environment=environment)

        host.archive()
        put_many(cluster, "key", 20, "other")
        assert replay(cluster, backup, str(last_index + 1), member)[0].refusal == "wal_mismatch"
        host.archive()

        assert collect_for(backup, tmp_path / "bundle")["last_index"] == last_index
        assert restored(cluster, host.newest_backup) == contents(save(cluster, tmp_path / "expected.db"))


@pytest.mark.etcd(size=1, timing="fast")
def test_lease_that_expires_in_the_temporary_etcd_fails_the_replay(cluster, tmp_path, monkeypatch):
    host = ArchivingHost(tmp_path, cluster.connection, cluster.leader.data_dir)
    backup = host.back_up()
    granted = cluster.leader.status()["index"] + 1
    cluster.etcdctl("lease", "grant", "2")
    host.archive()
    pending = isolated_member._why_not_applied
    # Keep the temporary etcd running until it has revoked one lease.
    monkeypatch.setattr(isolated_member, "_APPLIED_METRIC", "etcd_debugging_lease_revoked_total")
    monkeypatch.setattr(isolated_member, "_why_not_applied", lambda directory, _index: pending(directory, 1))

    assert replay(cluster, backup, str(granted))[0].json["error"]["code"] == "server_error"


@pytest.mark.parametrize("version", one_of_each_minor("3.4"))
def test_root_password_is_predicted_from_the_increments(version, tmp_path):
    with Cluster(1, version=version, flags={"bcrypt_cost": 4}) as cluster:
        host = ArchivingHost(tmp_path, cluster.connection, cluster.leader.data_dir, offsite_command=[])
        host.back_up()
        (backup,) = host.backups.glob("*.db")

        def predicted():
            host.archive()
            archive = collect_for(backup, tmp_path / "bundle")
            writes = archived_writes(str(tmp_path / "bundle"), raft_index_of(str(backup)) or 0, archive["last_index"])
            return match_after_writes(str(backup), writes, "second", PASSWORD)

        for command in ("user add root:deleted", "user delete root"):
            cluster.etcdctl(*command.split())
        cluster.enable_auth()
        host.settings["connection"] = cluster.connection
        assert predicted() == "previous"
        login = [releases.find(version).etcdctl, "--endpoints", cluster.leader.client_url, "--user"]
        change = ["user", "passwd", "root", "--interactive=false"]
        subprocess.run([*login, f"root:{PASSWORD}", *change], input=b"second\n", check=True)
        host.settings["connection"] = {**cluster.connection, "password": "second"}
        assert predicted() == "current"
        subprocess.run([*login, "root:second", "auth", "disable"], check=True)
        assert predicted() == "disabled"
