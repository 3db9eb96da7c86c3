# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Renders a recovery assessment as text, within 80 columns if names allow."""

from __future__ import annotations

import textwrap
import typing as t

from ..backup.survivors import (
    Assessment,
    Loss,
    SurvivingData,
    assess_survivors,
    describe_database_loss,
    describe_removal,
    lost_members,
)
from ..refusals import terms
from ..refusals.advice import Advice, advise, wording
from ..refusals.refusal import Refusal
from ..state.data_directory import Replay
from ..state.quorum import Quorum
from .lines import table

_COLUMNS = 80
_HEAD = ("HOST", "ETCD", "ROLE", "TERM", "LAST ENTRY", "COMMITTED", "REVISION")
_UNKNOWN = "-"
_ADD_MEMBERS = Advice(
    advise(": list only its hosts and new or wiped ones in the group, and run {}", terms.playbook("deploy")),
    foreign=", with the tool that manages the cluster",
)


def recovery_text(hosts: t.Sequence[SurvivingData], unreachable: t.Sequence[str], survivor: str = "") -> str:
    """Returns a report of the surviving data on each host, the most up-to-date host, and the writes that may be lost.

    `survivor` is the host that the user chose to recover from, if any.
    """
    lines = _host_table(hosts, unreachable)
    paragraphs = list(_describe_damage(hosts))
    assessment = assess_survivors(hosts, survivor)
    if not isinstance(assessment, Refusal):
        paragraphs += _describe_outcome(assessment, hosts, survivor)
        paragraphs += _describe_known_losses(assessment.best, hosts)
    return "\n".join(lines) + "\n" + _paragraphs_text(paragraphs)


def follow_up_text(hosts: t.Sequence[SurvivingData], unreachable: t.Sequence[str], survivor: str, context: str) -> str:
    """Returns the paragraphs with which the plan of a recovery ends."""
    return _paragraphs_text(follow_up_steps(len(hosts), describe_lost_members(hosts, survivor), unreachable, context))


def describe_lost_members(hosts: t.Sequence[SurvivingData], survivor: str) -> list[str] | None:
    """Returns the name and peer URLs of each lost member, or None if they are unknown."""
    members = lost_members(hosts, survivor)
    if members is None:
        return None
    # A new host may have taken over the name.
    return [f"{member.name or 'an unstarted one'} ({', '.join(member.peer_urls)})" for member in members]


def follow_up_steps(
    size: int, lost: t.Sequence[str] | None, unreachable: t.Sequence[str], context: str
) -> t.Iterator[str]:
    """Yields what a recovery on `size` hosts leaves to the user. `lost` is None if the lost members are unknown."""
    if lost or unreachable or lost is None:
        step = "Keep the lost hosts switched off or disconnected until they are wiped: they can revive the old cluster."
        if lost:
            step += f" Lost members: {', '.join(lost)}."
        if unreachable:
            step += f" Unreachable hosts: {', '.join(unreachable)}."
        yield step
    if not Quorum(size, size).fault_tolerance:
        members = "one member" if size == 1 else f"{size} members"
        how = wording(_ADD_MEMBERS, context)
        yield f"With {members}, the new cluster tolerates no failure. Add members until it has three{how}."


def _paragraphs_text(paragraphs: t.Iterable[str]) -> str:
    """Returns the wrapped paragraphs, each after an empty line."""
    wrapped = (textwrap.fill(text, _COLUMNS, break_long_words=False, break_on_hyphens=False) for text in paragraphs)
    return "".join(f"\n{text}\n" for text in wrapped)


def _host_table(hosts: t.Sequence[SurvivingData], unreachable: t.Sequence[str]) -> list[str]:
    """Returns the lines of a table with the state and the raft position of each host."""
    rows = [_HEAD, *map(_host_row, hosts)]
    unknown_cells = [_UNKNOWN for _heading in _HEAD[2:]]
    rows += [(name, "unreachable", *unknown_cells) for name in unreachable]
    return table(rows, indent="")


def _describe_damage(hosts: t.Sequence[SurvivingData]) -> t.Iterator[str]:
    """Yields a paragraph for each removed member, damage to the data, incomplete WAL write, and WAL to replay."""
    for host in hosts:
        if host.directory.is_removed:
            yield describe_removal(host.name)
    for host in hosts:
        if not host.is_vacant:
            for damage in host.directory.damaged:
                yield f"{host.name}: {damage}"
    for host in hosts:
        if host.has_data and host.directory.torn:
            yield f"{host.name}: the last write to its WAL is incomplete and is ignored: {host.directory.torn}"
    for host in hosts:
        if host.has_data and host.directory.replay:
            yield _describe_replay(host.name, host.directory.replay)


def _describe_replay(name: str, replay: Replay) -> str:
    """Returns a paragraph on how the data of the host `name` is recovered by replaying its WAL."""
    target = f"a copy of {replay.database}" if replay.database else "an empty database"
    return (
        f"{name}: its whole log can be recovered. etcd replays {replay.last_index - replay.start_index} "
        f"entries into {target}."
    )


def _host_row(host: SurvivingData) -> tuple[str, ...]:
    """Returns the table cells for a host, in the order of `_HEAD`."""
    directory = host.directory
    state = "running" if host.is_running else "stopped"
    numbers = (directory.last_term, directory.last_index, directory.known_commit, directory.revision)
    number_cells = [_UNKNOWN if number is None else str(number) for number in numbers]
    return (host.name, state, _role_text(host), *number_cells)


def _role_text(host: SurvivingData) -> str:
    """Returns the role of the host's member according to its own log, for a table cell."""
    if host.is_vacant:
        return "no data"
    if host.directory.is_removed:
        return "removed"
    for member in host.directory.members_at_last_index or ():
        if member.member_id == host.directory.member_id:
            return "learner" if member.is_learner else "voter"
    return _UNKNOWN


def _describe_outcome(assessment: Assessment, hosts: t.Sequence[SurvivingData], survivor: str) -> list[str]:
    """Returns paragraphs on what is lost in a recovery from the host `survivor`, or else from the best host."""
    best = assessment.best
    chosen = next((host for host in assessment.candidates if host.name == survivor), best)
    v2_keys: set[str] = set()
    for host in assessment.candidates:
        v2_keys.update(host.directory.v2_keys or ())
    v2_notes = []
    best_case = "no acknowledged write is lost"
    if v2_keys:
        v2_notes.append(f"The new cluster has none of the v2 keys, such as {', '.join(sorted(v2_keys))}.")
        best_case = "only the writes to v2 keys are lost"

    for candidate in (chosen, best):
        if candidate.has_database_only:
            directory = next(host.directory for host in hosts if host.name == candidate.name)
            return [
                f"The WAL of {candidate.name} cannot be replayed to its end. {describe_database_loss(directory)}",
                *v2_notes,
            ]
    if chosen.position < best.position:
        loss = f"The writes that are not in the log of {chosen.name} are lost."
    else:
        loss = _describe_possible_loss(assessment.loss, best.name, best_case)
    return [_describe_newest_log(assessment), loss, *v2_notes]


def _describe_known_losses(best: SurvivingData, hosts: t.Sequence[SurvivingData]) -> t.Iterator[str]:
    """Yields a paragraph for each host whose damaged data shows committed entries that the best host lacks."""
    for host in hosts:
        missing = (host.directory.known_commit or 0) - best.position[1]
        if missing > 0 and host.name != best.name and host.directory.cluster_id == best.directory.cluster_id:
            yield f"The unusable data of {host.name} has {missing} more committed entries. Their writes are lost."


def _describe_newest_log(assessment: Assessment) -> str:
    term, index = assessment.best.position
    tied = [host.name for host in assessment.candidates if host.has_data and host.position == assessment.best.position]
    subject = f"{tied[0]} has" if len(tied) == 1 else f"{', '.join(tied)} have"
    return f"{subject} the most recent log: entry {index} of term {term}."


def _describe_possible_loss(loss: Loss, survivor: str, best_case: str) -> str:
    """Returns a paragraph on whether acknowledged writes may exist only in logs that cannot be read.

    `best_case` is the clause that concludes the paragraph if enough logs are readable.
    """
    quorum = loss.quorum
    rule = f"A write was acknowledged once {quorum.size} of {quorum.voters} voters had it in their logs."
    if not loss.unread:
        return f"{rule} All of these logs are readable, so {best_case}."
    unread = ", ".join(voter.label for voter in loss.unread)
    if loss.is_possible:
        return (
            f"{rule} The logs of {unread} cannot be read. Writes stored only there are lost: usually just the latest "
            f"ones, but more if {survivor} was disconnected, stopped or removed earlier."
        )
    return f"{rule} Only {len(loss.unread)} of these logs cannot be read ({unread}), so {best_case}."
