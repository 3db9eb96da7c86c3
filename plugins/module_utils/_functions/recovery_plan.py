# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Plans the recovery from quorum loss, based on the data that remains on the hosts."""

from __future__ import annotations

import typing as t
from dataclasses import replace

from .._core.backup.later_writes.state import KnownState
from .._core.backup.recovery import NOTHING, RECOVER, Consent
from .._core.backup.survivors import SurvivingData
from .._core.output.recovery_text import describe_lost_members
from .._core.records.snapshots import RecoveryData
from .._core.refusals.advice import PLAYBOOK
from .._core.state.data_directory import DataDirectory, Replay
from .._core.state.model import Member
from .._operations.cluster.endpoint_pool import EndpointPool
from .._operations.restore.recovery import observe_and_plan_recovery
from .connection import connection_of
from .results import Outcome

if t.TYPE_CHECKING:
    from .._core.records.connection import ConnectionOptions
    from .._core.records.planning import RecoveryHost

_NUMERIC_FIELDS = ("commit_index", "database_term", "last_index", "last_term", "consistent_index", "revision")


class RecoveryPlan(Outcome, RecoveryData):
    """The plan of a recovery. `text` describes the surviving data on each host."""

    text: str


def plan_recovery(
    *,
    connection: ConnectionOptions,
    hosts: t.Sequence[RecoveryHost],
    unreachable: t.Sequence[str] = (),
    survivor: str = "",
    database_only: bool = False,
    known_states: t.Sequence[t.Mapping[str, t.Any]] = (),
    cluster_name: str = "",
    accept: t.Sequence[str] = (),
    context: str = PLAYBOOK,
) -> RecoveryPlan:
    """Plans how to restore quorum, unless starting members would. Raises Refused, EtcdError, InvalidEndpoint.

    unreachable: the names of the other hosts, only for display.
    survivor: the member whose data is kept, which confirms the recovery. Without it, the refusal recommends one.
    database_only: allows a survivor whose WAL cannot be replayed in full, and so loses writes.
    known_states: the fields of each KnownState. A state with a write that the best host lacks is refused.
    cluster_name: the name with which the advice confirms a restore.
    """
    remains = [_parse_host(host) for host in hosts]
    given = connection_of(connection)
    # Includes the members on unreachable hosts, which may still be running.
    recorded_urls = _recorded_client_urls([host.directory for host in remains])
    consent = Consent(survivor, frozenset(accept), database_only, cluster_name)
    known = [KnownState(**fields) for fields in known_states]
    with EndpointPool(replace(given, endpoints=(*given.endpoints, *recorded_urls))) as pool:
        recovery, text = observe_and_plan_recovery(pool, remains, unreachable, consent, known=known, context=context)
    chosen = recovery.survivor
    return {
        "changed": recovery.action != NOTHING,
        "action": recovery.action,
        # The role reads this only if the action has a survivor.
        "survivor": t.cast(str, chosen.name if chosen else None),
        "database_only": bool(chosen and chosen.has_database_only),
        "lost_members": describe_lost_members(remains, survivor) if recovery.action == RECOVER else None,
        "text": text,
        "diff": {"prepared": text},
        "warnings": list(recovery.warnings),
    }


def _recorded_client_urls(directories: t.Sequence[DataDirectory]) -> list[str]:
    """Returns the client URLs of the members in each Raft log, then of those stored in damaged data directories."""
    members: list[Member] = []
    for directory in directories:
        members += directory.members_at_last_index or ()
    for directory in directories:
        if directory.damaged:
            members += directory.stored_members or ()
    urls: list[str] = []
    for member in members:
        urls += member.client_urls
    return urls


def _parse_host(host: RecoveryHost) -> SurvivingData:
    directory = host["directory"]
    numbers: dict[str, t.Any] = {name: directory.get(name) for name in _NUMERIC_FIELDS}
    return SurvivingData(
        name=host["name"],
        peer_urls=tuple(host["peer_urls"]),
        is_running=host["running"],
        is_vacant=host["state"] in ("absent", "empty"),
        directory=DataDirectory(
            cluster_id=_parse_hex_id(directory.get("cluster_id")),
            member_id=_parse_hex_id(directory.get("member_id")),
            members=_parse_members(directory.get("members")),
            removed=tuple(int(member_id, 16) for member_id in directory.get("removed") or ()),
            members_at_last_index=_parse_members(directory.get("members_at_last_index")),
            stored_members=_parse_members(directory.get("stored_members")),
            storage_version=directory.get("storage_version"),
            database_readable=bool(directory.get("database_readable")),
            torn=directory.get("torn") or "",
            v2_keys=tuple(directory.get("v2_keys") or ()),
            damaged=tuple(directory.get("damaged") or ()),
            replay=Replay(**directory["replay"]) if directory.get("replay") else None,
            **numbers,
        ),
    )


def _parse_hex_id(text: str | None) -> int | None:
    if text:
        return int(text, 16)
    return None


def _parse_members(members: t.Sequence[t.Mapping[str, t.Any]] | None) -> tuple[Member, ...] | None:
    if members is None:
        return None
    return tuple(
        Member(
            int(member["id"], 16),
            member["name"],
            tuple(member["peer_urls"]),
            tuple(member["client_urls"]),
            member["is_learner"],
        )
        for member in members
    )
