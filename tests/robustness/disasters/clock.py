# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The time of the simulated machines, so that days pass without waiting and each machine can have its own error."""

from __future__ import annotations

import contextlib
import os
import time
from types import SimpleNamespace
from unittest import mock

from ansible_collections.quorum.etcd.plugins.module_utils._operations.archive import capture

# No disaster lasts that long, so it has ended before the real time.
_START = -7 * 86400
_real_time = time.time


class Clock:
    def __init__(self):
        self._shift = _START
        # The kernel's clock for files is coarse.
        self._began = _real_time() - 1

    @property
    def now(self):
        return _real_time() + self._shift

    def advance(self, seconds):
        self._shift += seconds

    def stamp(self, directories, error=0):
        """Gives the simulated time, plus `error`, to the files in `directories` that still have the real one."""
        for path in (path for directory in directories for path in directory.rglob("*")):
            # A running member deletes files.
            with contextlib.suppress(FileNotFoundError):
                os.utime(path, (self._mtime(path, error),) * 2)

    @contextlib.contextmanager
    def applied(self, directories, error=0):
        """Gives the simulated time, plus `error`, to this process and to the files that it writes in `directories`."""

        def now():
            return self.now + error

        # The archive detects a step of the clock by the monotonic time, which the test bed's threads need unchanged.
        in_archive = SimpleNamespace(time=now, monotonic=lambda: time.monotonic() + self._shift, sleep=time.sleep)
        archive_clock = mock.patch.object(capture, "time", in_archive)
        file_clock = mock.patch("os.path.getmtime", lambda path: self._mtime(path, error))
        with mock.patch("time.time", now), file_clock, archive_clock:
            yield
        self.stamp(directories, error)

    def _mtime(self, path, error):
        modified = os.stat(path).st_mtime
        return modified + self._shift + error if modified > self._began else modified


class RealClock:
    """The time of containers, which no pause advances."""

    @property
    def now(self):
        return _real_time()

    def advance(self, seconds):
        pass

    def stamp(self, directories, error=0):
        pass
