# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Stops units and deletes files, and reports what remains beside them."""

from __future__ import annotations

import os
import typing as t

from ..service.unit_control import systemctl
from .atomic import flush, flush_tree, remove_tree
from .programs import Runner
from .service import UNIT_DIRECTORY, find_service

Names = t.Sequence[str]


def clean_up(
    run: Runner, *, units: Names, paths: Names, if_empty: Names, kept: Names, check: bool
) -> tuple[list[str], list[str]]:
    """Stops `units`, deletes `paths` in order, and then the directories in `if_empty` that contain nothing else.

    Returns the deleted paths, and the paths that remain of `kept` and in those directories. With `check`, it changes
    nothing. Raises EtcdError, OSError.
    """
    deleted = list(dict.fromkeys(filter(os.path.lexists, paths)))
    remaining = list(filter(os.path.lexists, kept))
    emptied: list[str] = []
    for directory in filter(os.path.isdir, if_empty):
        other_entries = _entries_except(directory, [*deleted, *emptied])
        remaining += [path for path in other_entries if path not in if_empty]
        if not (other_entries or os.path.islink(directory.rstrip("/")) or os.path.ismount(directory)):
            emptied.append(directory)
    if not check:
        for unit in units:
            _disable_and_stop(run, unit)
        if units:
            flush_tree(UNIT_DIRECTORY)
        # This includes paths that are already gone, because a killed run may not have flushed their deletion.
        for path in paths:
            remove_tree(path)
        emptied = [directory for directory in emptied if _remove_directory(directory)]
        flush(*if_empty)
        if units:
            systemctl(run, "daemon-reload")
    return [*deleted, *emptied], sorted(set(remaining))


def _entries_except(directory: str, excluded_paths: Names) -> list[str]:
    """Returns the sorted paths of a directory's entries, other than `excluded_paths`."""
    entries = {os.path.normpath(f"{directory}/{name}") for name in os.listdir(directory)}
    return sorted(entries - set(map(os.path.normpath, excluded_paths)))


def _disable_and_stop(run: Runner, unit: str) -> None:
    """Disables and stops a unit, even if systemd has rejected its file or an earlier run has deleted the file."""
    run(["systemctl", "disable", "--quiet", unit])
    if find_service(run, unit).state not in ("inactive", "failed"):
        systemctl(run, "stop", unit)
    run(["systemctl", "reset-failed", unit])


def _remove_directory(path: str) -> bool:
    """Removes an empty directory, and returns whether that succeeded."""
    try:
        os.rmdir(path)
    except OSError:
        # The directory may be a bind mount, or may have received a new file.
        return False
    return True
