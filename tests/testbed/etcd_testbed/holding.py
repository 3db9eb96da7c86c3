# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The process that runs a cluster for the CLI and serves its control requests."""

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
    """The process received a termination signal."""


def cluster_of(
    state: Mapping[str, Any], version: str | None, backend: str, folder: Path | None, first_port: int | None
) -> Cluster:
    """Creates an unstarted cluster from the CLI options, with the defaults of :class:`Cluster`."""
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
    """Starts the cluster, shows it, and runs it until Ctrl-C or a termination signal."""
    for number in (signal.SIGTERM, signal.SIGHUP):
        signal.signal(number, _raise_stopped)
    registration = registry.Registration(cluster, name, backend)
    try:
        with cluster, control.listening(registry.socket_of(name)) as listener, registration:
            show(registration.record)
            control.serve(listener, cluster, registration.renew)
    except (KeyboardInterrupt, Stopped):
        return


def _raise_stopped(number: int, frame: object) -> NoReturn:
    raise Stopped


def hold_in_background(arguments: Sequence[str]) -> registry.Record:
    """Runs the command in a detached process, and waits until its cluster is up."""
    with tempfile.TemporaryFile("w+") as errors:
        holder = subprocess.Popen(
            programs.command("", *arguments),
            env=programs.environment(),
            stdin=subprocess.DEVNULL,
            stdout=subprocess.DEVNULL,
            stderr=errors,
            start_new_session=True,
        )
        records: list[registry.Record] = []

        def check() -> str | None:
            if holder.poll() is not None:
                errors.seek(0)
                last_lines = errors.read().strip().splitlines() or [f"it exited with code {holder.returncode}"]
                raise ImpossibleState(last_lines[-1].removeprefix(programs.ERROR_PREFIX))
            records.extend(record for record in registry.all_records() if record.pid == holder.pid)
            return None if records else "it is not registered yet"

        waiting.until("the cluster to start", check, UP_SECONDS)
    return records[0]
