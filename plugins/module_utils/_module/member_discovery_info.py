# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Note that this module util is **PRIVATE** to the collection. It can have breaking changes at any time.
# Do not use this from other collections or standalone plugins/modules!
"""member_discovery_info: from its parameters to its return values."""

from __future__ import annotations

import typing as t

from .._core.config.member_address import kept_address
from .._core.deploy.run_lease import Lease
from .._core.discovery.instance import Instance, find_instances
from .._core.discovery.origins import DISTRIBUTIONS
from .._core.discovery.pods import etcd_pod, may_run_etcd
from .._formats.x509 import NoCertificate, read_certificate
from .._operations.discovery.configuration import etcd_units, manifests, read_text
from .._operations.discovery.processes import etcd_processes, owner_of
from .._operations.host.data_dir import has_stored_keys, is_in_use
from .._operations.host.local_address import is_local
from .._operations.host.service import Runner, read_environment_file
from .._operations.host.system_facts import describe_system
from .._operations.lease import lease_file

Result = t.Dict[str, t.Any]


def discover(params: t.Mapping[str, t.Any], run: Runner) -> Result:
    """Raises OSError and UnicodeError."""
    unparsed: dict[str, str] = {}

    def load(path: str) -> t.Any:
        if path not in params["documents"]:
            unparsed[path] = read_text(path)
        return params["documents"].get(path)

    processes = etcd_processes()
    pods = {
        path: (etcd_pod(load(file)), file == path)
        for path, file in manifests().items()
        if may_run_etcd(read_text(file))
    }
    instances = find_instances(
        processes,
        etcd_units(run, (process.service for process in processes)),
        {path: (pod, is_enabled) for path, (pod, is_enabled) in pods.items() if pod},
        {name: is_in_use(one.data_dir) for name, one in DISTRIBUTIONS.items() if read_text(one.config_file)},
        load,
        owner_of,
    )
    if unparsed:
        return {"unparsed": unparsed}
    return {
        "instances": [_instance(one, params["pki_dir"] or "", run) for one in instances],
        "data_dirs": [path for path in params["data_dirs"] if has_stored_keys(path)],
        "address": find_address(params) if params["urls"] else None,
        "system": describe_system(),
        "lease": _lease(params["lease"]) if params["lease"] else None,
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


def _instance(instance: Instance, pki_dir: str, run: Runner) -> Result:
    found = {
        "supervisor": {"kind": instance.kind, "name": instance.name},
        "distribution": instance.distribution,
        "managed": bool(instance.unit and instance.unit.is_managed),
        "running": instance.is_running,
        "enabled": instance.is_enabled,
        "settings": instance.settings,
        "image": instance.image,
        "unit_binary": instance.unit.binary if instance.unit else "",
    }
    if found["managed"]:
        return found
    # The role's own members do not need the database and certificate parsers.
    from .._operations.discovery.details import describe  # pylint: disable=import-outside-toplevel

    return {**found, **describe(instance, pki_dir, run)}


def find_address(params: t.Mapping[str, t.Any]) -> str | None:
    """The address that the role's member keeps."""
    name = _first_alt_name(params["certificate"]) if params["certificate"] else ""
    return kept_address(params["urls"], read_environment_file(params["settings_file"]), name, is_local)


def _first_alt_name(path: str) -> str:
    try:
        with open(path, "rb") as file:
            return read_certificate(file.read()).first_alt_name
    except (FileNotFoundError, NoCertificate):
        return ""
