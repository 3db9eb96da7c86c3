# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Builds the WAL, raft snapshot and database membership records for a member of a restored cluster.

They match the output of `etcdutl snapshot restore` (etcd 3.7.0 etcdutl/snapshot/v3_snapshot.go saveWALAndSnap), and
every release since 3.4 can start from them. Unlike the restore of 3.4 (etcd #20967), this never leaves the old
cluster's members in the database. The WAL can also revoke leases, which etcdutl cannot.
"""

from __future__ import annotations

import hashlib
import io
import itertools
import json
import struct
import typing as t

from ..wire_format import encode
from .crc32c import crc32c
from .write_ahead_log import encode_frame

_METADATA, _ENTRY, _STATE, _CHECKSUM, _SNAPSHOT = range(1, 6)
_CONFIGURATION_ENTRY = 1
_ID = struct.Struct(">Q")
_TERM = 1
_NEVER = "0001-01-01T00:00:00Z"
# With authentication, etcd checks that the user may delete a lease's keys, and rejects an outdated auth revision.
_AS_ROOT = encode("RequestHeader", {"username": "root", "auth_revision": 2**63})

# The revision bump for a restore: more revisions than are written between two snapshots.
BUMP = 1_000_000_000
WAL_NAME = f"{0:016x}-{0:016x}.wal"


class InitialMember(t.NamedTuple):
    """A member of a new cluster, as etcd records it."""

    member_id: int
    name: str
    peer_urls: tuple[str, ...]

    @property
    def record(self) -> str:
        """The JSON that etcd stores for the member."""
        return _compact_json({"id": self.member_id, "peerURLs": self.peer_urls, "name": self.name})


class NewCluster(t.NamedTuple):
    """A new cluster and its initial members, sorted by ID. Its raft log has one entry per member."""

    cluster_id: int
    members: tuple[InitialMember, ...]
    min_index: int = 0

    @property
    def raft_index(self) -> int:
        """The index of the cluster's first raft snapshot.

        If it lies beyond the log, the snapshot is like one that a follower has received.
        """
        return max(len(self.members), self.min_index)

    def member(self, name: str) -> InitialMember:
        return next(member for member in self.members if member.name == name)

    @property
    def voters(self) -> list[int]:
        return [member.member_id for member in self.members]


def new_cluster(initial_cluster: t.Mapping[str, t.Sequence[str]], token: str) -> NewCluster:
    """Derives the member and cluster IDs as etcd does, so the same peer URLs and token give the same IDs.

    See server/etcdserver/api/membership: member.go computeMemberID and cluster.go genID.
    """
    members = []
    for name, urls in initial_cluster.items():
        ordered = tuple(sorted(urls))
        members.append(InitialMember(_id_of("".join((*ordered, token)).encode()), name, ordered))
    members.sort()
    return NewCluster(_id_of(b"".join(_ID.pack(member.member_id) for member in members)), tuple(members))


def restored_cluster(
    initial_cluster: t.Mapping[str, t.Sequence[str]], token: str, sha256: str, bump: int = BUMP
) -> NewCluster:
    """Returns the cluster restored from a snapshot, with IDs that depend on the snapshot's hash.

    A rerun derives the same IDs, so it can finish an interrupted restore. Members restored from different data never
    share a cluster ID.
    """
    return new_cluster(initial_cluster, f"{token}-{sha256}-{bump}")


def initial_wal(
    cluster: NewCluster, name: str, revoked_leases: t.Sequence[int] = (), proposed_leases: t.Sequence[int] = ()
) -> bytes:
    """Returns a member's initial WAL: its metadata, and committed entries that add the members and revoke the leases.

    Uncommitted entries follow, which revoke the `proposed_leases`. One member's list may be the beginning of another's:
    the first leader commits its own, and Raft extends or truncates the other logs. etcd applies all these entries
    before it serves a client, because it first commits an entry of its own.
    """
    last = cluster.raft_index
    records = [
        *((_ENTRY, _add_member_entry(index, member)) for index, member in enumerate(cluster.members, 1)),
        (_STATE, _hard_state(cluster, last)),
        (_SNAPSHOT, encode("SnapshotRecord", {"index": last, "term": _TERM, "conf_state": _conf_state(cluster)})),
    ]
    content = itertools.chain(records, _revocations(cluster, revoked_leases, proposed_leases))
    return new_wal(cluster.member(name).member_id, cluster.cluster_id, content)


def _revocations(
    cluster: NewCluster, committed: t.Sequence[int], proposed: t.Sequence[int]
) -> t.Iterator[tuple[int, bytes]]:
    """Yields the WAL records that revoke the leases with these IDs, and the one that commits the first list."""
    for index, lease_id in enumerate(itertools.chain(committed, proposed), cluster.raft_index + 1):
        yield _ENTRY, _revoke_entry(index, lease_id)
    if committed:
        yield _STATE, _hard_state(cluster, cluster.raft_index + len(committed))


def new_wal(member_id: int, cluster_id: int, content: t.Iterable[tuple[int, bytes]] = ()) -> bytes:
    """Encodes a member's first WAL segment, with the (type, data) records in `content` after its header.

    Without content, it is the WAL that etcd creates when it joins a cluster (server/storage/wal/wal.go Create).
    """
    header = [
        (_CHECKSUM, b""),
        (_METADATA, encode("Metadata", {"NodeID": member_id, "ClusterID": cluster_id})),
        (_SNAPSHOT, encode("SnapshotRecord", {"index": 0, "term": 0})),
    ]
    checksum = 0
    segment = io.BytesIO()
    for kind, data in itertools.chain(header, content):
        checksum = crc32c(data, checksum)
        record: dict[str, t.Any] = {"type": kind, "crc": checksum}
        if data:
            record["data"] = data
        segment.write(encode_frame(encode("Record", record)))
    return segment.getvalue()


def initial_snapshot(cluster: NewCluster) -> tuple[str, bytes]:
    """Returns the name and content of a new cluster's .snap file. Up to 3.5, etcd loads the membership from it."""
    index = cluster.raft_index
    metadata = {"conf_state": _conf_state(cluster), "index": index, "term": _TERM}
    data = encode("Snapshot", {"data": _v2_store(cluster), "metadata": metadata})
    return f"{_TERM:016x}-{index:016x}.snap", encode("SnapshotFile", {"crc": crc32c(data), "data": data})


def members_bucket(cluster: NewCluster) -> dict[bytes, bytes]:
    """Returns the content of the database's `members` bucket for a new cluster."""
    return {f"{member.member_id:x}".encode(): member.record.encode() for member in cluster.members}


def raft_state(cluster: NewCluster) -> dict[bytes, bytes]:
    """Returns a new cluster's raft state for the `meta` bucket: the consistent index, the term and the voters."""
    return {
        b"consistent_index": _ID.pack(cluster.raft_index),
        b"term": _ID.pack(_TERM),
        b"confState": _compact_json({"voters": cluster.voters, "auto_leave": False}).encode(),
    }


def _id_of(content: bytes) -> int:
    """Derives a 64-bit member or cluster ID from the content, as etcd does."""
    # Not used for security: etcd only needs evenly distributed IDs.
    number: int = _ID.unpack_from(hashlib.sha1(content).digest())[0]  # noqa: S324
    return number


def _add_member_entry(index: int, member: InitialMember) -> bytes:
    """Encodes the Raft entry with the ConfChange that adds a member."""
    change = {"id": 0, "type": 0, "node_id": member.member_id, "context": member.record.encode()}
    entry = {"Type": _CONFIGURATION_ENTRY, "Term": _TERM, "Index": index, "Data": encode("ConfChange", change)}
    return encode("Entry", entry)


def _revoke_entry(index: int, lease_id: int) -> bytes:
    """Encodes the Raft entry that revokes a lease, and so deletes its keys."""
    request = {"lease_revoke": encode("LeaseRevokeRequest", {"ID": lease_id}), "header": _AS_ROOT}
    return encode("Entry", {"Type": 0, "Term": _TERM, "Index": index, "Data": encode("InternalRaftRequest", request)})


def _hard_state(cluster: NewCluster, commit: int) -> bytes:
    return encode("HardState", {"term": _TERM, "vote": cluster.voters[0], "commit": commit})


def _conf_state(cluster: NewCluster) -> dict[str, t.Any]:
    return {"voters": cluster.voters, "auto_leave": False}


def _v2_store(cluster: NewCluster) -> bytes:
    """Encodes the membership in the v2 store format (server/etcdserver/api/v2store/store.go and node.go)."""
    members = {}
    for index, member in enumerate(cluster.members, 1):
        path = f"/0/members/{member.member_id:x}"
        urls = _v2_node(f"{path}/raftAttributes", index, _compact_json({"peerURLs": member.peer_urls}), None)
        members[f"{member.member_id:x}"] = _v2_node(path, index, "", {"raftAttributes": urls})
    cluster_node = _v2_node("/0", 0, "", {"members": _v2_node("/0/members", 1, "", members)})
    root = _v2_node("/", 0, "", {"0": cluster_node, "1": _v2_node("/1", 0, "", {})})
    return _compact_json({"Root": root, "CurrentIndex": len(cluster.members), "CurrentVersion": 2}).encode()


def _v2_node(path: str, index: int, value: str, children: t.Mapping[str, t.Any] | None) -> dict[str, t.Any]:
    """Returns a node of the v2 store: a key if `children` is None, or else a directory."""
    return {
        "Path": path,
        "CreatedIndex": index,
        "ModifiedIndex": index,
        "ExpireTime": _NEVER,
        "Value": value,
        "Children": children,
    }


def _compact_json(value: t.Any) -> str:
    return json.dumps(value, separators=(",", ":"))
