# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Data from which etcd cannot start, because its database, .snap files and WAL are from different moments."""

from __future__ import annotations

import os
import shutil
from pathlib import Path

import pytest

from etcd_testbed import Cluster, Member
from etcd_testbed.gateway import encoded
from etcd_testbed.member import MemberExited
from tests.integration.modules.test_data_dir_snapshot import untouched
from tests.integration.modules.test_recovery import plan, remains, restore, save, start
from tests.support.differences import oldest_and_newest, one_of_each_minor, sampled_from
from tests.support.next_steps import options_in, step_of

pytestmark = pytest.mark.expensive

FLAGS = {"snapshot_count": 20}


def database(member: Member) -> Path:
    return member.data_dir / "member/snap/db"


def segments(member: Member) -> list[Path]:
    return sorted(member.data_dir.glob("member/wal/*.wal"))


def write(cluster: Cluster, first: int, end: int, size: int = 500) -> int:
    return max(cluster.put(f"key{number}", "x" * size) for number in range(first, end))


def current_database(member: Member) -> bytes:
    member.gateway.range("key0")
    member.stop()
    content = database(member).read_bytes()
    member.restart()
    return content


def overwrite(path: Path, marker: bytes, content: bytes) -> None:
    with path.open("r+b") as file:
        os.pwrite(file.fileno(), content, file.read().rindex(marker))


def recovered(cluster: Cluster, member: Member, path: Path) -> int:
    """Follows the plan, which asks only for the survivor. Returns the revision."""
    proposed = plan(cluster, cluster.members)
    assert proposed.refusal == "recovery_unconfirmed", proposed
    planned = plan(cluster, cluster.members, **options_in(step_of(proposed.json), "survivor"))
    assert (planned["action"], planned["survivor"], planned["database_only"]) == ("recover", member.name, False)
    with untouched(member):
        snapshot = save(cluster, member, path, force=True)["snapshot"]
    assert snapshot["cluster_version"].startswith(cluster.minor)
    return int(snapshot["revision"])


def start_from(cluster: Cluster, path: Path) -> None:
    first = cluster.members[:1]
    restore(first, first, path)
    start(first)
    first[0].wait_ready()


def keys(member: Member) -> int:
    return int(member.gateway.call("/kv/range", {"key": encoded("key"), "range_end": encoded("kez")})["count"])


@pytest.mark.parametrize("version", sampled_from(one_of_each_minor("3.4")))
def test_a_complete_wal_replaces_any_other_file(version, tmp_path):
    with Cluster(1, version=version, flags=FLAGS) as cluster:
        (member,), path = cluster.members, tmp_path / "saved.db"
        write(cluster, 0, 26)
        old = current_database(member)
        revision = write(cluster, 26, 71)
        member.stop()
        database(member).write_bytes(old)
        with pytest.raises(MemberExited):
            member.restart()
        assert recovered(cluster, member, path) == revision
        assert save(cluster, member, path, force=True, database_only=True)["snapshot"]["revision"] == revision
        alone = save(cluster, member, path, force=True, database_only=True, program="/bin/false")
        assert (alone["snapshot"]["revision"], bool(alone.warnings)) == (27, True)

        database(member).write_bytes(b"")
        with pytest.raises(MemberExited):
            member.restart()
        assert recovered(cluster, member, path) == revision
        database(member).write_bytes(old[:8192] + bytes(len(old)))
        for file in database(member).parent.glob("*.snap"):
            file.write_bytes(b"damaged")
        assert recovered(cluster, member, path) == revision
        shutil.rmtree(database(member).parent)
        assert recovered(cluster, member, path) == revision
        start_from(cluster, path)
        assert keys(member) == 71

        # The WAL of a restored cluster starts with entry 1 too, but lacks the restored keys.
        old = current_database(member)
        revision = write(cluster, 71, 120)
        member.stop()
        database(member).unlink()
        assert plan(cluster, [member]).refusal == "no_survivor"
        assert save(cluster, member, path, force=True, database_only=True).refusal == "data_damaged"
        database(member).write_bytes(old)
        assert save(cluster, member, path, force=True)["snapshot"]["revision"] == revision


@pytest.mark.parametrize("version", sampled_from(one_of_each_minor("3.4")))
def test_members_users_leases_and_compactions_are_replayed(version, tmp_path):
    with Cluster(1, version=version, strict=False, flags={**FLAGS, "bcrypt_cost": 4}) as cluster:
        (member,), path = cluster.members, tmp_path / "saved.db"
        write(cluster, 0, 5)
        old, call = current_database(member), member.gateway.call
        other = cluster.spare()
        other.join(learner=True)
        other.kill()
        member.gateway.member_remove(other.member_id)
        other.wipe()
        for lease in (1, 2):
            call("/lease/grant", {"ID": lease, "TTL": 600})
            call("/kv/put", {"key": encoded(f"leased{lease}"), "value": encoded("x"), "lease": lease})
        call("/lease/revoke", {"ID": 1})
        call("/kv/compaction", {"revision": 7})
        cluster.enable_auth()
        revision = write(cluster, 5, 50)
        member.kill()
        for content in (b"", old):
            database(member).write_bytes(content)
            saved = save(cluster, member, path, force=True)["snapshot"]
            assert (saved["revision"], saved["compacted_revision"], saved["authentication"]) == (revision, 7, True)
            assert [one["name"] for one in saved["members"]] == [member.name]
        with Cluster(1, version=version, auth=True) as new:
            new.members[0].kill()
            start_from(new, path)
            assert (keys(new.members[0]), new.get("leased1"), new.get("leased2")) == (50, None, "x")
            assert new.members[0].gateway.call("/lease/leases")["leases"] == [{"ID": "2"}]


@pytest.mark.parametrize("version", sampled_from(oldest_and_newest("3.4")))
def test_a_purged_wal_is_replayed_if_it_reaches_the_database(version, tmp_path):
    with Cluster(1, version=version, flags=FLAGS) as cluster:
        (member,), path = cluster.members, tmp_path / "saved.db"
        write(cluster, 0, 5)
        too_old = current_database(member)
        # These fill the first segment, but not the database.
        for _ in range(64):
            member.gateway.call("/kv/deleterange", {"key": encoded("x" * 1_000_000)})
        write(cluster, 5, 26)
        old = current_database(member)
        revision = write(cluster, 26, 71, 2000)
        member.kill()
        database(member).write_bytes(old)
        first, last = segments(member)
        overwrite(first, b"key3", b"flip")
        assert recovered(cluster, member, path) == revision
        first.unlink()
        for file in database(member).parent.glob("*.snap"):
            file.unlink()
        assert recovered(cluster, member, path) == revision

        database(member).write_bytes(too_old)
        refused = plan(cluster, [member])
        assert (refused.refusal, remains(member)["directory"]["replay"]["lost_keys"]) == ("data_damaged", 66)
        assert plan(cluster, [member], survivor=member.name, database_only=True)["database_only"]
        assert save(cluster, member, path, force=True).refusal == "data_damaged"
        alone = save(cluster, member, path, force=True, database_only=True)
        assert (alone["snapshot"]["revision"], bool(alone.warnings)) == (6, True)

        database(member).write_bytes(old)
        overwrite(last, b"key70", bytes(8192))
        assert recovered(cluster, member, path) == revision - 1
        overwrite(last, b"key60", b"flip")
        assert plan(cluster, [member]).refusal == "data_damaged"
        # The WAL may record the commit of an entry only after the next one.
        assert save(cluster, member, path, force=True, database_only=True)["snapshot"]["revision"] in (60, 61)


@pytest.mark.parametrize("version", sampled_from(oldest_and_newest("3.4")))
def test_a_member_that_joined_through_a_snapshot_needs_that_database(version, tmp_path):
    with Cluster(2, version=version, strict=False, flags=FLAGS) as cluster:
        founders, path = list(cluster.members), tmp_path / "saved.db"
        write(cluster, 0, 26)
        # After a restart, the leader has only the entries since its snapshot.
        for one in founders:
            current_database(one)
        member = cluster.spare()
        member.join()
        received = current_database(member)
        revision = write(cluster, 26, 71)
        member.gateway.range("key70")
        member.kill()
        for one in founders:
            one.kill()
            one.wipe()
        database(member).write_bytes(b"")
        assert plan(cluster, [member]).refusal == "no_survivor"
        database(member).with_name(f"{30:016x}.snap.db").write_bytes(received)
        assert recovered(cluster, member, path) == revision


def test_the_survivor_is_the_member_from_which_most_can_be_recovered(tmp_path):
    with Cluster(3, flags=FLAGS) as cluster:
        early, damaged, best = cluster.members
        old = {best: current_database(best)}
        write(cluster, 0, 10)
        old.update({one: current_database(one) for one in (early, damaged)})
        write(cluster, 10, 50)
        early.gateway.range("key49")
        early.kill()
        database(early).write_bytes(old[early])
        revision = write(cluster, 50, 71)
        assert plan(cluster, cluster.members, survivor=early.name).refusal == "quorum_alive"
        for one in (damaged, best):
            one.kill()
        assert plan(cluster, cluster.members).refusal == "quorum_can_return"
        for one in (damaged, best):
            database(one).write_bytes(old[one])
        overwrite(segments(damaged)[0], b"key60", b"flip")
        assert plan(cluster, cluster.members, survivor=early.name).refusal == "survivor_behind"
        assert recovered(cluster, best, tmp_path / "saved.db") == revision
