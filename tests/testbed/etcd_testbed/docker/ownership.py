# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Labels containers and networks with their owner, and removes the leftovers of dead runs.

Only resources with the project's label are considered, and only those of this run or of a dead run are removed. A run
on another machine or in another PID namespace is assumed to be alive.
"""

from __future__ import annotations

import concurrent.futures
import contextlib
import functools
import os
import socket
import time
import uuid
from dataclasses import dataclass
from pathlib import Path

import docker
import docker.errors

from ..processes import start_time
from .engine import asking

PROJECT = "quorum.etcd.project"
RUN = "quorum.etcd.run"
OWNER = "quorum.etcd.owner"
FOLDER = "quorum.etcd.folder"
"""The project directory of a run or lab."""
LAB = "quorum.etcd.lab"
"""The lab ID. See :mod:`etcd_testbed.docker.lab`."""
REMOVERS = 16
ATTEMPTS = 3
SECONDS_BETWEEN_ATTEMPTS = 0.5


@dataclass(frozen=True)
class Owner:
    """A process identity that is unique across machines and PID reuse."""

    machine: str
    boot: str
    namespace: str
    pid: int
    started: str

    @classmethod
    def this_process(cls) -> Owner:
        return cls(
            machine=_read_or_empty("/etc/machine-id") or socket.gethostname(),
            boot=_read_or_empty("/proc/sys/kernel/random/boot_id"),
            namespace=os.readlink("/proc/self/ns/pid"),
            pid=os.getpid(),
            started=start_time(os.getpid()),
        )

    @classmethod
    def parse(cls, label: str) -> Owner | None:
        parts = label.split("/")
        if len(parts) != 5 or not parts[3].isdigit():
            return None
        return cls(parts[0], parts[1], parts[2], int(parts[3]), parts[4])

    def __str__(self) -> str:
        return f"{self.machine}/{self.boot}/{self.namespace}/{self.pid}/{self.started}"

    def is_gone(self) -> bool:
        """Returns whether the process is known to have ended."""
        current = Owner.this_process()
        if self.machine != current.machine:
            return False
        if self.boot != current.boot:
            return True
        return self.namespace == current.namespace and start_time(self.pid) != self.started


def _read_or_empty(path: str) -> str:
    with contextlib.suppress(OSError):
        return Path(path).read_text().strip()
    return ""


@functools.cache
def _run_id_of(_pid: int) -> str:
    return uuid.uuid4().hex[:8]


def run_id() -> str:
    """Returns the ID of this run. A forked child gets its own."""
    return _run_id_of(os.getpid())


def project_folder() -> str:
    """Returns Molecule's project directory or the working directory, to distinguish clones that share an engine."""
    return os.path.realpath(os.environ.get("MOLECULE_PROJECT_DIRECTORY") or os.getcwd())


def labels() -> dict[str, str]:
    """Returns the labels for this run's resources."""
    return {PROJECT: "test", RUN: run_id(), OWNER: str(Owner.this_process()), FOLDER: project_folder()}


def lab_labels(lab: str, project: str | None = None) -> dict[str, str]:
    """Returns the labels for a lab's resources, which outlive the process and must be destroyed by name."""
    return {PROJECT: "lab", LAB: lab, FOLDER: project or project_folder()}


def remove_leftovers(client: docker.DockerClient) -> list[str]:
    """Removes the resources of dead runs, and returns their names."""
    with asking("look for leftovers of earlier runs"):
        containers, networks = _list_resources(client, PROJECT)

    def is_leftover(resource: dict) -> bool:
        owner = Owner.parse((resource["Labels"] or {}).get(OWNER, ""))
        return owner is not None and owner.is_gone()

    return _remove_resources(
        client,
        [container for container in containers if is_leftover(container)],
        [network for network in networks if is_leftover(network)],
    )


def remove_labelled(client: docker.DockerClient, label: str, value: str) -> list[str]:
    """Removes this project's resources with the given label value, and returns their names."""
    with asking("look for containers and networks"):
        containers, networks = _list_resources(client, f"{label}={value}")
    return _remove_resources(client, containers, networks)


def remove_labs_of_this_project(client: docker.DockerClient) -> list[str]:
    """Removes the hosts of all Molecule scenarios of this project, including running ones."""
    folder = project_folder()
    with asking("look for the hosts of Molecule scenarios"):
        containers, networks = _list_resources(client, LAB)

    def is_ours(resource: dict) -> bool:
        return resource["Labels"].get(FOLDER) == folder

    return _remove_resources(
        client,
        [container for container in containers if is_ours(container)],
        [network for network in networks if is_ours(network)],
    )


def _list_resources(client: docker.DockerClient, label: str) -> tuple[list[dict], list[dict]]:
    """Returns the test bed's containers and networks that match a label filter: ``name`` or ``name=value``."""
    filters = {"label": [PROJECT, label]}
    return client.api.containers(all=True, filters=filters), client.api.networks(filters=filters)


def _remove_resources(client: docker.DockerClient, containers: list[dict], networks: list[dict]) -> list[str]:
    """Removes the containers and then the networks, and returns the names of those that are gone."""
    if not containers and not networks:
        return []
    with asking("remove containers and networks"), concurrent.futures.ThreadPoolExecutor(REMOVERS) as pool:
        list(pool.map(functools.partial(remove_container, client), [container["Id"] for container in containers]))
        removed = list(pool.map(functools.partial(remove_network, client), [network["Id"] for network in networks]))
    return [container["Names"][0].lstrip("/") for container in containers] + [
        network["Name"] for network, was_removed in zip(networks, removed, strict=True) if was_removed
    ]


def remove_container(client: docker.DockerClient, container: str) -> None:
    """Removes a container, even if it is running. Tolerates a concurrent removal."""
    for attempt in range(1, ATTEMPTS + 1):
        try:
            client.api.remove_container(container, force=True, v=True)
            return
        except docker.errors.APIError as error:
            if _is_being_removed(error):
                return
            # Under load, Docker may report that a container it just killed is still running. A retry succeeds.
            if attempt == ATTEMPTS or not error.is_server_error():
                raise
        time.sleep(SECONDS_BETWEEN_ATTEMPTS)


def remove_network(client: docker.DockerClient, network: str) -> bool:
    """Removes an unused network, and returns whether that succeeded.

    Under load, moby 20.10 may count a stale endpoint after concurrent container changes, and then keeps the network
    until it restarts. This is harmless, so it is not an error.
    """
    try:
        client.api.remove_network(network)
    except docker.errors.NotFound:
        return True
    except docker.errors.APIError as error:
        if "active endpoints" not in str(error.explanation):
            raise
        return False
    return True


def _is_being_removed(error: docker.errors.APIError) -> bool:
    return error.status_code == 404 or (error.status_code == 409 and "already in progress" in str(error.explanation))
