# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Formats CLI output for 80 columns."""

from __future__ import annotations

import ssl
import time
from collections.abc import Sequence
from contextlib import suppress
from dataclasses import asdict
from pathlib import Path
from typing import Any

from .catalogue import minor
from .cluster import no_such_member
from .gateway import Gateway, GatewayError
from .programs import COMMAND
from .registry import MemberRecord, Record
from .releases import Release

STATUS_SECONDS, FAULTY_STATUS_SECONDS = 5.0, 0.4
"""Status timeouts. A paused or partitioned member is not expected to respond."""


def table(rows: Sequence[Sequence[str]], indent: str = "  ") -> str:
    """Formats the rows as left-aligned columns, two spaces apart."""
    widths = [max(len(row[column]) for row in rows) for column in range(len(rows[0]))]
    return "\n".join(
        (indent + "  ".join(cell.ljust(width) for cell, width in zip(row, widths, strict=True))).rstrip()
        for row in rows
    )


def picture(record: Record) -> str:
    """Queries each member and formats the cluster's current status."""
    statuses = {member.name: _status(record, member) for member in record.members}
    rows = [("MEMBER", "ROLE", "CLIENT URL", "PEER URL")]
    rows += [
        (member.name, _role_and_fault(member, statuses[member.name]), member.client_url, member.peer_url)
        for member in record.members
    ]
    return f"{record.name}: etcd {record.version}, {_quorum_summary(record, statuses)}\n\n{table(rows)}"


def described(record: Record) -> dict[str, Any]:
    """Returns the cluster's status for JSON output, with each member's role."""
    members = [{**asdict(member), "role": _role(member, _status(record, member))} for member in record.members]
    return {**asdict(record), "members": members, "environment": record.environment}


def members(record: Record, wanted: Sequence[str]) -> list[MemberRecord]:
    """Selects members by name or role, or all by default. A role selects its first member.

    Raises :class:`~.cluster.NoSuchMember`.
    """
    by_name_or_role = {member.name: member for member in record.members}
    if set(wanted) - by_name_or_role.keys():
        for member in record.members:
            by_name_or_role.setdefault(_role(member, _status(record, member)), member)
    for name in wanted:
        if name not in by_name_or_role:
            raise no_such_member(name, [member.name for member in record.members])
    return [by_name_or_role[name] for name in dict.fromkeys(wanted)] or list(record.members)


def how_to_use(record: Record, is_held_here: bool) -> str:
    """Formats the commands to use and stop the cluster. ``is_held_here`` means that this process runs it."""
    stop = "Ctrl-C" if is_held_here else f"{COMMAND} down {record.name}"
    return table(
        [
            ("environment", f". {record.environment_file}"),
            ("look", f"{COMMAND} list {record.name}"),
            ("stop", stop),
        ]
    )


def one_line(record: Record) -> tuple[str, ...]:
    """Returns the cluster's row in the list of running clusters."""
    started = sum(member.was_started for member in record.members)
    minutes = int(time.time() - record.since) // 60
    return (
        record.name,
        record.version,
        f"{started} of {len(record.members)} started",
        f"for {minutes} min",
        record.members[0].client_url,
    )


def release_rows(found: Sequence[Release]) -> str:
    rows = [("VERSION", "FROM", "SERVER")]
    rows += [(release.version, release.source, _short_path(release)) for release in found]
    return table(rows)


def _short_path(release: Release) -> str:
    path = str(release.etcd)
    home = str(Path.home())
    abbreviated = path.replace(home, "~", 1) if path.startswith(f"{home}/") else path
    return abbreviated if len(abbreviated) <= 40 else "..." + abbreviated[-37:]


def _status(record: Record, member: MemberRecord) -> dict[str, Any] | None:
    """Returns the member's status, or ``None`` if it was never started or the request fails."""
    with suppress(OSError, GatewayError):
        if member.was_started:
            return _gateway(record, member).status(_request_timeout(member))
    return None


def _request_timeout(member: MemberRecord) -> float:
    return FAULTY_STATUS_SECONDS if member.links or member.condition != "running" else STATUS_SECONDS


def _log_in(record: Record) -> str | None:
    """Returns a token from the first member that issues one, or ``None`` if none does or there is no user."""
    options = record.connection
    if "username" not in options:
        return None
    for member in record.members:
        try:
            return _gateway(record, member).authenticate(
                options["username"], options["password"], _request_timeout(member)
            )
        except (OSError, GatewayError):
            continue
    return None


def _gateway(record: Record, member: MemberRecord) -> Gateway:
    options = record.connection
    tls: ssl.SSLContext | None = None
    if "ca_cert" in options:
        tls = ssl.create_default_context(cafile=options["ca_cert"])
        tls.load_cert_chain(options["client_cert"], options["client_key"])
    return Gateway(member.client_url, minor(record.version), lambda: tls, lambda _refused: _log_in(record))


def _role_and_fault(member: MemberRecord, status: dict[str, Any] | None) -> str:
    """Returns the member's role and network fault. The fault alone explains a missing response."""
    if not member.links or member.condition != "running":
        return _role(member, status)
    return f"{_role(member, status)}, {member.links}" if status else member.links


def _role(member: MemberRecord, status: dict[str, Any] | None) -> str:
    if status is None:
        return "does not answer" if member.condition == "running" else member.condition
    if status["is_learner"]:
        return "learner"
    if status["leader"] == status["member_id"]:
        return "leader"
    return "follower" if status["leader"] else "no leader"


def _quorum_summary(record: Record, statuses: dict[str, dict[str, Any] | None]) -> str:
    """Formats the number of voters, the quorum, and how many more members may fail."""
    with_leader = [member for member in record.members if (statuses[member.name] or {}).get("leader")]
    voters = _voters_peer_urls(
        record, [*with_leader, *(member for member in record.members if member not in with_leader)]
    )
    quorum = len(voters) // 2 + 1
    fault_tolerance = sum(any(member.peer_url in urls for urls in voters) for member in with_leader) - quorum
    outlook = "no quorum" if fault_tolerance < 0 else f"{fault_tolerance} more may fail"
    voter_count = "1 voter" if len(voters) == 1 else f"{len(voters)} voters"
    return f"{voter_count}, quorum {quorum}, {outlook}" if voters else outlook


def _voters_peer_urls(record: Record, candidates: Sequence[MemberRecord]) -> list[list[str]]:
    """Returns each voter's peer URLs, from the first responding member."""
    for member in candidates:
        with suppress(OSError, GatewayError):
            member_list = _gateway(record, member).member_list(False, _request_timeout(member))
            return [entry["peerURLs"] for entry in member_list if not entry.get("isLearner")]
    return []
