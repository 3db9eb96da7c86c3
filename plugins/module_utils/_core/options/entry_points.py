# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Note that this module util is **PRIVATE** to the collection. It can have breaking changes at any time.
# Do not use this from other collections or standalone plugins/modules!
"""The variables that each role entry point reads, and their validation."""

from __future__ import annotations

import typing as t
from dataclasses import dataclass, replace

from ..config import settings
from . import clients, validation
from . import controller as role_controller
from .converters import QUOTE_IT
from .parser import REBOOT_HOOKS, TYPES, Parsed, variables

_TARGET_VERSION_VARIABLES = {"upgrade": "etcd_cluster_upgrade_to", "downgrade": "etcd_cluster_downgrade_to"}
_PASSPHRASE = "etcd_cluster_ca_passphrase"
_ROOT_PASSWORD = "etcd_cluster_root_password"
_MIN_PASSPHRASE_LENGTH = 8


@dataclass(frozen=True)
class Scope:
    """The variables in `read` need the right type. Those in `checked` also need a value that could be deployed."""

    read: tuple[str, ...]
    checked: tuple[str, ...] = ()
    needs_all_hosts: bool = False
    release: str = ""


_QUERY = variables(
    """
    group member_name address peer_port client_port peer_urls client_urls endpoints tls service program_dir config_dir
    data_dir wal_dir backup_host_dir renew_before_days request_timeout host_ca_cert host_client_cert host_client_key
    validate_certs
    """
)
_LEASE = _QUERY + variables("wait_timeout wait_for_run")
_BACKUP = variables(
    """
    backup_dir backup_keep backup_keep_days backup_rehearse backup_offsite_command backup_offsite_timeout rehearse_from
    restore_max_size restore_skip_hash_check stall_timeout
    """
)
_CANCEL_DOWNGRADE = Scope(_LEASE)
# These work with unreachable hosts. A mistake in an unrelated variable must not block them during an outage.
_PARTIAL_SCOPES = {
    "status": Scope(_LEASE),
    "check": Scope(_QUERY, variables("clients")),
    "backup": Scope(_QUERY, _BACKUP),
    "monitor": Scope(variables("group member_name"), variables("name address client_urls metrics_urls monitoring_dir")),
    "maintain": Scope(_LEASE, variables("compact defrag_threshold defrag_min_size accept wait_timeout service")),
    "remove": Scope(
        _LEASE, variables("member wipe_stale_data accept wait_timeout service config_dir data_dir wal_dir clients")
    ),
}
_SCHEDULE = variables("name backup_schedule backup_host_dir backup_host_offsite_command")
_RESTORE = variables("name forget restore_from restore_again recover_from recover_database_only backup_before_change")
_REBOOT = (*REBOOT_HOOKS, *variables("reboot_options"))
# Nothing is deployed on another tool's cluster, so the variables for that do not matter.
_FOREIGN_SCOPES = {
    "backup": Scope(_QUERY, _BACKUP + _SCHEDULE),
    "reboot": Scope(_LEASE, _REBOOT + variables("group members accept wait_timeout"), needs_all_hosts=True),
    "replace": Scope(
        _LEASE, variables("group name member wipe_stale_data accept wait_timeout stall_timeout"), needs_all_hosts=True
    ),
    **dict.fromkeys(
        ("restart", "restore", "recover"),
        Scope(_LEASE, _BACKUP + _RESTORE + variables("group members accept wait_timeout"), needs_all_hosts=True),
    ),
}


def foreign_scope(entry_point: str, discovered: t.Container[str]) -> Scope:
    """Discovered values are facts. They are not checked, even if the role would not deploy them."""
    scope = _FOREIGN_SCOPES.get(entry_point) or _PARTIAL_SCOPES[entry_point]
    return replace(scope, checked=tuple(name for name in scope.checked if name not in discovered))


def scope_of(entry_point: str, values: t.Mapping[str, t.Any]) -> Scope:
    if entry_point == "downgrade" and values.get("etcd_cluster_downgrade_cancel"):
        return _CANCEL_DOWNGRADE
    if entry_point in _PARTIAL_SCOPES:
        return _PARTIAL_SCOPES[entry_point]
    release = _TARGET_VERSION_VARIABLES.get(entry_point, "")
    checked = tuple(name for name in TYPES if name == release or name not in _TARGET_VERSION_VARIABLES.values())
    return Scope((), checked, needs_all_hosts=True, release=values.get(release, ""))


def problems(
    scope: Scope,
    parsed: Parsed,
    secrets: t.Mapping[str, t.Any],
    all_settings: t.Mapping[t.Any, t.Any],
    controller: role_controller.Controller,
) -> list[str]:
    """Every reason to stop before a host is changed. `all_settings` includes the settings of the preset."""
    checked = {name: parsed.values[name] for name in sorted(scope.checked) if name in parsed.values}
    errors = {name: error for name, error in parsed.errors.items() if name in scope.read + scope.checked}
    found = list(clients.inventory_problems(parsed.values, controller.groups)) if clients.CLIENTS in checked else []
    if not scope.needs_all_hosts:
        return [*found, *validation.typed_problems(checked, errors)]
    found += [
        *role_controller.problems(checked, controller),
        *validation.typed_problems({**checked, validation.ALL_SETTINGS: all_settings}, errors, scope.release),
        *validation.secret_problems(secrets, checked),
    ]
    if secrets.get(_ROOT_PASSWORD):
        found += clients.login_problems(checked)
        # The settings are empty if a variable is invalid.
        found += clients.compaction_problems(checked, all_settings) if all_settings else ()
    length = len(str(secrets.get(_PASSPHRASE) or ""))
    if role_controller.uses_certificates(checked, "private_ca") and 0 < length < _MIN_PASSPHRASE_LENGTH:
        found.append(f"{_PASSPHRASE} is shorter than {_MIN_PASSPHRASE_LENGTH} characters. Set a longer one.")
    return found


def warnings(scope: Scope, parsed: Parsed, secrets: t.Mapping[str, t.Any]) -> list[str]:
    """Warnings about values that the entry point accepts."""
    return [
        *(warning for name, warning in parsed.warnings.items() if name in scope.read + scope.checked),
        *(clients.login_warnings(parsed.values) if scope.needs_all_hosts and secrets.get(_ROOT_PASSWORD) else ()),
        *settings.deprecations(parsed.values.get(settings.SETTINGS, {}), scope.release),
        *(
            f"{name} is a number and is used as Ansible read it, so 0123 is 83 and 1.10 is 1.1. {QUOTE_IT}"
            for name, value in secrets.items()
            if isinstance(value, (int, float))
        ),
    ]
