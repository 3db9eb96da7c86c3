# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The command `etcdctl` on a lab's hosts: runs the real etcdctl, with defaults for the endpoint and the credentials.

Exported variables would not do: etcdctl exits if a setting has both a flag and a variable, and `docker exec` reads no
profile. This file is copied to the hosts, so it imports only the standard library.
"""

from __future__ import annotations

import json
import os
import shutil
import signal
import subprocess
import sys
from collections.abc import Iterator, Mapping, Sequence
from pathlib import Path

PROGRAM = "/usr/local/sbin/etcdctl"
"""First in root's PATH, and not where a role installs its own etcdctl."""
SETTINGS = "/etc/etcd-testbed.json"
"""The host's own client URL (`own`), those of the other hosts (`others`), and the `credentials` as variables."""
ENDPOINTS = "ETCDCTL_ENDPOINTS"
PROBE = ("--dial-timeout=2s", "--command-timeout=2s", "get", "health")


def is_given(variable: str, arguments: Sequence[str], environment: Mapping[str, str]) -> bool:
    """Returns whether the caller has set this variable or its flag, even to an empty value."""
    flag = "--" + variable.removeprefix("ETCDCTL_").lower()
    options = arguments[: arguments.index("--")] if "--" in arguments else arguments
    return variable in environment or any(option.partition("=")[0] == flag for option in options)


def is_under_test() -> bool:
    """Returns whether the caller is an Ansible module or a systemd service, which has no defaults in production."""
    return "INVOCATION_ID" in os.environ or any(name.startswith("python") for name in _ancestors())


def _ancestors() -> Iterator[str]:
    """Yields the program names of the parent process, of its parent, and so on."""
    pid = os.getppid()
    while pid > 1:
        name, _, fields = Path(f"/proc/{pid}/stat").read_text().partition("(")[2].rpartition(")")
        yield name
        pid = int(fields.split()[1])


def first_serving(program: str, urls: Sequence[str], credentials: Mapping[str, str]) -> str | None:
    """Returns the first URL that serves a linearizable read. A dead, partitioned or learning member does not."""
    return next((url for url in urls if _succeeds([program, *PROBE], {**credentials, ENDPOINTS: url})), None)


def _succeeds(command: Sequence[str], environment: Mapping[str, str] | None = None) -> bool:
    done = subprocess.run(command, env=environment, stdin=subprocess.DEVNULL, capture_output=True, check=False)
    return done.returncode == 0


def defaults(program: str, arguments: Sequence[str]) -> dict[str, str]:
    """Returns the variables for the settings that the caller has omitted."""
    settings = json.loads(Path(SETTINGS).read_text())
    variables = dict(settings["credentials"])
    if not is_given(ENDPOINTS, arguments, os.environ):
        # A running member always answers for itself, so that a test of this host cannot pass on another's data.
        others = [] if _succeeds(["pgrep", "-x", "etcd"]) else settings["others"]
        variables[ENDPOINTS] = first_serving(program, others, settings["credentials"]) or settings["own"]
    return {name: value for name, value in variables.items() if not is_given(name, arguments, os.environ)}


def main(arguments: Sequence[str]) -> None:
    path = [directory for directory in os.get_exec_path() if Path(directory) != Path(PROGRAM).parent]
    program = shutil.which("etcdctl", path=os.pathsep.join(path))
    if program is None:
        sys.exit(f"{PROGRAM} finds no other etcdctl in PATH; add the directory that has it")
    added = {} if is_under_test() else defaults(program, arguments)
    # Python ignores this signal, and etcdctl would inherit that.
    signal.signal(signal.SIGPIPE, signal.SIG_DFL)
    os.execve(program, [program, *arguments], {**os.environ, **added})


if __name__ == "__main__":
    main(sys.argv[1:])
