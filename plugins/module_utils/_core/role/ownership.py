# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Note that this module util is **PRIVATE** to the collection. It can have breaking changes at any time.
# Do not use this from other collections or standalone plugins/modules!
"""Refuses a run that would interfere with another tool's etcd on the host."""

from __future__ import annotations

import typing as t

from ..config.environment import is_on
from ..discovery.instance import host_of, urls_of
from ..discovery.launch import is_within, normal_path
from ..discovery.origins import DISTRIBUTIONS
from ..discovery.supervisors import NONE, STATIC_POD, SYSTEMD
from ..records.discovery import Discovery, Instance
from ..records.options import Options, Variables
from ..refusals import refusal as codes
from ..refusals.refusal import Refusal, run_checks
from ..service.jobs import KINDS
from ..service.listen_addresses import ListenAddress, bind_ip
from .adoption import adoption_obstacles
from .operations import ADOPT, OPERATIONS, REPLACE, UNINSTALL, Operation, operation_of
from .selection import describe, is_unconfigured, is_unit, is_unused
from .takeover import check_losses, has_member, replaces_unit
from .unknown import check_understood, unknown_warnings


def check_ownership(
    options: Options, found: Discovery, has_password: bool, unit: str = ""
) -> Refusal | tuple[str, ...]:
    """The first refusal, or else the warnings.

    `found` is the result of discovery. `unit` is the text of the role's unit, if it replaces another.
    """
    desired, instance, operation = options["desired"], options["instance"], operation_of(options)
    instances, unknown = found.get("instances", ()), found.get("unknown", ())
    checks: list[t.Callable[[], Refusal | None]] = [lambda: check_understood(options, unknown)]
    if operation is UNINSTALL:
        return checks[0]() or _check_uninstall(options, instances) or ()
    if operation is ADOPT and instance:
        checks.append(lambda: _check_adoption(options, has_password))
    if desired["is_foreign"]:
        checks.append(lambda: _check_operation(instance, operation))
    elif desired["deploys"] or not operation.on_foreign:
        checks.append(lambda: _check_other_supervisors(options, instances))
    if not instance and (operation.stops_members or operation is ADOPT):
        checks.append(lambda: _check_unit_is_free(options, instances))
    if instance and not desired["is_foreign"]:
        checks += [lambda: _check_directories(options), lambda: _check_replaceable(options)]
    if replaces_unit(options):
        checks.append(lambda: check_losses(options, unit))
    verdict = run_checks([*checks, lambda: _check_job_units(options)], options.get("accept", ()))
    if isinstance(verdict, Refusal):
        return verdict
    return (*verdict, *unknown_warnings(options, unknown), *_warnings(options, instances))


def _warnings(options: Options, instances: t.Sequence[Instance]) -> t.Iterator[str]:
    instance, operation = options["instance"], operation_of(options)
    running = [describe(one) for one in instances if one["running"] and one["supervisor"]["kind"] != NONE]
    uses_defaults = operation.on_foreign and operation is not REPLACE and not (instance or options["is_deployed"])
    if running and uses_defaults:
        yield (
            f"No etcd on the host matches the inventory, so the role's defaults apply. It runs {'; '.join(running)}. "
            "Check etcd_cluster_service, etcd_cluster_data_dir and the ports."
        )
    if options.get("clients") and options["desired"]["is_foreign"]:
        yield "etcd_cluster_clients is ignored while another tool manages the cluster. See quorum.etcd.adopt."


def _check_unit_is_free(options: Options, instances: t.Sequence[Instance]) -> Refusal | None:
    """Without an instance, the run would treat the unit of that name as the role's own."""
    for other in (one for one in instances if is_unit(one, options.get("service", "")) and not one["managed"]):
        if other["running"] or other["has_keys"] or not is_unconfigured(other):
            return Refusal(
                codes.MANAGED_ELSEWHERE,
                f"{describe(other)} belongs to another tool, and does not match the inventory",
                "Correct or unset etcd_cluster_data_dir and the ports, or set etcd_cluster_service to another unit.",
            )
    return None


def _check_uninstall(options: Options, instances: t.Sequence[Instance]) -> Refusal | None:
    """The unit and the data directory of the inventory must belong to the same member of the role."""
    for one in (one for one in instances if one["managed"] or not is_unused(one)):
        has_unit, has_data = (
            is_unit(one, options["service"]),
            one["settings"]["data-dir"] == normal_path(options["data_dir"]),
        )
        # An adoption may have left the previous unit, disabled.
        is_live = one["managed"] or one["running"] or one["enabled"] or not options["is_deployed"]
        is_meant = has_unit or (has_data and is_live) or (not options["is_deployed"] and _shares_port(options, one))
        if is_meant and not one["managed"]:
            step = "Remove it with the tool that installed it. docs/guides/uninstall.md says how to remove the timers."
            return Refusal(codes.MANAGED_ELSEWHERE, f"{describe(one)} belongs to another tool", step)
        if is_meant and not (has_unit and has_data):
            message = (
                f"the role has installed {describe(one)}, not the unit {options['service']} ({options['data_dir']})"
            )
            step = "Set etcd_cluster_service and etcd_cluster_data_dir to the values of the deployment."
            return Refusal(codes.DATA_DIR_CHANGED, message, step)
    return None


def _check_job_units(options: Options) -> Refusal | None:
    desired = options["desired"]
    names = desired["managed_jobs"] if desired["is_foreign"] or desired["deploys"] else ()
    for job in (desired["jobs"][name] for name in names):
        if job["calendar"] and job["conflicts"]:
            return Refusal(
                codes.MANAGED_ELSEWHERE,
                f"the {job['title']} would replace {job['conflicts'][0]}, which the role has not installed",
                f"Rename or remove that unit, or set etcd_cluster_{KINDS[job['name']].variable} to an empty string.",
            )
    return None


def _check_replaceable(options: Options) -> Refusal | None:
    """The problems that prevent any takeover."""
    instance = options["instance"]
    code = codes.NOT_ADOPTABLE if operation_of(options) is ADOPT else codes.MANAGED_ELSEWHERE
    subject = f"cannot replace {describe(instance)}"
    if instance["image"]:
        step = "docs/guides/adopt.md lists the playbooks that work without adoption."
        return Refusal(code, f"{subject}: it runs etcd in a container", step)
    for path in instance["overriding_drop_ins"] if replaces_unit(options) else ():
        step = "Merge it into the unit file (systemctl edit --full), and delete it."
        return Refusal(code, f"{subject}: {path} would override the role's unit", step)
    return None


def _refuse_distribution(instance: Instance, operation: Operation) -> Refusal:
    supported = ", ".join(name for name, one in OPERATIONS.items() if one.on_distribution)
    return Refusal(
        codes.MANAGED_ELSEWHERE,
        f"{instance['distribution']} manages this etcd, so only {supported} work on it",
        DISTRIBUTIONS[instance["distribution"]].alternative(operation.name),
    )


def _check_operation(instance: Instance, operation: Operation) -> Refusal | None:
    if instance["distribution"]:
        return None if operation.on_distribution else _refuse_distribution(instance, operation)
    if operation is REPLACE and instance["supervisor"]["kind"] == STATIC_POD:
        return Refusal(
            codes.MANAGED_ELSEWHERE,
            f"cannot rebuild a member that runs as {describe(instance)}",
            "Run quorum.etcd.remove -e etcd_cluster_member=NAME -e etcd_cluster_wipe_stale_data=true. Then join the "
            "node again: run kubectl delete node NAME, and on the node kubeadm reset and kubeadm join --control-plane.",
        )
    problems = _start_problems(instance) if operation.starts_members else ()
    subject = f"cannot safely start {describe(instance)} again"
    return next((Refusal(codes.MANAGED_ELSEWHERE, f"{subject}: {cause}", step) for cause, step in problems), None)


def _start_problems(instance: Instance) -> t.Iterator[tuple[str, str]]:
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


def _check_adoption(options: Options, has_password: bool) -> Refusal | None:
    instance = options["instance"]
    if instance["distribution"]:
        return _refuse_distribution(instance, ADOPT)
    problems = (*adoption_obstacles(options, has_password), *_start_problems(instance))
    subject = f"cannot adopt {describe(instance)}"
    return next((Refusal(codes.NOT_ADOPTABLE, f"{subject}: {cause}", step) for cause, step in problems), None)


def _check_other_supervisors(options: Options, instances: t.Sequence[Instance]) -> Refusal | None:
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
                return _refuse_distribution(other, operation_of(options))
            return Refusal(
                codes.MANAGED_ELSEWHERE,
                f"{describe(other)} runs etcd on this host, and the unit {options['service']} would use the same "
                f"{'ports' if shares_port and ours != theirs else 'data'}",
                _other_supervisor_advice(other),
            )
    return None


def _other_supervisor_advice(other: Instance) -> str:
    second = "For a second cluster, set other ports and another etcd_cluster_data_dir."
    if other["supervisor"]["kind"] != SYSTEMD:
        return (
            f"Change it with the tool that installed it. docs/guides/adopt.md lists the playbooks that work. {second}"
        )
    if other["managed"]:
        return f"Set etcd_cluster_service to {other['supervisor']['name']}, or disable that unit. {second}"
    return f"Take it over with quorum.etcd.adopt, or stop and disable that unit. {second}"


def _shares_port(options: Options, other: Instance) -> bool:
    def addresses(urls: list[str]) -> list[ListenAddress]:
        pairs = ((bind_ip(host_of(url)), url.rpartition(":")[2]) for url in urls)
        return [ListenAddress(ip, int(port)) for ip, port in pairs if ip and port.isdecimal()]

    urls = urls_of(other["settings"])
    ours = addresses(options["listen_peer_urls"] + options["listen_client_urls"])
    theirs = addresses(urls["listen_peer_urls"] + urls["listen_client_urls"])
    return any(one.overlaps(used) for one in ours for used in theirs)


def _check_directories(options: Options) -> Refusal | None:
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


def unclaimed_data(options: Variables, instances: t.Sequence[Instance], with_keys: t.Iterable[str]) -> list[str]:
    """The other data directories on the host that hold keys, and that no running or enabled instance uses."""
    stopped = (one["settings"]["data-dir"] for one in instances if one.get("has_keys"))
    in_use = {one["settings"]["data-dir"] for one in instances if one["running"] or one["enabled"]}
    return sorted({*with_keys, *stopped} - in_use - {normal_path(options.get("data_dir", ""))})
