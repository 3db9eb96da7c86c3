# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Note that this module util is **PRIVATE** to the collection. It can have breaking changes at any time.
# Do not use this from other collections or standalone plugins/modules!
"""Backups that hosts take by themselves: what is wrong with them, and which is the newest, in sentences."""

from __future__ import annotations

import typing as t

from .refusal import FORMAT_TOO_NEW, RECORD_UNREADABLE
from .sizes import size_text


class HostBackups(t.NamedTuple):
    """The backups of a host: whether their timer runs, why the last run failed, and whether one is missing that was
    due. Of the newest one the time, such as 2026-12-18T03:02:11Z, and the size in bytes; without one both are empty.
    """

    host: str
    is_on: bool = True
    error: str = ""
    is_late: bool = False
    taken_at: str = ""
    size: int = 0


def backup_problems(found: t.Iterable[HostBackups]) -> tuple[str, ...]:
    """What somebody has to act on, one sentence for each host at most."""
    return tuple(filter(None, map(_problem, found)))


def _problem(one: HostBackups) -> str:
    if one.error.startswith((FORMAT_TOO_NEW, RECORD_UNREADABLE)):
        return f"The result of the last backup on {one.host} is unknown: {one.error}"
    if one.error:
        return f"The last backup on {one.host} failed: {one.error}"
    if not one.is_on:
        return f"The timer of the backups on {one.host} does not run. Run quorum.etcd.deploy."
    if one.is_late:
        newest = f"of {_time(one.taken_at)}" if one.taken_at else "missing"
        return f"The newest backup on {one.host} is {newest}, and one was due since. Look at the log of its service."
    return ""


def newest_backup(found: t.Iterable[HostBackups]) -> str:
    """A sentence about the newest one of all hosts; empty if there is none."""
    newest = max((one for one in found if one.taken_at), key=lambda one: one.taken_at, default=None)
    if newest is None:
        return ""
    return f"The newest backup is of {_time(newest.taken_at)} on {newest.host}, {size_text(newest.size)}."


def _time(taken_at: str) -> str:
    """For people, who do not look for seconds."""
    return f"{taken_at[:16].replace('T', ' ')} UTC"


def backups_on(found: t.Mapping[str, t.Any]) -> t.Iterator[HostBackups]:
    """Those of a host, from a result of etcd_host_info; none where it takes none by itself."""
    told = found.get("backups")
    if told:
        newest = told["newest"] or {"taken_at": "", "size": 0}
        # A stopped member has stopped its timer, and is reported itself.
        is_on = told["active"] or not found["host"]["running"]
        yield HostBackups(
            found["host"]["name"], is_on, told["error"] or "", told["late"], newest["taken_at"], newest["size"]
        )
