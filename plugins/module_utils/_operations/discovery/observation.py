# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Collects the processes, units and manifests of a host."""

from __future__ import annotations

import os

from ..._core.discovery.containers import is_engine
from ..._core.discovery.evidence import service_of
from ..._core.discovery.files import Files
from ..._core.discovery.instance import Host
from ..._core.discovery.origins import DISTRIBUTIONS
from ..._core.discovery.pods import may_run_etcd
from ..data.data_dir import is_in_use
from ..host.proc import control_group
from ..host.programs import Runner
from .configuration import etcd_units, manifests
from .host_files import read_text
from .processes import all_processes, etcd_processes, has_exited, with_container


def observe_host(run: Runner, files: Files, service: str) -> Host:
    """Raises OSError."""
    neighbors = all_processes()
    processes = etcd_processes(neighbors)
    clients = [one for one in neighbors if processes and is_engine(one.command[0]) and service_of(one.group)]
    services = [service_of(group) for group in (*(one.group for one in processes), *(one.group for one in clients))]
    units = etcd_units(run, [*services, *([f"{service}.service"] if service else ())], files)
    programs = [
        *(one.command[0] for one in clients),
        *(line.partition(" ")[0] for unit in units if unit.is_active for line in (unit.command, unit.stop_command)),
    ]
    processes = [with_container(process, programs, run) for process in processes]
    return Host(
        # A process that has exited meanwhile is unknown to systemd and to its engine, and would seem to have no unit.
        processes=[one for one in processes if not has_exited(one.pid)],
        units=units,
        manifests={path: file for path, file in manifests().items() if may_run_etcd(read_text(file))},
        embedded={name: is_in_use(one.data_dir) for name, one in DISTRIBUTIONS.items() if read_text(one.config_file)},
        neighbors=neighbors,
        own_group=control_group(os.getpid()),
    )
