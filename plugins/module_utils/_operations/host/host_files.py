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

from ..._core.refusals.file_errors import file_remedy
from ..._formats.bounded import read_bytes
from . import git_ignore
from .atomic import flush, remove_tree
from .selinux import restore_contexts

# The suffix of the temporary file next to each destination.
_TEMPORARY_SUFFIX = ".new"


class HostFileProblem(Exception):
    """A failure to bring a file or an account on the host to its desired state.

    `cause` names the path. Neither `cause` nor `next_step` ends with a period.
    """

    def __init__(self, cause: str, next_step: str) -> None:
        super().__init__(f"{cause}. {next_step}")
        self.cause = cause
        self.next_step = next_step


@dataclass(frozen=True)
class Access:
    """The owner and group of a file or directory, as names or numeric IDs, and its mode."""

    owner: str
    group: str
    mode: int

    def __str__(self) -> str:
        return f"{self.owner}:{self.group} {self.mode:04o}"


@dataclass(frozen=True)
class Directory:
    """The desired state of a directory. If `is_exclusive`, all entries other than the desired files are removed."""

    path: str
    access: Access
    is_exclusive: bool = False


@dataclass(frozen=True)
class File:
    """The desired state of a file. If `title` is set, for example to `secret`, diffs show it instead of the content."""

    path: str
    content: bytes
    access: Access
    title: str = ""
    # Whether git must not stage it.
    is_secret: bool = False


class Rename(t.NamedTuple):
    """A request to move the host's file `source` to `path`, replacing any file there."""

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
    """Creates or updates directories and files, and returns what differed. With `check`, changes nothing.

    All paths are inspected before the first change. All files are written under temporary names and then renamed in
    order, so that readers never see a partial file, and an adjacent key and certificate mismatch only briefly.
    `renames` are applied just before those renames.

    Raises HostFileProblem.
    """
    try:
        pending_renames = [rename for rename in renames if _is_pending(rename)]
        differences = (*map(_rename_diff, pending_renames), *_differences(directories, files))
        if not check:
            _require_owners([*directories, *files])
            _ensure_directories(directories, files)
            protect_secrets(files)
            _replace_files(files, pending_renames)
            # This includes unchanged paths, which a killed run may have written without flushing.
            paths = [directory.path for directory in directories] + [file.path for file in files]
            for rename in renames:
                paths += [rename.source, rename.path]
            flush(*paths)
            restore_contexts(difference.path for difference in differences)
        return differences
    except OSError as error:
        raise HostFileProblem(
            f"{error.filename or 'a file'}: {error.strerror or error}", f"{file_remedy(error)}. Then run this again"
        ) from error


def protect_secrets(files: t.Sequence[File]) -> None:
    """Keeps git from staging the secret files that are about to change. Raises OSError and HostFileProblem."""
    paths = [file.path for file in files if file.is_secret and _current_content(file.path) != file.content]
    git_ignore.protect(*paths, *(path + _TEMPORARY_SUFFIX for path in paths))


def _is_pending(rename: Rename) -> bool:
    """Returns whether a file still has to be renamed. Raises HostFileProblem if neither name exists."""
    if os.path.lexists(rename.source):
        return True
    if not os.path.lexists(rename.path):
        raise HostFileProblem(f"neither {rename.source} nor {rename.path} exists", "Copy the file to the host first")
    # An earlier run may have renamed the file.
    return False


def _rename_diff(rename: Rename) -> Difference:
    """Returns the diff entry for a file that is about to be moved into place."""
    before = "another file" if os.path.lexists(rename.path) else "absent"
    return Difference(rename.path, before, rename.source)


def _differences(directories: t.Sequence[Directory], files: t.Sequence[File]) -> t.Iterator[Difference]:
    """Yields each way in which the host differs from the desired directories and files."""
    for directory in directories:
        yield from _directory_diff(directory, files)
    for file in files:
        before = _current_content(file.path)
        if before == file.content:
            yield from _access_diff(file)
        else:
            yield _content_diff(file, before)


def _directory_diff(wanted: Directory, files: t.Sequence[File]) -> t.Iterator[Difference]:
    """Yields how a directory differs from its desired state: absence, extra entries, or owner and mode."""
    if not os.path.isdir(wanted.path):
        _require_creatable(wanted.path)
        yield Difference(wanted.path, "absent", f"directory, {wanted.access}")
        return
    extra_names = _extra_entries(wanted, files)
    if extra_names:
        yield Difference(
            wanted.path, "directory that also contains {}".format(", ".join(extra_names)), "directory without them"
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
    """Returns the names to delete from a directory that may contain only `files`; empty for any other directory."""
    if not directory.is_exclusive:
        return []
    wanted_names = {os.path.basename(file.path) for file in files if os.path.dirname(file.path) == directory.path}
    return sorted(set(os.listdir(directory.path)) - wanted_names)


def _access_diff(wanted: Directory | File) -> t.Iterator[Difference]:
    """Yields a difference if an existing path lacks the desired owner, group or mode."""
    actual = os.stat(wanted.path)
    mode = stat.S_IMODE(actual.st_mode)
    access = wanted.access
    if mode != access.mode or not _is_user(actual.st_uid, access.owner) or not _is_group(actual.st_gid, access.group):
        yield Difference(wanted.path, access_of(wanted.path, follow=True), str(access))


def access_of(path: str, follow: bool) -> str | None:
    """Returns a path's owner, group and mode, such as `etcd:etcd 0600`; None if the path cannot be read."""
    try:
        path_stat = os.stat(path, follow_symlinks=follow)
    except OSError:
        return None
    return str(Access(_user_name(path_stat.st_uid), _group_name(path_stat.st_gid), stat.S_IMODE(path_stat.st_mode)))


def _require_owners(wanted: t.Iterable[Directory | File]) -> None:
    """Raises HostFileProblem if a desired owner or group does not exist on this host."""
    for access in {entry.access for entry in wanted}:
        _user_id(access.owner)
        _group_id(access.group)


def _ensure_directories(directories: t.Sequence[Directory], files: t.Sequence[File]) -> None:
    """Creates the directories, sets their owners and modes, and deletes all but `files` from the exclusive ones."""
    for directory in directories:
        if not os.path.isdir(directory.path):
            _make_parents(os.path.dirname(directory.path))
            os.mkdir(directory.path, 0o700)
        for name in _extra_entries(directory, files):
            remove_tree(os.path.join(directory.path, name))
        _set_access(directory.path, directory.access)


def _make_parents(path: str) -> None:
    """Creates world-readable directories regardless of the umask."""
    previous_umask = os.umask(0o022)
    try:
        os.makedirs(path, exist_ok=True)
    finally:
        os.umask(previous_umask)


def _replace_files(files: t.Sequence[File], renames: t.Sequence[Rename]) -> None:
    """Writes the changed files under temporary names, applies `renames`, and then moves the files into place.

    Unchanged files also get their desired owner and mode.
    """
    changed_files = [file for file in files if _current_content(file.path) != file.content]
    try:
        for file in changed_files:
            _write_temporary(file)
        flush(*(file.path + _TEMPORARY_SUFFIX for file in changed_files), *(rename.source for rename in renames))
        for rename in renames:
            os.rename(rename.source, rename.path)
        for file in changed_files:
            os.rename(file.path + _TEMPORARY_SUFFIX, file.path)
    finally:
        for file in files:
            _remove_temporary(file)
    for file in files:
        _set_access(file.path, file.access)


def _content_diff(wanted: File, before: bytes | None) -> Difference:
    """Returns the difference between a file's old content, which is None if there is no file, and the desired one."""
    if not wanted.title:
        old_text = None if before is None else before.decode("utf-8", "replace")
        return Difference(wanted.path, old_text, wanted.content.decode("utf-8", "replace"), is_content=True)
    # The title stands in for content that must not be shown.
    old_title = None if before is None else f"a {wanted.title}"
    if before:
        return Difference(wanted.path, old_title, f"another {wanted.title}")
    return Difference(wanted.path, old_title, f"a {wanted.title}, {wanted.access}")


def _current_content(path: str) -> bytes | None:
    """Returns a file's content, or None if it is missing or a link. Raises HostFileProblem for a directory."""
    if os.path.isdir(path):
        raise HostFileProblem(f"{path} is a directory and not a file", "Move it away, then retry")
    if os.path.islink(path):
        # Replace the link itself. Its target's content, owner and permissions must not change.
        return None
    try:
        return read_bytes(path)
    except FileNotFoundError:
        return None


def _write_temporary(wanted: File) -> None:
    """Writes a file with its desired content, owner and mode under a temporary name beside its destination."""
    temporary = wanted.path + _TEMPORARY_SUFFIX
    _remove_temporary(wanted)
    # Keep the file private until its owner is set.
    descriptor = os.open(temporary, os.O_WRONLY | os.O_CREAT | os.O_EXCL, 0o600)
    with os.fdopen(descriptor, "wb") as file:
        file.write(wanted.content)
        _set_access(temporary, wanted.access)


def _remove_temporary(wanted: File) -> None:
    """Deletes a file's temporary copy, which a failed or killed run may have left behind."""
    with contextlib.suppress(FileNotFoundError, NotADirectoryError):
        os.unlink(wanted.path + _TEMPORARY_SUFFIX)


def _set_access(path: str, access: Access) -> None:
    os.chown(path, _user_id(access.owner), _group_id(access.group))
    os.chmod(path, access.mode)


def _user_id(name: str) -> int:
    try:
        return pwd.getpwnam(name).pw_uid
    except KeyError:
        return _numeric_id(name, "user")


def _group_id(name: str) -> int:
    try:
        return grp.getgrnam(name).gr_gid
    except KeyError:
        return _numeric_id(name, "group")


def _numeric_id(name: str, kind: str) -> int:
    """Parses an unknown user or group name as a numeric ID. Raises HostFileProblem if it is not a number."""
    if not name.isdigit():
        raise HostFileProblem(f"there is no {kind} {name} on this host", "Create it first")
    return int(name)


def _is_user(uid: int, name_or_id: str) -> bool:
    return name_or_id in (_user_name(uid), str(uid))


def _is_group(gid: int, name_or_id: str) -> bool:
    return name_or_id in (_group_name(gid), str(gid))


def _user_name(uid: int) -> str:
    try:
        return pwd.getpwuid(uid).pw_name
    except KeyError:
        return str(uid)


def _group_name(gid: int) -> str:
    try:
        return grp.getgrgid(gid).gr_name
    except KeyError:
        return str(gid)
