# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""An SSH tunnel to a remote Docker engine.

Forwards the engine's socket and container ports on demand. The remote machine needs only Docker, and publishes no
ports.
"""

from __future__ import annotations

import functools
import os
import shutil
import subprocess
import tempfile
from pathlib import Path
from urllib.parse import urlsplit

from .. import session, waiting
from ..backend import BackendUnavailable
from ..ports import PORTS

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
        self._control = folder / "control"
        self.destination = f"ssh://{url.netloc}"
        log = folder / "log"
        # There is no terminal for prompts.
        options = ("BatchMode=yes", "ExitOnForwardFailure=yes", f"ConnectTimeout={SECONDS}")
        ssh_pid = session.current().spawn(
            [
                ssh, "-N", "-M", "-S", str(self._control), *(f"-o{option}" for option in options),
                "-L", f"{self.socket}:{url.path or ENGINE_SOCKET}", self.destination,
            ],
            dict(os.environ),
            log,
        )  # fmt: skip

        def check() -> str | None:
            if session.current().exit_code(ssh_pid) is not None:
                output = log.read_text(errors="replace").strip().splitlines() or ["no output"]
                raise BackendUnavailable(f"ssh cannot reach the Docker engine at {address}: {output[-1]}")
            return None if self.socket.exists() and self._control.exists() else "no connection yet"

        waiting.until(f"SSH to {url.netloc}", check, SECONDS)

    def port_of(self, address: str, port: int) -> int:
        """Forwards a port on 127.0.0.1 to the remote address, and returns the local port."""
        local_port = PORTS.take()
        forward = ["-O", "forward", "-L", f"127.0.0.1:{local_port}:{address}:{port}"]
        result = subprocess.run(
            ["ssh", "-S", self._control, *forward, self.destination],
            capture_output=True,
            text=True,
            timeout=SECONDS,
            check=False,
        )
        if result.returncode:
            raise BackendUnavailable(f"ssh cannot forward a port to {address}:{port}: {result.stderr.strip()}")
        return local_port


def tunnel_of_this_process() -> Tunnel | None:
    """Returns the tunnel to DOCKER_HOST, if that is an SSH URL."""
    address = os.environ.get("DOCKER_HOST", "")
    return _tunnel(os.getpid(), address) if address.startswith("ssh://") else None


@functools.cache
def _tunnel(_process: int, address: str) -> Tunnel:
    return Tunnel(address)
