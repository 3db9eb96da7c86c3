# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A container with systemd on which a layout installs its files."""

from __future__ import annotations

import os
import shlex
import shutil
import tempfile
from pathlib import Path

from tests.support.commands import printed_by

FORWARDER_PORT = 12379


class Host:
    """`shared` is a directory of the controller that the container mounts at the same path."""

    def __init__(self, name, address, connection, container, shared):
        self.name = name
        self.address = address
        self.connection = connection
        self.container = container
        self.installed = []
        self._shared = shared
        self._staging = None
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
        self._staging = self._staging or Path(tempfile.mkdtemp(dir=self._shared))
        staged = self._staging / source.name
        try:
            os.link(source.resolve(), staged)
        except OSError:
            shutil.copy(source, staged)
        return staged

    def apply(self):
        script, self._script = self._script, []
        self.shell("\n".join(["set -e", *script]))
        if self._staging:
            shutil.rmtree(self._staging)
            self._staging = None

    def forward(self, port):
        """Lets the controller reach a loopback port at `FORWARDER_PORT`."""
        self.shell(
            f"systemd-run --unit=test-forwarder --socket-property=ListenStream={FORWARDER_PORT} "
            f"/usr/lib/systemd/systemd-socket-proxyd 127.0.0.1:{port}"
        )
