# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""An SSH tunnel to the socket of a remote Docker engine. Unlike the Docker SDK's own, it uses the `ssh` command."""

from __future__ import annotations

import functools
import os
import shutil
import tempfile
from pathlib import Path
from urllib.parse import urlsplit

from .. import session, waiting
from ..backend import BackendUnavailable

SECONDS = 20
ENGINE_SOCKET = "/var/run/docker.sock"


class Tunnel:
    """One SSH connection, which ends with this process."""

    def __init__(self, address: str) -> None:
        """Connects to ``ssh://user@host:port``. Raises BackendUnavailable on failure."""
        ssh = shutil.which("ssh")
        if ssh is None:
            raise BackendUnavailable(f"DOCKER_HOST={address} requires ssh; install openssh-client")
        url = urlsplit(address)
        folder = Path(tempfile.mkdtemp(prefix="engine-", dir=session.current().directory))
        self.socket = folder / "engine"
        log = folder / "log"
        # There is no terminal for prompts.
        options = ("BatchMode=yes", "ExitOnForwardFailure=yes", f"ConnectTimeout={SECONDS}")
        ssh_pid = session.current().spawn(
            [
                ssh, "-N", "-S", "none", *(f"-o{option}" for option in options),
                "-L", f"{self.socket}:{url.path or ENGINE_SOCKET}", f"ssh://{url.netloc}",
            ],
            dict(os.environ),
            log,
        )  # fmt: skip

        def check() -> str | None:
            if session.current().exit_code(ssh_pid) is not None:
                output = log.read_text(errors="replace").strip().splitlines() or ["no output"]
                raise BackendUnavailable(f"ssh cannot reach the Docker engine at {address}: {output[-1]}")
            return None if self.socket.exists() else "no connection yet"

        waiting.until(f"SSH to {url.netloc}", check, SECONDS)


def tunnel_of_this_process() -> Tunnel | None:
    """Returns the tunnel to DOCKER_HOST, if that is an SSH URL."""
    address = os.environ.get("DOCKER_HOST", "")
    return _tunnel(os.getpid(), address) if address.startswith("ssh://") else None


@functools.cache
def _tunnel(_process: int, address: str) -> Tunnel:
    return Tunnel(address)
