# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Discovers how etcd is configured and started on a host."""

from __future__ import annotations

import os
import typing as t

from .._core.config.member_address import kept_address
from .._core.deploy.run_lease import Lease
from .._core.discovery.instance import Host, Instance, find_instances
from .._core.discovery.launch import is_within
from .._core.discovery.overrides import forcing_files, overrides_of
from .._core.discovery.supervisors import SYSTEMD
from .._core.discovery.units import cluster_name_in
from .._core.records.discovery import Discovery
from .._formats.bounded import read_bytes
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
from .._operations.host.programs import run_in_task
from .._operations.host.service import find_service
from .._operations.host.service_environment import read_environment_file
from .._operations.host.system_facts import describe_system
from .._operations.lease import lease_file
from .._operations.service.dependencies import STARTED_BY, follow_dependencies
from .results import Failed, Outcome

if t.TYPE_CHECKING:
    from .._core.records.discovery import Bundle, Data, InstanceData, LastRun, System


class DiscoveryResult(Discovery, Outcome, total=False):
    # The texts of YAML files, by path. The caller parses them, adds them to `documents`, and calls again.
    unparsed: dict[str, str]


def discover(
    *,
    data_dirs: t.Sequence[str] = (),
    service: str = "",
    data_dir: str = "",
    wal_dir: str = "",
    program: str = "",
    pki_dir: str = "",
    client_files: t.Mapping[str, str] | None = None,
    settings_file: str = "",
    urls: Data | None = None,
    certificate: str = "",
    lease: str = "",
    uninstalled_file: str = "",
    documents: Data | None = None,
) -> DiscoveryResult:
    """Returns the host's etcd instances, with the related units, data directories and system facts.

    Returns only `unparsed` if the controller must parse YAML files first. Paths in a container become host paths.

    The unit `service` is reported even if it does not run etcd, so that it is not replaced by mistake. `data_dir` and
    `wal_dir` are its directories if its settings cannot be read. The client files in `pki_dir` are preferred if an
    instance accepts them, and `client_files` replace the discovered ones.
    """
    files = HostFiles(documents or {})
    try:
        host = observe_host(run_in_task, files, service)
        instances = find_instances(host, files, service)
        if files.unparsed:
            return {"unparsed": files.unparsed}
        role_binaries = [*filter(None, [program]), *(unit.program for unit in host.units if unit.is_managed)]
        describer = _Describer(files, role_binaries, pki_dir, client_files or {})
        unknown = (_with_user_directories(found, service, data_dir, wal_dir) for found in instances if found.problem)
        return {
            "instances": [describer.describe(instance) for instance in instances if not instance.problem],
            "unknown": [describer.describe(instance) for instance in unknown],
            **_units_data(host, instances, service, files, role_binaries),
            "data_dirs": [path for path in data_dirs if has_stored_keys(path)],
            "address": find_address(urls, settings_file, certificate) if urls else None,
            "interfaces": describe_interfaces(),
            "system": t.cast("System", describe_system()),
            "lease": _lease_data(lease) if lease else None,
            "was_uninstalled": os.path.exists(uninstalled_file),
        }
    except (OSError, UnicodeError) as error:
        raise Failed(f"Cannot read the host's etcd configuration: {error}. Check it, and run with become.") from error


def _units_data(
    host: Host, instances: t.Iterable[Instance], service: str, files: HostFiles, role_binaries: t.Sequence[str]
) -> DiscoveryResult:
    """Returns the result fields for the units of the instances and `service`, and for other tools' related units."""
    services = {service, *(instance.name for instance in instances if instance.unit)} - {""}
    other_units = (unit for unit in host.units if unit.name not in services and not unit.is_job)
    proxies = {unit.name: binary_paths(unit_programs(unit, files), role_binaries) for unit in other_units}
    services_without_file = services - {unit.name for unit in host.units if unit.text}
    return {
        "proxies": {name: paths for name, paths in proxies.items() if paths},
        "timers": sorted(timer for unit in host.units if not unit.is_managed for timer in unit.timers),
        "masked": sorted(name for name in services_without_file if find_service(run_in_task, name).is_masked),
        "backup_units": foreign_job_units(services),
        "scripts": {name: find_script(name) for name in services},
    }


def _lease_data(name: str) -> LastRun:
    """Returns whether a playbook run holds the host's lease for a unit, and the ID of its last holder, if known."""
    try:
        current = lease_file.update_lease(lease_file.DIRECTORY, name, lambda lease, _now: lease, check=True)
    except lease_file.LeaseProblem:
        # A lease that cannot be read counts as held. The step that takes it reports the cause.
        return {"run_id": "", "held": True}
    if isinstance(current, Lease):
        return {"run_id": current.holder.run_id, "held": not current.is_released}
    return {"run_id": "", "held": current is not None}


def _with_user_directories(instance: Instance, service: str, data_dir: str, wal_dir: str) -> Instance:
    """Returns an instance with `data_dir` and `wal_dir` as its settings, if it is the unit `service`.

    This lets the user name the directories of a unit whose command is not understood.
    """
    if not data_dir or (instance.kind, instance.name) != (SYSTEMD, service):
        return instance
    settings = {"data-dir": os.path.normpath(data_dir)}
    if wal_dir:
        settings["wal-dir"] = os.path.normpath(wal_dir)
    return instance._replace(settings=settings)


class _Describer(t.NamedTuple):
    """What the descriptions of all instances on a host depend on."""

    files: HostFiles
    role_binaries: t.Sequence[str]
    pki_dir: str
    client_files: t.Mapping[str, str]

    def describe(self, instance: Instance) -> InstanceData:
        """Returns the result entry for an etcd instance, with further details if another tool manages it."""
        fields = _instance_data(instance, self.files)
        if instance.settings and not fields["managed"]:
            # The role's own members do not need the database and certificate parsers.
            from .._operations.discovery import details  # pylint: disable=import-outside-toplevel

            foreign = details.describe_foreign_instance(
                instance, self.pki_dir, self.client_files, run_in_task, self.files
            )
            fields.update(t.cast("InstanceData", foreign))
        stopped_units = [f"{instance.name}.service"] if instance.unit and not instance.is_running else []
        return {
            **fields,
            "binary_paths": binary_paths(instance_programs(instance, self.files), self.role_binaries),
            "started_by": sorted(follow_dependencies(run_in_task, stopped_units, STARTED_BY)),
        }


def _instance_data(instance: Instance, files: HostFiles) -> InstanceData:
    """Returns an instance's supervisor, state, settings and trusted CAs."""
    unit = instance.unit
    config_dir = ""
    if unit and unit.is_managed and unit.environment_files:
        config_dir = os.path.dirname(unit.environment_files[0])
    return {
        "supervisor": {"kind": instance.kind, "name": instance.name},
        "distribution": instance.distribution,
        "managed": bool(unit and unit.is_managed),
        "running": instance.is_running,
        "enabled": instance.is_enabled,
        "settings": dict(instance.settings),
        "next_settings": dict(instance.next_settings),
        "start_problem": instance.start_problem,
        "forcing_files": forcing_files(unit, files) if unit else [],
        "detached": _detached_paths(instance),
        "problem": instance.problem,
        "image": instance.image,
        "unit_binary": _unit_binary(instance),
        "started_by_role": bool(instance.pid) and "QUORUM_ETCD_UNIT" in instance.launch.environment,
        "config_dir": config_dir,
        "cluster_name": cluster_name_in(unit.text) if unit else "",
        "overrides": list(overrides_of(unit, files)) if unit else [],
        "trusted": _trusted_bundles(instance),
    }


def _unit_binary(instance: Instance) -> str:
    """Returns the etcd binary that the instance's unit starts; empty if unknown."""
    if instance.start:
        return instance.start.binary
    if instance.unit and instance.unit.is_managed:
        return instance.unit.program
    return ""


def _trusted_bundles(instance: Instance) -> dict[str, Bundle]:
    """Returns the path and the certificates of each trusted CA file in the instance's settings, by CA name."""
    bundles: dict[str, Bundle] = {}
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


def find_address(urls: Data, settings_file: str, certificate: str) -> str | None:
    """Returns the address with which the role has configured the member, or None unless the host still has it.

    `urls` has the desired URLs by flag, with a placeholder for the address. If none has the placeholder, the address is
    the first alternative name in `certificate`.
    """
    alt_name = _first_alt_name(certificate) if certificate else ""
    return kept_address(urls, read_environment_file(settings_file), alt_name, is_local)


def _first_alt_name(path: str) -> str:
    """Returns a certificate's first subject alternative name; empty if the file is missing or invalid."""
    try:
        return read_certificate(read_bytes(path)).first_alt_name
    except (FileNotFoundError, InvalidCertificate):
        return ""
