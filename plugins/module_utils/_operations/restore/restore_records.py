# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A host's records of the restores that it has staged, one file for each new cluster.

They hold no keys, and outlive the snapshots, so a repeated command recognizes the cluster that it has created.
"""

from __future__ import annotations

from pathlib import Path

from ..._core.records.desired import FileData
from ..._core.records.snapshots import EarlierRestores, RestoreRecord
from ..backup.catalog import saved_replays
from ..backup.past_revisions import restored_revision
from ..backup.snapshot_records import parse_replay
from ..cluster.exceptions import Refused
from ..host.stored_format import Fields, StoredFormat, field, warning_text

_FORMAT = StoredFormat(
    "restore record",
    version=1,
    if_newer="Upgrade the collection.",
    if_unreadable="Copy it from another host of the cluster, or delete it.",
)


def record_file(directory: str, record: RestoreRecord) -> FileData:
    """Returns the path and the JSON content of the file in which a host records a staged restore."""
    fields = {name: value for name, value in record.items() if value != 0}
    return {"path": f"{directory}/{record['cluster_id']}.json", "content": _FORMAT.encode(fields)}


def read_records(directory: str) -> tuple[list[RestoreRecord], list[str]]:
    """Returns a host's restore records, the newest first, and a warning for each unusable file. Raises OSError."""
    records = []
    warnings = []
    for path in sorted(Path(directory).glob("*.json"), key=lambda path: path.lstat().st_mtime, reverse=True):
        try:
            record = _FORMAT.read(str(path), _parse_record)
        except Refused as refused:
            warnings.append(warning_text(refused.refusal))
            continue
        if record:
            records.append(record)
    return records, warnings


def describe_earlier_restores(
    records_dir: str, backup_dir: str, revision_file: str
) -> tuple[EarlierRestores, list[str]]:
    """Returns what earlier restores have left on the host, and warnings. Raises OSError."""
    records, warnings = read_records(records_dir)
    try:
        saved = saved_replays(backup_dir)
    except OSError as error:
        saved = []
        warnings.append(f"{backup_dir} cannot be read: {error.strerror}.")
    return {"records": records, "saved": saved, "initial_revision": restored_revision(revision_file)}, warnings


def _parse_record(fields: Fields) -> RestoreRecord:
    return {
        "cluster_id": field(fields, "cluster_id", str),
        "sha256": field(fields, "sha256", str),
        "replay": parse_replay(field(fields, "replay", dict, nullable=True)),
        "last_index": field(fields, "last_index", int) if "last_index" in fields else 0,
    }
