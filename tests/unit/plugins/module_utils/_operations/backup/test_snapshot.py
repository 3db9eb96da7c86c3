# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""An interrupted, endless or corrupt snapshot stream leaves no file, and the next member is tried."""

from __future__ import annotations

import errno
import hashlib
import itertools
import os
from collections.abc import Callable, Iterator
from pathlib import Path
from types import SimpleNamespace

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._client import errors
from ansible_collections.quorum.etcd.plugins.module_utils._client.endpoint import Blob
from ansible_collections.quorum.etcd.plugins.module_utils._client.errors import EtcdError
from ansible_collections.quorum.etcd.plugins.module_utils._operations.backup import snapshot
from ansible_collections.quorum.etcd.plugins.module_utils._operations.backup.snapshot import (
    SnapshotResult,
    take_snapshot,
)
from ansible_collections.quorum.etcd.plugins.module_utils._operations.backup.snapshot_records import PARTIAL_SUFFIX
from ansible_collections.quorum.etcd.plugins.module_utils._operations.backup.verification import read_snapshot
from ansible_collections.quorum.etcd.plugins.module_utils._operations.cluster.exceptions import Refused

from tests.unit.plugins.module_utils._formats.database_tree import DatabaseTree, put_record

from ..scripted_cluster import ScriptedCluster, ScriptedEndpoint

PIECE = 5000
DATABASE = DatabaseTree({"key": [put_record(5)], "meta": [], "auth": []}).content
Stream = Callable[[bytes], Iterator[Blob]]


def blobs(content: bytes) -> Iterator[Blob]:
    """Like etcd, yields the chunks and then the checksum."""
    for start in range(0, len(content), PIECE):
        piece = content[start : start + PIECE]
        yield Blob(piece, len(content) - start - len(piece))
    yield Blob(hashlib.sha256(content).digest(), 0)


def interrupted(content: bytes) -> Iterator[Blob]:
    yield from itertools.islice(blobs(content), 2)
    raise EtcdError(errors.CONNECTION_REFUSED, "the connection was lost")


BAD: dict[str, tuple[Stream, str]] = {
    "interrupted": (interrupted, "the connection was lost"),
    "truncated": (lambda content: itertools.islice(blobs(content), 2), f"stream ended after {2 * PIECE} of"),
    "no checksum": (lambda content: iter([*blobs(content)][:-1]), "stream ended after"),
    "endless": (lambda content: itertools.repeat(Blob(b"x" * PIECE, PIECE)), "does not end after the announced 10000"),
    "endless empty chunks": (lambda content: itertools.repeat(Blob(b"", 7)), "does not end after"),
    "corrupt": (
        lambda content: (Blob(blob.content.replace(b"value", b"other"), blob.remaining) for blob in blobs(content)),
        "does not match its checksum",
    ),
    "empty": (lambda content: iter(()), "stream ended after 0 of 0 bytes"),
}


@pytest.fixture
def taking(monkeypatch, tmp_path):
    """Takes a snapshot from three members that send `streams`. m3 is compared with m2, and then with the leader m1."""

    def take(
        streams: dict[str, Stream], content: bytes = DATABASE, path: Path = tmp_path / "etcd.db", cluster=None
    ) -> SnapshotResult:
        def stream(endpoint: ScriptedEndpoint, _silence: float) -> Iterator[Blob]:
            return iter(streams.get(f"m{endpoint._number}", blobs)(content))

        path.parent.mkdir(exist_ok=True)
        monkeypatch.setattr(ScriptedEndpoint, "snapshot", stream)
        return take_snapshot((cluster or ScriptedCluster(voters=3)).pool(), str(path), 5, False)

    return take


def test_follower_is_preferred(taking, tmp_path):
    taken = taking({})
    assert (taken.snapshot.member, taken.snapshot.revision) == ("m2", 5)
    assert (tmp_path / "etcd.db").read_bytes() == DATABASE + hashlib.sha256(DATABASE).digest()
    assert not taken.warnings


def test_lagging_member_is_skipped(taking, monkeypatch):
    """A linearizable read verifies that the member has all acknowledged writes."""
    confirm = ScriptedEndpoint.member_list
    observed: list[int] = []

    def member_list(endpoint, linearizable=True, timeout=None):
        if linearizable and endpoint._number in observed:
            raise EtcdError(errors.TIMEOUT, "m2 lags behind")
        if endpoint._number == 2:
            observed.append(2)
        return confirm(endpoint, linearizable, timeout)

    monkeypatch.setattr(ScriptedEndpoint, "member_list", member_list)
    taken = taking({})
    assert (taken.snapshot.member, taken.warnings) == ("m1", ("m2 did not provide a snapshot: m2 lags behind",))


@pytest.mark.parametrize("case", BAD)
def test_next_member_is_tried_after_a_failure(taking, tmp_path, case):
    stream, message = BAD[case]
    taken = taking({"m2": stream})
    assert taken.snapshot.member == "m1"
    assert message in taken.warnings[0]
    assert (tmp_path / "etcd.db").read_bytes() == DATABASE + hashlib.sha256(DATABASE).digest()


@pytest.mark.parametrize("case", BAD)
def test_existing_file_is_kept_if_all_members_fail(taking, tmp_path, case):
    stream, message = BAD[case]
    (tmp_path / "etcd.db").write_text("before")
    with pytest.raises(EtcdError, match=message):
        taking(dict.fromkeys(("m1", "m2", "m3"), stream))
    assert [(path.name, path.read_text()) for path in tmp_path.iterdir()] == [("etcd.db", "before")]


DAMAGED = {
    "page": DATABASE[:-4096] + b"\xff" * 4096,
    "record": DATABASE.replace(b"\x05value", b"\x06value"),
    "meta pages": bytes(8192) + DATABASE[8192:],
}


@pytest.mark.parametrize("part", DAMAGED)
def test_damaged_member_is_reported(taking, part):
    taken = taking({"m2": lambda _content: blobs(DAMAGED[part]), "m3": interrupted})
    assert (taken.snapshot.member, taken.damaged, taken.refusal) == ("m1", ("m2",), None)


def test_damage_is_reported_when_no_member_provides_a_snapshot(taking, tmp_path):
    with pytest.raises(Refused) as refused:
        taking({"m2": interrupted}, DAMAGED["record"])
    assert refused.value.refusal.code == "snapshot_damaged"
    assert all(name in str(refused.value) for name in ("m1", "m2", "m3"))
    assert not os.listdir(tmp_path)


@pytest.mark.parametrize("content", [DATABASE, DAMAGED["page"]], ids=["intact", "damaged"])
def test_local_write_error_is_not_blamed_on_the_member(taking, monkeypatch, tmp_path, content):
    def fsync(_descriptor):
        raise OSError(errno.EIO, os.strerror(errno.EIO))

    monkeypatch.setattr(os, "fsync", fsync)
    with pytest.raises(Refused) as refused:
        taking({}, content)
    assert refused.value.refusal.code == "path_unusable"
    assert not os.listdir(tmp_path)


def test_wrong_checksum_takes_precedence_over_damaged_pages(tmp_path):
    checksum = hashlib.sha256(DATABASE)
    (tmp_path / "etcd.db").write_bytes(DAMAGED["page"] + checksum.digest())
    with pytest.raises(Refused, match=checksum.hexdigest()):
        read_snapshot(str(tmp_path / "etcd.db"))


def test_a_directory_is_not_replaced(taking, tmp_path):
    with pytest.raises(Refused, match="Is a directory"):
        taking({}, path=tmp_path)


def test_two_tasks_do_not_write_one_file(taking, tmp_path):
    def meanwhile(content: bytes) -> Iterator[Blob]:
        with pytest.raises(Refused, match="another task is writing it"):
            taking({})
        return blobs(content)

    assert taking({"m2": meanwhile}).snapshot.member == "m2"


def test_leftover_partial_file_is_overwritten(taking, tmp_path):
    (tmp_path / f"etcd.db{PARTIAL_SUFFIX}").write_bytes(b"x" * 10 * len(DATABASE))
    taking({})
    assert sorted(path.name for path in tmp_path.iterdir()) == ["etcd.db", "etcd.db.json"]
    assert (tmp_path / "etcd.db").stat().st_size == len(DATABASE) + 32


def test_snapshot_is_refused_without_disk_space(taking, monkeypatch, tmp_path):
    monkeypatch.setattr(snapshot.os, "statvfs", lambda _path: SimpleNamespace(f_bavail=1, f_frsize=512))
    with pytest.raises(Refused) as refused:
        taking({})
    assert refused.value.refusal.code == "too_little_room"
    assert f"needs {len(DATABASE)} bytes in {tmp_path}, but only 512 are free" in str(refused.value)
    assert not os.listdir(tmp_path)


def test_a_missing_snapshot_is_refused(tmp_path):
    with pytest.raises(Refused) as refused:
        read_snapshot(str(tmp_path / "absent.db"))
    assert refused.value.refusal.code == "snapshot_missing"
