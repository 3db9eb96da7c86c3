# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The keys and the outline that are read from a database."""

from __future__ import annotations

import random
import struct

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.keys.restore import Record
from ansible_collections.quorum.etcd.plugins.module_utils._formats.wire_format import encode
from ansible_collections.quorum.etcd.plugins.module_utils._operations.cluster.exceptions import Refused
from ansible_collections.quorum.etcd.plugins.module_utils._operations.keys import spool
from ansible_collections.quorum.etcd.plugins.module_utils._operations.keys.outline import (
    load_outline,
    outline_of,
    save_outline,
)
from ansible_collections.quorum.etcd.plugins.module_utils._operations.keys.selection import select_keys

from tests.unit.plugins.module_utils._formats.database_tree import DatabaseTree

MARKED = b"k8s\0" + encode("KubernetesEnvelope", {"raw": {"metadata": {"deletionTimestamp": b""}}})


def write_database(path, history):
    """Takes keys with values, or with None for a deletion. Returns the remaining keys in the order of creation."""
    records = []
    existing = {}
    for revision, (key, value) in enumerate(history, 2):
        name = struct.pack(">QcQ", revision, b"_", 0)
        if value is None:
            existing.pop(key, None)
            records.append((name + b"t", encode("KeyValue", {"key": key})))
            continue
        created = existing[key]["create_revision"] if key in existing else revision
        existing[key] = {"key": key, "create_revision": created, "mod_revision": revision, "value": value, "lease": -5}
        records.append((name, encode("KeyValue", existing[key])))
    path.write_bytes(DatabaseTree({"key": records, "meta": []}).content)
    return [Record(key, fields["value"], -5) for key, fields in existing.items()]


@pytest.mark.parametrize("run_bytes", [1, 2000, 10**6])
def test_the_last_version_of_each_selected_key_is_saved_in_the_order_of_creation(tmp_path, monkeypatch, run_bytes):
    monkeypatch.setattr(spool, "_RUN_BYTES", run_bytes)
    monkeypatch.setattr(spool, "_MAX_RUNS", 3)
    draw = random.Random(0)
    keys = [b"/%d/%d" % (number % 3, number) for number in range(40)]
    history = [(draw.choice(keys), draw.choice([None, b"", b"%d" % number])) for number in range(200)]
    existing = write_database(tmp_path / "db", history)
    selected = select_keys(str(tmp_path / "db"), ["/0/*", "/1/*", "/1*", "/missing"], str(tmp_path / "keys"))
    with (tmp_path / "keys").open("rb") as file:
        assert list(spool.read_records(file)) == [record for record in existing if not record.key.startswith(b"/2")]
    assert selected.unmatched == ["/missing"]
    assert (tmp_path / "keys").stat().st_mode & 0o777 == 0o600
    assert sorted(path.name for path in tmp_path.iterdir()) == ["db", "keys"]


def test_a_deleted_key_is_no_match(tmp_path):
    write_database(tmp_path / "db", [(b"a", b"value"), (b"a", None)])
    with pytest.raises(Refused) as raised:
        select_keys(str(tmp_path / "db"), ["*"], str(tmp_path / "keys"))
    assert raised.value.refusal.code == "no_keys_selected"


def test_a_truncated_file_yields_no_truncated_value(tmp_path):
    with (tmp_path / "keys").open("w+b") as file:
        spool.write_record(file, Record(b"key", b"value"))
        file.truncate(file.tell() - 1)
        with pytest.raises(OSError, match="truncated"):
            next(spool.read_records(file))


def test_the_outline_has_the_marked_namespaces_and_survives_its_transfer(tmp_path):
    gone = b"/prod/namespaces/gone"
    marked = b"/prod/namespaces/shop"
    write_database(tmp_path / "db", [(gone, MARKED), (gone, None), (marked, MARKED), (b"\xff", b"\0")])
    outline = outline_of(str(tmp_path / "db"), ["/prod/*"])
    save_outline(outline, str(tmp_path / "outline"))
    loaded = load_outline(str(tmp_path / "outline"))
    assert (loaded.marked, loaded.selected.keys, loaded.keys.keys) == ([marked], [marked], [marked, b"\xff"])
    assert sorted(map(bytes.fromhex, loaded.managers)) == [b"/prod/", b"/registry/"]
    assert loaded.ending == outline.ending
