# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Generates the increments of a long period, which a real cluster would take too long to write."""

from __future__ import annotations

import itertools
import os
import random
import zlib
from collections.abc import Iterator

from ansible_collections.quorum.etcd.plugins.module_utils._core.archive.increments import Header
from ansible_collections.quorum.etcd.plugins.module_utils._core.backup.checkpoints import VERSION, Checkpoint
from ansible_collections.quorum.etcd.plugins.module_utils._formats.raft.committed import entry_digest
from ansible_collections.quorum.etcd.plugins.module_utils._formats.wire_format import encode
from ansible_collections.quorum.etcd.plugins.module_utils._operations.archive.state import read_state
from ansible_collections.quorum.etcd.plugins.module_utils._operations.archive.store import NewIncrement, Store
from ansible_collections.quorum.etcd.plugins.module_utils._operations.backup import age
from ansible_collections.quorum.etcd.plugins.module_utils._operations.data.checkpoints import key_digest

from tests.support.archives import ArchivingHost

KEYS = 10_000
# Five minutes at 50 writes per second, as in Kubernetes.
COMPACTED_REVISIONS = 15_000
# Field 7 of InternalRaftRequest.
_COMPACTION = b"\x3a"
# Field 4 of KeyValue.
_KEY_VERSION = b"\x20"


def write_increments(host: ArchivingHost, count: int, writes: int, value_bytes: int, recipient: str) -> int:
    """Continues the host's backup of an empty cluster with encrypted off-site files. Returns the last revision."""
    state = read_state(str(host.state_dir))
    assert state
    store = Store(str(host.offsite), ".scratch", 0)
    header = Header(state.base, state.cluster_id, state.member_id, 0, state.last_write, "", "", 1, 1, False)
    requests = enumerate(_requests(value_bytes), state.last_write + 1)
    last_revision = 1
    for _number in range(count):
        with NewIncrement(store) as increment:
            since = last_revision
            versions = []
            for index, (revision, request, version) in itertools.islice(requests, writes):
                entry = {"Term": 2, "Index": index, "Data": request}
                increment.add(entry)
                versions.append(version)
                last_revision = revision
            header = header._replace(
                first=header.last + 1,
                last=index,
                previous_digest=header.last_digest,
                last_digest=entry_digest(entry),
                checkpoint=Checkpoint(index, 2, last_revision, 0, "", ""),
                since=since,
            )
            increment.store(header, versions)
        path = store.path(header.name.text)
        age.encrypt(path, f"{path}.age", [recipient])
        os.unlink(path)
    return last_revision


def _requests(value_bytes: int) -> Iterator[tuple[int, bytes, bytes]]:
    """Yields puts and compactions, each with the revision after it, and the packed key version that it creates."""
    draw = random.Random(0)
    for revision in itertools.count(2):
        key = b"/bench/%d" % (revision % KEYS)
        value = draw.randbytes(value_bytes // 2).hex().encode()
        put = encode("PutRequest", {"key": key, "value": value})
        header = encode("InternalRaftRequest", {"header": b"\x08\x01"})
        yield revision, encode("InternalRaftRequest", {"put": put}) + header, _version(key, value, revision)
        if revision % COMPACTED_REVISIONS == 0:
            compaction = encode("CompactRequest", {"revision": revision})
            yield revision, _COMPACTION + bytes([len(compaction)]) + compaction + header, b""


def _version(key: bytes, value: bytes, revision: int) -> bytes:
    """Returns what an increment records of the put at a revision. No key may have more than 127 versions."""
    earlier_puts, position = divmod(revision - 2, KEYS)
    start = encode("KeyValue", {"key": key, "create_revision": position + 2, "mod_revision": revision})
    record = start + _KEY_VERSION + bytes([earlier_puts + 1]) + encode("KeyValue", {"value": value})
    return VERSION.pack(revision, key_digest(key), zlib.crc32(record) or 1)
