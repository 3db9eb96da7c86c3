# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs a playbook, and kills it without a chance to clean up.

The run is killed when a task with a matching name begins. With the prefix `after `, it is killed between the first such
task that has changed something and the next one.
"""

import os
import re
import signal
import subprocess
import sys
import tempfile
from pathlib import Path

import kill_chain

SECONDS = 1800


def main(playbook: str, task: str, *arguments: str) -> int:
    if task.startswith("after "):
        return kill_after([playbook, *arguments], task.removeprefix("after "))
    command = [str(Path(sys.executable).with_name("ansible-playbook")), playbook, *arguments]
    with subprocess.Popen(
        command, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, start_new_session=True
    ) as process:
        for line in process.stdout or ():
            print(line, end="")
            if re.search(rf"^TASK \[quorum\.etcd\.etcd_cluster : {task}", line):
                os.killpg(process.pid, signal.SIGKILL)
                print("killed")
                return 0
        # No task matched, so the run completed and must have succeeded.
        return process.wait(SECONDS)


def kill_after(command: list[str], task: str) -> int:
    os.environ["QUORUM_ETCD_KILL_AFTER"] = rf"\({task}"
    with tempfile.TemporaryDirectory() as directory:
        code = kill_chain.run(command, Path(directory, "points"), 1)
    if code == -signal.SIGKILL:
        print("killed")
        return 0
    return code


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]))
