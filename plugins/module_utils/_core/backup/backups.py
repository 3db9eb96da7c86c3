# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Backup timeouts, and the backup information that `status` and `check` report."""

from __future__ import annotations

import typing as t

from ..output.lines import wrap
from ..refusals import terms
from ..refusals.advice import advise
from ..state.finding import Finding
from ..state.peer_urls import addresses
from ..state.sizes import size_text

_MIB = 1024 * 1024


def backup_seconds(size: int) -> int:
    """The time limit for taking, verifying and rehearsing a scheduled backup of a database with `size` bytes."""
    return 3600 + size // _MIB


def offsite_seconds(size: int, timeout: float) -> float:
    """The time limit of the off-site command. Without a `timeout`, it allows for an upload at 1 MiB/s."""
    return timeout or 600 + size // _MIB


class HostBackups(t.NamedTuple):
    """A host's backup status. `is_on` means that the timer is active, and `is_late` that a backup is overdue.

    `taken_at` (such as 2026-12-18T03:02:11Z) and `size` (bytes) describe the newest backup, if there is one, as do
    `path`, `cluster_id` and `raft_index`. With `is_unreadable`, `error` is about the status file.
    """

    host: str
    is_on: bool = True
    error: str = ""
    is_late: bool = False
    taken_at: str = ""
    size: int = 0
    rehearsed_at: str = ""
    rehearsed_path: str = ""
    rehearsal_error: str = ""
    offsite_error: str = ""
    damaged_members: tuple[str, ...] = ()
    path: str = ""
    cluster_id: str | None = None
    raft_index: int | None = None
    is_unreadable: bool = False


class WalSpan(t.NamedTuple):
    """A member's WAL has every entry after `start`, up to `end`."""

    member: str
    cluster_id: str | None
    start: int
    end: int


def backup_findings(found: t.Iterable[HostBackups]) -> t.Iterator[Finding]:
    """An error includes its next step."""
    for one in found:
        yield from _last_run(one)
        if one.rehearsal_error:
            message = f"The last restore rehearsal of a backup on {one.host} failed: {one.rehearsal_error}"
            yield Finding("rehearsal_failed", message)
        if one.offsite_error:
            yield Finding("offsite_failed", f"The last off-site copy from {one.host} failed: {one.offsite_error}")
        for member in one.damaged_members:
            message = f"The last backup on {one.host} found the database of {member} damaged."
            yield Finding("data_damaged", message, advise("Run {}.", terms.rebuild(member)), member)


def _last_run(one: HostBackups) -> t.Iterator[Finding]:
    if one.is_unreadable:
        yield Finding("job_failed", f"The result of the last backup on {one.host} is unknown: {one.error}")
    elif one.error:
        yield Finding("job_failed", f"The last backup on {one.host} failed: {one.error}")
    elif not one.is_on:
        message = f"The backup timer on {one.host} is not active."
        yield Finding("job_inactive", message, "Run the playbook that scheduled it again.", one.host)
    elif one.is_late:
        newest = f"from {_format_time(one.taken_at)}" if one.taken_at else "missing"
        message = f"A backup on {one.host} is overdue; the newest is {newest}."
        yield Finding("job_overdue", message, "Check the backup service's log.", one.host)


def newest_of(found: t.Iterable[HostBackups]) -> HostBackups | None:
    return max((one for one in found if one.taken_at), key=lambda one: one.taken_at, default=None)


def continuing(backup: HostBackups, wals: t.Iterable[WalSpan]) -> list[str]:
    """The members whose WAL reaches back to the backup."""
    index = -1 if backup.raft_index is None else backup.raft_index
    return [one.member for one in wals if one.cluster_id == backup.cluster_id and one.start <= index <= one.end]


def _replay_lines(backup: HostBackups, wals: t.Sequence[WalSpan]) -> list[str]:
    members = continuing(backup, wals)
    if members:
        return wrap(f"The WAL reaches back to it on {', '.join(members)}, so a restore can replay later writes.")
    if not wals or backup.raft_index is None:
        return []
    return ["No WAL that was read reaches back to it, so a restore would lose later writes."]


def newest_backup(found: t.Iterable[HostBackups]) -> str:
    """Describes the newest backup across all hosts; empty if there is none."""
    newest = newest_of(found)
    if newest is None:
        return ""
    return f"The newest backup is from {_format_time(newest.taken_at)} on {newest.host}, {size_text(newest.size)}."


def backup_summary(found: t.Sequence[HostBackups], wals: t.Sequence[WalSpan] = ()) -> list[str]:
    """Lines about the newest backup and the latest successful rehearsal."""
    lines, newest = [newest_backup(found)], newest_of(found)
    if newest and newest.path:
        lines += [f"  {newest.path}", *_replay_lines(newest, wals)]
    last = max(found, key=lambda one: one.rehearsed_at, default=None)
    if last and last.rehearsed_at:
        lines.append(f"The last successful restore rehearsal was at {_format_time(last.rehearsed_at)}:")
        lines.append(f"  {last.rehearsed_path} on {last.host}")
    return list(filter(None, lines))


def _format_time(taken_at: str) -> str:
    """Formats a timestamp to the minute."""
    return f"{taken_at[:16].replace('T', ' ')} UTC"


def backups_on(found: t.Mapping[str, t.Any]) -> t.Iterator[HostBackups]:
    """Extracts the backup status from an etcd_host_info result; empty without scheduled backups."""
    reported = found.get("backups")
    if reported and _is_of_other_cluster(reported["newest"] or {}, found["host"]):
        reported = {**reported, "newest": None, "rehearsed": None}
    if reported:
        # The timer stops with its member, and a stopped member is reported separately.
        is_on = reported["active"] or not found["host"]["running"]
        yield from_status(found["host"]["name"], reported)._replace(is_on=is_on, is_late=reported["late"])


def _is_of_other_cluster(snapshot: t.Mapping[str, t.Any], host: t.Mapping[str, t.Any]) -> bool:
    """Two clusters may share a directory. A restore keeps a member's address, and a move keeps its ID."""
    members = snapshot.get("members") or ()
    return bool(members) and not any(
        one["id"] == host["data_dir"]["member_id"] or addresses(one["peer_urls"]) & addresses(host["peer_urls"])
        for one in members
    )


def from_status(host: str, status: t.Mapping[str, t.Any]) -> HostBackups:
    """Converts the fields of a backup status file."""
    newest, rehearsed = status["newest"] or {}, status.get("rehearsed") or {}
    return HostBackups(
        host,
        error=status["error"] or "",
        taken_at=newest.get("taken_at", ""),
        size=newest.get("size", 0),
        rehearsed_at=rehearsed.get("at", ""),
        rehearsed_path=rehearsed.get("path", ""),
        rehearsal_error=status.get("rehearsal_error") or "",
        offsite_error=status.get("offsite_error") or "",
        damaged_members=tuple(status.get("damaged_members") or ()),
        path=newest.get("path", ""),
        cluster_id=newest.get("cluster_id"),
        raft_index=newest.get("raft_index"),
        is_unreadable=bool(status.get("unreadable")),
    )
