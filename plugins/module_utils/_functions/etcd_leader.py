# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""etcd_leader: transfers leadership to or away from a member."""

from __future__ import annotations

import typing as t

from .._core.member.identity import Identity, InvalidMemberIDError, parse_member_id
from .._core.member.plan import FOLLOWER, LEADER, Goal
from .._core.refusals import refusal as codes
from .._core.refusals.refusal import Refusal
from .._operations.cluster.endpoint_pool import EndpointPool
from .._operations.cluster.exceptions import Refused
from .._operations.cluster.observe import observe
from .._operations.member.apply import apply
from .connection import connection_of
from .outcome import MemberOutcome, outcome_data

if t.TYPE_CHECKING:
    from .._core.records.connection import ConnectionOptions


def move_leadership(
    *,
    connection: ConnectionOptions,
    member: str = "",
    away_from: str = "",
    wait_timeout: float = 120.0,
    check_mode: bool = False,
) -> MemberOutcome:
    """Transfers leadership to `member`, or away from `away_from`. Each is a member's name or ID.

    Raises Refused, ApplyFailed, EtcdError, InvalidEndpoint.
    """
    name_or_id = member or away_from
    if not name_or_id:
        raise Refused(
            Refusal(
                codes.AMBIGUOUS_IDENTITY, "the member name is empty", "Set member or away_from to a member name or ID."
            )
        )
    with EndpointPool(connection_of(connection)) as pool:
        goal = Goal(LEADER if member else FOLLOWER, _resolve_identity(pool, name_or_id))
        outcome = apply(pool, goal, wait_timeout=wait_timeout, stall_timeout=wait_timeout, check_mode=check_mode)
    return outcome_data(outcome, check_mode)


def _resolve_identity(pool: EndpointPool, name_or_id: str) -> Identity:
    """Interprets text as a member ID if it is a valid ID and no member has that name, and otherwise as a name."""
    try:
        possible_ids = parse_member_id(name_or_id)
    except InvalidMemberIDError:
        return Identity(name=name_or_id)
    if any(member.name == name_or_id for member in observe(pool).members):
        return Identity(name=name_or_id)
    return Identity(member_ids=possible_ids)
