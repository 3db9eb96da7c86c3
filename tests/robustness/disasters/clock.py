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


class Clock:
    def __init__(self):
        self._shift = _START

    def advance(self, seconds):
        self._shift += seconds

    @contextlib.contextmanager
    def applied(self, directories, error=0):
        """Gives the simulated time, plus `error`, to this process and to the files that it writes in `directories`."""
        real_time, real_mtime = time.time, os.path.getmtime
        # The kernel's clock for files is coarse.
        began = real_time() - 1
        shift = self._shift + error

        def now():
            return real_time() + shift

        def mtime(path):
            modified = real_mtime(path)
            return modified + shift if modified > began else modified

        # The archive detects a step of the clock by the monotonic time, which the test bed's threads need unchanged.
        in_archive = SimpleNamespace(time=now, monotonic=lambda: time.monotonic() + self._shift, sleep=time.sleep)
        archive_clock = mock.patch.object(capture, "time", in_archive)
        with mock.patch("time.time", now), mock.patch("os.path.getmtime", mtime), archive_clock:
            yield
        for path in (path for directory in directories for path in directory.rglob("*")):
            os.utime(path, (mtime(path),) * 2)
