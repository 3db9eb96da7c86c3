# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A member's staged and previous files, and the record that lets an interrupted change resume.

Both copies are hidden files beside the live one, so activation and rollback are renames and need no disk space for
file contents. The record is written before each step. See docs/reference/stored-formats.md.
"""

from __future__ import annotations

import contextlib
import dataclasses
import fcntl
import os
import shutil
import stat
import time
import typing as t

from ..discovery.schedule import is_role_file
from ..host import git_ignore
from ..host.atomic import flush, remove, rename
from ..host.host_files import Access, Directory, File, HostFileProblem, Rename, ensure_files
from ..host.selinux import restore_contexts
from ..host.stored_format import StoredFormat

# The phases of a change.
STAGED = "staged"
ACTIVATED = "activated"
STARTING = "starting"
ROLLING_BACK = "rolling_back"

_FORMAT = StoredFormat(
    "change record",
    version=1,
    if_newer="Finish the change with the collection version that started it.",
    if_unreadable="Delete the file, then run quorum.etcd.deploy.",
)
_POLL_SECONDS = 0.1

# Owner, group and mode by path.
Permissions = t.Dict[str, t.Tuple[str, str, int]]


@dataclasses.dataclass
class Previous:
    """A member's state before its files were replaced, which a rollback restores.

    `replaced` and `created` are the paths of the new files that did and did not exist before. `binary` is the path of a
    binary that a package or a user has replaced.
    """

    replaced: list[str] = dataclasses.field(default_factory=list)
    created: list[str] = dataclasses.field(default_factory=list)
    directories: Permissions = dataclasses.field(default_factory=dict)
    binary: str = ""
    settings: dict[str, str] = dataclasses.field(default_factory=dict)
    peer_urls: list[str] = dataclasses.field(default_factory=list)
    pid: int = 0
    time: float = 0.0


@dataclasses.dataclass
class Change:
    """A replacement of a member's files that is in progress, and is saved in the file `record` so that it can resume.

    Its methods raise OSError and HostFileProblem.
    """

    record: str
    service: str
    program: str = ""
    settings_file: str = ""
    data_dir: str = ""
    phase: str = STAGED
    paths: list[str] = dataclasses.field(default_factory=list)
    directories: Permissions = dataclasses.field(default_factory=dict)
    previous: Previous = dataclasses.field(default_factory=Previous)

    @property
    def staged(self) -> dict[str, str]:
        """The hidden path of each new file that awaits activation, keyed by its destination, in activation order."""
        return {path: staged_path(path) for path in self.paths if os.path.exists(staged_path(path))}

    def stage(self, directories: t.Sequence[Directory], files: t.Sequence[File], binaries: t.Sequence[Rename]) -> None:
        """Puts new files and binaries under hidden names beside the live ones, and deletes any that were staged before.

        Missing directories are created now. Existing ones get their new owner and mode at activation.
        """
        remove(*self.staged.values())
        existing = [directory for directory in directories if os.path.isdir(directory.path)]
        self.directories = {}
        for directory in existing:
            self.directories[directory.path] = (directory.access.owner, directory.access.group, directory.access.mode)
        ensure_files([directory for directory in directories if directory not in existing], ())
        secrets = [file.path for file in files if file.is_secret]
        git_ignore.protect(*secrets, *map(previous_path, secrets))
        new_paths = [binary.path for binary in binaries] + [file.path for file in files]
        self.paths = list(dict.fromkeys([*self.paths, *new_paths]))
        self.save_phase(self.phase)
        for binary in binaries:
            os.makedirs(os.path.dirname(binary.path), exist_ok=True)
            shutil.move(binary.source, staged_path(binary.path))
            flush(staged_path(binary.path), binary.source)
        ensure_files((), [dataclasses.replace(file, path=staged_path(file.path)) for file in files])

    def activate(self, only: t.Container[str] | None = None) -> list[str]:
        """Moves the staged files into place, keeps the replaced ones for a rollback, and returns the changed paths.

        Directories get their new owner and mode too, unless `only` limits the activation to some files.
        """
        paths = [path for path in self.staged if only is None or path in only]
        directories = self.directories if only is None else {}
        if not paths and not directories:
            return []
        self._keep_previous(paths, directories)
        if directories:
            self.directories = {}
        self.save_phase(ACTIVATED)
        _set_permissions(directories)
        for path in paths:
            os.rename(staged_path(path), path)
        flush(*paths)
        restore_contexts(paths)
        return [*directories, *paths]

    def _keep_previous(self, paths: t.Sequence[str], directories: t.Iterable[str]) -> None:
        """Keeps what a rollback needs: a hard link to each live file, and the owner and mode of each directory."""
        # After an unverified activation, keep its rollback files.
        for path in sorted({*paths} - {*self.previous.replaced, *self.previous.created}):
            remove(previous_path(path))
            if os.path.lexists(path):
                os.link(path, previous_path(path), follow_symlinks=False)
                self.previous.replaced.append(path)
            else:
                self.previous.created.append(path)
        for path in directories:
            current = os.stat(path)
            permissions = (str(current.st_uid), str(current.st_gid), stat.S_IMODE(current.st_mode))
            self.previous.directories.setdefault(path, permissions)
        flush(*map(previous_path, paths))

    def keep_binary(self, path: str, running: t.BinaryIO) -> None:
        """Saves the binary of the running process, whose file was replaced by a package or by hand."""
        self.paths = list(dict.fromkeys([*self.paths, path]))
        self.save_phase(self.phase)
        remove(previous_path(path))
        with open(previous_path(path), "wb") as copy:
            shutil.copyfileobj(running, copy)
        os.chmod(previous_path(path), 0o755)  # noqa: S103
        flush(previous_path(path))
        self.previous.binary = path

    def restore_binary(self) -> None:
        """Puts back the binary that etcd ran before a package or a user replaced it, if a copy was saved."""
        path = self.previous.binary
        if path and os.path.exists(previous_path(path)):
            # Keep the new binary, because no run can stage it again.
            remove(rejected_path(path))
            os.link(path, rejected_path(path))
            rename(previous_path(path), path)

    def restore(self) -> None:
        """Puts back the replaced files and directory permissions, and deletes the added files. Safe to repeat."""
        for path in self.previous.replaced:
            with contextlib.suppress(FileNotFoundError):
                os.rename(previous_path(path), path)
        flush(*self.previous.replaced)
        remove(*self.previous.created)
        _set_permissions(self.previous.directories)

    def commit(self) -> None:
        """Makes the files that are now in place final, by deleting the copies that were kept for a rollback."""
        if not os.path.exists(self.record):
            return
        for path in self.previous.replaced:
            _keep_foreign_unit(path)
        self.previous = Previous()
        self.save_phase(STAGED)
        remove(*map(previous_path, self.paths))
        if not self.staged and not self.directories:
            remove(self.record)

    def discard(self) -> None:
        """Deletes the new files that were not moved into place yet. Keeps any copies that a rollback may still need."""
        staged_files = []
        for path in self.paths:
            staged_files += [staged_path(path), staged_path(path) + ".new"]
        remove(*staged_files)
        self.directories = {}
        if self.phase == STAGED:
            remove(*map(previous_path, self.paths), self.record)
        else:
            self.save_phase(self.phase)

    def save_phase(self, phase: str) -> None:
        """Sets the phase and saves the whole change to disk, so that the next run can resume it."""
        self.phase = phase
        fields = dataclasses.asdict(self)
        del fields["record"]
        os.makedirs(os.path.dirname(self.record), exist_ok=True)
        _FORMAT.write(self.record, fields, 0o600)


@contextlib.contextmanager
def open_change(record: str, service: str, seconds: float) -> t.Iterator[Change]:
    """Yields the unfinished replacement of a member's files that the file `record` describes, or else a new one.

    Holds a lock on the record's directory, if that exists, because the task of a killed run may still be running. Waits
    up to `seconds` for the lock.
    """

    def parse(fields: t.Mapping[str, t.Any]) -> Change:
        previous = Previous(**_known_fields(Previous, fields["previous"]))
        return Change(**_known_fields(Change, {**fields, "record": record, "previous": previous}))

    with contextlib.ExitStack() as stack:
        if os.path.isdir(os.path.dirname(record)):
            directory = os.open(os.path.dirname(record), os.O_RDONLY)
            stack.callback(os.close, directory)
            _lock(directory, record, seconds)
        yield _FORMAT.read(record, parse) or Change(record, service)


def staged_path(path: str) -> str:
    """Returns where the next version of a file waits for its activation."""
    return _hidden_path(path, "staged")


def previous_path(path: str) -> str:
    """Returns where the previous version of a file is kept for a rollback."""
    return _hidden_path(path, "previous")


def rejected_path(path: str) -> str:
    """Returns where a rollback leaves the binary that failed to start."""
    return f"{path}.rejected"


def _keep_foreign_unit(path: str) -> None:
    """Keeps a replaced unit file that the role did not write as PATH.replaced, a name that systemd ignores."""
    previous = previous_path(path)
    if not (path.endswith(".service") and os.path.lexists(previous)) or is_role_file(previous):
        return
    # The role masks a package's unit during the installation. A mask has no content to keep.
    if os.path.realpath(previous) == os.devnull:
        return
    # After an interrupted activation, both names are links to the same file.
    if os.path.samestat(os.lstat(previous), os.lstat(path)):
        return
    kept_path = f"{path}.replaced"
    number = 0
    while os.path.lexists(kept_path):
        number += 1
        kept_path = f"{path}.replaced.{number}"
    rename(previous, kept_path)


def _known_fields(kind: type, fields: t.Mapping[str, t.Any]) -> dict[str, t.Any]:
    """Returns only the fields that the dataclass `kind` declares. Raises KeyError if one is missing."""
    return {field.name: fields[field.name] for field in dataclasses.fields(kind)}


def _hidden_path(path: str, suffix: str) -> str:
    directory, name = os.path.split(path)
    return os.path.join(directory, f".{name}.{suffix}")


def _lock(directory: int, record: str, seconds: float) -> None:
    """Locks the open directory of the file `record`. Raises HostFileProblem if that takes more than `seconds`."""
    deadline = time.monotonic() + seconds
    while True:
        try:
            return fcntl.flock(directory, fcntl.LOCK_EX | fcntl.LOCK_NB)
        except BlockingIOError:
            if time.monotonic() >= deadline:
                raise HostFileProblem(
                    f"waited {seconds:.0f} s for a task of another run to release {record}", "Run this again later"
                ) from None
            time.sleep(_POLL_SECONDS)


def _set_permissions(directories: Permissions) -> None:
    ensure_files([Directory(path, Access(*access)) for path, access in directories.items()], ())
