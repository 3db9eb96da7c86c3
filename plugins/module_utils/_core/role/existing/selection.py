# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Selects the discovered instance that a run is about, and derives the role's variables from it."""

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
    """The instance of another tool that the run operates or replaces; empty if it is about the role's own member.

    `explicit` has the names of the options that the user has set. They may describe an `unknown` unit.
    """
    named = [one for one in instances if is_unit(one, options.get("service", ""))]
    if not (OPERATIONS[entry_point].on_foreign or OPERATIONS[entry_point].takes_over):
        return next((one for one in named if not one["managed"]), InstanceData())
    given: Data = {name: value for name, value in options.items() if name in explicit}
    # The inventory still describes the cluster that is gone, and not one that has run beside it.
    if was_uninstalled and given.keys().isdisjoint(_SELECTORS):
        given["service"] = options.get("service", "")
    candidates = [one for one in instances if not one["managed"] and not is_unused(one) and _matches(one, given)]
    # The role's own member may have lost its settings file.
    is_damaged = any(one["managed"] and is_unit(one, options.get("service", "")) for one in unknown)
    if is_damaged or any(one["managed"] and _matches(one, given) for one in named):
        return {}
    candidates = [one for one in candidates if not _is_new_host(one, entry_point)]
    candidates = [one for one in candidates if "data_dir" in given or _is_expected(one, options)]
    candidates = [one for one in candidates if not _is_retired(one)] or candidates
    # A URL may lead through a proxy, so it rules out an instance only if there are several.
    if len(candidates) > 1:
        candidates = [one for one in candidates if _has_ports_of(one, given)]
    if len(candidates) > 1:
        return Refusal(
            codes.AMBIGUOUS_IDENTITY,
            f"the host has {len(candidates)} etcd instances: {'; '.join(map(describe, candidates))}",
            "Select one with etcd_cluster_service or etcd_cluster_data_dir.",
        )
    described = (one for one in unknown if one["settings"] and not OPERATIONS[entry_point].takes_over)
    return next(
        iter((*candidates, *described, *(one for one in named if _is_new_host(one, entry_point)))), InstanceData()
    )


def operates(instance: InstanceData, entry_point: str) -> bool:
    """Whether the run leaves the selected instance to its tool, and does not replace its unit."""
    return bool(instance) and OPERATIONS[entry_point].on_foreign and not _is_new_host(instance, entry_point)


def _is_new_host(instance: InstanceData, entry_point: str) -> bool:
    """The host that takes a member's place may have the default member of a package."""
    return OPERATIONS[entry_point].replaces_member and not instance["managed"] and is_unconfigured(instance)


def host_facts(found: Discovery, service: str, instance: InstanceData) -> HostFacts:
    """`found` is empty for an unreachable host."""
    units = (one for one in (*found.get("instances", ()), *found.get("unknown", ())) if is_unit(one, service))
    own = [one for one in units if one["managed"] and not instance]
    others = [one for one in found.get("instances", ()) if one["managed"] or not is_unused(one)]
    neighbors = [one for one in (*others, *found.get("unknown", ())) if one not in (*own, instance)]
    return {
        "neighbors": neighbors,
        "proxies": found.get("proxies", {}),
        "is_deployed": bool(own),
        "unit_binary": own[0]["unit_binary"] if own else "",
        "unit_name": own[0].get("cluster_name", "") if own else "",
        "own": {"overrides": own[0]["overrides"], "trusted": own[0]["trusted"]} if own else {},
        "detached": (own[0] if own else instance).get("detached", []),
        "timers": found.get("timers", []),
        "backup_units": found.get("backup_units", []),
        "scripts": found.get("scripts", {}),
        "system": found.get("system", {}),
        "last_run": found.get("lease"),
    }


def is_unit(instance: InstanceData, service: str) -> bool:
    return instance["supervisor"] == {"kind": SYSTEMD, "name": service}


def describe(instance: InstanceData) -> str:
    name = instance["supervisor"]["name"]
    runner = {SYSTEMD: f"the unit {name}", STATIC_POD: f"the static pod {name}", NONE: "a process without a unit"}
    data_dir = f" ({instance['settings']['data-dir']})" if instance["settings"] else ""
    return f"{instance['distribution'] or runner[instance['supervisor']['kind']]}{data_dir}"


def is_unconfigured(instance: InstanceData) -> bool:
    """Whether it is the default member of a distribution's package, which no other host can reach."""
    urls = [url for some in urls_of(instance["settings"]).values() for url in some]
    is_packaged = "".join(instance["files"][:1]).startswith(("/lib/", "/usr/lib/"))
    is_default = all(name in ("name", "data-dir") or name.endswith("-urls") for name in instance["settings"])
    return is_packaged and is_default and are_loopback(urls)


def is_unused(instance: InstanceData) -> bool:
    return not (instance["running"] or instance["has_keys"]) and is_unconfigured(instance)


def _is_retired(instance: InstanceData) -> bool:
    """A disabled unit without data counts only if there is nothing else."""
    return instance["supervisor"]["kind"] == SYSTEMD and not any(map(instance.get, ("running", "enabled", "has_keys")))


def _is_expected(instance: InstanceData, options: Variables) -> bool:
    """Any user can start a process, so one without a supervisor needs a system account and the expected ports."""
    is_plain = instance["supervisor"]["kind"] == NONE and not instance["distribution"]
    return not is_plain or (instance["uid"] < _FIRST_LOGIN_UID and _has_ports_of(instance, options))


def _ports(urls: t.Iterable[str]) -> set[str]:
    return {url.rpartition(":")[2] for url in urls}


def _own_ports(instance: InstanceData, kind: str) -> set[str]:
    urls = urls_of(instance["settings"])
    return _ports((*urls[f"{kind}_urls"], *urls[f"listen_{kind}_urls"]))


def _matches(instance: InstanceData, given: Data) -> bool:
    supervisor, data_dir = instance["supervisor"], instance["settings"]["data-dir"]
    service = (
        re.sub(r".*/|[.][^.]*$", "", supervisor["name"]) if supervisor["kind"] == STATIC_POD else supervisor["name"]
    )
    return (
        given.get("service", service) == service
        and normal_path(given.get("data_dir", data_dir)) == data_dir
        and all(
            str(given[f"{kind}_port"]) in _own_ports(instance, kind)
            for kind in ("client", "peer")
            if f"{kind}_port" in given
        )
    )


def _has_ports_of(instance: InstanceData, given: t.Mapping[str, t.Any]) -> bool:
    kinds = (kind for kind in ("client", "peer") if given.get(f"{kind}_urls"))
    return all(_ports(given[f"{kind}_urls"]) & _own_ports(instance, kind) for kind in kinds)


def discovered_variables(instance: InstanceData, entry_point: str) -> Data:
    """Values for the variables that the user has not set, by their names without the prefix. `adopt` adds to them."""
    if not instance:
        return {}
    credentials = {f"host_{name}": path for name, path in instance["client"].items()}
    if OPERATIONS[entry_point].replaces_member and are_loopback(instance["peer_urls"]):
        # The data is that of a first start with etcd's defaults. The rebuilt member has the configured URLs.
        instance = {**instance, "peer_urls": urls_of(instance["settings"])["peer_urls"]}
    keeps_layout = OPERATIONS[entry_point].takes_over or operates(instance, entry_point)
    return {**credentials, **layout_of(instance)} if keeps_layout else credentials


def layout_of(instance: InstanceData) -> Data:
    settings, supervisor = instance["settings"], instance["supervisor"]
    urls = {**urls_of(settings), "peer_urls": instance["peer_urls"]}
    address = host_of(next(iter(urls["peer_urls"]), ""))
    service = supervisor["name"] if supervisor["kind"] == SYSTEMD else "etcd"
    program_dir = image_dir(instance["image"]) if instance["image"] else instance["binary"].rpartition("/")[0]
    return {
        **urls,
        "member_name": settings.get("name", "default"),
        "address": address.strip("[]"),
        "client_urls": reachable_urls(urls["client_urls"], address),
        "tls": any(url.startswith("https:") for some in urls.values() for url in some),
        "data_dir": settings["data-dir"],
        "wal_dir": settings.get("wal-dir", "").rpartition("/")[0],
        "service": service,
        # Never a directory of the other tool.
        "config_dir": f"{_CONFIG_DIR}/{service}",
        "system_user": instance["user"],
        "system_group": instance["group"],
        "install_from": "present",
        **({"program_dir": program_dir} if program_dir else {}),
    }


def image_dir(image: str) -> str:
    """Where the binary of an image is copied. Each image has its own directory, so a copy is never outdated."""
    return f"{_IMAGE_DIR}/{re.sub(r'[^A-Za-z0-9.-]', '_', image)}"


def reclaim_unit(found: Discovery, options: Variables, entry_point: str) -> tuple[Discovery, list[str]]:
    """For `adopt`, a member whose unit the previous tool has overwritten is still the role's until it restarts.

    Also returns warnings.
    """
    if not OPERATIONS[entry_point].takes_over:
        return found, []
    for instance in found.get("instances", ()):
        if _is_overwritten(instance, options):
            own: InstanceData = {
                **instance,
                "managed": True,
                "unit_binary": instance["binary"],
                "config_dir": options["config_dir"],
            }
            instances = [own if other is instance else other for other in found["instances"]]
            return {**found, "instances": instances}, [_overwritten_warning(instance)]
    return found, []


def _is_overwritten(one: InstanceData, options: Variables) -> bool:
    """The inventory must have the variables of the first adoption, because none are discovered."""
    is_meant = is_unit(one, options.get("service", "")) and "config_dir" in options
    has_same_data = one["settings"]["data-dir"] == normal_path(options.get("data_dir", ""))
    is_replaceable = not (one["managed"] or one["overriding_drop_ins"])
    return is_meant and has_same_data and is_replaceable and one["started_by_role"]


def _overwritten_warning(one: InstanceData) -> str:
    pending = ", ".join(changed_settings(one["settings"], one["next_settings"] or one["settings"]))
    discarded = f" Its values for {pending} are not applied; the inventory decides." if pending else ""
    return f"Another tool has overwritten {describe(one)}. The role's unit replaces that file again.{discarded}"
