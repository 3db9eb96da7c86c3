# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A single step of a deployment, upgrade or downgrade plan."""

from __future__ import annotations

import typing as t

if t.TYPE_CHECKING:
    from ..refusals.refusal import Refusal

# Actions that run on the member's host instead of through the etcd API.
START = "start"
RESTART = "restart"
DOWNGRADE = "downgrade"
RESTORE = "restore"


class Move(t.NamedTuple):
    """One action in a plan: an etcd request from `state.steps`, or an action on a host, such as a restart.

    `member_id` is 0 until etcd assigns an ID. A move with a `refusal` is blocked and ends the plan.
    """

    action: str
    member_id: int = 0
    name: str = ""
    peer_urls: tuple[str, ...] = ()
    refusal: Refusal | None = None
