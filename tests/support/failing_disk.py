# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A file system on a loop device, with the faults of real disks. It needs root."""

from __future__ import annotations

import os
import subprocess
from pathlib import Path

# The minimum of mkfs.xfs is 300 MiB. The file is sparse.
_BYTES = 500 * 2**20
_OPTIONS = {"ext4": "errors=remount-ro", "xfs": "defaults"}


def run(*command):
    process = subprocess.run([*map(str, command)], capture_output=True, text=True, check=False, timeout=120)
    assert process.returncode == 0, (command, process.stderr)
    return process.stdout.strip()


class FailingDisk:
    """Mounts a new file system at `path`, in the mount namespace of the process `pid`, such as a container's init."""

    def __init__(self, image, path, file_system="ext4", pid=None):
        self._image, self._path, self._file_system = Path(image), path, file_system
        self._inside = ("nsenter", "--mount", "--pid", f"--target={pid}") if pid else ()
        self._from_here = f"/proc/{pid}/root{path}" if pid else path
        self._is_frozen = False
        self._image.touch()
        os.truncate(self._image, _BYTES)
        run(f"mkfs.{file_system}", "-q", self._image)
        self._device = run("losetup", "--find", "--show", self._image)
        if pid:
            number = os.stat(self._device).st_rdev
            run(*self._inside, "mknod", self._device, "b", os.major(number), os.minor(number))
        run(*self._inside, "mkdir", "-p", path)
        self._mount()

    def force_error(self):
        """Makes ext4 react as it does to damaged metadata."""
        Path("/sys/fs/ext4", Path(self._device).name, "trigger_fs_error").write_text("test")

    def shut_down(self):
        """Makes the file system fail requests with EIO, as after a failed write to its journal."""
        run("xfs_io", "-x", "-c", "shutdown -f", self._from_here)

    def freeze(self):
        """Makes every write hang."""
        run("fsfreeze", "--freeze", self._from_here)
        self._is_frozen = True

    def thaw(self):
        if self._is_frozen:
            run("fsfreeze", "--unfreeze", self._from_here)
        self._is_frozen = False

    def repair(self):
        """Unmounts the file system, which nothing may use, and mounts it again after a check."""
        run(*self._inside, "umount", self._path)
        if self._file_system == "ext4":
            # It exits with 1 if it has corrected something.
            assert subprocess.run(["e2fsck", "-fy", self._device], capture_output=True, check=False).returncode <= 1
        self._mount()

    def close(self):
        self.thaw()
        # In a container, the device is released when that ends.
        if not self._inside:
            run("umount", self._path)
        run("losetup", "--detach", self._device)
        self._image.unlink()

    def _mount(self):
        run(
            *self._inside, "mount", "-t", self._file_system, "-o", _OPTIONS[self._file_system], self._device, self._path
        )
