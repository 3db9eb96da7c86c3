# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The summary of `uninstall`: what it removes, leaves behind and affects. Check mode lists the same leftovers."""

from __future__ import annotations

import typing as t

from ..clients.clients import client_targets
from ..data.disposal import decided_disposal, kept_paths
from ..data.uninstall import is_installed
from ..run.state import Run


def _lines_with_hosts(run: Run, texts_of: t.Callable[[Run], t.Iterable[str]]) -> list[str]:
    """Returns one line for each distinct text that `texts_of` gives for any host, followed by those hosts."""
    hosts_by_text: dict[str, list[str]] = {}
    for host_run in run.everywhere:
        for text in texts_of(host_run):
            hosts_by_text.setdefault(text, []).append(host_run.host)
    return [f"{text} on {', '.join(names)}" for text, names in hosts_by_text.items()]


def _removed_on_host(run: Run) -> t.Iterator[str]:
    """Yields a phrase each for the unit, the packages and the data that `uninstall` has removed from this host."""
    result = run.uninstalled
    if is_installed(run):
        yield f"Removed the unit {run.options['service']} and its files"
    if result and result["packages"]:
        yield f"Removed the packages {', '.join(result['packages'])}"
    if result and result["wiped"]:
        kept = ", ".join(kept_paths(decided_disposal(run), run.host))
        if kept:
            yield f"Set the data aside as {kept}"
        else:
            yield f"Deleted the data in {', '.join(run.desired['disks'])}"


def removal_lines(run: Run) -> list[str]:
    """Returns the summary's lines on what `uninstall` has removed from which hosts."""
    return [f"{line}." for line in _lines_with_hosts(run, _removed_on_host)]


def _left_on_host(run: Run) -> t.Iterator[str]:
    """Yields the paths, the account and the firewall rules that `uninstall` leaves on this host."""
    if run.uninstalled:
        yield from run.uninstalled["remaining"]
        yield f"The account {run.options['system_user']}"
        if run.options["manage_firewall"]:
            yield f"The firewall rules for the ports {', '.join(run.desired['firewall_ports'])}"


def leftover_lines(run: Run) -> list[str]:
    """Returns the summary's lines on what `uninstall` leaves on the hosts and on the controller."""
    options = run.options
    desired = run.desired
    lines = _lines_with_hosts(run, _left_on_host)
    if lines and desired["private_ca"]:
        lines.append(f"The CAs in {options['ca_dir']} on {desired['ca_host']}")
    if lines and options["backup_dir"]:
        lines.append(f"Any backups in {options['backup_dir']} on localhost")
    return lines


def affected_lines(run: Run) -> list[str]:
    """Returns the summary's lines on the systemd units and the clients that lose etcd through `uninstall`."""
    units = _lines_with_hosts(run, lambda host: host.observed["service"]["dependents"])
    return [
        *(f"{line} depends on etcd, and stops with it." for line in units),
        *(f"The client {target['label']} loses its cluster, and keeps its files." for target in client_targets(run)),
    ]
