# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Removes units and files that the role has installed."""

from __future__ import annotations

import os
import typing as t

from .._client.errors import EtcdError
from .._core.refusals.file_errors import file_step
from .._operations.host import cleanup
from .._operations.host.programs import run_in_task
from .results import Failed, Outcome


class CleanupResult(Outcome):
    deleted: list[str]
    # What exists of `kept`, and what remains in the directories of `if_empty`.
    remaining: list[str]


def clean_up(
    *,
    units: t.Sequence[str] = (),
    paths: t.Sequence[str] = (),
    if_empty: t.Sequence[str] = (),
    kept: t.Sequence[str] = (),
    check_mode: bool = False,
) -> CleanupResult:
    """Stops and disables `units`, deletes `paths` in order, and then the empty directories in `if_empty`."""
    # The CA directory may start with ~.
    paths = [os.path.expanduser(path) for path in paths]
    try:
        deleted, remaining = cleanup.clean_up(
            run_in_task, units=units, paths=paths, if_empty=if_empty, kept=kept, check=check_mode
        )
    except EtcdError as error:
        raise Failed(f"{error.message}. {error.next_step}") from error
    except OSError as error:
        raise Failed(f"Cannot delete {error.filename}: {error.strerror}. {file_step(error)}") from error
    diff = {"before": "".join(f"{path}\n" for path in deleted), "after": ""}
    return {"changed": bool(deleted), "deleted": deleted, "remaining": remaining, "diff": diff}
