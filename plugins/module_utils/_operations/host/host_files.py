# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Converges directories and files on a host to their desired state."""

from __future__ import annotations

import contextlib
import grp
import os
import pwd
import stat
import typing as t
from dataclasses import dataclass

from .atomic import flush, remove_tree
from .selinux import restore_contexts

# The suffix of the temporary file next to each destination.
_TEMPORARY_SUFFIX = ".new"


class HostFileProblem(Exception):
    """The desired state cannot be reached. `cause` names the path. Neither part ends with a period."""

    def __init__(self, cause: str, next_step: str) -> None:
        super().__init__(f"{cause}. {next_step}")
        self.cause = cause
        self.next_step = next_step


@dataclass(frozen=True)
class Access:
    """Owner and group, as names or numeric IDs, and permissions."""

    owner: str
    group: str
    mode: int

    def __str__(self) -> str:
        return f"{self.owner}:{self.group} {self.mode:04o}"


@dataclass(frozen=True)
class Directory:
    """If `is_exclusive`, all entries other than the listed files are removed."""

    path: str
    access: Access
    is_exclusive: bool = False


@dataclass(frozen=True)
class File:
    """If `title` is set, for example to `secret`, diffs show it instead of the content."""

    path: str
    content: bytes
    access: Access
    title: str = ""


class Rename(t.NamedTuple):
    """Moves an existing file on the host to `path`, replacing any file there."""

    source: str
    path: str


@dataclass(frozen=True)
class Difference:
    """The state before and after a change, as a description or as file content. None means absent or hidden."""

    path: str
    before: str | None
    after: str | None
    is_content: bool = False


def ensure_files(
    directories: t.Sequence[Directory], files: t.Sequence[File], check: bool = False, renames: t.Sequence[Rename] = ()
) -> tuple[Difference, ...]:
    """Applies the desired state and returns the differences. With `check`, changes nothing.

    All paths are inspected before the first change. All files are written under temporary names and then renamed in
    order, so that readers never see a partial file, and an adjacent key and certificate mismatch only briefly.
    `renames` are applied just before those renames.

    Raises HostFileProblem.
    """
    try:
        due = [rename for rename in renames if _is_pending(rename)]
        differences = (*map(_rename_diff, due), *_differences(directories, files))
        if not check:
            _require_owners([*directories, *files])
            _ensure_directories(directories, files)
            _replace(files, due)
            # Also those that were in place, which a killed run may not have flushed.
            paths = [directory.path for directory in directories] + [file.path for file in files]
            flush(*paths, *(path for rename in renames for path in rename))
            restore_contexts(difference.path for difference in differences)
        return differences
    except OSError as error:
        raise HostFileProblem(
            f"{error.filename or 'a file'}: {error.strerror or error}", "Fix the error, then retry"
        ) from error


def _is_pending(rename: Rename) -> bool:
    """An earlier run may have renamed it."""
    if os.path.lexists(rename.source):
        return True
    if not os.path.lexists(rename.path):
        raise HostFileProblem(f"neither {rename.source} nor {rename.path} exists", "Copy the file to the host first")
    return False


def _rename_diff(rename: Rename) -> Difference:
    return Difference(rename.path, "another file" if os.path.lexists(rename.path) else "absent", rename.source)


def _differences(directories: t.Sequence[Directory], files: t.Sequence[File]) -> t.Iterator[Difference]:
    for directory in directories:
        yield from _directory_diff(directory, files)
    for file in files:
        before = _content(file.path)
        if before == file.content:
            yield from _access_diff(file)
        else:
            yield _content_diff(file, before)


def _directory_diff(wanted: Directory, files: t.Sequence[File]) -> t.Iterator[Difference]:
    if not os.path.isdir(wanted.path):
        _require_creatable(wanted.path)
        yield Difference(wanted.path, "absent", f"directory, {wanted.access}")
        return
    others = _extra_entries(wanted, files)
    if others:
        yield Difference(
            wanted.path, "directory that also contains {}".format(", ".join(others)), "directory without them"
        )
    yield from _access_diff(wanted)


def _require_creatable(path: str) -> None:
    """Raises HostFileProblem if the path or one of its ancestors exists and is not a directory."""
    if os.path.lexists(path):
        raise HostFileProblem(f"{path} exists and is not a directory", "Move it away, then retry")
    parent = os.path.dirname(path)
    if parent != path and not os.path.isdir(parent):
        _require_creatable(parent)


def _extra_entries(directory: Directory, files: t.Sequence[File]) -> list[str]:
    if not directory.is_exclusive:
        return []
    return sorted(
        {*os.listdir(directory.path)}
        - {os.path.basename(file.path) for file in files if os.path.dirname(file.path) == directory.path}
    )


def _access_diff(wanted: Directory | File) -> t.Iterator[Difference]:
    found = os.stat(wanted.path)
    mode, access = stat.S_IMODE(found.st_mode), wanted.access
    if mode != access.mode or not _is_user(found.st_uid, access.owner) or not _is_group(found.st_gid, access.group):
        yield Difference(wanted.path, access_of(wanted.path, follow=True), str(access))


def access_of(path: str, follow: bool) -> str | None:
    """The owner, group and mode, as an Access prints them. None if the path cannot be read."""
    try:
        found = os.stat(path, follow_symlinks=follow)
    except OSError:
        return None
    return str(Access(_user_name(found.st_uid), _group_name(found.st_gid), stat.S_IMODE(found.st_mode)))


def _require_owners(wanted: t.Iterable[Directory | File]) -> None:
    for access in {one.access for one in wanted}:
        _user_id(access.owner)
        _group_id(access.group)


def _ensure_directories(directories: t.Sequence[Directory], files: t.Sequence[File]) -> None:
    for directory in directories:
        if not os.path.isdir(directory.path):
            _make_parents(os.path.dirname(directory.path))
            os.mkdir(directory.path, 0o700)
        for name in _extra_entries(directory, files):
            remove_tree(os.path.join(directory.path, name))
        _set_access(directory.path, directory.access)


def _make_parents(path: str) -> None:
    """Creates world-readable directories regardless of the umask."""
    before = os.umask(0o022)
    try:
        os.makedirs(path, exist_ok=True)
    finally:
        os.umask(before)


def _replace(files: t.Sequence[File], renames: t.Sequence[Rename]) -> None:
    others = [file for file in files if _content(file.path) != file.content]
    try:
        for file in others:
            _write_temporary(file)
        flush(*(file.path + _TEMPORARY_SUFFIX for file in others), *(rename.source for rename in renames))
        for rename in renames:
            os.rename(rename.source, rename.path)
        for file in others:
            os.rename(file.path + _TEMPORARY_SUFFIX, file.path)
    finally:
        for file in files:
            _remove_temporary(file)
    for file in files:
        _set_access(file.path, file.access)


def _content_diff(wanted: File, before: bytes | None) -> Difference:
    if wanted.title:
        return Difference(
            wanted.path,
            None if before is None else f"a {wanted.title}",
            f"another {wanted.title}" if before else f"a {wanted.title}, {wanted.access}",
        )
    was, becomes = (None if one is None else one.decode("utf-8", "replace") for one in (before, wanted.content))
    return Difference(wanted.path, was, becomes, is_content=True)


def _content(path: str) -> bytes | None:
    if os.path.isdir(path):
        raise HostFileProblem(f"{path} is a directory and not a file", "Move it away, then retry")
    if os.path.islink(path):
        # Replace the link itself. Its target's content, owner and permissions must not change.
        return None
    try:
        with open(path, "rb") as file:
            return file.read()
    except FileNotFoundError:
        return None


def _write_temporary(wanted: File) -> None:
    temporary = wanted.path + _TEMPORARY_SUFFIX
    _remove_temporary(wanted)
    # Keep the file private until its owner is set.
    descriptor = os.open(temporary, os.O_WRONLY | os.O_CREAT | os.O_EXCL, 0o600)
    with os.fdopen(descriptor, "wb") as file:
        file.write(wanted.content)
        _set_access(temporary, wanted.access)


def _remove_temporary(wanted: File) -> None:
    """A failed or killed run may have left it behind."""
    with contextlib.suppress(FileNotFoundError, NotADirectoryError):
        os.unlink(wanted.path + _TEMPORARY_SUFFIX)


def _set_access(path: str, access: Access) -> None:
    os.chown(path, _user_id(access.owner), _group_id(access.group))
    os.chmod(path, access.mode)


def _user_id(name: str) -> int:
    try:
        return pwd.getpwnam(name).pw_uid
    except KeyError:
        return _number(name, "user")


def _group_id(name: str) -> int:
    try:
        return grp.getgrnam(name).gr_gid
    except KeyError:
        return _number(name, "group")


def _number(name: str, kind: str) -> int:
    if not name.isdigit():
        raise HostFileProblem(f"there is no {kind} {name} on this host", "Create it first")
    return int(name)


def _is_user(number: int, name: str) -> bool:
    return name in (_user_name(number), str(number))


def _is_group(number: int, name: str) -> bool:
    return name in (_group_name(number), str(number))


def _user_name(number: int) -> str:
    try:
        return pwd.getpwuid(number).pw_name
    except KeyError:
        return str(number)


def _group_name(number: int) -> str:
    try:
        return grp.getgrgid(number).gr_name
    except KeyError:
        return str(number)
