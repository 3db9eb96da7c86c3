# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The result fields for the waits and the defragmentations of an operation."""

from __future__ import annotations

from .._core.state.model import hex_id
from .._operations.cluster.exceptions import DefragResult, Wait
from .results import Result


def freed_data(freed: tuple[DefragResult, ...]) -> list[Result]:
    """Returns a result entry for each defragmented member, with its database size before and after."""
    return [
        {
            "id": hex_id(defrag.member_id),
            "name": defrag.name,
            "before": defrag.before,
            "after": defrag.after,
            "freed": defrag.before - defrag.after,
            "seconds": defrag.seconds,
        }
        for defrag in freed
    ]


def waits_data(waits: tuple[Wait, ...]) -> list[Result]:
    return [{"code": wait.code, "message": wait.message, "seconds": wait.seconds} for wait in waits]
