# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The Docker backend: one network per cluster, and one container with its own address per host."""

from __future__ import annotations

import concurrent.futures
import functools
import ipaddress
import itertools
import os
import shutil
import socket
import sys
import threading
import warnings
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path

import docker

from .. import programs, releases, session
from ..backend import CLIENTS, Backend, Conditions, EtcdctlFailed, Link, NotPartitionable
from ..images import recipe
from .engine import asking
from .host import CLIENT_PORT, ContainerHost, Setting, hostname_of
from .ownership import RUN, labels, remove_leftovers, remove_network, run_id
from .preflight import engine_for_clusters

ETCDCTL_SECONDS = 60
WORKERS = 8
MAX_ADDRESSES = 32
"""How many addresses the server certificate covers. Docker assigns them in order, and no test has more hosts."""
NAME = "quorum-etcd"
PROGRAMS = "/usr/bin"

_clusters = itertools.count(1)


@dataclass(frozen=True)
class Place:
    """The location and lifetime of a cluster's containers."""

    prefix: str
    """The container name prefix, and the network name."""
    directory: Path
    labels: Mapping[str, str]
    kind: str = "node"
    outlives_run: bool = False
    capabilities: tuple[str, ...] = ()
    has_etcd: bool = True
    runtime_image: str | None = None
    """An image with systemd and a container runtime, used instead of the image of `kind`.

    Its command must mount the container's cgroups writable, which needs SYS_ADMIN in `capabilities`.
    """
    suite: str = recipe.SUITE
    """The Debian release of the image."""


class DockerBackend(Backend):
    """The backend that runs each host in a container.

    Requires a Docker engine, and the images from `etcd-testbed images build` or ETCD_TEST_IMAGE.
    """

    name = "docker"

    def __init__(self, version: str | None, *, partitionable: bool, place: Place | None = None) -> None:
        kind = place.kind if place else "node"
        runtime_image, suite = (place.runtime_image, place.suite) if place else (None, recipe.SUITE)
        image, release = runtime_image or recipe.image_name(kind, suite), releases.find(version)
        engine = engine_for_clusters(image)
        self._client = engine.client
        place = place or place_of_this_run(self._client)
        self._closed = threading.Event()
        self._workers = concurrent.futures.ThreadPoolExecutor(WORKERS, thread_name_prefix="containers")
        self.hosts: dict[str, ContainerHost] = {}
        self._prefix = place.prefix
        self.directory = place.directory
        self.version = release.version
        with asking(f"create the network {self._prefix}"):
            self._network = self._client.api.create_network(self._prefix, driver="bridge", labels=dict(place.labels))[
                "Id"
            ]
            subnet = self._client.api.inspect_network(self._network)["IPAM"]["Config"][0]["Subnet"]
        self.has_route = is_local_network(self._network)
        addresses = itertools.islice(ipaddress.ip_network(subnet).hosts(), MAX_ADDRESSES)
        self.server_names = (*Backend.server_names, *map(str, addresses))
        self._setting = Setting(
            engine,
            image,
            self._prefix,
            self.directory,
            place.labels,
            programs_on_hosts(release) if place.has_etcd else {},
            partitionable,
            kind,
            capabilities=place.capabilities,
            outlives_run=place.outlives_run,
            runs_containers=runtime_image is not None,
            has_route=self.has_route,
        )

    def host(self, name: str) -> ContainerHost:
        host = ContainerHost(name, f"{self._prefix}-{hostname_of(name)}", self._setting, self._workers)
        self.hosts[name] = host
        return host

    def disturb(self, links: Mapping[Link, Conditions]) -> None:
        """Blocks these peer links, and heals all others. Raises NotPartitionable for any other fault.

        The receiver drops the packets, so a one-way block stalls TCP in both directions.
        """
        if not self._setting.partitionable:
            raise NotPartitionable("build the cluster with partitionable=True to cut members off")
        if any(not conditions.is_cut or CLIENTS in link for link, conditions in links.items()):
            raise NotPartitionable(
                "containers can only be cut off from each other; slow links, and links to clients, need "
                "backend='processes'"
            )
        sources = {
            name: [self.hosts[sender].address for sender, receiver in links if receiver == name] for name in self.hosts
        }
        list(self._workers.map(lambda name: self.hosts[name].drop_peer_traffic_from(sources[name]), sources))

    def etcdctl(self, arguments: Sequence[str], environment: Mapping[str, str]) -> str:
        command = ["timeout", str(ETCDCTL_SECONDS), "etcdctl", *arguments]
        response = next(iter(self.hosts.values())).run(command, self._as_seen_inside(environment))
        if response.exit_code:
            raise EtcdctlFailed(
                response.errors or response.output.strip() or f"etcdctl timed out after {ETCDCTL_SECONDS} s"
            )
        return response.output

    def disconnect(self) -> None:
        """Ends this process's relays to the hosts, which keep running."""
        for host in self.hosts.values():
            host.disconnect()

    def close(self) -> None:
        if self._closed.is_set():
            return
        self._closed.set()
        with concurrent.futures.ThreadPoolExecutor(WORKERS) as pool:
            removals = [pool.submit(host.remove) for host in self.hosts.values()]
        self._workers.shutdown(cancel_futures=True)
        shutil.rmtree(self.directory, ignore_errors=True)
        for removal in removals:
            removal.result()
        with asking(f"remove the network {self._prefix}"):
            if not remove_network(self._client, self._network):
                warnings.warn(
                    f"the engine keeps the network {self._prefix}, to which nothing is connected, until it is "
                    "restarted",
                    stacklevel=2,
                )

    def _as_seen_inside(self, environment: Mapping[str, str]) -> dict[str, str]:
        """Replaces relayed ports, which containers cannot reach, with container addresses."""
        translated = dict(environment)
        for host in self.hosts.values():
            outside, inside = f"{host.client.host}:{host.client.port}", f"{host.address}:{CLIENT_PORT}"
            translated = {name: value.replace(outside, inside) for name, value in translated.items()}
        return translated


def place_of_this_run(client: docker.DockerClient) -> Place:
    """Returns a Place for a new cluster that is removed when this process exits."""
    clean_up_after_this_run(os.getpid())
    remove_leftovers_once(os.getpid(), client)
    return Place(f"{NAME}-{run_id()}-{next(_clusters)}", session.current().new_directory(), labels())


def is_local_network(network_id: str) -> bool:
    """Returns whether this process has a route to the containers, because it sees the bridge of their network.

    A probe could not tell: on another network, a container's address may belong to a real machine.
    """
    return any(name == f"br-{network_id[:12]}" for _index, name in socket.if_nameindex())


def programs_on_hosts(release: releases.Release) -> dict[str, str]:
    """Maps each binary's container path, the same as in a package, to its local path."""
    return {f"{PROGRAMS}/{program.name}": str(program) for program in release.programs}


@functools.cache
def remove_leftovers_once(_process: int, client: docker.DockerClient) -> None:
    """Removes the resources of dead runs, once per process and client."""
    remove_leftovers(client)


@functools.cache
def clean_up_after_this_run(_process: int) -> None:
    """Makes the supervisor remove this run's resources, however the process exits."""
    program = (
        f"import sys; sys.path[:] = {programs.import_path()!r}\n"
        f"from {__package__}.engine import connect\n"
        f"from {__package__}.ownership import remove_labelled\n"
        f"remove_labelled(connect(), {RUN!r}, {run_id()!r})\n"
    )
    session.current().at_end("docker", [sys.executable, "-c", program])
