# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The values that the role needs before a task runs: for its loop or condition, or in a template."""

from __future__ import annotations

import typing as t

from ..module_utils._core.role.clients import clients
from ..module_utils._core.role.existing import adoption
from ..module_utils._core.role.install import files
from ..module_utils._core.role.run import conditions, group, reachability, requests, sequence
from ..module_utils._core.role.run.state import Run
from ..module_utils._core.role.tls import signing
from . import _leases
from ._compat import Loop


def _leased_hosts_after_failure(_run: Run) -> list[str]:
    """Returns the hosts on which the run holds a lease if a step has failed on any of them, or else none."""
    if any(held and held.has_failed for held in map(_leases.find, _leases.hosts())):
        return _leases.hosts()
    return []


def _previous_lease_holders() -> dict[str, str]:
    """Returns, by host, the ID of the run that held the lease before this run."""
    leases = {host: _leases.find(host) for host in _leases.hosts()}
    return {host: held.previous_run for host, held in leases.items() if held}


VALUES: t.Mapping[str, t.Callable[[Run], t.Any]] = {
    "ca_imports": adoption.ca_imports,
    "client_phase": clients.client_phase,
    "client_targets": clients.client_targets,
    "client_updates": clients.client_updates,
    "connection": lambda run: group.connection(run, run.host),
    "extra_environment": files.extra_environment,
    "has_clients": clients.has_clients,
    "keeps_certificates": adoption.keeps_certificates,
    "lacks_ca_keys": signing.lacks_keys,
    "leased_after_failure": _leased_hosts_after_failure,
    "leased_hosts": lambda _run: _leases.hosts(),
    "migration_options": requests.migration_options,
    "moves": sequence.moves,
    "outside_limit": reachability.outside_limit,
    "plan_is_current": lambda run: conditions.is_first_plan_current(run, _previous_lease_holders()),
    "previous_item_failed": lambda _run: Loop.previous_item_failed,
    "remaining_moves": sequence.planned_moves,
}
