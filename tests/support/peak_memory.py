# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs a module's file in a process of its own, and tells the most memory that it had.

The kernel's own figure for a process that has ended counts what its parent had when it was started.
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
    """What a module printed, its memory in MiB, and how many seconds it took."""

    result: dict[str, Any]
    mebibytes: float
    seconds: float


def run_measured(file: Path, arguments: dict[str, Any]) -> Measured:
    began = time.monotonic()
    done = subprocess.run(
        [sys.executable, __file__, file],
        env={"PYTHONPATH": str(ROOT / ".cache" / "collections")},
        input=json.dumps({"ANSIBLE_MODULE_ARGS": arguments}),
        capture_output=True,
        text=True,
        check=True,
    )
    return Measured(json.loads(done.stdout), int(done.stderr) / 1024, time.monotonic() - began)


def _peak() -> int:
    """In KiB, since this program was loaded."""
    found = re.search(r"VmHWM:\s+(\d+) kB", Path("/proc/self/status").read_text())
    assert found
    return int(found[1])


if __name__ == "__main__":
    # Ansible would read the arguments from a file that stands here.
    file = sys.argv.pop()
    try:
        runpy.run_path(file, run_name="__main__")
    except SystemExit as end:
        print(_peak(), file=sys.stderr)
        raise end from None
