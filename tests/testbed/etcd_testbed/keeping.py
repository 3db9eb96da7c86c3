# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Clusters with fixed ports, and persistent clusters that can be resumed from a directory."""

from __future__ import annotations

import itertools
import json
from collections.abc import Mapping
from pathlib import Path
from typing import Any

from .cluster import Cluster
from .ports import is_free
from .processes import ProcessBackend

LAYOUT = "cluster.json"
SECONDS = 20.0


class PortTaken(Exception):
    """A port that a member needs is in use."""


class FolderInUse(Exception):
    """The directory's contents conflict with the requested cluster."""


class PlacedBackend(ProcessBackend):
    """A process backend that assigns consecutive client ports from ``first_port``."""

    def __init__(self, version: str | None, *, partitionable: bool, first_port: int | None) -> None:
        super().__init__(version, partitionable=partitionable)
        self._client_ports = itertools.count(first_port) if first_port else None
        self.ports: dict[str, list[int]] = {}
        """Ports by member name. A new host reuses an existing entry."""

    def ports_of(self, name: str) -> list[int]:
        """Returns the member's saved ports, or allocates new ones. Raises PortTaken if any is in use."""
        if name not in self.ports:
            self.ports[name] = super().ports_of(name)
            if self._client_ports is not None:
                self.ports[name][1] = next(self._client_ports)
        for port in self.ports[name]:
            if not is_free(port):
                raise PortTaken(f"{name} needs port {port}, which is in use; see `ss -ltnp sport = :{port}`")
        return self.ports[name]


class KeptCluster(Cluster):
    """A cluster whose data persists in a directory.

    An existing cluster resumes on its previous ports, and its dead members are started too. Raises FolderInUse if the
    directory contains a cluster with a different state, or unrelated files.
    """

    def __init__(self, folder: Path, version: str | None, first_port: int | None, state: Mapping[str, Any]) -> None:
        self._layout = folder / LAYOUT
        self._first_port = first_port
        self._saved: dict[str, Any] = {}
        self._is_up = False
        if self._layout.is_file():
            self._saved = json.loads(self._layout.read_text())
            if first_port or not state.items() <= self._saved["state"].items():
                raise FolderInUse(
                    f"{folder} contains a cluster; omit the state options to resume it, or use another directory"
                )
        elif folder.exists() and any(folder.iterdir()):
            raise FolderInUse(f"{folder} is not empty and contains no cluster; use a new or empty directory")
        self._wanted = self._saved.get("state", dict(state))
        super().__init__(**self._wanted, version=version or self._saved.get("version"), backend=self._make_backend)

    def _make_backend(self, version: str | None, *, partitionable: bool) -> PlacedBackend:
        self._place = PlacedBackend(version, partitionable=partitionable, first_port=self._first_port)
        self._place.ports.update(self._saved.get("ports", {}))
        self._place.directory = self._layout.parent
        self._place.directory.mkdir(parents=True, exist_ok=True, mode=0o700)
        self._place.keeps_data = bool(self._saved)
        return self._place

    def _bring_up(self) -> None:
        if self._saved:
            self._resume()
        else:
            super()._bring_up()
        self._write_layout()
        self._place.keeps_data = self._is_up = True

    def close(self) -> None:
        """Saves the layout, including members that joined since the start, and kills all members."""
        if self._is_up:
            self._write_layout()
        super().close()

    def _resume(self) -> None:
        if self.state.auth:
            self._user = self._first_user
        for member in self.spares(len(self._saved["ports"])):
            if member.name in self._saved["environments"]:
                member.spawn(self._saved["environments"][member.name])
        self.wait_healthy(SECONDS)

    def _write_layout(self) -> None:
        layout = {
            "version": self.version,
            "state": self._wanted,
            "ports": self._place.ports,
            "environments": {member.name: member.environment for member in self.members if member.was_started},
        }
        self._layout.touch(mode=0o600)
        self._layout.write_text(json.dumps(layout, indent=2) + "\n")
