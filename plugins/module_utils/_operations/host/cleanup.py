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
    """Deletes `paths` in order, and then the directories in `if_empty` that contain nothing else.

    Returns what it has deleted, and what remains of `kept` and in those directories. Raises EtcdError, OSError.
    """
    deleted, remaining = list(dict.fromkeys(filter(os.path.lexists, paths))), list(filter(os.path.lexists, kept))
    emptied: list[str] = []
    for directory in filter(os.path.isdir, if_empty):
        gone = set(map(os.path.normpath, (*deleted, *emptied)))
        others = sorted({os.path.normpath(f"{directory}/{name}") for name in os.listdir(directory)} - gone)
        remaining += [path for path in others if path not in if_empty]
        if not (others or os.path.islink(directory.rstrip("/")) or os.path.ismount(directory)):
            emptied.append(directory)
    if not check:
        for unit in units:
            _stop(run, unit)
        if units:
            flush_tree(UNIT_DIRECTORY)
        # Also those that are gone, which a killed run may not have flushed.
        for path in paths:
            remove_tree(path)
        emptied = list(filter(_remove_directory, emptied))
        flush(*if_empty)
        if units:
            systemctl(run, "daemon-reload")
    return [*deleted, *emptied], sorted(set(remaining))


def _stop(run: Runner, unit: str) -> None:
    """Also a unit whose file systemd has rejected, or that an earlier run has deleted."""
    run(["systemctl", "disable", "--quiet", unit])
    if find_service(run, unit).state not in ("inactive", "failed"):
        systemctl(run, "stop", unit)
    run(["systemctl", "reset-failed", unit])


def _remove_directory(path: str) -> bool:
    """It may be a bind mount, or have got a new file."""
    try:
        os.rmdir(path)
    except OSError:
        return False
    return True
