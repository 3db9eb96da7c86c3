# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""How Ansible reaches hosts with an init system: over SSH, as it reaches an operator's.

It is also much quicker: one command through a connection that stays open takes 13 ms, an exec of the engine 85 ms.
"""

from __future__ import annotations

import contextlib
import shlex
import shutil
import subprocess
import tempfile
from collections.abc import Iterable
from pathlib import Path
from typing import Any

from .engine import EngineFailed
from .host import ContainerHost

KEY = "ssh_key"
SOCKETS = "ssh_sockets"
SECONDS = 10
# A host is as new as its key, and its address is that of another in the next scenario.
OPTIONS = {
    "StrictHostKeyChecking": "no",
    "UserKnownHostsFile": "/dev/null",
    "LogLevel": "ERROR",
    "ConnectTimeout": str(SECONDS),
}


def is_here() -> bool:
    """Whether this machine has the programs for it."""
    return all(map(shutil.which, ("ssh", "ssh-keygen")))


def open_to(hosts: Iterable[ContainerHost], folder: Path, machine: str | None = None) -> dict[str, Any]:
    """Has these hosts take a new key, kept in this folder, and returns what the inventory says of each.

    ``machine`` is the one that reaches them, where this one does not: ``ssh://user@machine``.

    Raises EngineFailed.
    """
    key = folder / KEY
    made = subprocess.run(
        ["ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-C", "", "-f", key],
        capture_output=True,
        text=True,
        timeout=SECONDS,
        check=False,
    )
    if made.returncode:
        raise EngineFailed(f"ssh-keygen cannot create the key {key}: {made.stderr.strip()}")
    public = key.with_suffix(".pub").read_text().strip()
    for host in hosts:
        answer = host.run(["sh", "-ec", f"mkdir -p -m 0700 /root/.ssh; echo '{public}' > /root/.ssh/authorized_keys"])
        if answer.exit_code:
            raise EngineFailed(f"cannot install the SSH key on {host.name}: {answer.errors}")
    # Paths of sockets may not be long, and this folder's may be.
    sockets = folder / SOCKETS
    sockets.symlink_to(tempfile.mkdtemp(prefix="etcd-ssh-"))
    # Named in full for testinfra, which knows of no folder for them, and no connection by a full name.
    options = {**OPTIONS, "ControlMaster": "auto", "ControlPersist": "60s", "ControlPath": f"{sockets.resolve()}/%C"}
    if machine:
        options["ProxyCommand"] = f"ssh -W %h:%p {machine}"
    return {
        "ansible_connection": "ssh",
        "ansible_user": "root",
        "ansible_ssh_private_key_file": str(key),
        "ansible_ssh_common_args": " ".join(f"-o {shlex.quote(f'{name}={value}')}" for name, value in options.items()),
    }


def disconnect(folder: Path) -> None:
    """Ends the connections that are still open. The next command opens a new one."""
    for socket in (folder / SOCKETS).resolve().glob("*"):
        with contextlib.suppress(OSError, subprocess.TimeoutExpired):
            subprocess.run(
                ["ssh", "-O", "exit", "-o", f"ControlPath={socket}", "host"],
                stderr=subprocess.DEVNULL,
                timeout=SECONDS,
                check=False,
            )


def close(folder: Path) -> None:
    """Ends the connections that are still open, and forgets them."""
    disconnect(folder)
    if (folder / SOCKETS).is_symlink():
        shutil.rmtree((folder / SOCKETS).resolve(), ignore_errors=True)
