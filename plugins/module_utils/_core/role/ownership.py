# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Note that this module util is **PRIVATE** to the collection. It can have breaking changes at any time.
# Do not use this from other collections or standalone plugins/modules!
"""Refuses a run that would interfere with another tool's etcd on the host."""

from __future__ import annotations

import typing as t

from ..config import flags
from ..config.environment import features_of, is_on
from ..config.settings import RESERVED_FLAGS
from ..discovery.instance import NONE, SYSTEMD, host_of, urls_of
from ..discovery.launch import is_within, normal_path
from ..discovery.origins import DISTRIBUTIONS
from ..refusals import refusal as codes
from ..refusals.refusal import Refusal, run_checks
from ..service.listen_addresses import ListenAddress, bind_ip
from .adoption import adoption_obstacles
from .context import Data
from .selection import ADOPT, OPERATIONS, describe, is_unit

_DISTRIBUTION_OPERATIONS = ("status", "check", "backup", "maintain", "reboot")
_STARTS_MEMBERS = ("restart", "reboot", "restore", "recover")
# The reserved flags whose loss changes how a member runs. The role replaces the others, or needs them only once.
_SIGNIFICANT = (
    "auto-tls",
    "cert-file",
    "listen-client-http-urls",
    "listen-metrics-urls",
    "peer-auto-tls",
    "peer-cert-file",
)


def check_ownership(options: Data, instances: t.Sequence[Data], has_password: bool) -> Refusal | tuple[str, ...]:
    """The first refusal, or else the warnings."""
    desired, instance = options["desired"], options["instance"]
    checks: list[t.Callable[[], Refusal | None]] = []
    if desired["is_foreign"]:
        checks = [lambda: _check_operation(instance, desired["entry_point"])]
    elif desired["deploys"] or desired["entry_point"] not in OPERATIONS:
        checks = [lambda: _check_other_supervisors(options, instances)]
    if desired["entry_point"] == ADOPT and instance:
        checks.insert(0, lambda: _check_adoption(options, has_password))
    if instance and not desired["is_foreign"]:
        checks += [lambda: _check_directories(options), lambda: _check_dropped_settings(options)]
    verdict = run_checks(checks, options.get("accept", ()))
    return verdict if isinstance(verdict, Refusal) else (*verdict, *_warnings(options, instances))


def _warnings(options: Data, instances: t.Sequence[Data]) -> t.Iterator[str]:
    instance, entry_point = options["instance"], options["desired"]["entry_point"]
    running = [describe(one) for one in instances if one["running"] and one["supervisor"]["kind"] != NONE]
    if running and entry_point in OPERATIONS and not (instance or options["is_deployed"]):
        yield (
            f"No etcd on the host matches the inventory, so the role's defaults apply. It runs {'; '.join(running)}. "
            "Check etcd_cluster_service, etcd_cluster_data_dir and the ports."
        )
    if options.get("clients") and options["desired"]["is_foreign"]:
        yield "etcd_cluster_clients is ignored while another tool manages the cluster. See quorum.etcd.adopt."
    if entry_point == ADOPT and instance.get("hooks"):
        yield f"The role's unit will not run the commands in {', '.join(instance['hooks'])}. Keep them in a drop-in."


def _refuse_distribution(instance: Data, entry_point: str) -> Refusal:
    return Refusal(
        codes.MANAGED_ELSEWHERE,
        f"{instance['distribution']} manages this etcd, so only {', '.join(_DISTRIBUTION_OPERATIONS)} work on it",
        DISTRIBUTIONS[instance["distribution"]].alternative(entry_point),
    )


def _check_operation(instance: Data, entry_point: str) -> Refusal | None:
    if instance["distribution"]:
        return None if entry_point in _DISTRIBUTION_OPERATIONS else _refuse_distribution(instance, entry_point)
    problems = _start_problems(instance) if entry_point in _STARTS_MEMBERS else ()
    subject = f"cannot safely start {describe(instance)} again"
    return next((Refusal(codes.MANAGED_ELSEWHERE, f"{subject}: {cause}", step) for cause, step in problems), None)


def _start_problems(instance: Data) -> t.Iterator[tuple[str, str]]:
    now, later = instance["settings"], instance["next_settings"] or instance["settings"]
    if instance["supervisor"]["kind"] == NONE:
        yield "neither systemd nor a kubelet runs it", "Run etcd as a systemd unit first."
    if instance["lacks_kubelet"]:
        yield "no kubelet is running", "Start the kubelet first."
    if is_on(later.get("force-new-cluster", "")):
        yield "with force-new-cluster, it would drop the other members", "Remove that flag from its configuration."
    for name in ("data-dir", "wal-dir"):
        if now.get(name) != later.get(name):
            yield f"its configuration now has another {name}", f"Restore the previous {name}, or move the data first."


def _check_adoption(options: Data, has_password: bool) -> Refusal | None:
    instance = options["instance"]
    if instance["distribution"]:
        return _refuse_distribution(instance, ADOPT)
    problems = (*adoption_obstacles(options, has_password), *_start_problems(instance))
    subject = f"cannot adopt {describe(instance)}"
    return next((Refusal(codes.NOT_ADOPTABLE, f"{subject}: {cause}", step) for cause, step in problems), None)


def _check_other_supervisors(options: Data, instances: t.Sequence[Data]) -> Refusal | None:
    """A stopped instance counts unless it is a disabled unit: it returns at the next boot."""
    is_deployed = options["is_deployed"]
    for other in instances:
        is_off = other["supervisor"]["kind"] == SYSTEMD and not (other["running"] or other["enabled"])
        if is_off or is_unit(other, options["service"]):
            continue
        ours, theirs = normal_path(options["data_dir"]), other["settings"]["data-dir"]
        # The preflight checks the ports of a deployed member, and only when they change.
        shares_port = not is_deployed and _shares_port(options, other)
        if ours == theirs or shares_port or (not is_deployed and is_within(ours, theirs)):
            if other["distribution"]:
                return _refuse_distribution(other, options["desired"]["entry_point"])
            return Refusal(
                codes.MANAGED_ELSEWHERE,
                f"{describe(other)} runs etcd on this host, and the unit {options['service']} would use the same "
                f"{'ports' if shares_port and ours != theirs else 'data'}",
                _other_supervisor_advice(other),
            )
    return None


def _other_supervisor_advice(other: Data) -> str:
    second = "For a second cluster, set other ports and another etcd_cluster_data_dir."
    if other["supervisor"]["kind"] != SYSTEMD:
        return (
            f"Change it with the tool that installed it. docs/guides/adopt.md lists the playbooks that work. {second}"
        )
    if other["managed"]:
        return f"Set etcd_cluster_service to {other['supervisor']['name']}, or disable that unit. {second}"
    return f"Take it over with quorum.etcd.adopt, or stop and disable that unit. {second}"


def _shares_port(options: Data, other: Data) -> bool:
    def addresses(urls: Data) -> list[ListenAddress]:
        pairs = ((bind_ip(host_of(url)), url.rpartition(":")[2]) for kind in kinds for url in urls[kind])
        return [ListenAddress(ip, int(port)) for ip, port in pairs if ip and port.isdecimal()]

    kinds = ("listen_peer_urls", "listen_client_urls")
    return any(one.overlaps(used) for one in addresses(options) for used in addresses(urls_of(other["settings"])))


def _is_replaced(options: Data) -> bool:
    """Whether the run would replace the unit of a member that is worth keeping."""
    instance, desired = options["instance"], options["desired"]
    is_rebuilt = desired["entry_point"] == "replace" and options.get("member") == options["member_name"]
    return (instance["running"] or instance["has_keys"]) and not is_rebuilt


def _check_directories(options: Data) -> Refusal | None:
    instance, settings = options["instance"], options["instance"]["settings"]
    wal_dir = settings.get("wal-dir", f"{settings['data-dir']}/member/wal")
    has_same_data = settings["data-dir"] == normal_path(options["data_dir"])
    step = "Run quorum.etcd.adopt, which takes over the cluster with its directories and settings."
    if _is_replaced(options) and instance["running"] and not has_same_data:
        message = f"{describe(instance)} is running, but etcd_cluster_data_dir is {options['data_dir']}"
        return Refusal(codes.DATA_DIR_CHANGED, message, step)
    if _is_replaced(options) and has_same_data and wal_dir != normal_path(options["desired"]["wal_dir"]):
        message = f"{describe(instance)} has its WAL in {wal_dir}, not in {options['desired']['wal_dir']}"
        return Refusal(codes.WAL_DIR_CHANGED, message, step)
    return None


def _check_dropped_settings(options: Data) -> Refusal | None:
    """A setting that the inventory changes, even to null, is not dropped."""
    instance, wanted = options["instance"], options["desired"]["settings"]
    if not (_is_replaced(options) and options["desired"]["manages_certificates"]):
        return None
    listed = {flags.newest_name(flags.flag_name(name)) for name in wanted}
    features = {*features_of(wanted), *(flags.BECAME_FEATURE.get(name) for name in listed)}

    def is_dropped(name: str, value: str) -> bool:
        if name == "data-dir":
            return value != normal_path(options["data_dir"])
        if features_of({name: value}):
            return wanted.get(name, "") is not None and not features.issuperset(features_of({name: value}))
        is_reserved = name in RESERVED_FLAGS or name.endswith("client-cert-auth")
        return flags.newest_name(name) not in listed and (
            not is_reserved or (name in _SIGNIFICANT and value != "false")
        )

    dropped = [f"{name}={value}" for name, value in sorted(instance["settings"].items()) if is_dropped(name, value)]
    if not dropped:
        return None
    return Refusal(
        codes.WOULD_DROP_SETTINGS,
        f"{describe(instance)} has settings that the inventory lacks: {', '.join(dropped)}",
        "Run quorum.etcd.adopt, which keeps them, or add them to the inventory. To drop one on purpose, set it to null "
        "in etcd_cluster_settings.",
    )


def unclaimed_data(options: Data, instances: t.Sequence[Data], with_keys: t.Iterable[str]) -> list[str]:
    """The other data directories on the host that hold keys, and that no running or enabled instance uses."""
    stopped = (one["settings"]["data-dir"] for one in instances if one.get("has_keys"))
    in_use = {one["settings"]["data-dir"] for one in instances if one["running"] or one["enabled"]}
    return sorted({*with_keys, *stopped} - in_use - {normal_path(options.get("data_dir", ""))})
