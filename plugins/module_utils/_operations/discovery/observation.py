# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Collects the processes, units and manifests of a host."""

from __future__ import annotations

import os
import typing as t

from ..._core.discovery.containers import is_engine
from ..._core.discovery.evidence import Process, in_unit, service_of
from ..._core.discovery.files import Files
from ..._core.discovery.instance import Host
from ..._core.discovery.origins import DISTRIBUTIONS
from ..._core.discovery.pods import may_run_etcd
from ..._core.discovery.units import Unit
from ..data.data_dir import is_in_use
from ..host.proc import control_group, has_exited, state_and_age
from ..host.programs import Runner
from ..host.restart_loop import SETTLED_SECONDS, find_running_service
from .configuration import etcd_units, find_manifests
from .host_files import read_text, searched_text
from .processes import all_processes, etcd_processes, with_container


def observe_host(run: Runner, files: Files, service: str) -> Host:
    """Returns the host's etcd processes, and the units, manifests and distributions that may run etcd.

    The unit `service` is included even if it does not mention etcd. Raises OSError.
    """
    neighbors = all_processes()
    servers = etcd_processes(neighbors)
    engine_clients = []
    if servers:
        # A unit may run etcd through a container engine's command, such as `docker run`.
        engine_clients = [
            process for process in neighbors if is_engine(process.command[0]) and service_of(process.group)
        ]

    services = [service_of(server.group) for server in servers]
    services += [service_of(client.group) for client in engine_clients]
    if service:
        services.append(f"{service}.service")
    units = [
        _without_failing_process(run, unit) if unit.name == service or _runs_etcd(unit, servers) else unit
        for unit in etcd_units(run, services, files)
    ]

    programs = [client.command[0] for client in engine_clients]
    for unit in units:
        if unit.is_active:
            programs += [command.partition(" ")[0] for command in (unit.command, unit.stop_command)]
    servers = [with_container(server, programs, run) for server in servers]
    return Host(
        # A process that has exited meanwhile is unknown to systemd and to its engine, and would seem to have no unit.
        processes=[server for server in servers if not has_exited(server.pid)],
        units=units,
        manifests={path: file for path, file in find_manifests().items() if may_run_etcd(searched_text(file))},
        embedded={
            name: is_in_use(distribution.data_dir)
            for name, distribution in DISTRIBUTIONS.items()
            if read_text(distribution.config_file)
        },
        neighbors=neighbors,
        own_group=control_group(os.getpid()),
    )


def _runs_etcd(unit: Unit, servers: t.Iterable[Process]) -> bool:
    return os.path.basename(unit.program) == "etcd" or any(in_unit(server.group, unit) for server in servers)


def _without_failing_process(run: Runner, unit: Unit) -> Unit:
    """Returns the unit without its PID if that is an attempt of a restart loop."""
    if not unit.pid or state_and_age(unit.pid)[1] >= SETTLED_SECONDS or find_running_service(run, unit.name).pid:
        return unit
    return unit._replace(pid=0)
