# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs a function of module_utils/_functions in a process of its own, and measures it."""

from __future__ import annotations

import json
import subprocess
import sys
import time

from tests.support.peak_memory import ROOT, Measured

# The process reads its own peak from /proc, because getrusage includes its parent's memory at the fork.
_PROGRAM = """
import json, re, resource, sys
from ansible_collections.quorum.etcd.plugins.module_utils._functions.runner import MODULE, run_requests

(result,) = json.loads(run_requests([json.load(sys.stdin)], MODULE, logs=False))
with open("/proc/self/status") as status:
    peak = int(re.search(r"VmHWM:\\s+(\\d+)", status.read())[1])
json.dump([result, peak, resource.getrusage(resource.RUSAGE_CHILDREN).ru_maxrss], sys.stdout)
"""


def measure_function(name: str, /, with_children: bool = False, **arguments: object) -> Measured:
    """Runs a function such as `member_keys.search`, which must succeed.

    `with_children`, the memory is that of the largest process, including the programs that the function starts.
    """
    began = time.monotonic()
    output = subprocess.check_output(
        [sys.executable, "-c", _PROGRAM],
        env={"PYTHONPATH": str(ROOT / ".cache" / "collections")},
        input=json.dumps({"name": name, "args": arguments, "check_mode": False, "required": True}),
        text=True,
    )
    seconds = time.monotonic() - began
    result, own_peak, children_peak = json.loads(output)
    if result.get("failed"):
        raise RuntimeError(f"{name} has failed: {result.get('traceback') or result['msg']}")
    return Measured(result, max(own_peak, children_peak if with_children else 0) / 1024, seconds)
