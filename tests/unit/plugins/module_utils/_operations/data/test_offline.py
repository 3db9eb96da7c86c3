# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Data directories with missing, damaged or changing files. Integration tests cover real etcd data."""

from __future__ import annotations

import fcntl
import json
import struct
from dataclasses import replace
from pathlib import Path

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.state.data_directory import DataDirectory
from ansible_collections.quorum.etcd.plugins.module_utils._core.state.model import Member
from ansible_collections.quorum.etcd.plugins.module_utils._formats.wire_format import encode
from ansible_collections.quorum.etcd.plugins.module_utils._operations.data import database_file
from ansible_collections.quorum.etcd.plugins.module_utils._operations.data.offline import read_data_directory

from tests.unit.plugins.module_utils._formats.database_tree import DatabaseTree
from tests.unit.plugins.module_utils._formats.log_bytes import LogBytes, snapshot_file

CONFIGURATION_CHANGE = 1
FIRST, SECOND, THIRD = (
    Member(number, f"n{number}", (f"https://n{number}:2380",), (f"https://n{number}:2379",)) for number in (1, 2, 3)
)


def described(member: Member) -> dict[str, object]:
    return {
        "id": member.member_id,
        "name": member.name,
        "peerURLs": list(member.peer_urls),
        "clientURLs": list(member.client_urls),
    }


def addition(member: Member) -> bytes:
    context = json.dumps(described(member)).encode()
    return encode("ConfChange", {"id": 7, "type": 0, "node_id": member.member_id, "context": context})


def removal(member: Member) -> bytes:
    return encode("ConfChange", {"id": 7, "type": 1, "node_id": member.member_id})


def store(*members: Member) -> bytes:
    """A snapshot file's v2 store with these members."""
    members_by_id = {}
    for member in members:
        value = {"Path": f"/0/members/{member.member_id:x}", "Value": json.dumps(described(member))}
        members_by_id[f"{member.member_id:x}"] = {"Children": {"raftAttributes": value, "attributes": value}}
    of_etcd = {"Path": "/0", "Children": {"members": {"Path": "/0/members", "Children": members_by_id}}}
    return json.dumps({"Root": {"Path": "/", "Children": {"0": of_etcd}}}).encode()


def record(revision: int) -> bytes:
    """A put of 100 bytes."""
    return b"\x0a\x06key%03d\x10\x02\x18\x02\x20\x01\x2a\x54" % revision + b"v" * 84


class Disk:
    """The first member's data directory.

    Its WAL adds the second member at index 3 and the third at 4 (not yet in the database), and removes the second at 6
    (uncommitted).
    """

    def __init__(self, data_dir: Path) -> None:
        self.data_dir = data_dir
        self.wal, self.snap = data_dir / "member" / "wal", data_dir / "member" / "snap"
        self.wal.mkdir(parents=True)
        self.snap.mkdir()
        self.log = LogBytes()
        for index, data in enumerate(
            [addition(FIRST), b"", addition(SECOND), addition(THIRD), b"", removal(SECOND)], 1
        ):
            self.log.entry(index, data, kind=CONFIGURATION_CHANGE if data else 0)
        self.log.state(5)
        self.database({3: [FIRST, SECOND]})

    def database(self, members: dict[int, list[Member]]) -> DatabaseTree:
        ((index, stored),) = members.items()
        tree = DatabaseTree(
            {
                "members": [(f"{one.member_id:x}".encode(), json.dumps(described(one)).encode()) for one in stored],
                "members_removed": [],
                "meta": [(b"consistent_index", struct.pack(">Q", index))],
                "key": [(struct.pack(">Q", at) + b"_" + bytes(8), record(at)) for at in range(2, 200)],
            }
        )
        (self.snap / "db").write_bytes(tree.content)
        return tree

    def snapshot(self, index: int, content: bytes) -> None:
        self.log.snapshot(index)
        (self.snap / f"{1:016x}-{index:016x}.snap").write_bytes(snapshot_file(index, store=content))

    def put_v2_key(self) -> None:
        """Adds a Raft snapshot that has the v2 key /flannel."""
        content = json.loads(store(FIRST, SECOND))
        content["Root"]["Children"]["1"] = {"Path": "/1", "Children": {"flannel": {"Path": "/1/flannel", "Value": "1"}}}
        self.snapshot(3, json.dumps(content).encode())

    def read(self, first: int = 0, counts_keys: bool = False) -> DataDirectory:
        (self.wal / f"{0:016x}-{first:016x}.wal").write_bytes(b"".join(self.log.segments) + bytes(4096))
        return read_data_directory(str(self.data_dir), counts_keys=counts_keys)


@pytest.fixture
def disk(tmp_path):
    return Disk(tmp_path)


def test_members_are_derived_from_the_wal(disk):
    assert disk.read(counts_keys=True) == DataDirectory(
        cluster_id=2,
        member_id=1,
        term=1,
        vote=1,
        commit_index=5,
        last_index=6,
        last_term=1,
        snapshot_index=0,
        members=(FIRST, SECOND, THIRD),
        removed=(),
        members_at_last_index=(FIRST, THIRD),
        consistent_index=3,
        revision=199,
        compacted_revision=0,
        stored_members=(FIRST, SECOND),
        stored_removed=(),
        auth_enabled=False,
        users=(),
        roles=(),
        alarms=(),
        database_size=disk.database({3: [FIRST, SECOND]}).used * 4096,
        database_in_use=disk.database({3: [FIRST, SECOND]}).used * 4096,
        database_keys=201,
        v2_keys=(),
        database_readable=True,
    )


def test_entries_in_the_database_count_as_committed(disk):
    disk.database({6: [FIRST, THIRD]})
    found = disk.read()
    assert (found.commit_index, found.known_commit) == (5, 6)
    assert (found.members, found.removed) == ((FIRST, THIRD), (2,))


def test_membership_is_replayed_from_the_snapshot_instead_of_the_database(disk):
    """Up to 3.5 the database may lag. etcd reads the members from it only from 3.6 on."""
    disk.database({3: [SECOND]})
    disk.snapshot(3, store(FIRST, SECOND))
    found = disk.read()
    assert (found.members, found.members_at_last_index) == ((FIRST, SECOND, THIRD), (FIRST, THIRD))
    assert found.stored_members == (SECOND,)


@pytest.mark.parametrize("content", [None, b""], ids=["no file", "a file without members"])
def test_members_come_from_the_database_without_a_snapshot(disk, content):
    """This matches the startup of etcd 3.7."""
    disk.log.snapshot(2)
    if content is not None:
        disk.snapshot(2, content)
    assert disk.read(first=2).members == (FIRST, SECOND, THIRD)
    disk.database({4: [FIRST, THIRD]})
    assert disk.read(first=2).members == (FIRST, THIRD)


def test_members_are_unknown_without_snapshot_and_database(disk):
    disk.log.snapshot(2)
    (disk.snap / "db").write_bytes(bytes(20_000))
    found = disk.read(first=2)
    assert (found.members, found.last_index, found.revision) == (None, 6, None)
    assert "no meta page" in found.damaged[0]
    assert "the members cannot be read" in found.damaged[1]


def test_database_is_read_despite_an_unreadable_wal(disk):
    disk.log.segments[0][disk.log.starts[2] + 12] ^= 1
    found = disk.read()
    assert (found.members, found.last_index) == (None, None)
    assert (found.stored_members, found.revision) == ((FIRST, SECOND), 199)
    assert len(found.damaged) == 1


def test_truncated_database_is_reported(disk):
    tree = disk.database({3: [FIRST, SECOND]})
    (disk.snap / "db").write_bytes(tree.content[:-4096])
    found = disk.read(counts_keys=True)
    assert any("its pages require" in problem for problem in found.damaged)
    assert any("cannot be counted" in problem for problem in found.damaged)
    assert found.database_keys is None
    assert found.members == (FIRST, SECOND, THIRD)


@pytest.mark.parametrize("lock", [fcntl.LOCK_UN, fcntl.LOCK_EX])
def test_a_damaged_record_is_found_on_request(disk, lock):
    path = disk.snap / "db"
    path.write_bytes(path.read_bytes().replace(b"\x06key050", b"\xffkey050"))
    with path.open("rb") as file:
        fcntl.flock(file, lock)
        assert [disk.read(counts_keys=verifies).database_readable for verifies in (False, True)] == [True, False]


def test_a_database_behind_the_snapshot_needs_a_received_one(disk):
    disk.snapshot(4, store(FIRST, SECOND, THIRD))
    assert disk.read().damaged
    (disk.snap / f"{4:016x}.snap.db").touch()
    assert not disk.read().damaged


def test_locked_database_is_reported_as_in_use(disk):
    stopped = disk.read()
    with (disk.snap / "db").open("rb") as file:
        fcntl.flock(file, fcntl.LOCK_EX)
        assert disk.read(counts_keys=True) == replace(stopped, in_use=True)


def test_constantly_changing_database_is_reported(disk, monkeypatch):
    newest = database_file.newest_meta
    monkeypatch.setattr(database_file, "newest_meta", lambda read_at: newest(read_at)._replace(transaction=99))
    assert disk.read().revision == 199
    with (disk.snap / "db").open("rb") as file:
        fcntl.flock(file, fcntl.LOCK_EX)
        found = disk.read()
    assert (found.in_use, found.revision) == (True, None)
    assert "during every read attempt" in found.damaged[0]


def test_frequent_commits_are_no_damage(disk, monkeypatch):
    newest = database_file.newest_meta
    commits = iter([{"transaction": 99}] * 50)
    monkeypatch.setattr(database_file, "newest_meta", lambda read_at: newest(read_at)._replace(**next(commits, {})))
    with (disk.snap / "db").open("rb") as file:
        fcntl.flock(file, fcntl.LOCK_EX)
        found = disk.read()
    assert (found.revision, found.damaged) == (199, ())


def test_unreadable_database_is_reported(disk):
    (disk.snap / "db").unlink()
    (disk.snap / "db").mkdir()
    assert f"{disk.snap / 'db'} cannot be read: Is a directory" in disk.read().damaged
