# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Note that this module util is **PRIVATE** to the collection. It can have breaking changes at any time.
# Do not use this from other collections or standalone plugins/modules!
"""The files with which a member of a new cluster starts that has its keys already: the write-ahead log, the snapshot of
raft, and what the database says of the members.

They are those that `etcdutl snapshot restore` writes (etcd 3.7.0 etcdutl/snapshot/v3_snapshot.go saveWALAndSnap), and
every release from 3.4 on starts from them. That of 3.4 leaves the members of the old cluster in the database (etcd
#20967); here they are never.
"""

from __future__ import annotations

import hashlib
import json
import struct
import typing as t

from ..wire_format import encode
from .crc32c import crc32c
from .write_ahead_log import framed

_METADATA, _ENTRY, _STATE, _CHECKSUM, _SNAPSHOT = range(1, 6)
_CONFIGURATION_ENTRY = 1
_ID = struct.Struct(">Q")
_TERM = 1
_NEVER = "0001-01-01T00:00:00Z"

# How far the revision goes up with a restore: more than are written between two snapshots.
BUMP = 1_000_000_000
LOG_NAME = f"{0:016x}-{0:016x}.wal"


class FirstMember(t.NamedTuple):
    """A member of a new cluster, as etcd records it."""

    member_id: int
    name: str
    peer_urls: tuple[str, ...]

    @property
    def record(self) -> str:
        return _json({"id": self.member_id, "peerURLs": self.peer_urls, "name": self.name})


class NewCluster(t.NamedTuple):
    """A cluster that begins with these members, in the order of their ids. Its log holds one entry for each."""

    cluster_id: int
    members: tuple[FirstMember, ...]

    def member(self, name: str) -> FirstMember:
        return next(member for member in self.members if member.name == name)

    @property
    def voters(self) -> list[int]:
        return [member.member_id for member in self.members]


def new_cluster(initial_cluster: t.Mapping[str, t.Sequence[str]], token: str) -> NewCluster:
    """The cluster of these names and peer URLs. The ids are those that etcd gives (server/etcdserver/api/membership
    member.go computeMemberID, cluster.go genID): the same token makes the same cluster.
    """
    members = []
    for name, urls in initial_cluster.items():
        ordered = tuple(sorted(urls))
        members.append(FirstMember(_id_of("".join((*ordered, token)).encode()), name, ordered))
    members.sort()
    return NewCluster(_id_of(b"".join(_ID.pack(member.member_id) for member in members)), tuple(members))


def restored_cluster(
    initial_cluster: t.Mapping[str, t.Sequence[str]], token: str, sha256: str, bump: int = BUMP
) -> NewCluster:
    """The cluster that a snapshot becomes, by its hash. A run that was killed is finished by the next, since that makes
    the same cluster. Members whose keys differ are never of one cluster.
    """
    return new_cluster(initial_cluster, f"{token}-{sha256}-{bump}")


def first_log(cluster: NewCluster, name: str) -> bytes:
    """The write-ahead log of a member: its identity, and all members as committed entries."""
    last = len(cluster.members)
    records = [
        *((_ENTRY, _added(index, member)) for index, member in enumerate(cluster.members, 1)),
        (_STATE, encode("HardState", {"term": _TERM, "vote": cluster.voters[0], "commit": last})),
        (_SNAPSHOT, encode("SnapshotRecord", {"index": last, "term": _TERM, "conf_state": _conf_state(cluster)})),
    ]
    return new_log(cluster.member(name).member_id, cluster.cluster_id, records)


def new_log(member_id: int, cluster_id: int, content: t.Iterable[tuple[int, bytes]] = ()) -> bytes:
    """Without content, the WAL that etcd creates when it joins a cluster (server/storage/wal/wal.go Create)."""
    records = [
        (_CHECKSUM, b""),
        (_METADATA, encode("Metadata", {"NodeID": member_id, "ClusterID": cluster_id})),
        (_SNAPSHOT, encode("SnapshotRecord", {"index": 0, "term": 0})),
        *content,
    ]
    checksum, log = 0, b""
    for kind, data in records:
        checksum = crc32c(data, checksum)
        log += framed(encode("Record", {"type": kind, "crc": checksum, **({"data": data} if data else {})}))
    return log


def first_snapshot(cluster: NewCluster) -> tuple[str, bytes]:
    """Name and content of the file of raft's snapshot. Until 3.5 etcd knows the members from it."""
    index = len(cluster.members)
    metadata = {"conf_state": _conf_state(cluster), "index": index, "term": _TERM}
    data = encode("Snapshot", {"data": _v2_store(cluster), "metadata": metadata})
    return f"{_TERM:016x}-{index:016x}.snap", encode("SnapshotFile", {"crc": crc32c(data), "data": data})


def members_bucket(cluster: NewCluster) -> dict[bytes, bytes]:
    """What the database holds of the members."""
    return {f"{member.member_id:x}".encode(): member.record.encode() for member in cluster.members}


def raft_state(cluster: NewCluster) -> dict[bytes, bytes]:
    """What the database says of raft: up to which entry it holds the log, and who votes."""
    return {
        b"consistent_index": _ID.pack(len(cluster.members)),
        b"term": _ID.pack(_TERM),
        b"confState": _json({"voters": cluster.voters, "auto_leave": False}).encode(),
    }


def _id_of(content: bytes) -> int:
    # Etcd counts on nothing but its spread.
    number: int = _ID.unpack_from(hashlib.sha1(content).digest())[0]  # noqa: S324
    return number


def _added(index: int, member: FirstMember) -> bytes:
    change = {"id": 0, "type": 0, "node_id": member.member_id, "context": member.record.encode()}
    entry = {"Type": _CONFIGURATION_ENTRY, "Term": _TERM, "Index": index, "Data": encode("ConfChange", change)}
    return encode("Entry", entry)


def _conf_state(cluster: NewCluster) -> dict[str, t.Any]:
    return {"voters": cluster.voters, "auto_leave": False}


def _v2_store(cluster: NewCluster) -> bytes:
    """The members as etcd's version 2 keeps them (server/etcdserver/api/v2store/store.go and node.go)."""
    members = {}
    for index, member in enumerate(cluster.members, 1):
        path = f"/0/members/{member.member_id:x}"
        urls = _node(f"{path}/raftAttributes", index, _json({"peerURLs": member.peer_urls}), None)
        members[f"{member.member_id:x}"] = _node(path, index, "", {"raftAttributes": urls})
    etcds_own = _node("/0", 0, "", {"members": _node("/0/members", 1, "", members)})
    root = _node("/", 0, "", {"0": etcds_own, "1": _node("/1", 0, "", {})})
    return _json({"Root": root, "CurrentIndex": len(cluster.members), "CurrentVersion": 2}).encode()


def _node(path: str, index: int, value: str, children: t.Mapping[str, t.Any] | None) -> dict[str, t.Any]:
    return {
        "Path": path,
        "CreatedIndex": index,
        "ModifiedIndex": index,
        "ExpireTime": _NEVER,
        "Value": value,
        "Children": children,
    }


def _json(value: t.Any) -> str:
    return json.dumps(value, separators=(",", ":"))
