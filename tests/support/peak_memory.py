# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs a module's file in a subprocess, and measures its peak memory.

The process reports its own peak: the kernel's figure for an exited process includes its parent's memory at the fork.
"""

from __future__ import annotations

import json
import re
import runpy
import subprocess
import sys
import time
from pathlib import Path
from typing import Any, NamedTuple

ROOT = Path(__file__).resolve().parents[2]


class Measured(NamedTuple):
    """A module's result, its peak memory in MiB, and its duration in seconds."""

    result: dict[str, Any]
    mebibytes: float
    seconds: float


def run_measured(file: Path, arguments: dict[str, Any]) -> Measured:
    began = time.monotonic()
    process = subprocess.run(
        [sys.executable, __file__, file],
        env={"PYTHONPATH": str(ROOT / ".cache" / "collections")},
        input=json.dumps({"ANSIBLE_MODULE_ARGS": arguments}),
        capture_output=True,
        text=True,
        check=True,
    )
    return Measured(json.loads(process.stdout), int(process.stderr) / 1024, time.monotonic() - began)


def _peak_kibibytes() -> int:
    """Returns the peak resident memory of this process since the program was loaded."""
    match = re.search(r"VmHWM:\s+(\d+) kB", Path("/proc/self/status").read_text())
    assert match
    return int(match[1])


if __name__ == "__main__":
    # If the path stayed in argv, Ansible would read the module's arguments from that file.
    file = sys.argv.pop()
    try:
        runpy.run_path(file, run_name="__main__")
    except SystemExit as end:
        print(_peak_kibibytes(), file=sys.stderr)
        raise end from None
