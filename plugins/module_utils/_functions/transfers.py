# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The host's side of moving a snapshot or another large file. `staging` is a path in a temporary directory of Ansible.

Every restore calls these functions on every host, so they import nothing that reads a database.
"""

from __future__ import annotations

import contextlib
import os
import typing as t

from .._core.backup.snapshot_refusals import damaged, file_error
from .._operations.backup import staging as staged_files
from .._operations.cluster.exceptions import Refused
from .._operations.host.digest import file_digest
from .probes import free_space
from .results import Outcome


class StagedFile(Outcome):
    staged_size: int


class CopyState(Outcome):
    # None if there is no file.
    size: int | None
    # Empty without a file, or unless it was requested.
    sha256: str
    # The bytes that are available in the directory.
    free: int


@contextlib.contextmanager
def refusing_os_errors(path: str) -> t.Iterator[None]:
    """Converts an OSError to a refusal that names the error's file, or else `path`."""
    try:
        yield
    except OSError as error:
        raise Refused(file_error(path, error)) from error


def make_room(*, staging: str, size: int) -> Outcome:
    """Deletes the files of killed runs, and requires disk space for an upload. Raises Refused."""
    with refusing_os_errors(staging):
        staged_files.make_room(staging, size)
    return {}


def stage_for_fetch(*, path: str, staging: str, is_temporary: bool = False) -> StagedFile:
    """Copies a file to where the controller can fetch it. A temporary file is linked instead. Raises Refused."""
    with refusing_os_errors(path):
        staged_files.remove_abandoned(staging)
        staged_files.copy_privately(path, staging, may_link=is_temporary)
        staged_files.give_to_owner(staging, os.path.dirname(staging))
        return {"staged_size": os.path.getsize(staging)}


def place(*, path: str, target: str, is_temporary: bool = False, check_mode: bool = False) -> Outcome:
    """Replaces `target` with a private copy of a file. A temporary file is linked instead. Raises Refused.

    The caller must verify the copy.
    """
    if os.path.realpath(path) == os.path.realpath(target):
        return {}
    if not check_mode:
        with refusing_os_errors(path):
            with contextlib.suppress(FileNotFoundError):
                os.unlink(target)
            staged_files.copy_privately(path, target, may_link=is_temporary)
            os.chown(target, os.geteuid(), os.getegid())
    return {"changed": True, "diff": {"before": "", "after": f"{target}\n"}}


def discard(*, path: str) -> Outcome:
    """Deletes a temporary file with its directory, even in check mode, which creates such files too. Raises Refused."""
    with refusing_os_errors(path):
        staged_files.discard(path)
    return {}


def verify_copy(*, path: str, sha256: str, label: str) -> Outcome:
    """Raises Refused unless the file has this checksum. The refusal calls it `label`."""
    with refusing_os_errors(path):
        if file_digest(path) != sha256:
            raise Refused(damaged(label, "it has changed since this run verified it"))
    return {}


def describe_copy(*, path: str, directory: str, checksum: bool = False) -> CopyState:
    """Describes any file at `path`, and the free space in `directory`. Raises Refused and Failed."""
    state: CopyState = {"size": None, "sha256": "", "free": free_space(directory=directory)["free"]}
    with refusing_os_errors(path), contextlib.suppress(FileNotFoundError):
        state["size"] = os.path.getsize(path)
        if checksum:
            state["sha256"] = file_digest(path)
    return state
