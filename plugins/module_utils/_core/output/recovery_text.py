# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Renders a recovery assessment as text, within 80 columns if names allow."""

from __future__ import annotations

import textwrap
import typing as t

from ..backup.recovery import Assessment, Loss, SurvivingData, assess, database_loss
from ..refusals.refusal import Refusal
from ..state.data_directory import Replay

_COLUMNS = 80
_GAP = "  "
_HEAD = ("HOST", "ETCD", "ROLE", "TERM", "LAST ENTRY", "COMMITTED", "REVISION")
_UNKNOWN = "-"


def recovery_text(hosts: t.Sequence[SurvivingData], unreachable: t.Sequence[str], survivor: str = "") -> str:
    """The surviving data on each host, the most up-to-date host, and the writes that may be lost."""
    rows = [_HEAD, *map(_row, hosts), *((name, "unreachable", *[_UNKNOWN] * 5) for name in unreachable)]
    widths = [max(map(len, column)) for column in zip(*rows)]
    lines = [_GAP.join(cell.ljust(width) for cell, width in zip(row, widths)).rstrip() for row in rows]
    damage = [f"{host.name}: {why}" for host in hosts if not host.is_vacant for why in host.directory.damaged]
    damage += [
        f"{host.name}: the last write to its WAL is incomplete and is ignored: {host.directory.torn}"
        for host in hosts
        if host.has_data and host.directory.torn
    ]
    damage += [_replay(host.name, host.directory.replay) for host in hosts if host.has_data and host.directory.replay]
    found = assess(hosts, survivor)
    outcome = [] if isinstance(found, Refusal) else [*_outcome(found, hosts, survivor), *_known_loss(found.best, hosts)]
    for paragraph in (*damage, *outcome):
        lines += ["", *textwrap.wrap(paragraph, _COLUMNS, break_long_words=False, break_on_hyphens=False)]
    return "\n".join(lines) + "\n"


def _replay(name: str, replay: Replay) -> str:
    target = f"a copy of {replay.database}" if replay.database else "an empty database"
    return (
        f"{name}: its whole log can be recovered. etcd replays {replay.last_index - replay.start_index} "
        f"entries into {target}."
    )


def _row(host: SurvivingData) -> tuple[str, ...]:
    found = host.directory
    known = found.members_at_last_index or ()
    role = next(
        ("learner" if member.is_learner else "voter" for member in known if member.member_id == found.member_id),
        _UNKNOWN,
    )
    figures = (found.last_term, found.last_index, found.known_commit, found.revision)
    return (
        host.name,
        "running" if host.is_running else "stopped",
        "no data" if host.is_vacant else role,
        *(_UNKNOWN if figure is None else str(figure) for figure in figures),
    )


def _outcome(found: Assessment, hosts: t.Sequence[SurvivingData], survivor: str) -> list[str]:
    chosen = next((host for host in found.candidates if host.name == survivor), found.best)
    keys = sorted({key for host in found.candidates for key in host.directory.v2_keys or ()})
    v2 = [f"The new cluster has none of the v2 keys, such as {', '.join(keys)}."] if keys else []
    for host in (chosen, found.best):
        if host.has_database_only:
            loss = database_loss(next(one.directory for one in hosts if one.name == host.name))
            return [f"The WAL of {host.name} cannot be replayed to its end. {loss}", *v2]
    if chosen.position < found.best.position:
        return [_choice(found), f"The writes that are not in the log of {chosen.name} are lost.", *v2]
    outcome = "only the writes to v2 keys are lost" if keys else "no acknowledged write is lost"
    return [_choice(found), _loss(found.loss, found.best.name, outcome), *v2]


def _known_loss(best: SurvivingData, hosts: t.Sequence[SurvivingData]) -> t.Iterator[str]:
    """Damaged data may still show how far the cluster had come."""
    for host in hosts:
        missing = (host.directory.known_commit or 0) - best.position[1]
        if missing > 0 and host.name != best.name and host.directory.cluster_id == best.directory.cluster_id:
            yield f"The unusable data of {host.name} has {missing} more committed entries. Their writes are lost."


def _choice(found: Assessment) -> str:
    term, index = found.best.position
    tied = [host.name for host in found.candidates if host.has_data and host.position == found.best.position]
    subject = f"{tied[0]} has" if len(tied) == 1 else f"{', '.join(tied)} have"
    return f"{subject} the most recent log: entry {index} of term {term}."


def _loss(loss: Loss, survivor: str, outcome: str) -> str:
    quorum = loss.quorum
    rule = f"A write was acknowledged once {quorum.size} of {quorum.voters} voters had it in their logs."
    if not loss.unread:
        return f"{rule} All of these logs are readable, so {outcome}."
    unread = ", ".join(voter.label for voter in loss.unread)
    if loss.is_possible:
        return (
            f"{rule} The logs of {unread} cannot be read. Writes stored only there are lost: usually just the latest "
            f"ones, but more if {survivor} was disconnected or stopped earlier."
        )
    return f"{rule} Only {len(loss.unread)} of these logs cannot be read ({unread}), so {outcome}."
