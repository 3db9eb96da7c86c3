# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""etcd_data_dir_info: reports the contents of a data directory."""

from __future__ import annotations

import typing as t
from dataclasses import asdict

from .._core.records.snapshots import DataDirInfo, DirectoryData
from .._core.state.model import Member, hex_id, hex_id_or_none
from .._operations.data.replay import read_with_replay
from .results import Outcome, Result


class DescribedDataDir(Outcome, DataDirInfo):
    """`directory` has all fields that the module documents, of which DirectoryData lists those that the role reads."""


def describe_data_dir(*, data_dir: str, wal_dir: str = "", count_keys: bool = False) -> DescribedDataDir:
    """Returns the IDs, Raft position, members, alarms and damage found in a data directory."""
    directory = read_with_replay(data_dir, wal_dir, count_keys)
    alarms = None
    if directory.alarms is not None:
        alarms = [{"member_id": hex_id(member_id), "alarm": alarm} for member_id, alarm in directory.alarms]
    fields = {
        **asdict(directory),
        "cluster_id": hex_id_or_none(directory.cluster_id),
        "member_id": hex_id_or_none(directory.member_id),
        "vote": hex_id_or_none(directory.vote),
        "known_commit": directory.known_commit,
        "torn": directory.torn or None,
        "members": _members_data(directory.members),
        "removed": _hex_ids_or_none(directory.removed),
        "members_at_last_index": _members_data(directory.members_at_last_index),
        "stored_members": _members_data(directory.stored_members),
        "stored_removed": _hex_ids_or_none(directory.stored_removed),
        "v2_keys": _list_or_none(directory.v2_keys),
        "users": _list_or_none(directory.users),
        "roles": _list_or_none(directory.roles),
        "alarms": alarms,
        "damaged": list(directory.damaged),
    }
    return {"changed": False, "directory": t.cast(DirectoryData, fields)}


def _hex_ids_or_none(values: tuple[int, ...] | None) -> list[str] | None:
    if values is None:
        return None
    return [hex_id(value) for value in values]


def _list_or_none(values: tuple[str, ...] | None) -> list[str] | None:
    if values is None:
        return None
    return list(values)


def _members_data(members: tuple[Member, ...] | None) -> list[Result] | None:
    if members is None:
        return None
    return [
        {
            "id": hex_id(member.member_id),
            "name": member.name,
            "peer_urls": list(member.peer_urls),
            "client_urls": list(member.client_urls),
            "is_learner": member.is_learner,
        }
        for member in members
    ]
