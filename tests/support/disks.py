# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Disks that show what a power loss would leave of the files below their `root`."""

import contextlib
import hashlib
import os
import stat
import subprocess
from pathlib import Path
from typing import NamedTuple


class Entry(NamedTuple):
    """The state of a path. `content` is a file's digest and mtime, a link's target, or empty for a directory."""

    mode: int
    owner: tuple[int, int]
    content: str


def entry_of(path):
    status = os.lstat(path)
    content = os.readlink(path) if stat.S_ISLNK(status.st_mode) else ""
    if stat.S_ISREG(status.st_mode):
        content = f"{hashlib.sha256(Path(path).read_bytes()).hexdigest()} {status.st_mtime_ns}"
    return Entry(status.st_mode, (status.st_uid, status.st_gid), content)


def entries_below(root):
    return {str(path.relative_to(root)): entry_of(path) for path in root.rglob("*")}


class Disk:
    root: Path

    def settle(self):
        """Makes everything durable, as if it had been written long ago."""
        raise NotImplementedError

    def surviving(self):
        """Returns the entries that a power loss would leave now, by their relative paths."""
        raise NotImplementedError

    def losses(self):
        """Returns the paths that a power loss would change now."""
        live = entries_below(self.root)
        surviving = self.surviving()
        return sorted(path for path in {*live, *surviving} if live.get(path) != surviving.get(path))

    @contextlib.contextmanager
    def loses_nothing(self):
        """Requires the block to change something, and all of it to be durable at its end."""
        self.settle()
        before = entries_below(self.root)
        yield
        assert entries_below(self.root) != before, "nothing was written"
        losses = self.losses()
        assert not losses, f"a power loss would change {losses}"


class StrictDisk(Disk):
    """A simulated disk that keeps only what fsync promises: mode, owner, and a file's content or a directory's names.

    A real journal commits more with each fsync, and so hides most missing calls. `moments` has the live and the
    surviving entries before each flush and rename. `early_renames` has the renames of content that was not durable.
    """

    def __init__(self, root, monkeypatch):
        self.root = root
        self.moments = []
        self.early_renames = []
        self._entries = {}
        self._names = {}
        # An open file keeps its inode number from being reused.
        self._descriptors = []
        self._real_rename = os.rename
        monkeypatch.setattr(os, "fsync", self._fsync)
        monkeypatch.setattr(os, "rename", self._rename)
        self.settle()

    def close(self):
        for descriptor in self._descriptors:
            os.close(descriptor)

    def settle(self):
        for path in (self.root, *self.root.rglob("*")):
            self._make_durable(path)
        self.moments.clear()
        self.early_renames.clear()

    def surviving(self):
        return dict(self._walk(self.root.stat().st_ino, ""))

    @contextlib.contextmanager
    def loses_nothing(self):
        with super().loses_nothing():
            yield
        assert not self.early_renames, f"renamed before their flush: {self.early_renames}"

    def _walk(self, inode, prefix):
        """Yields each durable path below a directory with its Entry, which is None if it was never flushed."""
        for name, child in self._names.get(inode, {}).items():
            yield prefix + name, self._entries.get(child)
            yield from self._walk(child, f"{prefix}{name}/")

    def _make_durable(self, path):
        inode = self._track_inode(path)
        self._entries[inode] = entry_of(path)
        if stat.S_ISDIR(path.lstat().st_mode):
            self._names[inode] = {child.name: self._track_inode(child) for child in path.iterdir()}
            # A link cannot be opened, so it is flushed with its directory.
            self._entries.update(
                {child.lstat().st_ino: entry_of(child) for child in path.iterdir() if child.is_symlink()}
            )

    def _track_inode(self, path):
        """Returns the inode number of a path, and keeps the number from being reused."""
        inode = path.lstat().st_ino
        if inode not in self._entries:
            self._entries[inode] = None
            self._descriptors.append(os.open(path, os.O_PATH | os.O_NOFOLLOW))
        return inode

    def _fsync(self, descriptor):
        path = Path(os.readlink(f"/proc/self/fd/{descriptor}"))
        if path.is_relative_to(self.root):
            self.moments.append((entries_below(self.root), self.surviving()))
            self._make_durable(path)

    def _rename(self, source, target, **options):
        path = Path(source)
        if path.is_relative_to(self.root) and path.is_file() and not path.is_symlink():
            self.moments.append((entries_below(self.root), self.surviving()))
            if self._entries.get(path.stat().st_ino) != entry_of(path):
                self.early_renames.append(str(path))
        self._real_rename(source, target, **options)


class LoopDisk(Disk):
    """A real file system. A copy of its backing file has only what the kernel has sent to the device."""

    # No periodic commit, and no check that the copy has the same UUID.
    _MOUNT_OPTIONS = {"ext4": "loop,commit=600,noinit_itable", "xfs": "loop,nouuid"}  # noqa: RUF012
    # The minimum of mkfs.xfs. The file is sparse.
    _BYTES = 320 * 2**20

    def __init__(self, directory, file_system):
        self._directory = directory
        self._file_system = file_system
        self._image = directory / "disk.img"
        self.root = directory / "disk"
        self._image.touch()
        os.truncate(self._image, self._BYTES)
        _run(f"mkfs.{file_system}", "-q", self._image)
        self._mount(self._image, self.root)

    def close(self):
        _run("umount", self.root)
        self._image.unlink()

    def settle(self):
        _run("sync", "--file-system", self.root)

    def surviving(self):
        copy = self._directory / "cut.img"
        after = self._directory / "after"
        _run("cp", "--sparse=always", self._image, copy)
        self._mount(copy, after)
        try:
            return entries_below(after)
        finally:
            _run("umount", after)
            copy.unlink()

    def _mount(self, image, path):
        path.mkdir(exist_ok=True)
        _run("mount", "-t", self._file_system, "-o", self._MOUNT_OPTIONS[self._file_system], image, path)


def _run(*command):
    process = subprocess.run(command, capture_output=True, text=True, check=False)
    assert process.returncode == 0, (
        f"The power loss cannot be tested, because {command[0]} has failed: {process.stderr}"
    )
