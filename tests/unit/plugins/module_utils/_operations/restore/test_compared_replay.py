# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A replay from increments, by an etcd that rejects other entries than the original did.

Each entry puts the key with its index. The backup ends with the second.
"""

from __future__ import annotations

import io
import re
import struct
from pathlib import Path

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._client.errors import EtcdError
from ansible_collections.quorum.etcd.plugins.module_utils._core.archive.increments import Base, Header
from ansible_collections.quorum.etcd.plugins.module_utils._formats.wire_format import encode
from ansible_collections.quorum.etcd.plugins.module_utils._operations.archive import bundle
from ansible_collections.quorum.etcd.plugins.module_utils._operations.archive.increment_file import IncrementWriter
from ansible_collections.quorum.etcd.plugins.module_utils._operations.cluster.exceptions import Refused
from ansible_collections.quorum.etcd.plugins.module_utils._operations.data.checkpoints import (
    read_changes,
    read_checkpoint,
)
from ansible_collections.quorum.etcd.plugins.module_utils._operations.data.database_file import (
    database_path,
    raft_index_of,
)
from ansible_collections.quorum.etcd.plugins.module_utils._operations.restore import compared_replay, point_in_time
from ansible_collections.quorum.etcd.plugins.module_utils._operations.restore.data_dir_copy import edit_database
from ansible_collections.quorum.etcd.plugins.module_utils._operations.restore.replay_source import Archived, Source

from tests.support.next_steps import playbook_step
from tests.unit.plugins.module_utils._formats.database_tree import DatabaseTree, put_record
from tests.unit.plugins.module_utils._formats.log_bytes import HEADER
from tests.unit.plugins.module_utils._module.host_tasks import limit_disk_space

BACKED_UP = 2
LAST = 12
BASE = Base("backup", BACKED_UP, "", 0)


def write_database(path, index, rejected=(), leases=()):
    """Writes the database after the entry `index`."""
    applied = [entry for entry in range(1, index + 1) if entry not in rejected]
    buckets = {
        "key": [put_record(revision, b"%d" % entry) for revision, entry in enumerate(applied, 2)],
        "meta": [(b"consistent_index", struct.pack(">Q", index))],
        "cluster": [(b"clusterVersion", b"3.6.0")],
        "lease": [(struct.pack(">Q", lease), b"") for lease in leases],
    }
    Path(path).write_bytes(DatabaseTree(buckets).content)
    return str(path)


def entry(index):
    put = encode("PutRequest", {"key": b"%d" % index, "value": b"value"})
    return {"Term": 2, "Index": index, "Data": b"\x22" + bytes([len(put)]) + put + HEADER}


def write_bundle(folder, ends, unrecorded, **original):
    """Writes increments that end with these entries. The `unrecorded` ones have no checkpoint, as in 0.6.0."""
    since = BACKED_UP + 1
    with (folder / "bundle").open("wb") as output:
        for previous, last in zip((BACKED_UP, *ends), ends, strict=False):
            path = write_database(folder / "original", last, **original)
            changes = read_changes(path, since, read_checkpoint(path))
            header = Header(BASE, "c1", "a1", previous + 1, last, "", "", 0, 0, False)
            if last not in unrecorded:
                header = header._replace(checkpoint=changes.checkpoint, since=since)
            file = io.BytesIO()
            writer = IncrementWriter(file)
            for index in range(previous + 1, last + 1):
                writer.add(entry(index))
            writer.finish(header, changes.versions)
            bundle.append(output, header.name.text, file, len(file.getvalue()))
            since = changes.checkpoint.revision
    return Archived(str(folder / "bundle"), LAST, "")


@pytest.fixture
def replay(tmp_path, monkeypatch):
    """Returns "ok", "warned" or the code of a refusal, and a list with the last verified entry."""

    def run(original=None, replayed=None, until=LAST, ends=(5, 9, LAST), unrecorded=(), exits_at=LAST + 1, **request):
        def apply_entries(_program, _source, copy, start, last_index):
            assert raft_index_of(database_path(copy)) == start
            if last_index >= exits_at:
                raise EtcdError("server_error", "etcd has exited")
            write_database(database_path(copy), last_index, **(replayed or {}))

        monkeypatch.setattr(compared_replay, "apply_entries", apply_entries)
        source = Source(None, write_bundle(tmp_path, ends, unrecorded, **(original or {})))
        path = write_database(tmp_path / "backup.db", BACKED_UP)
        try:
            result = point_in_time.replay_backup(
                path, point_in_time.ReplayRequest(source, until, "etcd", **{"only_keys": True, **request})
            )
        except Refused as refused:
            return refused.refusal.code, [
                int(index) for index in re.findall(r"until=(\d+)", playbook_step(refused.refusal))
            ]
        assert raft_index_of(path) == until
        return "warned" if result.warnings else "ok", [result.verified_index]

    return run


@pytest.mark.parametrize("rejected", [(), (4, 10)])
@pytest.mark.parametrize("until", range(BACKED_UP, LAST + 1))
def test_an_equal_replay_is_verified_up_to_any_entry(replay, until, rejected):
    assert replay({"rejected": rejected}, {"rejected": rejected}, until) == ("ok", [until])


@pytest.mark.parametrize("side", ["original", "replayed"])
@pytest.mark.parametrize("rejected", range(BACKED_UP + 1, LAST + 1))
def test_one_write_more_or_less_is_refused_with_the_entry_before_it(replay, side, rejected):
    difference = {side: {"rejected": [rejected]}}
    assert replay(**difference) == ("replay_differs", [rejected - 1])
    assert replay(**difference, until=rejected) == ("replay_differs", [rejected - 1])
    assert replay(**difference, until=rejected - 1) == ("ok", [rejected - 1])


def test_two_differences_that_keep_the_revision_are_refused(replay):
    assert replay({"rejected": [6]}, {"rejected": [7]}) == ("replay_differs", [5])


def test_other_leases_are_refused(replay):
    assert replay({"leases": [1]}, {"leases": [2]}, ends=[LAST])[0] == "replay_differs"


def test_a_difference_is_located_if_it_makes_etcd_exit_later(replay):
    assert replay({"rejected": [7]}, exits_at=9) == ("replay_differs", [6])


@pytest.mark.parametrize(("rejected", "accept"), [([], []), ([10], []), ([7], ["replay_differs"])])
def test_a_failure_of_etcd_is_otherwise_an_error(replay, rejected, accept):
    with pytest.raises(EtcdError):
        replay({"rejected": rejected}, exits_at=9, accept=accept)


def test_an_accepted_difference_gives_the_whole_replay_with_a_warning(replay):
    assert replay({"rejected": [7]}, accept=["replay_differs"]) == ("warned", [BACKED_UP])


@pytest.mark.parametrize(("unrecorded", "verified"), [((5, 9, LAST), BACKED_UP), ((LAST,), 9), ((5,), BACKED_UP)])
def test_increments_without_a_checkpoint_are_replayed(replay, unrecorded, verified):
    assert replay(unrecorded=unrecorded) == ("ok", [verified])


def test_a_later_checkpoint_shows_a_shift_in_increments_without_one(replay):
    assert replay({"rejected": [4]}, unrecorded=(5, 9)) == ("replay_differs", [BACKED_UP])


def test_without_room_for_a_second_copy_the_backup_is_the_last_verified_entry(replay, monkeypatch):
    limit_disk_space(monkeypatch, 0)
    assert (replay(), replay({"rejected": [7]})) == (("ok", [LAST]), ("replay_differs", [BACKED_UP]))


@pytest.mark.parametrize(("accept", "outcome"), [([], "replay_differs"), (["replay_differs"], "warned")])
def test_a_compaction_that_loses_a_key_is_refused(replay, monkeypatch, accept, outcome):
    def lose_a_key(path, *_arguments):
        write_database(path, LAST, rejected=[LAST])
        return []

    monkeypatch.setattr(point_in_time, "compact_database", lose_a_key)
    assert replay(only_keys=False, accept=accept)[0] == outcome


def test_a_compaction_that_loses_a_key_but_keeps_the_revision_is_refused(replay, monkeypatch):
    def lose_the_first_key(path, *_arguments):
        with edit_database(path) as database:
            database.replace(b"key", dict(sorted(database.values(b"key").items())[1:]))
        return []

    monkeypatch.setattr(point_in_time, "compact_database", lose_the_first_key)
    assert replay(only_keys=False)[0] == "replay_differs"
