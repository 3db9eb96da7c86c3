# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A container with systemd on which a layout installs its files."""

from __future__ import annotations

import shlex
import uuid
from pathlib import Path

from tests.support.commands import printed_by, upload

FORWARDER_PORT = 12379
STAGING = Path("/var/staged")


class Host:
    def __init__(self, name, address, connection, container):
        self.name = name
        self.address = address
        self.connection = connection
        self.container = container
        self.installed = []
        self._script = []

    def shell(self, command):
        """Runs a command as root, and returns its output. The command must succeed."""
        return printed_by(self.container, command).strip()

    def process_start(self, program):
        """The ID and start time of the processes with this name; empty if there are none."""
        return self.shell(f"for pid in $(pgrep -x {program}); do cut -d ' ' -f 1,22 /proc/$pid/stat 2>&-; done; true")

    def url(self, port, scheme="https"):
        return f"{scheme}://{self.address}:{port}"

    def queue(self, command):
        """Adds a command to the script that `apply` runs. The next four methods do the same."""
        self._script.append(command)

    def add_user(self, name, home):
        self.queue(f"id {name} || useradd --system --user-group --home-dir {home} --shell /usr/sbin/nologin {name}")

    def directory(self, path, owner="root:root", mode="0755"):
        self.queue(f"mkdir -p {path}; chown {owner} {path}; chmod {mode} {path}")

    def file(self, path, content, owner="root:root", mode="0644"):
        self.queue(f"mkdir -p {Path(path).parent}; printf %s {shlex.quote(content)} > {path}")
        self.queue(f"chown {owner} {path}; chmod {mode} {path}")
        self.installed.append(path)

    def copy(self, source, path):
        """Installs a program or another large file of the controller."""
        self.queue(f"install -D {self.stage(source)} {path}")
        self.installed.append(path)

    def stage(self, source):
        """A path at which the host can read a file of the controller until the end of `apply`."""
        staged = STAGING / uuid.uuid4().hex / source.name
        upload(self.container, source, staged)
        return staged

    def apply(self):
        script, self._script = self._script, []
        self.shell("\n".join(["set -e", *script, f"rm -rf {STAGING}"]))

    def forward(self, port):
        """Lets the controller reach a loopback port at `FORWARDER_PORT`."""
        self.shell(
            f"systemd-run --unit=test-forwarder --socket-property=ListenStream={FORWARDER_PORT} "
            f"/usr/lib/systemd/systemd-socket-proxyd 127.0.0.1:{port}"
        )
