# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The values that the role needs before a task runs: for its loop or condition, or in a template."""

from __future__ import annotations

import typing as t

from ansible.errors import AnsibleError

from ..module_utils._core.config.environment import environment_of, is_one_line
from ..module_utils._core.options import etcd_settings
from ..module_utils._core.role.clients import clients
from ..module_utils._core.role.existing import adoption
from ..module_utils._core.role.install import files
from ..module_utils._core.role.run import conditions, group, reachability, requests, sequence
from ..module_utils._core.role.run.state import OPTIONS, Run
from ..module_utils._core.role.tls import signing
from . import _leases
from ._bundle import job_program
from ._compat import Loop
from ._pem_files import read_pem


def role_value(name: str, loader: t.Any, templar: t.Any, variables: t.Mapping[str, t.Any]) -> t.Any:
    """Returns a value of VALUES or GIVEN_FILES for the task that has these variables. Raises AnsibleError."""
    if OPTIONS not in variables or name not in {*VALUES, *GIVEN_FILES}:
        raise AnsibleError(f"No value for {name}. This lookup works only in the role etcd_cluster.")
    # Ansible evaluates a task's loop even on a host that skips the role.
    if variables[OPTIONS].get("skipped"):
        return []
    run = Run(variables, templar.template)
    if name in VALUES:
        return VALUES[name](run)
    kind, options = GIVEN_FILES[name]
    return [read_pem(str(variables[OPTIONS][option]), kind, loader, templar, variables) for option in options]


def settings_as_environment(settings: t.Mapping[t.Any, t.Any], release: str = "") -> dict[str, str]:
    """Returns etcd settings as the ETCD_* variables of an etcd release. Raises AnsibleError unless all are plain."""
    settings = etcd_settings.convert(settings)
    for name, value in settings.items():
        elements = value if isinstance(value, (list, tuple)) else [value]
        if not all(map(is_one_line, elements)):
            raise AnsibleError(f"the setting {name} must be a plain value on a single line, not {value!r}")
    return environment_of(settings, release)


def _environment(run: Run) -> dict[str, str]:
    """Returns the variables of the member's settings file."""
    release = run.desired["version"] or run.observed["version"] or ""
    return {**settings_as_environment(run.desired["settings"], release), **files.extra_environment(run)}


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
    "connection": lambda run: group.module_connection(run, run.host),
    "environment": _environment,
    "has_clients": clients.has_clients,
    "job_program": lambda _run: job_program(),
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
# The values that are the texts of the user's files: their kind, and the options that have their paths.
GIVEN_FILES = {
    "given_certificates": ("certificate", ("server_cert", "peer_cert", "client_cert")),
    "given_keys": ("key", ("server_key", "peer_key", "client_key")),
}
