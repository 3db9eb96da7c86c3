# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""SSH access to systemd hosts, as in production.

It is also faster: a command takes 13 ms over a persistent connection, and 85 ms with docker exec.
"""

from __future__ import annotations

import contextlib
import shlex
import shutil
import subprocess
import tempfile
from collections.abc import Collection
from pathlib import Path
from typing import Any

from .engine import EngineFailed
from .host import ContainerHost

KEY = "ssh_key"
SOCKETS = "ssh_sockets"
SECONDS = 10
# Hosts are short-lived and their addresses are reused, so host keys are not checked.
OPTIONS = {
    "StrictHostKeyChecking": "no",
    "UserKnownHostsFile": "/dev/null",
    "LogLevel": "ERROR",
    "ConnectTimeout": str(SECONDS),
}


def is_here() -> bool:
    """Returns whether the SSH client is installed."""
    return all(map(shutil.which, ("ssh", "ssh-keygen")))


def open_to(hosts: Collection[ContainerHost], folder: Path) -> dict[str, dict[str, Any]]:
    """Creates a key in ``folder``, authorizes it on the hosts, and returns each host's connection variables.

    Raises EngineFailed.
    """
    key = folder / KEY
    keygen = subprocess.run(
        ["ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-C", "", "-f", key],
        capture_output=True,
        text=True,
        timeout=SECONDS,
        check=False,
    )
    if keygen.returncode:
        raise EngineFailed(f"ssh-keygen cannot create the key {key}: {keygen.stderr.strip()}")
    public_key = key.with_suffix(".pub").read_text().strip()
    for host in hosts:
        result = host.run(
            ["sh", "-ec", f"mkdir -p -m 0700 /root/.ssh; echo '{public_key}' > /root/.ssh/authorized_keys"]
        )
        if result.exit_code:
            raise EngineFailed(f"cannot install the SSH key on {host.name}: {result.errors}")
    # This directory may exceed the length limit of socket paths.
    sockets = folder / SOCKETS
    sockets.symlink_to(tempfile.mkdtemp(prefix="etcd-ssh-"))
    return {host.name: _variables(host, key, sockets.resolve()) for host in hosts}


def _variables(host: ContainerHost, key: Path, sockets: Path) -> dict[str, Any]:
    # testinfra supports neither a control path directory nor a fully qualified connection name.
    options = {**OPTIONS, "ControlMaster": "auto", "ControlPersist": "60s", "ControlPath": f"{sockets}/%C"}
    if not host.has_route:
        options["ProxyCommand"] = shlex.join(host.exec_command("/usr/sbin/sshd", "-i"))
    return {
        "ansible_connection": "ssh",
        "ansible_host": host.address,
        "ansible_user": "root",
        "ansible_ssh_private_key_file": str(key),
        "ansible_ssh_common_args": " ".join(f"-o {shlex.quote(f'{name}={value}')}" for name, value in options.items()),
    }


def default_sharing(common_args: str, folder: Path) -> dict[str, str]:
    """Returns variables that leave the shared connections to Ansible. ``common_args`` are those of `open_to`."""
    options = [option for option in shlex.split(common_args)[1::2] if not option.startswith("Control")]
    return {
        "ansible_ssh_common_args": " ".join(f"-o {shlex.quote(option)}" for option in options),
        "ansible_control_path_dir": str((folder / SOCKETS).resolve()),
    }


def disconnect(folder: Path) -> None:
    """Closes the persistent connections. The next command opens a new one."""
    for socket in (folder / SOCKETS).resolve().glob("*"):
        with contextlib.suppress(OSError, subprocess.TimeoutExpired):
            subprocess.run(
                ["ssh", "-O", "exit", "-o", f"ControlPath={socket}", "host"],
                stderr=subprocess.DEVNULL,
                timeout=SECONDS,
                check=False,
            )


def close(folder: Path) -> None:
    """Closes the persistent connections and removes their socket directory."""
    disconnect(folder)
    if (folder / SOCKETS).is_symlink():
        shutil.rmtree((folder / SOCKETS).resolve(), ignore_errors=True)
