# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Selects the cluster's member among the etcd instances on a host, and derives the role's variables from it."""

from __future__ import annotations

import re
import typing as t

from ...config.sources import changed_settings
from ...discovery.instance import host_of, reachable_urls, urls_of
from ...discovery.launch import normal_path
from ...discovery.supervisors import NONE, STATIC_POD, SYSTEMD
from ...records.discovery import Data, Discovery, InstanceData
from ...records.options import HostFacts, Variables
from ...refusals import refusal as codes
from ...refusals.refusal import Refusal
from ...state.peer_urls import are_loopback
from ..run.operations import OPERATIONS

_FIRST_LOGIN_UID = 1000
_CONFIG_DIR = "/etc/quorum-etcd"
_IMAGE_DIR = "/var/lib/quorum-etcd"
_SELECTORS = ("service", "data_dir", "client_port", "peer_port")


def select_instance(
    instances: t.Sequence[InstanceData],
    options: Variables,
    explicit: t.Container[str],
    entry_point: str,
    unknown: t.Sequence[InstanceData] = (),
    was_uninstalled: bool = False,
) -> InstanceData | Refusal:
    """Returns the etcd of another tool that the run operates or replaces, or a refusal if several match.

    The result is empty if the run is about the role's own member. `explicit` has the names of the options that the user
    has set. These options may also describe an `unknown` unit, whose settings discovery could not determine by itself.
    """
    operation = OPERATIONS[entry_point]
    service = options.get("service", "")
    named = [instance for instance in instances if is_unit(instance, service)]
    if not (operation.on_foreign or operation.takes_over):
        return _first_or_empty([instance for instance in named if not instance["managed"]])
    selectors: Data = {name: value for name, value in options.items() if name in explicit}
    # The inventory still describes the cluster that is gone, and not one that has run beside it.
    if was_uninstalled and selectors.keys().isdisjoint(_SELECTORS):
        selectors["service"] = service
    # The role's own member may have lost its settings file.
    is_damaged = any(instance["managed"] and is_unit(instance, service) for instance in unknown)
    if is_damaged or any(instance["managed"] and _matches_variables(instance, selectors) for instance in named):
        return {}
    candidates = _foreign_candidates(instances, options, selectors, entry_point)
    if len(candidates) > 1:
        return Refusal(
            codes.AMBIGUOUS_IDENTITY,
            f"the host has {len(candidates)} etcd instances: {'; '.join(map(describe_instance, candidates))}",
            "Select one with etcd_cluster_service or etcd_cluster_data_dir.",
        )
    if not operation.takes_over:
        candidates += [instance for instance in unknown if instance["settings"]]
    candidates += [instance for instance in named if _is_default_on_replacement_host(instance, entry_point)]
    return _first_or_empty(candidates)


def _first_or_empty(instances: t.Sequence[InstanceData]) -> InstanceData:
    if instances:
        return instances[0]
    return InstanceData()


def _foreign_candidates(
    instances: t.Sequence[InstanceData], options: Variables, selectors: Data, entry_point: str
) -> list[InstanceData]:
    """Returns the other tools' etcd instances that best fit `selectors`, the variables that the user has set."""
    candidates = []
    for instance in instances:
        if instance["managed"] or is_unused(instance) or not _matches_variables(instance, selectors):
            continue
        if _is_default_on_replacement_host(instance, entry_point):
            continue
        if "data_dir" in selectors or _is_plausible_member(instance, options):
            candidates.append(instance)
    # A disabled unit without data counts only if there is nothing else.
    candidates = [instance for instance in candidates if not _is_retired(instance)] or candidates
    # A URL may lead through a proxy, so it rules out an instance only if there are several.
    if len(candidates) > 1:
        return [instance for instance in candidates if _has_ports_of(instance, selectors)]
    return candidates


def stays_foreign(instance: InstanceData, entry_point: str) -> bool:
    """Returns whether the run operates the etcd of another tool as it is, instead of replacing its unit."""
    return (
        bool(instance)
        and OPERATIONS[entry_point].on_foreign
        and not _is_default_on_replacement_host(instance, entry_point)
    )


def _is_default_on_replacement_host(instance: InstanceData, entry_point: str) -> bool:
    """Returns whether the playbook is `replace`, and this etcd is only the default member of an OS package.

    The host that takes a member's place may have such an etcd, which does not belong to the cluster.
    """
    return OPERATIONS[entry_point].replaces_member and not instance["managed"] and is_unconfigured(instance)


def host_facts(discovery: Discovery, service: str, instance: InstanceData) -> HostFacts:
    """Returns what discovery shows about a host: the role's own unit, the other etcd instances and the system.

    `discovery` is empty for an unreachable host. `instance` is the selected etcd of another tool, or empty.
    """
    known = discovery.get("instances", ())
    unknown = discovery.get("unknown", ())
    own_units = []
    if not instance:
        own_units = [etcd for etcd in (*known, *unknown) if is_unit(etcd, service) and etcd["managed"]]
    own_unit = _first_or_empty(own_units)
    in_use = [etcd for etcd in known if etcd["managed"] or not is_unused(etcd)]
    neighbors = [etcd for etcd in (*in_use, *unknown) if etcd not in (*own_units, instance)]
    return {
        "neighbors": neighbors,
        "proxies": discovery.get("proxies", {}),
        "is_deployed": bool(own_unit),
        "unit_binary": own_unit["unit_binary"] if own_unit else "",
        "unit_name": own_unit.get("cluster_name", ""),
        "own": own_unit,
        "detached": (own_unit or instance).get("detached", []),
        "timers": discovery.get("timers", []),
        "backup_units": discovery.get("backup_units", []),
        "scripts": discovery.get("scripts", {}),
        "system": discovery.get("system", {}),
        "last_run": discovery.get("lease"),
    }


def is_unit(instance: InstanceData, service: str) -> bool:
    """Returns whether an etcd instance runs as the systemd unit named `service`."""
    return instance["supervisor"] == {"kind": SYSTEMD, "name": service}


def manifest_copies(instance: InstanceData, manifest: str) -> list[str]:
    """Returns the other files from which the kubelet may start the pod of `manifest`: an etcd, or its API server."""
    return instance.get("manifest_copies", {}).get(manifest, [])


def describe_instance(instance: InstanceData) -> str:
    """Returns a phrase that names an etcd instance in a message, such as "the unit etcd (/var/lib/etcd)"."""
    name = instance["supervisor"]["name"]
    runner = {SYSTEMD: f"the unit {name}", STATIC_POD: f"the static pod {name}", NONE: "a process without a unit"}
    description = instance["distribution"] or runner[instance["supervisor"]["kind"]]
    if instance["settings"]:
        description += f" ({instance['settings']['data-dir']})"
    return description


def is_unconfigured(instance: InstanceData) -> bool:
    """Returns whether an etcd is the default member of an OS package, which no other host can reach."""
    urls = _all_urls(urls_of(instance["settings"]))
    is_packaged = bool(instance["files"]) and instance["files"][0].startswith(("/lib/", "/usr/lib/"))
    is_default = all(name in ("name", "data-dir") or name.endswith("-urls") for name in instance["settings"])
    return is_packaged and is_default and are_loopback(urls)


def is_unused(instance: InstanceData) -> bool:
    """Returns whether an etcd is a package's default member that is stopped and holds no keys."""
    return not (instance["running"] or instance["has_keys"]) and is_unconfigured(instance)


def _is_retired(instance: InstanceData) -> bool:
    """Returns whether an etcd is a systemd unit that is stopped, is disabled and holds no keys."""
    is_in_use = instance.get("running") or instance.get("enabled") or instance.get("has_keys")
    return instance["supervisor"]["kind"] == SYSTEMD and not is_in_use


def _is_plausible_member(instance: InstanceData, options: Variables) -> bool:
    """Returns whether a discovered etcd can be taken for the cluster's member, and not for some user's process."""
    if instance["supervisor"]["kind"] != NONE or instance["distribution"]:
        return True
    # Any user can start a process, so one without a supervisor needs a system account and the expected ports.
    return instance["uid"] < _FIRST_LOGIN_UID and _has_ports_of(instance, options)


def _all_urls(urls_by_kind: t.Mapping[str, list[str]]) -> list[str]:
    all_urls = []
    for urls in urls_by_kind.values():
        all_urls += urls
    return all_urls


def _ports(urls: t.Iterable[str]) -> set[str]:
    return {url.rpartition(":")[2] for url in urls}


def _instance_ports(instance: InstanceData, kind: str) -> set[str]:
    """Returns the `client` or `peer` ports that an etcd advertises or listens on."""
    urls = urls_of(instance["settings"])
    return _ports((*urls[f"{kind}_urls"], *urls[f"listen_{kind}_urls"]))


def _matches_variables(instance: InstanceData, variables: Data) -> bool:
    """Returns whether an etcd has the service name, data directory and ports in `variables`, as far as they are set."""
    service = instance["supervisor"]["name"]
    data_dir = instance["settings"]["data-dir"]
    if instance["supervisor"]["kind"] == STATIC_POD:
        # The name of the manifest, without its directory and extension.
        service = re.sub(r".*/|[.][^.]*$", "", service)
    if variables.get("service", service) != service:
        return False
    if normal_path(variables.get("data_dir", data_dir)) != data_dir:
        return False
    for kind in ("client", "peer"):
        name = f"{kind}_port"
        if name in variables and str(variables[name]) not in _instance_ports(instance, kind):
            return False
    return True


def _has_ports_of(instance: InstanceData, variables: t.Mapping[str, t.Any]) -> bool:
    """Returns whether an etcd shares a port with both the client and the peer URLs in `variables`, if they are set."""
    kinds = (kind for kind in ("client", "peer") if variables.get(f"{kind}_urls"))
    return all(_ports(variables[f"{kind}_urls"]) & _instance_ports(instance, kind) for kind in kinds)


def discovered_variables(instance: InstanceData, entry_point: str) -> Data:
    """Returns the values that another tool's etcd provides for the role variables that the user has not set.

    The names lack the prefix etcd_cluster_. `adopt` adds further variables.
    """
    if not instance:
        return {}
    credentials = {f"host_{name}": path for name, path in instance["client"].items()}
    if OPERATIONS[entry_point].replaces_member and are_loopback(instance["peer_urls"]):
        # The data is that of a first start with etcd's defaults. The rebuilt member has the configured URLs.
        instance = {**instance, "peer_urls": urls_of(instance["settings"])["peer_urls"]}
    keeps_layout = OPERATIONS[entry_point].takes_over or stays_foreign(instance, entry_point)
    if keeps_layout:
        return {**credentials, **layout_of(instance)}
    return credentials


def layout_of(instance: InstanceData) -> Data:
    """Returns the role variables for a discovered etcd's name, URLs, directories, service and system account."""
    settings = instance["settings"]
    supervisor = instance["supervisor"]
    urls = {**urls_of(settings), "peer_urls": instance["peer_urls"]}
    address = host_of(next(iter(urls["peer_urls"]), ""))
    service = supervisor["name"] if supervisor["kind"] == SYSTEMD else "etcd"
    program_dir = image_dir(instance["image"]) if instance["image"] else instance["binary"].rpartition("/")[0]
    layout: Data = {
        **urls,
        "member_name": settings.get("name", "default"),
        "address": address.strip("[]"),
        "client_urls": reachable_urls(urls["client_urls"], address),
        "tls": any(url.startswith("https:") for url in _all_urls(urls)),
        "data_dir": settings["data-dir"],
        "wal_dir": settings.get("wal-dir", "").rpartition("/")[0],
        "service": service,
        # Never a directory of the other tool.
        "config_dir": f"{_CONFIG_DIR}/{service}",
        "system_user": instance["user"],
        "system_group": instance["group"],
        "install_from": "present",
    }
    if program_dir:
        layout["program_dir"] = program_dir
    return layout


def image_dir(image: str) -> str:
    """Returns the directory to which the etcd binary of a container image is copied."""
    # Each image has its own directory, so a copy is never outdated.
    return f"{_IMAGE_DIR}/{re.sub(r'[^A-Za-z0-9.-]', '_', image)}"


def reclaim_unit(discovery: Discovery, options: Variables, entry_point: str) -> tuple[Discovery, list[str]]:
    """Lets `adopt` take back a unit of the role that the previous tool has overwritten.

    The member remains the role's until it restarts. Returns the discovery result, with such a member marked as managed
    by the role, and a list of warnings. For any other playbook, the discovery result is unchanged.
    """
    if not OPERATIONS[entry_point].takes_over:
        return discovery, []
    for instance in discovery.get("instances", ()):
        if _is_overwritten(instance, options):
            reclaimed: InstanceData = {
                **instance,
                "managed": True,
                "unit_binary": instance["binary"],
                "config_dir": options["config_dir"],
            }
            instances = [reclaimed if listed is instance else listed for listed in discovery["instances"]]
            return {**discovery, "instances": instances}, [_overwritten_warning(instance)]
    return discovery, []


def _is_overwritten(instance: InstanceData, options: Variables) -> bool:
    """Returns whether the role has started this member, and another tool has since overwritten its unit."""
    # The inventory must have the variables of the first adoption, because none are discovered.
    is_in_inventory = is_unit(instance, options.get("service", "")) and "config_dir" in options
    has_same_data = instance["settings"]["data-dir"] == normal_path(options.get("data_dir", ""))
    is_replaceable = not (instance["managed"] or instance["overriding_drop_ins"])
    return is_in_inventory and has_same_data and is_replaceable and instance["started_by_role"]


def _overwritten_warning(instance: InstanceData) -> str:
    """Returns the warning that another tool has overwritten the role's unit, with the settings that are discarded."""
    pending = ", ".join(changed_settings(instance["settings"], instance["next_settings"] or instance["settings"]))
    discarded = ""
    if pending:
        discarded = f" Its values for {pending} are not applied; the inventory decides."
    unit = describe_instance(instance)
    return f"Another tool has overwritten {unit}. The role's unit replaces that file again.{discarded}"
