# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A Docker engine on another machine, reached over SSH: its socket is brought here, and so is each port of a container
that somebody here talks to. Nothing has to be published there, and nothing installed but the engine.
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
        """Raises BackendUnavailable where the machine of ``ssh://user@host:port`` cannot be reached."""
        ssh = shutil.which("ssh")
        if ssh is None:
            raise BackendUnavailable(f"DOCKER_HOST={address} requires ssh; install openssh-client")
        there = urlsplit(address)
        folder = Path(tempfile.mkdtemp(prefix="engine-", dir=session.current().directory))
        self.socket = folder / "engine"
        self._control = folder / "control"
        self.destination = f"ssh://{there.netloc}"
        log = folder / "log"
        # No question can be answered here, such as for a password.
        options = ("BatchMode=yes", "ExitOnForwardFailure=yes", f"ConnectTimeout={SECONDS}")
        connection = session.current().spawn(
            [
                ssh, "-N", "-M", "-S", str(self._control), *(f"-o{option}" for option in options),
                "-L", f"{self.socket}:{there.path or ENGINE_SOCKET}", self.destination,
            ],
            dict(os.environ),
            log,
        )  # fmt: skip

        def look() -> str | None:
            if session.current().exit_code(connection) is not None:
                said = log.read_text(errors="replace").strip().splitlines() or ["no output"]
                raise BackendUnavailable(f"ssh cannot reach the Docker engine at {address}: {said[-1]}")
            return None if self.socket.exists() and self._control.exists() else "no connection yet"

        waiting.until(f"SSH to {there.netloc}", look, SECONDS)

    def port_of(self, address: str, port: int) -> int:
        """The port of 127.0.0.1 from which that address of the other machine's network is reached from now on."""
        here = PORTS.take()
        forward = ["-O", "forward", "-L", f"127.0.0.1:{here}:{address}:{port}"]
        done = subprocess.run(
            ["ssh", "-S", self._control, *forward, self.destination],
            capture_output=True,
            text=True,
            timeout=SECONDS,
            check=False,
        )
        if done.returncode:
            raise BackendUnavailable(f"ssh cannot forward a port to {address}:{port}: {done.stderr.strip()}")
        return here


def tunnel_of_this_process() -> Tunnel | None:
    """To the engine that DOCKER_HOST names, where that is one behind SSH."""
    address = os.environ.get("DOCKER_HOST", "")
    return _tunnel(os.getpid(), address) if address.startswith("ssh://") else None


@functools.cache
def _tunnel(_process: int, address: str) -> Tunnel:
    return Tunnel(address)
