# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads a host's history record, and the evidence that hosts without one have."""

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
    record, error = None, None
    try:
        record = HISTORY.read(record_file, _parse)
    except Refused as refused:
        error = {name: getattr(refused.refusal, name) for name in ("code", "message", "next_step")}
    return {
        "record": record,
        "error": error,
        "unit_name": cluster_name_in(read_text(unit_file)) or None,
        "set_aside_ids": _set_aside_ids(data_dir, wal_dir),
    }


def completed(record: Fields, data_dir: str, wal_dir: str) -> str:
    """The text of a record, with the cluster ID of the host's data. Empty if there is no data."""
    number = inspect_data_dir(data_dir, wal_dir).cluster_id
    replaced = [one for one in record["replaced_ids"] if one != hex_id(number)]
    return HISTORY.encode({**record, "cluster_id": hex_id(number), "replaced_ids": replaced}) if number else ""


def _parse(fields: Fields) -> dict[str, t.Any]:
    lists = ("replaced_ids", "trusted_cas", "incoming_cas", "retired_cas")
    return {
        **{name: field(fields, name, str) for name in ("name", "cluster_id")},
        **_lists(fields, *lists),
        **({"inputs": _inputs(field(fields, "inputs", dict))} if "inputs" in fields else {}),
    }


def _inputs(fields: Fields) -> dict[str, t.Any]:
    invocations = [_lists(one, "playbooks", "inventories", "extra_files") for one in field(fields, "invocations", list)]
    if not invocations:
        raise ValueError("the field 'invocations' is empty")
    overrides = {name: int(count) for name, count in field(fields, "overrides", dict).items()}
    return {**_lists(fields, "variables"), "overrides": overrides, "invocations": invocations}


def _lists(fields: Fields, *names: str) -> dict[str, list[str]]:
    return {name: [str(one) for one in field(fields, name, list)] for name in names}


def _set_aside_ids(data_dir: str, wal_dir: str) -> list[str]:
    """The clusters whose data a restore has replaced on this host."""
    member, wal = (glob.escape(path + KEPT_INFIX) + "*" for path in real_directories(data_dir, wal_dir))
    logs = (*glob.glob(os.path.join(member, "wal")), *glob.glob(wal))
    return sorted({hex_id(number) for number in map(wal_cluster_id, logs) if number})
