# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""member_discovery_info: discovers how etcd is configured and started on a host."""

from __future__ import annotations

import os
import typing as t

from .._core.config.member_address import kept_address
from .._core.deploy.run_lease import Lease
from .._core.discovery.instance import Instance, find_instances
from .._core.discovery.launch import is_within
from .._core.discovery.overrides import overrides_of
from .._core.discovery.supervisors import SYSTEMD
from .._core.discovery.units import cluster_name_in
from .._formats.pki.pem import certificates_only
from .._formats.pki.x509 import InvalidCertificate, read_certificate
from .._operations.data.data_dir import has_stored_keys
from .._operations.discovery.binaries import binary_paths, instance_programs, unit_programs
from .._operations.discovery.host_files import HostFiles, read_text
from .._operations.discovery.observation import observe_host
from .._operations.discovery.open_data import detached_files
from .._operations.discovery.schedule import foreign_job_units
from .._operations.discovery.scripts import find_script
from .._operations.host.interfaces import describe_interfaces
from .._operations.host.local_address import is_local
from .._operations.host.programs import Runner, run_in_task
from .._operations.host.service import find_service
from .._operations.host.service_environment import read_environment_file
from .._operations.host.system_facts import describe_system
from .._operations.lease import lease_file
from .._operations.service.dependencies import STARTED_BY, follow_dependencies
from .etcd_module import VERBATIM, UnloggedModule

Result = t.Dict[str, t.Any]


def main() -> None:
    module = UnloggedModule(
        argument_spec={
            "data_dirs": {"type": "list", "elements": "path", "default": [], **VERBATIM},
            "service": {"type": "str"},
            "data_dir": {"type": "path"},
            "wal_dir": {"type": "path"},
            "program": {"type": "path"},
            "pki_dir": {"type": "path"},
            "client_files": {"type": "dict", "default": {}},
            "settings_file": {"type": "path"},
            "urls": {"type": "dict"},
            "certificate": {"type": "path"},
            "lease": {"type": "str"},
            "uninstalled_file": {"type": "path"},
            "documents": {"type": "dict", "default": {}},
        },
        required_together=[("settings_file", "urls")],
        supports_check_mode=True,
    )
    try:
        module.exit_json(changed=False, **discover(module.params, run_in_task))
    except (OSError, UnicodeError) as error:
        module.fail_json(msg=f"Cannot read the host's etcd configuration: {error}. Check it, and run with become.")


def discover(params: t.Mapping[str, t.Any], run: Runner) -> Result:
    """Returns the host's etcd instances, with the related units, data directories and system facts.

    Returns only `unparsed` if the action plugin must parse YAML files first. Raises OSError and UnicodeError.
    """
    files = HostFiles(params["documents"])
    service = params["service"] or ""
    host = observe_host(run, files, service)
    instances = find_instances(host, files, service)
    if files.unparsed:
        return {"unparsed": files.unparsed}
    services = {service, *(instance.name for instance in instances if instance.unit)} - {""}
    role_binaries = [unit.program for unit in host.units if unit.is_managed]
    if params.get("program"):
        role_binaries.insert(0, params["program"])
    other_units = (unit for unit in host.units if unit.name not in services and not unit.is_job)
    proxies = {unit.name: binary_paths(unit_programs(unit, files), role_binaries) for unit in other_units}
    services_without_file = services - {unit.name for unit in host.units if unit.text}
    foreign_timers: list[str] = []
    for unit in host.units:
        if not unit.is_managed:
            foreign_timers += unit.timers

    def describe_instance(instance: Instance) -> Result:
        """Returns an instance's result entry, with its binaries and, if it is stopped, the units that can start it."""
        stopped_units = [f"{instance.name}.service"] if instance.unit and not instance.is_running else []
        return {
            **_instance_data(instance, params, run, files),
            "binary_paths": binary_paths(instance_programs(instance, files), role_binaries),
            "started_by": sorted(follow_dependencies(run, stopped_units, STARTED_BY)),
        }

    return {
        "instances": [describe_instance(instance) for instance in instances if not instance.problem],
        "unknown": [
            describe_instance(_with_user_directories(instance, params)) for instance in instances if instance.problem
        ],
        "proxies": {name: paths for name, paths in proxies.items() if paths},
        "timers": sorted(foreign_timers),
        "masked": sorted(name for name in services_without_file if find_service(run, name).is_masked),
        "backup_units": foreign_job_units(services),
        "scripts": {name: find_script(name) for name in services},
        "data_dirs": [path for path in params["data_dirs"] if has_stored_keys(path)],
        "address": find_address(params) if params["urls"] else None,
        "interfaces": describe_interfaces(),
        "system": describe_system(),
        "lease": _lease_data(params["lease"]) if params["lease"] else None,
        "was_uninstalled": os.path.exists(params["uninstalled_file"] or ""),
    }


def _lease_data(name: str) -> Result:
    """Returns whether a playbook run holds the host's lease for a unit, and the ID of its last holder, if known."""
    try:
        current = lease_file.update_lease(lease_file.DIRECTORY, name, lambda lease, _now: lease, check=True)
    except lease_file.LeaseProblem:
        # A lease that cannot be read counts as held. The task that takes it reports the cause.
        return {"run_id": "", "held": True}
    if isinstance(current, Lease):
        return {"run_id": current.holder.run_id, "held": not current.is_released}
    return {"run_id": "", "held": current is not None}


def _with_user_directories(instance: Instance, params: t.Mapping[str, t.Any]) -> Instance:
    """Returns an instance with the options `data_dir` and `wal_dir` as its settings, if it is the unit `service`.

    This lets the user name the directories of a unit whose command is not understood.
    """
    if not params["data_dir"] or (instance.kind, instance.name) != (SYSTEMD, params["service"]):
        return instance
    settings = {"data-dir": os.path.normpath(params["data_dir"])}
    if params["wal_dir"]:
        settings["wal-dir"] = os.path.normpath(params["wal_dir"])
    return instance._replace(settings=settings)


def _instance_data(instance: Instance, params: t.Mapping[str, t.Any], run: Runner, files: HostFiles) -> Result:
    """Returns the result entry for an etcd instance, with further details if another tool manages it."""
    unit = instance.unit
    config_dir = ""
    if unit and unit.is_managed and unit.environment_files:
        config_dir = os.path.dirname(unit.environment_files[0])
    fields = {
        "supervisor": {"kind": instance.kind, "name": instance.name},
        "distribution": instance.distribution,
        "managed": bool(unit and unit.is_managed),
        "running": instance.is_running,
        "enabled": instance.is_enabled,
        "settings": instance.settings,
        "detached": _detached_paths(instance),
        "problem": instance.problem,
        "image": instance.image,
        "unit_binary": _unit_binary(instance),
        "started_by_role": bool(instance.pid) and "QUORUM_ETCD_UNIT" in instance.launch.environment,
        "config_dir": config_dir,
        "cluster_name": cluster_name_in(unit.text) if unit else "",
        "overrides": list(map(list, overrides_of(unit, files))) if unit else [],
        "trusted": _trusted_bundles(instance),
    }
    if fields["managed"] or not instance.settings:
        return fields
    # The role's own members do not need the database and certificate parsers.
    from .._operations.discovery.details import describe_foreign_instance  # pylint: disable=import-outside-toplevel

    return {
        **fields,
        **describe_foreign_instance(instance, params["pki_dir"] or "", params["client_files"], run, files),
    }


def _unit_binary(instance: Instance) -> str:
    """Returns the etcd binary that the instance's unit starts; empty if unknown."""
    if instance.start:
        return instance.start.binary
    if instance.unit and instance.unit.is_managed:
        return instance.unit.program
    return ""


def _trusted_bundles(instance: Instance) -> Result:
    """Returns the path and the certificates of each trusted CA file in the instance's settings, by CA name."""
    bundles = {}
    for name, flag in (("ca", "trusted-ca-file"), ("peer-ca", "peer-trusted-ca-file")):
        path = instance.settings.get(flag)
        if path:
            bundles[name] = {"path": path, "text": certificates_only(read_text(path))}
    return bundles


def _detached_paths(instance: Instance) -> list[str]:
    """Returns the paths at which etcd's next start would not find the data that the running process writes."""
    if not instance.pid or instance.problem:
        return []
    # The host cannot see data that is in the container itself.
    if instance.image and not any(is_within(instance.data_dir, mount) for mount in instance.launch.mounts.values()):
        return []
    return detached_files(instance.pid, instance.data_dir, instance.settings.get("wal-dir", ""))


def find_address(params: t.Mapping[str, t.Any]) -> str | None:
    """Returns the address with which the role has configured the member, or None unless the host still has it."""
    alt_name = _first_alt_name(params["certificate"]) if params["certificate"] else ""
    return kept_address(params["urls"], read_environment_file(params["settings_file"]), alt_name, is_local)


def _first_alt_name(path: str) -> str:
    """Returns a certificate's first subject alternative name; empty if the file is missing or invalid."""
    try:
        with open(path, "rb") as file:
            return read_certificate(file.read()).first_alt_name
    except (FileNotFoundError, InvalidCertificate):
        return ""
