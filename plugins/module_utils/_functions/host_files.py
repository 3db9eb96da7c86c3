# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Manages a member's account, directories and files."""

from __future__ import annotations

import base64
import typing as t

from .._operations.host.accounts import ensure_account
from .._operations.host.host_files import Access, Difference, Directory, File, HostFileProblem, Rename, ensure_files
from .._operations.host.programs import run_in_task
from .results import Failed, Result

if t.TYPE_CHECKING:
    from .._core.records.desired import AccountData, DirectoryData, FileData, PathData, RenameData


class Requested(t.TypedDict, total=False):
    """The arguments of `ensure`, for a function that passes them on."""

    directories: t.Sequence[DirectoryData]
    files: t.Sequence[FileData]
    renames: t.Sequence[RenameData]
    secrets: t.Mapping[str, str]
    account: AccountData


class PathChanges(t.TypedDict):
    changed: bool
    changed_paths: list[str]
    diff: list[Result]


class Paths(t.NamedTuple):
    """The requested paths as the types of `ensure_files`."""

    directories: list[Directory]
    files: list[File]
    renames: list[Rename]


def ensure(
    *,
    directories: t.Sequence[DirectoryData] = (),
    files: t.Sequence[FileData] = (),
    renames: t.Sequence[RenameData] = (),
    secrets: t.Mapping[str, str] | None = None,
    account: AccountData | None = None,
    check_mode: bool = False,
) -> PathChanges:
    """Creates or updates the account, then the directories, the renamed files and the written files, each in order.

    List a key right before its certificate, so that they mismatch only briefly. `secrets` has the contents that no
    diff may show, by path. In check mode, a missing user, group or directory is no error: an earlier call may add it.
    """
    paths = parse_paths(directories, files, renames, secrets)
    try:
        # Unusable paths fail before the account is created.
        ensure_paths(paths, check=True)
        account_changes = ensure_account(run_in_task, **account, check=check_mode) if account else []
        changes = ensure_paths(paths, check_mode)
    except HostFileProblem as problem:
        raise Failed(f"{problem}.") from problem
    return {
        "changed": changes["changed"] or bool(account_changes),
        "changed_paths": changes["changed_paths"],
        "diff": [*map(diff_of, account_changes), *changes["diff"]],
    }


def ensure_paths(paths: Paths, check: bool) -> PathChanges:
    """Creates or updates the paths, and returns the changes. `check` only reports them. Raises HostFileProblem."""
    differences = ensure_files(paths.directories, paths.files, check, paths.renames)
    changed_paths = list(dict.fromkeys(difference.path for difference in differences))
    return {"changed": bool(changed_paths), "changed_paths": changed_paths, "diff": list(map(diff_of, differences))}


def parse_paths(
    directories: t.Sequence[DirectoryData],
    files: t.Sequence[FileData],
    renames: t.Sequence[RenameData] = (),
    secrets: t.Mapping[str, str] | None = None,
) -> Paths:
    """Returns the requested paths with their defaults and their secret contents."""
    return Paths(
        [Directory(data["path"], _parse_access(data, "0755"), data.get("exclusive", False)) for data in directories],
        [_parse_file(data, secrets or {}) for data in files],
        [Rename(**data) for data in renames],
    )


def _parse_access(data: PathData, default_mode: str) -> Access:
    return Access(data.get("owner") or "root", data.get("group") or "root", int(data.get("mode", default_mode), 8))


def _parse_file(data: FileData, secrets: t.Mapping[str, str]) -> File:
    path = data["path"]
    access = _parse_access(data, "0644")
    if path in secrets:
        return File(path, secrets[path].encode("utf-8"), access, "secret", is_secret=True)
    if "program" in data:
        return File(path, base64.b64decode(data["program"]), access, "program")
    return File(path, data["content"].encode("utf-8"), access, "")


def diff_of(difference: Difference) -> Result:
    """Returns a difference in Ansible's diff format."""
    # File contents have their own line endings.
    ending = "" if difference.is_content else "\n"

    def with_ending(text: str | None) -> str:
        if not text:
            return ""
        return text + ending

    return {
        "before_header": difference.path,
        "after_header": difference.path,
        "before": with_ending(difference.before),
        "after": with_ending(difference.after),
    }
