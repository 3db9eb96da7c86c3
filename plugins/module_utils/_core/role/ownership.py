# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Note that this module util is **PRIVATE** to the collection. It can have breaking changes at any time.
# Do not use this from other collections or standalone plugins/modules!
"""Refuses a run that would interfere with another tool's etcd on the host."""

from __future__ import annotations

import typing as t

from ..config.environment import is_on
from ..discovery.instance import NONE, STATIC_POD, SYSTEMD, host_of, urls_of
from ..discovery.launch import is_within, normal_path
from ..discovery.origins import DISTRIBUTIONS
from ..refusals import refusal as codes
from ..refusals.refusal import Refusal, run_checks
from ..service.listen_addresses import ListenAddress, bind_ip
from .adoption import adoption_obstacles
from .selection import ADOPT, OPERATIONS, describe, is_unconfigured, is_unit
from .state import Data
from .takeover import check_losses, has_member, replaces_unit
from .unknown import check_understood, unknown_warnings

_DISTRIBUTION_OPERATIONS = ("status", "check", "backup", "maintain", "reboot")
_STARTS_MEMBERS = ("restart", "reboot", "replace", "restore", "recover")
_STOPS_MEMBERS = (*_STARTS_MEMBERS, "remove")


def check_ownership(options: Data, found: Data, has_password: bool, unit: str = "") -> Refusal | tuple[str, ...]:
    """The first refusal, or else the warnings.

    `found` is the result of discovery. `unit` is the text of the role's unit, if it replaces another.
    """
    desired, instance = options["desired"], options["instance"]
    instances, unknown = found.get("instances", ()), found.get("unknown", ())
    checks: list[t.Callable[[], Refusal | None]] = [lambda: check_understood(options, unknown)]
    if desired["entry_point"] == ADOPT and instance:
        checks.append(lambda: _check_adoption(options, has_password))
    if desired["is_foreign"]:
        checks.append(lambda: _check_operation(instance, desired["entry_point"]))
    elif desired["deploys"] or desired["entry_point"] not in OPERATIONS:
        checks.append(lambda: _check_other_supervisors(options, instances))
    if not instance and desired["entry_point"] in (*_STOPS_MEMBERS, ADOPT):
        checks.append(lambda: _check_unit_is_free(options, instances))
    if instance and not desired["is_foreign"]:
        checks += [lambda: _check_directories(options), lambda: _check_replaceable(options)]
    if replaces_unit(options):
        checks.append(lambda: check_losses(options, unit))
    verdict = run_checks([*checks, lambda: _check_backup_units(options)], options.get("accept", ()))
    if isinstance(verdict, Refusal):
        return verdict
    return (*verdict, *unknown_warnings(options, unknown), *_warnings(options, instances))


def _warnings(options: Data, instances: t.Sequence[Data]) -> t.Iterator[str]:
    instance, entry_point = options["instance"], options["desired"]["entry_point"]
    running = [describe(one) for one in instances if one["running"] and one["supervisor"]["kind"] != NONE]
    uses_defaults = entry_point in OPERATIONS and entry_point != "replace" and not (instance or options["is_deployed"])
    if running and uses_defaults:
        yield (
            f"No etcd on the host matches the inventory, so the role's defaults apply. It runs {'; '.join(running)}. "
            "Check etcd_cluster_service, etcd_cluster_data_dir and the ports."
        )
    if options.get("clients") and options["desired"]["is_foreign"]:
        yield "etcd_cluster_clients is ignored while another tool manages the cluster. See quorum.etcd.adopt."


def _check_unit_is_free(options: Data, instances: t.Sequence[Data]) -> Refusal | None:
    """Without an instance, the run would treat the unit of that name as the role's own."""
    for other in (one for one in instances if is_unit(one, options.get("service", "")) and not one["managed"]):
        if other["running"] or other["has_keys"] or not is_unconfigured(other):
            return Refusal(
                codes.MANAGED_ELSEWHERE,
                f"{describe(other)} belongs to another tool, and does not match the inventory",
                "Correct or unset etcd_cluster_data_dir and the ports, or set etcd_cluster_service to another unit.",
            )
    return None


def _check_backup_units(options: Data) -> Refusal | None:
    desired = options["desired"]
    names = [desired[name].rpartition("/")[2] for name in ("backup_unit_file", "backup_timer_file")]
    taken = [path for path in options["backup_units"] if path.rpartition("/")[2] in names]
    if not (taken and options.get("backup_schedule")):
        return None
    installs = desired["entry_point"] == "backup" if desired["is_foreign"] else desired["deploys"]
    message = f"the scheduled backup would replace {taken[0]}, which the role has not installed"
    step = "Rename or remove that unit, or set etcd_cluster_backup_schedule to an empty string."
    return Refusal(codes.MANAGED_ELSEWHERE, message, step) if installs else None


def _check_replaceable(options: Data) -> Refusal | None:
    """What no takeover can accept."""
    instance = options["instance"]
    is_adoption = options["desired"]["entry_point"] == ADOPT
    code, subject = (
        codes.NOT_ADOPTABLE if is_adoption else codes.MANAGED_ELSEWHERE,
        f"cannot replace {describe(instance)}",
    )
    if instance["image"]:
        step = "docs/guides/adopt.md lists the playbooks that work without adoption."
        return Refusal(code, f"{subject}: it runs etcd in a container", step)
    for path in instance["overriding_drop_ins"] if replaces_unit(options) else ():
        step = "Merge it into the unit file (systemctl edit --full), and delete it."
        return Refusal(code, f"{subject}: {path} would override the role's unit", step)
    return None


def _refuse_distribution(instance: Data, entry_point: str) -> Refusal:
    return Refusal(
        codes.MANAGED_ELSEWHERE,
        f"{instance['distribution']} manages this etcd, so only {', '.join(_DISTRIBUTION_OPERATIONS)} work on it",
        DISTRIBUTIONS[instance["distribution"]].alternative(entry_point),
    )


def _check_operation(instance: Data, entry_point: str) -> Refusal | None:
    if instance["distribution"]:
        return None if entry_point in _DISTRIBUTION_OPERATIONS else _refuse_distribution(instance, entry_point)
    if entry_point == "replace" and instance["supervisor"]["kind"] == STATIC_POD:
        return Refusal(
            codes.MANAGED_ELSEWHERE,
            f"cannot rebuild a member that runs as {describe(instance)}",
            "Run quorum.etcd.remove -e etcd_cluster_member=NAME -e etcd_cluster_wipe_stale_data=true. Then join the "
            "node again: run kubectl delete node NAME, and on the node kubeadm reset and kubeadm join --control-plane.",
        )
    problems = _start_problems(instance) if entry_point in _STARTS_MEMBERS else ()
    subject = f"cannot safely start {describe(instance)} again"
    return next((Refusal(codes.MANAGED_ELSEWHERE, f"{subject}: {cause}", step) for cause, step in problems), None)


def _start_problems(instance: Data) -> t.Iterator[tuple[str, str]]:
    now, later = instance["settings"], instance["next_settings"] or instance["settings"]
    if instance["supervisor"]["kind"] == NONE:
        yield "neither systemd nor a kubelet runs it", "Run etcd as a systemd unit first."
    if instance["start_problem"]:
        yield instance["start_problem"], "Correct that first."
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


def _check_directories(options: Data) -> Refusal | None:
    instance, settings = options["instance"], options["instance"]["settings"]
    wal_dir = settings.get("wal-dir", f"{settings['data-dir']}/member/wal")
    has_same_data = settings["data-dir"] == normal_path(options["data_dir"])
    step = "Run quorum.etcd.adopt, which takes over the cluster with its directories and settings."
    if has_member(options) and instance["running"] and not has_same_data:
        message = f"{describe(instance)} is running, but etcd_cluster_data_dir is {options['data_dir']}"
        return Refusal(codes.DATA_DIR_CHANGED, message, step)
    if has_member(options) and has_same_data and wal_dir != normal_path(options["desired"]["wal_dir"]):
        message = f"{describe(instance)} has its WAL in {wal_dir}, not in {options['desired']['wal_dir']}"
        return Refusal(codes.WAL_DIR_CHANGED, message, step)
    return None


def unclaimed_data(options: Data, instances: t.Sequence[Data], with_keys: t.Iterable[str]) -> list[str]:
    """The other data directories on the host that hold keys, and that no running or enabled instance uses."""
    stopped = (one["settings"]["data-dir"] for one in instances if one.get("has_keys"))
    in_use = {one["settings"]["data-dir"] for one in instances if one["running"] or one["enabled"]}
    return sorted({*with_keys, *stopped} - in_use - {normal_path(options.get("data_dir", ""))})
