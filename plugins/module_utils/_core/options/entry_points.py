# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The variables that each role entry point reads, and their validation."""

from __future__ import annotations

import typing as t
from dataclasses import dataclass, replace

from ..config import settings
from ..deploy.authentication import MAX_PASSWORD_BYTES
from ..refusals.refusal import INVALID_VARIABLE, ROOT_PASSWORD_LOST, Refusal
from . import clients, validation
from . import controller as role_controller
from .parser import TYPES, Parsed
from .variables import VARIABLES, Use

_TARGET_VERSION_VARIABLES = {"upgrade": "etcd_cluster_upgrade_to", "downgrade": "etcd_cluster_downgrade_to"}
_MEMBER = ("etcd_cluster_member", "NAME")
# The variable that has no default, and a placeholder for its value.
_REQUIRED = {"remove": _MEMBER, "replace": _MEMBER}
_PASSPHRASE = "etcd_cluster_ca_passphrase"
_PREVIOUS_PASSWORD = "etcd_cluster_previous_root_password"
_ROOT_PASSWORD = "etcd_cluster_root_password"
_MIN_PASSPHRASE_LENGTH = 8


@dataclass(frozen=True)
class Scope:
    """The role variables that an entry point validates, whether it needs all hosts, and its target etcd version.

    The variables in `read` need the right type. Those in `checked` also need a value that could be deployed.
    """

    read: tuple[str, ...]
    checked: tuple[str, ...] = ()
    needs_all_hosts: bool = False
    release: str = ""


def _scope_for_uses(read: Use, checked: Use = Use.NONE, *, needs_all_hosts: bool = False) -> Scope:
    """Returns the scope that reads and checks the role variables that are declared with any of these uses."""
    return Scope(
        read=tuple(name for name, variable in VARIABLES.items() if variable.use & read),
        checked=tuple(name for name, variable in VARIABLES.items() if variable.use & checked),
        needs_all_hosts=needs_all_hosts,
    )


_QUERY = Use.IDENTITY | Use.QUERY
_LEASE = _QUERY | Use.LEASE
# These work with unreachable hosts. A mistake in an unrelated variable must not block them during an outage.
_PARTIAL_SCOPES = {
    "status": _scope_for_uses(_LEASE),
    "check": _scope_for_uses(_QUERY, Use.CLIENTS | Use.CHECK),
    "backup": _scope_for_uses(_QUERY, Use.BACKUP),
    "monitor": _scope_for_uses(Use.IDENTITY, Use.MONITOR),
    "maintain": _scope_for_uses(_LEASE, Use.CHANGE | Use.MAINTAIN),
    "remove": _scope_for_uses(_LEASE, Use.CHANGE | Use.REMOVE | Use.CLIENTS),
    "restore_keys": _scope_for_uses(_LEASE, Use.CHANGE | Use.BACKUP | Use.RESTORE),
}
# Nothing is deployed on another tool's cluster, so the variables for that do not matter.
_FOREIGN_SCOPES = {
    "backup": _scope_for_uses(_QUERY, Use.BACKUP | Use.SCHEDULE | Use.METRICS),
    "maintain": _scope_for_uses(_LEASE, Use.CHANGE | Use.MAINTAIN | Use.MAINTAIN_SCHEDULE | Use.METRICS),
    "reboot": _scope_for_uses(_LEASE, Use.CHANGE | Use.REBOOT, needs_all_hosts=True),
    "replace": _scope_for_uses(_LEASE, Use.CHANGE | Use.REPLACE, needs_all_hosts=True),
    **dict.fromkeys(
        ("restart", "restore", "recover"),
        _scope_for_uses(_LEASE, Use.CHANGE | Use.BACKUP | Use.RESTORE, needs_all_hosts=True),
    ),
}


def selected_operation(entry_point: str, defined: t.Container[str]) -> str:
    """Returns the operation that an entry point of the role runs, given the names of the defined variables."""
    if entry_point == "restore" and "etcd_cluster_restore_keys" in defined:
        # A selection of keys never means a whole restore, whatever its value.
        return "restore_keys"
    return entry_point


def foreign_scope(entry_point: str, discovered: t.Container[str]) -> Scope:
    """Returns the variables to validate for an entry point on a cluster that another tool manages.

    `discovered` names the variables whose values were read from the hosts.
    """
    scope = _FOREIGN_SCOPES.get(entry_point) or _PARTIAL_SCOPES[entry_point]
    # Discovered values are facts. They are not checked, even if the role would not deploy them.
    return replace(scope, checked=tuple(name for name in scope.checked if name not in discovered))


def scope_of(entry_point: str, values: t.Mapping[str, t.Any]) -> Scope:
    """Returns the variables to validate for an entry point on a cluster that the role manages."""
    if entry_point == "downgrade" and values.get("etcd_cluster_downgrade_cancel"):
        return _scope_for_uses(_LEASE)
    if entry_point in _PARTIAL_SCOPES:
        return _PARTIAL_SCOPES[entry_point]
    target_variable = _TARGET_VERSION_VARIABLES.get(entry_point, "")
    checked = tuple(name for name in TYPES if name == target_variable or name not in _TARGET_VERSION_VARIABLES.values())
    return Scope((), checked, needs_all_hosts=True, release=values.get(target_variable, ""))


def check_required_variable(entry_point: str, parsed: Parsed) -> Refusal | None:
    """Refuses an entry point whose required variable is not set. An invalid value counts as set."""
    name, placeholder = _REQUIRED.get(entry_point, ("", ""))
    if not name or name in parsed.values or name in parsed.errors:
        return None
    return Refusal(INVALID_VARIABLE, f"{name} is not set, and {entry_point} needs it", f"Add -e {name}={placeholder}.")


def problems(
    scope: Scope,
    parsed: Parsed,
    secrets: t.Mapping[str, t.Any],
    all_settings: t.Mapping[t.Any, t.Any],
    controller: role_controller.Controller,
) -> list[str]:
    """Returns a message for each invalid variable in the scope. `all_settings` includes the settings of the preset."""
    checked = {name: parsed.values[name] for name in sorted(scope.checked) if name in parsed.values}
    errors = {name: error for name, error in parsed.errors.items() if name in scope.read + scope.checked}
    messages: list[str] = []
    if clients.CLIENTS in checked:
        messages += clients.inventory_problems(parsed.values, controller.groups)
    if not scope.needs_all_hosts:
        return [*messages, *validation.typed_problems(checked, errors)]
    messages += [
        *role_controller.problems(checked, controller),
        *validation.typed_problems({**checked, validation.ALL_SETTINGS: all_settings}, errors, scope.release),
        *validation.secret_problems(secrets),
    ]
    if secrets.get(_ROOT_PASSWORD):
        messages += [*clients.login_problems(checked), *_new_password_problems(secrets, checked)]
        # The settings are empty if a variable is invalid.
        if all_settings:
            messages += clients.compaction_problems(checked, all_settings)
    passphrase_length = len(str(secrets.get(_PASSPHRASE) or ""))
    if role_controller.uses_certificates(checked, "private_ca") and 0 < passphrase_length < _MIN_PASSPHRASE_LENGTH:
        messages.append(f"{_PASSPHRASE} is shorter than {_MIN_PASSPHRASE_LENGTH} characters. Set a longer one.")
    return messages


def _new_password_problems(secrets: t.Mapping[str, t.Any], values: t.Mapping[str, t.Any]) -> t.Iterator[str]:
    """Yields a message if the root password is being changed to one that is too long for etcd."""
    # A longer password that is already in use keeps working.
    is_new = secrets.get(_PREVIOUS_PASSWORD) or ROOT_PASSWORD_LOST in values.get("etcd_cluster_accept", ())
    if is_new and len(str(secrets[_ROOT_PASSWORD]).encode("utf-8", "replace")) > MAX_PASSWORD_BYTES:
        yield f"{_ROOT_PASSWORD} is longer than etcd's limit of {MAX_PASSWORD_BYTES} bytes. Set a shorter one."


def comparison_problems(parsed: Parsed, discovered: t.Container[str], is_foreign: bool) -> list[str]:
    """Returns the problems in the role's variables that would stop the playbooks that apply the inventory.

    They do not stop the `check` playbook, which only compares the cluster with the inventory. `is_foreign` means that
    another tool manages the cluster. `discovered` names the variables whose values were read from its hosts.
    """
    if is_foreign:
        names = {*foreign_scope("backup", discovered).checked, *foreign_scope("maintain", discovered).checked}
    else:
        names = set(scope_of("main", {}).checked)
    values = {name: value for name, value in parsed.values.items() if name in names}
    errors = {name: error for name, error in parsed.errors.items() if name in names}
    return list(validation.typed_problems(values, errors))


def warnings(scope: Scope, parsed: Parsed, secrets: t.Mapping[str, t.Any]) -> list[str]:
    """Returns warnings about role variables that are valid, but may not do what the user expects."""
    messages: list[str] = []
    if scope.needs_all_hosts and secrets.get(_ROOT_PASSWORD):
        messages += clients.login_warnings(parsed.values)
    messages += settings.deprecations(parsed.values.get(settings.SETTINGS, {}), scope.release)
    return messages
