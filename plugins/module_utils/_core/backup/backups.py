# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Backup timeouts, and the backup information that `status` and `check` report."""

from __future__ import annotations

import typing as t

from ..output.lines import wrap
from ..records.snapshots import ListedBackup
from ..refusals import terms
from ..refusals.advice import Text, advise
from ..state.job_problems import OFFSITE_FAILED, JobProblem
from ..state.peer_urls import addresses
from ..state.sizes import size_text

_MIB = 1024 * 1024
_MIN_BACKUP_SECONDS = 3600
_MIN_OFFSITE_SECONDS = 600
_REPEAT_ON_CONTROLLER = advise("Run {}, which says what to repair if it fails again.", terms.playbook("backup"))


def backup_seconds(size: int) -> int:
    """Returns the time limit to take, verify and rehearse a scheduled backup of a database with `size` bytes."""
    return _MIN_BACKUP_SECONDS + size // _MIB


def offsite_seconds(size: int, timeout: float) -> float:
    """Returns the time limit of the off-site command: `timeout` if set, or enough to upload `size` bytes at 1 MiB/s."""
    return timeout or _MIN_OFFSITE_SECONDS + size // _MIB


class HostBackups(t.NamedTuple):
    """A host's backup status. `is_on` means that the timer is active, and `is_late` that a backup is overdue.

    `taken_at` (such as 2026-12-18T03:02:11Z) and `size` (bytes) describe the newest backup, if there is one, as do
    `path`, `cluster_id` and `raft_index`. With `is_unreadable`, `error` is about the status file. The
    controller has no `unit`.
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
    unit: str = ""


class WalSpan(t.NamedTuple):
    """The range of Raft entries in a member's WAL: every entry after `start`, up to `end`."""

    member: str
    cluster_id: str | None
    start: int
    end: int


def backup_problems(backups: HostBackups) -> t.Iterator[JobProblem]:
    """Yields the problems of a host's scheduled backups, restore rehearsals and off-site copies."""

    def problem(code: str, summary: str, evidence: str = "", next_step: Text = "") -> JobProblem:
        if backups.unit:
            return JobProblem(code, summary, backups.host, backups.host, backups.unit, evidence, next_step)
        return JobProblem(code, summary, backups.host, "", "", evidence, next_step or _REPEAT_ON_CONTROLLER)

    if backups.is_unreadable:
        yield problem("job_failed", "The result of the last backup is unknown", backups.error)
    elif backups.error:
        yield problem("job_failed", "The last backup failed", backups.error)
    elif not backups.is_on:
        step = "Run the playbook that scheduled it again."
        yield problem("job_inactive", "The backup timer is not active", next_step=step)
    elif backups.is_late:
        newest = f"from {_format_time(backups.taken_at)}" if backups.taken_at else "missing"
        yield problem("job_overdue", "A backup is overdue", f"The newest is {newest}. Check the backup service's log.")
    if backups.rehearsal_error:
        yield problem("rehearsal_failed", "The last restore rehearsal failed", backups.rehearsal_error)
    if backups.offsite_error:
        yield problem(*OFFSITE_FAILED, backups.offsite_error)
    for member in backups.damaged_members:
        summary = f"The database of {member} was found damaged by the last backup"
        yield JobProblem(
            "data_damaged", summary, backups.host, member, "", "", advise("Run {}.", terms.rebuild(member))
        )


def host_with_newest_backup(hosts: t.Iterable[HostBackups]) -> HostBackups | None:
    """Returns the status of the host with the newest backup, or None if no host has a backup."""
    with_backup = (host for host in hosts if host.taken_at)
    return max(with_backup, key=lambda host: host.taken_at, default=None)


def members_with_wal_since(backup: HostBackups, wals: t.Iterable[WalSpan]) -> list[str]:
    """Returns the names of the members whose WAL reaches back to the backup."""
    index = -1 if backup.raft_index is None else backup.raft_index
    return [wal.member for wal in wals if wal.cluster_id == backup.cluster_id and wal.start <= index <= wal.end]


def _replay_lines(backup: HostBackups, wals: t.Sequence[WalSpan]) -> list[str]:
    """Returns lines that say whether a restore could replay the writes since the backup; none if that is unknown."""
    members = members_with_wal_since(backup, wals)
    if members:
        return wrap(f"The WAL reaches back to it on {', '.join(members)}, so a restore can replay later writes.")
    if not wals or backup.raft_index is None:
        return []
    if all(wal.cluster_id == backup.cluster_id and wal.end < backup.raft_index for wal in wals):
        return ["It is newer than every WAL that was read."]
    return ["No WAL that was read reaches back to it, so a restore can replay only its increments, if any."]


def describe_newest_backup(hosts: t.Iterable[HostBackups]) -> str:
    """Describes the newest backup across all hosts; empty if there is none."""
    newest = host_with_newest_backup(hosts)
    if newest is None:
        return ""
    return f"The newest backup is from {_format_time(newest.taken_at)} on {newest.host}, {size_text(newest.size)}."


def backup_summary(hosts: t.Sequence[HostBackups], wals: t.Sequence[WalSpan] = ()) -> list[str]:
    """Returns report lines about the newest backup and the latest successful restore rehearsal."""
    lines = [describe_newest_backup(hosts)]
    newest = host_with_newest_backup(hosts)
    if newest and newest.path:
        lines += [f"  {newest.path}", *_replay_lines(newest, wals)]
    last_rehearsed = max(hosts, key=lambda host: host.rehearsed_at, default=None)
    if last_rehearsed and last_rehearsed.rehearsed_at:
        lines.append(f"The last successful restore rehearsal was at {_format_time(last_rehearsed.rehearsed_at)}:")
        lines.append(f"  {last_rehearsed.rehearsed_path} on {last_rehearsed.host}")
    return [line for line in lines if line]


def _format_time(taken_at: str) -> str:
    """Formats a timestamp to the minute."""
    return f"{taken_at[:16].replace('T', ' ')} UTC"


def backups_on(host_info: t.Mapping[str, t.Any]) -> t.Iterator[HostBackups]:
    """Yields the backup status from a host_info result, or nothing if the host has no scheduled backups."""
    status = host_info.get("backups")
    if not status:
        return
    host = host_info["host"]
    # Two clusters may share a backup directory.
    if _is_of_other_cluster(status["newest"] or {}, host):
        status = {**status, "newest": None, "rehearsed": None}
    # The timer stops with its member, and a stopped member is reported separately.
    is_on = status["active"] or not host["running"]
    yield backups_from_status(host["name"], status)._replace(is_on=is_on, is_late=status["late"])


def newest_of_cluster(
    listed: t.Iterable[ListedBackup], hosts: t.Sequence[t.Mapping[str, t.Any]]
) -> ListedBackup | None:
    """Returns the first of the backups that was taken from the cluster on these hosts. New hosts can use any backup."""
    members = [host for host in hosts if host.get("data_dir", {}).get("member_id")]
    for backup in listed:
        if not backup["replay"] and not (members and all(_is_of_other_cluster(backup, host) for host in members)):
            return backup
    return None


def _is_of_other_cluster(snapshot: t.Mapping[str, t.Any], host: t.Mapping[str, t.Any]) -> bool:
    """Returns whether a snapshot belongs to another cluster, because its member list lacks the host's member."""
    members = snapshot.get("members")
    if not members:
        return False
    # A move keeps a member's ID, and a restore keeps its address.
    return not any(
        member["id"] == host["data_dir"]["member_id"] or addresses(member["peer_urls"]) & addresses(host["peer_urls"])
        for member in members
    )


def backups_from_status(host: str, status: t.Mapping[str, t.Any]) -> HostBackups:
    """Returns a host's backup status, from the fields of the backup job's status file."""
    newest = status["newest"] or {}
    rehearsed = status.get("rehearsed") or {}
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
        unit=status.get("unit", ""),
    )
