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
from .variables import Kind, of_kind

_PATHS, _CERTIFICATES, _TASK_FILES = of_kind(Kind.PATH), of_kind(Kind.CERTIFICATE), of_kind(Kind.TASKS)
_ARCHIVE = "etcd_cluster_archive"


@dataclass(frozen=True)
class Controller:
    """Access to the inventory and files. `find_file` returns an absolute path, or "" if the file does not exist."""

    host: str
    groups: t.Mapping[str, t.Sequence[str]]
    hosts_in_run: t.Sequence[str]
    find_file: t.Callable[[str], str]
    absolute_path: t.Callable[[str], str]
    inventory_dirs: t.Callable[[], t.Sequence[str]]
    former_ca_dirs: t.Callable[[], t.Sequence[str]]
    play: PlayHosts


def uses_certificates(values: t.Mapping[str, t.Any], source: str) -> bool:
    return bool(values.get("etcd_cluster_tls")) and values.get("etcd_cluster_certificates") == source


def absolute_paths(values: t.Mapping[str, t.Any], controller: Controller) -> dict[str, str]:
    """The absolute form of each path on the controller. A file that is not found keeps its path."""
    files = {name: controller.find_file(values[name]) or values[name] for name in _files(values)}
    return {**files, **{name: controller.absolute_path(values[name]) for name in _PATHS if values.get(name)}}


def _files(values: t.Mapping[str, t.Any]) -> list[str]:
    names = list(_CERTIFICATES) if uses_certificates(values, "given") else []
    names += [name for name in _TASK_FILES if values.get(name)]
    is_local = values.get(_ARCHIVE) and not re.match(r"(https?|ftp)://", values[_ARCHIVE])
    if is_local and values.get("etcd_cluster_install_from") == "archive":
        names.append(_ARCHIVE)
    return [name for name in names if name in values]


def problems(values: t.Mapping[str, t.Any], controller: Controller) -> list[str]:
    """Problems that block a run over the whole group. A variable without a value is not checked."""
    found = list(_missing_files(values, controller))
    if "etcd_cluster_group" in values:
        found += _group_problems(values["etcd_cluster_group"], controller)
    if uses_certificates(values, "private_ca"):
        found += _ca_problems(values, controller)
    if uses_certificates(values, "host"):
        found += _host_file_problems(values)
    return found


def missing_group(group: str, groups: t.Mapping[str, t.Sequence[str]], named: t.Iterable[str]) -> Refusal:
    """Why a playbook has found no hosts. `named` has the values of etcd_cluster_group in the inventory."""
    other = next(iter(filter(None, named)), "")
    # If the group exists, an inventory variable has named it, which the playbook did not see.
    problem = f"the inventory has no hosts in the group {'etcd' if groups.get(group) else group}, so nothing was done"
    if other and (other != group or groups.get(group)):
        cause = "It sets etcd_cluster_group for some hosts, but a playbook cannot select hosts by a host variable"
        return Refusal(INVALID_VARIABLE, f"{problem}. {cause}", f"Run it with -e etcd_cluster_group={other}.")
    step = "Add the etcd hosts to it, or name their group: -e etcd_cluster_group=NAME."
    return Refusal(INVALID_VARIABLE, problem, step)


def _group_problems(group: str, controller: Controller) -> t.Iterator[str]:
    if controller.host not in controller.groups.get(group, ()):
        yield (
            f"This host is not in the group {group}. Run the role on the hosts of that group, or set "
            "etcd_cluster_group."
        )


def absent_hosts(group: str, controller: Controller) -> t.Iterator[Refusal]:
    absent = [host for host in controller.groups.get(group, ()) if host not in controller.hosts_in_run]
    if absent:
        yield Refusal(
            NEEDS_ALL_HOSTS,
            f"hosts of the group {group} are excluded from this run: {', '.join(absent)}. A safe plan "
            "requires the whole group",
            controller.play.step_to_include(absent),
        )


def _missing_files(values: t.Mapping[str, t.Any], controller: Controller) -> t.Iterator[str]:
    missing = [name for name in _files(values) if not controller.find_file(values[name])]
    certificates = ", ".join(name for name in missing if name in _CERTIFICATES)
    if certificates:
        yield f"With etcd_cluster_certificates set to given, set {certificates} to files that exist on the controller."
    for name in (name for name in missing if name in _TASK_FILES):
        yield f"{name} is {values[name]}, and there is no such file on the controller. Set it to a file of tasks."
    if _ARCHIVE in missing:
        yield (
            f"{_ARCHIVE} is {values[_ARCHIVE]}, and there is no such file on the controller. Set it to the path of a "
            "release archive, or to its URL."
        )


def _host_file_problems(values: t.Mapping[str, t.Any]) -> t.Iterator[str]:
    """Without a client certificate, the role connects with the server certificate."""
    client = ("etcd_cluster_client_cert", "etcd_cluster_client_key")
    names = [name for name in _CERTIFICATES if name not in client or any(map(values.get, client))]
    wrong = [name for name in names if name in values and not re.fullmatch("/.*[^/]", values[name])]
    if wrong:
        yield f"With etcd_cluster_certificates set to host, set {', '.join(wrong)} to absolute paths on the host."


def _ca_problems(values: t.Mapping[str, t.Any], controller: Controller) -> t.Iterator[str]:
    host = values.get("etcd_cluster_ca_host", "localhost")
    if host not in (*controller.groups["all"], "localhost", "127.0.0.1"):
        yield (
            f"etcd_cluster_ca_host is {host}, which is not in the inventory. Set it to an inventory host, or to "
            "localhost for the controller."
        )
    if values.get("etcd_cluster_ca_dir") == "" and controller.groups.get(values.get("etcd_cluster_group", "")):
        inventories, former = ", ".join(controller.inventory_dirs()), ", ".join(controller.former_ca_dirs())
        reason = f"the hosts of the group come from inventories in {inventories}"
        yield (
            f"Set etcd_cluster_ca_dir to a persistent directory on {host} for the private CAs. There is no default, "
            f"since {reason if inventories else 'the inventory is not in a file'}."
            + (f" Running members trust the CAs of earlier runs, so move them there: {former}" if former else "")
        )
