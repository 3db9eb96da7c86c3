# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Resolves and checks the role variables that refer to the inventory or to files on the controller."""

from __future__ import annotations

import re
import typing as t
from dataclasses import dataclass

from ..refusals.refusal import INVALID_VARIABLE, NEEDS_ALL_HOSTS, Refusal
from .play_hosts import PlayHosts
from .variables import Kind, variables_of_kind

_PATHS = variables_of_kind(Kind.PATH)
_CERTIFICATES = variables_of_kind(Kind.CERTIFICATE)
_TASK_FILES = variables_of_kind(Kind.TASKS)
_ARCHIVE = "etcd_cluster_archive"


@dataclass(frozen=True)
class Controller:
    """The inventory, the play and the files on the Ansible controller, as a task for `host` sees them.

    `find_file` returns an absolute path, or "" if the file does not exist.
    """

    host: str
    groups: t.Mapping[str, t.Sequence[str]]
    hosts_in_run: t.Sequence[str]
    find_file: t.Callable[[str], str]
    absolute_path: t.Callable[[str], str]
    inventory_dirs: t.Callable[[], t.Sequence[str]]
    former_ca_dirs: t.Callable[[], t.Sequence[str]]
    play: PlayHosts


def uses_certificates(values: t.Mapping[str, t.Any], source: str) -> bool:
    """Returns whether TLS is enabled with certificates from `source`, a value of etcd_cluster_certificates."""
    return bool(values.get("etcd_cluster_tls")) and values.get("etcd_cluster_certificates") == source


def absolute_paths(values: t.Mapping[str, t.Any], controller: Controller) -> dict[str, str]:
    """Returns the absolute path for each variable that is a path on the controller. A missing file keeps its path."""
    files = {name: controller.find_file(values[name]) or values[name] for name in _file_variables(values)}
    other_paths = {name: controller.absolute_path(values[name]) for name in _PATHS if values.get(name)}
    return {**files, **other_paths}


def _file_variables(values: t.Mapping[str, t.Any]) -> list[str]:
    """Returns the names of the variables that must refer to existing files on the controller."""
    names: list[str] = []
    if uses_certificates(values, "given"):
        names += _CERTIFICATES
    names += [name for name in _TASK_FILES if values.get(name)]
    is_local = values.get(_ARCHIVE) and not re.match(r"(https?|ftp)://", values[_ARCHIVE])
    if is_local and values.get("etcd_cluster_install_from") == "archive":
        names.append(_ARCHIVE)
    return [name for name in names if name in values]


def problems(values: t.Mapping[str, t.Any], controller: Controller) -> list[str]:
    """Returns the problems with files, the inventory group and the CA's location that block a run on the whole group.

    A variable without a value is not checked.
    """
    messages = list(_missing_file_problems(values, controller))
    if "etcd_cluster_group" in values:
        messages += _group_problems(values["etcd_cluster_group"], controller)
    if uses_certificates(values, "private_ca"):
        messages += _ca_problems(values, controller)
    if uses_certificates(values, "host"):
        messages += _host_file_problems(values)
    return messages


def missing_group_refusal(group: str, groups: t.Mapping[str, t.Sequence[str]], named: t.Iterable[str]) -> Refusal:
    """Returns the refusal for a playbook that found no hosts. `named` has the inventory's etcd_cluster_group values."""
    named_group = next((name for name in named if name), "")
    # If the group exists, an inventory variable has named it, which the playbook did not see.
    empty_group = "etcd" if groups.get(group) else group
    problem = f"the inventory has no hosts in the group {empty_group}, so nothing was done"
    if named_group and (named_group != group or groups.get(group)):
        cause = "It sets etcd_cluster_group for some hosts, but a playbook cannot select hosts by a host variable"
        return Refusal(INVALID_VARIABLE, f"{problem}. {cause}", f"Run it with -e etcd_cluster_group={named_group}.")
    step = "Add the etcd hosts to it, or name their group: -e etcd_cluster_group=NAME."
    return Refusal(INVALID_VARIABLE, problem, step)


def _group_problems(group: str, controller: Controller) -> t.Iterator[str]:
    if controller.host not in controller.groups.get(group, ()):
        yield (
            f"This host is not in the group {group}. Run the role on the hosts of that group, or set "
            "etcd_cluster_group."
        )


def absent_host_refusals(group: str, controller: Controller) -> t.Iterator[Refusal]:
    """Yields a refusal if any host of the inventory group is excluded from this run."""
    absent = [host for host in controller.groups.get(group, ()) if host not in controller.hosts_in_run]
    if absent:
        yield Refusal(
            NEEDS_ALL_HOSTS,
            f"hosts of the group {group} are excluded from this run: {', '.join(absent)}. A safe plan "
            "requires the whole group",
            controller.play.step_to_include(absent),
        )


def _missing_file_problems(values: t.Mapping[str, t.Any], controller: Controller) -> t.Iterator[str]:
    missing = [name for name in _file_variables(values) if not controller.find_file(values[name])]
    certificates = ", ".join(name for name in missing if name in _CERTIFICATES)
    if certificates:
        yield f"With etcd_cluster_certificates set to given, set {certificates} to files that exist on the controller."
    missing_task_files = [name for name in missing if name in _TASK_FILES]
    for name in missing_task_files:
        yield f"{name} is {values[name]}, and there is no such file on the controller. Set it to a file of tasks."
    if _ARCHIVE in missing:
        yield (
            f"{_ARCHIVE} is {values[_ARCHIVE]}, and there is no such file on the controller. Set it to the path of a "
            "release archive, or to its URL."
        )


def _host_file_problems(values: t.Mapping[str, t.Any]) -> t.Iterator[str]:
    """Yields a message if certificates that are already on the host are not named by absolute paths."""
    required = list(_CERTIFICATES)
    client_variables = ("etcd_cluster_client_cert", "etcd_cluster_client_key")
    if not any(values.get(name) for name in client_variables):
        # Without a client certificate, the role connects with the server certificate.
        required = [name for name in required if name not in client_variables]
    invalid = [name for name in required if name in values and not re.fullmatch("/.*[^/]", values[name])]
    if invalid:
        yield f"With etcd_cluster_certificates set to host, set {', '.join(invalid)} to absolute paths on the host."


def _ca_problems(values: t.Mapping[str, t.Any], controller: Controller) -> t.Iterator[str]:
    """Yields a message if the host of the private CAs is unknown, and if their directory is not set."""
    host = values.get("etcd_cluster_ca_host", "localhost")
    if host not in (*controller.groups["all"], "localhost", "127.0.0.1"):
        yield (
            f"etcd_cluster_ca_host is {host}, which is not in the inventory. Set it to an inventory host, or to "
            "localhost for the controller."
        )
    if values.get("etcd_cluster_ca_dir") == "" and controller.groups.get(values.get("etcd_cluster_group", "")):
        yield _missing_ca_dir_message(host, controller)


def _missing_ca_dir_message(ca_host: str, controller: Controller) -> str:
    """Returns a message that asks for etcd_cluster_ca_dir, and explains why it has no default."""
    inventory_dirs = ", ".join(controller.inventory_dirs())
    former_dirs = ", ".join(controller.former_ca_dirs())
    reason = "the inventory is not in a file"
    if inventory_dirs:
        reason = f"the hosts of the group come from inventories in {inventory_dirs}"
    message = (
        f"Set etcd_cluster_ca_dir to a persistent directory on {ca_host} for the private CAs. There is no default, "
        f"since {reason}."
    )
    if former_dirs:
        message += f" Running members trust the CAs of earlier runs, so move them there: {former_dirs}"
    return message
