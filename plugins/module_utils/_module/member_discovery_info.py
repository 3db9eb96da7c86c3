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
from .._operations.host.programs import Runner
from .._operations.host.service import find_service
from .._operations.host.service_environment import read_environment_file
from .._operations.host.system_facts import describe_system
from .._operations.lease import lease_file
from .._operations.service.dependencies import STARTED_BY, follow
from .commands import runner_of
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
        module.exit_json(changed=False, **discover(module.params, runner_of(module)))
    except (OSError, UnicodeError) as error:
        module.fail_json(msg=f"Cannot read the host's etcd configuration: {error}. Check it, and run with become.")


def discover(params: t.Mapping[str, t.Any], run: Runner) -> Result:
    """Raises OSError and UnicodeError."""
    files, service = HostFiles(params["documents"]), params["service"] or ""
    host = observe_host(run, files, service)
    instances = find_instances(host, files, service)
    if files.unparsed:
        return {"unparsed": files.unparsed}
    services = {service, *(one.name for one in instances if one.unit)} - {""}
    aliases = [*filter(None, [params.get("program")]), *(unit.program for unit in host.units if unit.is_managed)]
    others = (unit for unit in host.units if unit.name not in services and not unit.is_job)
    proxies = {unit.name: binary_paths(unit_programs(unit, files), aliases) for unit in others}
    without_file = services - {unit.name for unit in host.units if unit.text}

    def result(one: Instance) -> Result:
        stopped = [f"{one.name}.service"] if one.unit and not one.is_running else []
        return {
            **_instance(one, params, run, files),
            "binary_paths": binary_paths(instance_programs(one, files), aliases),
            "started_by": sorted(follow(run, stopped, STARTED_BY)),
        }

    return {
        "instances": [result(one) for one in instances if not one.problem],
        "unknown": [result(_described(one, params)) for one in instances if one.problem],
        "proxies": {name: paths for name, paths in proxies.items() if paths},
        "timers": sorted(timer for unit in host.units if not unit.is_managed for timer in unit.timers),
        "masked": sorted(name for name in without_file if find_service(run, name).is_masked),
        "backup_units": foreign_job_units(services),
        "scripts": {name: find_script(name) for name in services},
        "data_dirs": [path for path in params["data_dirs"] if has_stored_keys(path)],
        "address": find_address(params) if params["urls"] else None,
        "interfaces": describe_interfaces(),
        "system": describe_system(),
        "lease": _lease(params["lease"]) if params["lease"] else None,
        "was_uninstalled": os.path.exists(params["uninstalled_file"] or ""),
    }


def _lease(name: str) -> Result:
    """A lease that cannot be read counts as held. The task that takes it reports the cause."""
    try:
        found = lease_file.change(lease_file.DIRECTORY, name, lambda lease, _now: lease, check=True)
    except lease_file.LeaseProblem:
        return {"run_id": "", "held": True}
    if isinstance(found, Lease):
        return {"run_id": found.holder.run_id, "held": not found.is_released}
    return {"run_id": "", "held": found is not None}


def _described(instance: Instance, params: t.Mapping[str, t.Any]) -> Instance:
    """The user can name the directories of a unit that is not understood."""
    if not params["data_dir"] or (instance.kind, instance.name) != (SYSTEMD, params["service"]):
        return instance
    wal_dir = {"wal-dir": os.path.normpath(params["wal_dir"])} if params["wal_dir"] else {}
    return instance._replace(settings={"data-dir": os.path.normpath(params["data_dir"]), **wal_dir})


def _instance(instance: Instance, params: t.Mapping[str, t.Any], run: Runner, files: HostFiles) -> Result:
    unit = instance.unit
    bundles = {"ca": "trusted-ca-file", "peer-ca": "peer-trusted-ca-file"}
    found = {
        "supervisor": {"kind": instance.kind, "name": instance.name},
        "distribution": instance.distribution,
        "managed": bool(unit and unit.is_managed),
        "running": instance.is_running,
        "enabled": instance.is_enabled,
        "settings": instance.settings,
        "detached": _detached(instance),
        "problem": instance.problem,
        "image": instance.image,
        "unit_binary": instance.start.binary if instance.start else unit.program if unit and unit.is_managed else "",
        "started_by_role": bool(instance.pid) and "QUORUM_ETCD_UNIT" in instance.launch.environment,
        "config_dir": os.path.dirname("".join(unit.environment_files[:1])) if unit and unit.is_managed else "",
        "cluster_name": cluster_name_in(unit.text) if unit else "",
        "overrides": list(map(list, overrides_of(unit, files))) if unit else [],
        "trusted": {
            name: {"path": path, "text": certificates_only(read_text(path))}
            for name, flag in bundles.items()
            for path in filter(None, [instance.settings.get(flag)])
        },
    }
    if found["managed"] or not instance.settings:
        return found
    # The role's own members do not need the database and certificate parsers.
    from .._operations.discovery.details import describe  # pylint: disable=import-outside-toplevel

    return {**found, **describe(instance, params["pki_dir"] or "", params["client_files"], run, files)}


def _detached(instance: Instance) -> list[str]:
    if not instance.pid or instance.problem:
        return []
    # The host cannot see data that is in the container itself.
    if instance.image and not any(is_within(instance.data_dir, one) for one in instance.launch.mounts.values()):
        return []
    return detached_files(instance.pid, instance.data_dir, instance.settings.get("wal-dir", ""))


def find_address(params: t.Mapping[str, t.Any]) -> str | None:
    """The address that the role's member keeps."""
    name = _first_alt_name(params["certificate"]) if params["certificate"] else ""
    return kept_address(params["urls"], read_environment_file(params["settings_file"]), name, is_local)


def _first_alt_name(path: str) -> str:
    try:
        with open(path, "rb") as file:
            return read_certificate(file.read()).first_alt_name
    except (FileNotFoundError, InvalidCertificate):
        return ""
