# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reading the output of a process that is still writing it."""

import io
import time
from pathlib import Path
from types import SimpleNamespace

from ansible_collections.quorum.etcd.plugins.module_utils._operations.host.throwaway import (
    Throwaway,
    log_path,
    run_throwaway,
)


def wait_for(child, directory, text):
    log = Path(log_path(str(directory)))
    child.wait_until(lambda: "" if text in log.read_text() else "no output", time.monotonic() + 30)


def test_an_unfinished_line_counts_only_after_the_exit(tmp_path):
    with run_throwaway(["sh", "-c", "echo first; printf last; exec sleep 60"], str(tmp_path), {}) as child:
        wait_for(child, tmp_path, "last")
        assert child.output() == "first"
        child.process.kill()
        child.process.wait()
        assert child.output() == "first\nlast"


class BusyLog(io.FileIO):
    """A file to which the process writes right after each seek, through the same open file."""

    def seek(self, *arguments):
        position = super().seek(*arguments)
        self.write(b"later\n")
        return position


def test_a_concurrent_write_hides_no_earlier_line(tmp_path):
    with BusyLog(tmp_path / "log", "a+") as log:
        log.write(b"first\n")
        child = Throwaway(SimpleNamespace(poll=lambda: None), log)
        assert child.output().startswith("first")
