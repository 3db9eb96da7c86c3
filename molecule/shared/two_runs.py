# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs a playbook, and starts other playbooks concurrently when a given task starts.

The first run must succeed. Each other run must name it in a refusal or a warning, as `expected` specifies, and change
nothing.
"""

from __future__ import annotations

import json
import re
import signal
import subprocess
import sys
from pathlib import Path

SECONDS = 1800
ANSIBLE = str(Path(sys.executable).with_name("ansible-playbook"))


def main(first: str, task: str, expected: str, *arguments: str) -> int:
    with started(first, arguments) as process:
        output, problems = [], ["the task never started"]
        for line in process.stdout or ():
            output.append(line)
            if problems == ["the task never started"] and re.search(rf"^TASK \[.* : {task}", line):
                # Pause the first run. On a slow machine it could finish before the others detect it.
                process.send_signal(signal.SIGSTOP)
                problems = run_concurrently(json.loads(expected), first, process, arguments)
                process.send_signal(signal.SIGCONT)
        if process.wait(SECONDS):
            problems.append("the first run failed:\n" + "".join(output))
    print("\n".join(problems))
    return 1 if problems else 0


def started(playbook: str, arguments: tuple[str, ...]) -> subprocess.Popen:
    command = [ANSIBLE, playbook, *arguments]
    return subprocess.Popen(command, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)


def run_concurrently(
    expected: dict[str, str], first: str, process: subprocess.Popen, arguments: tuple[str, ...]
) -> list[str]:
    others = {playbook: started(playbook, arguments) for playbook in expected}
    problems = []
    for playbook, other in others.items():
        output, _none = other.communicate(timeout=SECONDS)
        text = " ".join(output.split())
        code, sign = {
            "refused": (2, "Refused (run_in_progress): another run is changing this cluster"),
            "warned": (0, "Another run is changing this cluster"),
        }[expected[playbook]]
        named = f"{first} (play" in text and f"as process {process.pid}" in text
        if other.returncode != code or sign not in text or not named or "changed=1" in text:
            problems.append(f"{playbook} was not {expected[playbook]}:\n{output}")
    return problems


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]))
