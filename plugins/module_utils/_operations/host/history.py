# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads the history file, which records a host's cluster and CAs, and other traces of the host's past clusters."""

from __future__ import annotations

import glob
import os
import typing as t

from ..._core.discovery.units import cluster_name_in
from ..._core.state.model import hex_id
from ..cluster.exceptions import Refused
from ..data.data_dir import KEPT_INFIX, inspect_data_dir, real_directories, wal_cluster_id
from ..discovery.host_files import read_text
from .stored_format import Fields, StoredFormat, field

HISTORY = StoredFormat(
    "history",
    1,
    if_newer="Use the release of quorum.etcd that wrote it.",
    if_unreadable="Delete the file. The next deployment writes it again from the history of the other hosts.",
)


def read_history(record_file: str, unit_file: str, data_dir: str, wal_dir: str) -> dict[str, t.Any]:
    """Returns what a host knows about the clusters to which it belongs or has belonged.

    `record` is the history file, or None if it is missing or refused. `error` is that refusal. `unit_name` is the
    cluster name in the unit file, and `set_aside_ids` are the clusters whose data a restore has replaced.
    """
    record = None
    error = None
    try:
        record = HISTORY.read(record_file, _parse_record)
    except Refused as refused:
        error = {name: getattr(refused.refusal, name) for name in ("code", "message", "next_step")}
    return {
        "record": record,
        "error": error,
        "unit_name": cluster_name_in(read_text(unit_file)) or None,
        "set_aside_ids": _set_aside_ids(data_dir, wal_dir),
    }


def encode_history(record: Fields, data_dir: str, wal_dir: str) -> str:
    """Returns the text of a history file, with the cluster ID taken from the host's data; empty if there is no data."""
    cluster_id = inspect_data_dir(data_dir, wal_dir).cluster_id
    replaced_ids = [old_id for old_id in record["replaced_ids"] if old_id != hex_id(cluster_id)]
    if not cluster_id:
        return ""
    return HISTORY.encode({**record, "cluster_id": hex_id(cluster_id), "replaced_ids": replaced_ids})


def _parse_record(fields: Fields) -> dict[str, t.Any]:
    """Returns the known fields of a history file, after checking their types."""
    record = {
        "name": field(fields, "name", str),
        "cluster_id": field(fields, "cluster_id", str),
        **_string_lists(fields, "replaced_ids", "trusted_cas", "incoming_cas", "retired_cas"),
    }
    if "inputs" in fields:
        record["inputs"] = _parse_inputs(field(fields, "inputs", dict))
    return record


def _parse_inputs(fields: Fields) -> dict[str, t.Any]:
    """Parses the part of a history file that lists the variables of past runs, and the files that they loaded."""
    invocations = [
        _string_lists(invocation, "playbooks", "inventories", "extra_files")
        for invocation in field(fields, "invocations", list)
    ]
    if not invocations:
        raise ValueError("the field 'invocations' is empty")
    overrides = {name: int(count) for name, count in field(fields, "overrides", dict).items()}
    return {**_string_lists(fields, "variables"), "overrides": overrides, "invocations": invocations}


def _string_lists(fields: Fields, *names: str) -> dict[str, list[str]]:
    """Returns the named fields as lists of strings. Raises KeyError, TypeError."""
    return {name: [str(value) for value in field(fields, name, list)] for name in names}


def _set_aside_ids(data_dir: str, wal_dir: str) -> list[str]:
    """Returns the IDs of the clusters whose data a restore has replaced on this host."""
    member_pattern, wal_pattern = (glob.escape(path + KEPT_INFIX) + "*" for path in real_directories(data_dir, wal_dir))
    wal_dirs = (*glob.glob(os.path.join(member_pattern, "wal")), *glob.glob(wal_pattern))
    return sorted({hex_id(cluster_id) for cluster_id in map(wal_cluster_id, wal_dirs) if cluster_id})
