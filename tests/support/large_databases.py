# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Measures the peak memory and CPU time of work on large generated databases.

python -m tests.support.large_databases replay 512000
"""

from __future__ import annotations

import io
import itertools
import json
import os
import re
import struct
import subprocess
import sys
import tempfile
import time
from pathlib import Path
from unittest import mock

from ansible_collections.quorum.etcd.plugins.module_utils._core.archive.increments import Base, Header
from ansible_collections.quorum.etcd.plugins.module_utils._core.keys.later_puts import Present, missing_keys
from ansible_collections.quorum.etcd.plugins.module_utils._core.keys.patterns import Selection
from ansible_collections.quorum.etcd.plugins.module_utils._operations.archive import bundle
from ansible_collections.quorum.etcd.plugins.module_utils._operations.archive.increment_file import IncrementWriter
from ansible_collections.quorum.etcd.plugins.module_utils._operations.data import checkpoints
from ansible_collections.quorum.etcd.plugins.module_utils._operations.data.database_file import database_path
from ansible_collections.quorum.etcd.plugins.module_utils._operations.keys import history, selection, sources
from ansible_collections.quorum.etcd.plugins.module_utils._operations.restore import compared_replay, point_in_time
from ansible_collections.quorum.etcd.plugins.module_utils._operations.restore.contents import read_contents
from ansible_collections.quorum.etcd.plugins.module_utils._operations.restore.replay_source import Archived, Source

from tests.unit.plugins.module_utils._formats.database_bytes import meta_page
from tests.unit.plugins.module_utils._formats.database_tree import branch_page, leaf_page, put_record, varint

ROOT = Path(__file__).resolve().parents[2]
_PAGE_SIZE = 4096
_PER_PAGE = 40
# As in etcd's own IDs, the upper bits are those of a member.
_FIRST_LEASE = 0x694D << 48


def write_database(path, revision, records, leases=(), compacting=0):
    """Writes a database from sorted records, whose Raft index is its revision. It keeps no page in memory."""
    meta = [(b"consistent_index", struct.pack(">Q", revision))]
    if compacting:
        meta.append((b"scheduledCompactRev", _revision_key(compacting)))
    buckets = {b"cluster": [(b"clusterVersion", b"3.6.0")], b"key": records, b"lease": leases, b"meta": meta}
    with path.open("wb") as file:
        file.seek(2 * _PAGE_SIZE)
        roots = [(name, struct.pack("<QQ", _write_tree(file, items), 0), 1) for name, items in buckets.items()]
        root = _write_page(file, leaf_page, roots)
        for number in (0, 1):
            file.seek(number * _PAGE_SIZE)
            file.write(meta_page(number, _PAGE_SIZE, root, root + 1, 2 + number))


def _write_tree(file, items):
    leaves = itertools.batched(((key, value, 0) for key, value in items), _PER_PAGE, strict=False)
    children = [(leaf[0][0], _write_page(file, leaf_page, leaf)) for leaf in leaves]
    while len(children) > 1:
        branches = itertools.batched(children, _PER_PAGE, strict=False)
        children = [(branch[0][0], _write_page(file, branch_page, branch)) for branch in branches]
    return children[0][1] if children else _write_page(file, leaf_page, [])


def _write_page(file, encode, elements):
    number = file.tell() // _PAGE_SIZE
    content = encode(number, elements, 0)
    assert len(content) <= _PAGE_SIZE
    file.write(content.ljust(_PAGE_SIZE, b"\0"))
    return number


def _revision_key(revision, number=0):
    return struct.pack(">QcQ", revision, b"_", number)


def _key(number):
    return b"/app/%08d" % number


def _puts(count, has_leases=False):
    """Yields a put for each revision from 2."""
    for number in range(count):
        yield put_record(2 + number, _key(number), lease=_FIRST_LEASE + number if has_leases else 0)


def _deletions(count, revision):
    """Yields the records of one request that deletes the first keys."""
    for number in range(count):
        yield _revision_key(revision, number) + b"t", b"\x0a\x0d" + _key(number)


def _prepare_replay(directory, count):
    """Writes a backup, and one increment in which a cluster creates keys, deletes them, and starts a compaction."""
    last = count + 2
    write_database(directory / "backup", 1, [])
    write_database(
        directory / "original", last, itertools.chain(_puts(count), _deletions(count, last)), compacting=last - 1
    )
    original = str(directory / "original")
    changes = checkpoints.read_changes(original, 1, checkpoints.read_checkpoint(original))
    header = Header(Base("backup", 1, "", 0), "c1", "a1", 2, last, "", "", 0, 0, False)
    file = io.BytesIO()
    IncrementWriter(file).finish(header._replace(checkpoint=changes.checkpoint, since=1), changes.versions)
    with (directory / "bundle").open("wb") as output:
        bundle.append(output, header.name.text, file, len(file.getvalue()))


def _replay(directory, count):
    """Verifies a replay and converts it to a snapshot. The original's database stands in for the work of etcd."""

    def apply_entries(_program, _source, copy, start, last_index):
        if start < last_index:
            os.replace(directory / "original", database_path(copy))

    last = count + 2
    request = point_in_time.ReplayRequest(Source(None, Archived(str(directory / "bundle"), last, "")), last, "etcd")
    replacing_etcd = mock.patch.object(compared_replay, "apply_entries", apply_entries)
    with replacing_etcd, mock.patch.object(point_in_time, "compact_database", return_value=[]):
        replayed = point_in_time.replay_backup(str(directory / "backup"), request)
    return {"is_verified": replayed.verified_index == last, "key_count": replayed.snapshot.key_count}


def _prepare_leases(directory, count):
    """Writes a snapshot with a lease for each key, in which the first 100 keys are deleted."""
    ids = range(_FIRST_LEASE, _FIRST_LEASE + count)
    leases = ((struct.pack(">Q", lease), b"\x08%b\x10\x3c" % varint(lease)) for lease in ids)
    records = itertools.chain(_puts(count, has_leases=True), _deletions(100, count + 2))
    write_database(directory / "snapshot", count + 2, records, leases)


def _list_deletions(directory, _count):
    snapshot = str(directory / "snapshot")
    leases = read_contents(snapshot, snapshot, None)["leases"]
    deletions = history.search_history(snapshot)["deletions"]
    return {"leases": leases, "deleted": [group["key_count"] for group in deletions]}


def _prepare_keys(directory, count):
    write_database(directory / "snapshot", count + 1, _puts(count))


def _select_keys(directory, _count):
    """Selects all keys of a backup, and compares them with a later backup and with the cluster."""
    snapshot = str(directory / "snapshot")
    selected = selection.select_keys(snapshot, ["/app/*"], str(directory / "selected"))
    backup, later, cluster = (sources.read_history(snapshot, Selection(["/app/*"])) for _number in range(3))
    missing = dict(missing_keys(backup, [later], Present(cluster, bool)))
    return {"unmatched": selected.unmatched, "lost": len(missing)}


_CASES = {
    "replay": (_prepare_replay, _replay),
    "leases": (_prepare_leases, _list_deletions),
    "keys": (_prepare_keys, _select_keys),
}


def measure(case, count):
    """Runs a case in a new process. Returns its `result`, its peak memory in `mebibytes`, and its `cpu_seconds`."""
    with tempfile.TemporaryDirectory() as directory:
        _CASES[case][0](Path(directory), count)
        command = [sys.executable, "-m", __spec__.name, case, str(count), directory]
        environment = {"PYTHONPATH": str(ROOT / ".cache" / "collections")}
        return json.loads(subprocess.check_output(command, cwd=ROOT, env=environment))


def _run(case, count, directory):
    result = _CASES[case][1](Path(directory), count)
    peak = re.search(r"VmHWM:\s+(\d+) kB", Path("/proc/self/status").read_text())[1]
    return {"result": result, "mebibytes": int(peak) // 1024, "cpu_seconds": round(time.process_time(), 1)}


if __name__ == "__main__":
    name, size, *prepared = sys.argv[1:]
    print(json.dumps(_run(name, int(size), *prepared) if prepared else measure(name, int(size))))
