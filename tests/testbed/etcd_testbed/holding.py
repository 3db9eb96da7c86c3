# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A cluster that stands for somebody at a terminal: held by a process, which does to it what it is asked."""

from __future__ import annotations

import signal
import subprocess
import tempfile
from collections.abc import Callable, Mapping, Sequence
from pathlib import Path
from typing import Any, NoReturn

from . import control, programs, registry, waiting
from .cluster import Cluster
from .keeping import KeptCluster, PlacedBackend
from .state import ImpossibleState

UP_SECONDS = 60.0


class Stopped(Exception):
    """Somebody asked the process to end."""


def cluster_of(
    state: Mapping[str, Any], version: str | None, backend: str, folder: Path | None, first_port: int | None
) -> Cluster:
    """A cluster as the terminal asks for it, not started yet; what is not said is as :class:`Cluster` has it."""
    if backend != "processes" and (folder or first_port):
        raise ImpossibleState(f"--port and --keep require the processes backend; remove --backend {backend}")
    if folder is not None:
        return KeptCluster(folder, version, first_port, state)
    if first_port is None:
        return Cluster(**state, version=version, backend=backend)
    return Cluster(
        **state,
        version=version,
        backend=lambda version, *, partitionable: PlacedBackend(
            version, partitionable=partitionable, first_port=first_port
        ),
    )


def hold(cluster: Cluster, name: str, backend: str, show: Callable[[registry.Record], object]) -> None:
    """Brings the cluster up, shows it, and holds it until Ctrl-C or a signal ends this process."""
    for number in (signal.SIGTERM, signal.SIGHUP):
        signal.signal(number, _stop)
    registration = registry.Registration(cluster, name, backend)
    try:
        with cluster, control.listening(registry.socket_of(name)) as listener, registration:
            show(registration.record)
            control.serve(listener, cluster, registration.renew)
    except (KeyboardInterrupt, Stopped):
        return


def _stop(number: int, frame: object) -> NoReturn:
    raise Stopped


def hold_in_background(arguments: Sequence[str]) -> registry.Record:
    """Has a process of its own run that command, apart from this terminal, and returns when its cluster stands."""
    with tempfile.TemporaryFile("w+") as errors:
        holder = subprocess.Popen(
            programs.command("", *arguments),
            env=programs.environment(),
            stdin=subprocess.DEVNULL,
            stdout=subprocess.DEVNULL,
            stderr=errors,
            start_new_session=True,
        )
        found: list[registry.Record] = []

        def look() -> str | None:
            if holder.poll() is not None:
                errors.seek(0)
                last_words = errors.read().strip().splitlines() or [f"it exited with code {holder.returncode}"]
                raise ImpossibleState(last_words[-1].removeprefix(programs.TROUBLE_PREFIX))
            found.extend(record for record in registry.all_records() if record.pid == holder.pid)
            return None if found else "it is not registered yet"

        waiting.until("the cluster to start", look, UP_SECONDS)
    return found[0]
