# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What `uninstall` reports. Check mode lists the same remains."""

from __future__ import annotations

import typing as t

from ..clients.clients import client_targets
from ..data.disposal import kept_paths, planned
from ..data.uninstall import is_installed
from ..run.state import Run


def _by_hosts(run: Run, texts: t.Callable[[Run], t.Iterable[str]]) -> list[str]:
    """Hosts with the same text share a line."""
    hosts: dict[str, list[str]] = {}
    for one in run.everywhere:
        for text in texts(one):
            hosts.setdefault(text, []).append(one.host)
    return [f"{text} on {', '.join(names)}" for text, names in hosts.items()]


def _removed(run: Run) -> t.Iterator[str]:
    result = run.uninstalled
    if is_installed(run):
        yield f"Removed the unit {run.options['service']} and its files"
    if result and result["packages"]:
        yield f"Removed the packages {', '.join(result['packages'])}"
    if result and result["wiped"]:
        kept = ", ".join(kept_paths(planned(run), run.host))
        yield f"Set the data aside as {kept}" if kept else f"Deleted the data in {', '.join(run.desired['disks'])}"


def removed(run: Run) -> list[str]:
    return [f"{line}." for line in _by_hosts(run, _removed)]


def _remains(run: Run) -> t.Iterator[str]:
    if run.uninstalled:
        yield from run.uninstalled["remaining"]
        yield f"The account {run.options['system_user']}"
        if run.options["manage_firewall"]:
            yield f"The firewall rules for the ports {', '.join(run.desired['firewall_ports'])}"


def remains(run: Run) -> list[str]:
    options, desired, found = run.options, run.desired, _by_hosts(run, _remains)
    if found and desired["private_ca"]:
        found.append(f"The CAs in {options['ca_dir']} on {desired['ca_host']}")
    if found and options["backup_dir"]:
        found.append(f"Any backups in {options['backup_dir']} on localhost")
    return found


def affected(run: Run) -> list[str]:
    units = _by_hosts(run, lambda one: one.observed["service"]["dependents"])
    return [
        *(f"{line} depends on etcd, and stops with it." for line in units),
        *(f"The client {one['label']} loses its cluster, and keeps its files." for one in client_targets(run)),
    ]
