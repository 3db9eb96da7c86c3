# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Refuses a run that would interfere with another tool's etcd, or with another instance on the host."""

from __future__ import annotations

import typing as t

from ...config.environment import is_on
from ...discovery.launch import normal_path
from ...discovery.origins import DISTRIBUTIONS
from ...discovery.renewal import blocking_files, is_adoptable, renewal_advice, tool_renewal
from ...discovery.supervisors import NONE, STATIC_POD, SYSTEMD
from ...records.discovery import Discovery, InstanceData
from ...records.options import Options, Variables
from ...refusals import refusal as codes
from ...refusals.advice import advise
from ...refusals.refusal import Refusal, run_checks
from ...service.jobs import KINDS
from ..run.operations import OPERATIONS, Operation, operation_of
from .adoption import adoption_obstacles
from .instance_references import installation_conflicts, shared_directories, shared_urls
from .selection import describe, is_unconfigured, is_unit, is_unused
from .startable import check_hidden_unit
from .takeover import check_losses, has_member, replaces_unit
from .unrecognized import check_understood, unknown_warnings

_OF_ANOTHER_TOOL = (codes.MANAGED_ELSEWHERE, codes.DATA_DIR_CHANGED, codes.WAL_DIR_CHANGED, codes.WOULD_DROP_SETTINGS)
_REMOVE_ELSEWHERE = "Remove it with the tool that installed it. docs/guides/uninstall.md says how to remove the timers."


def check_ownership(
    options: Options, found: Discovery, has_password: bool, unit: str = ""
) -> Refusal | tuple[str, ...]:
    """The first refusal, or else the warnings.

    `found` is the result of discovery. `unit` is the text of the role's unit, if it replaces another.
    """
    desired, instance, operation = options["desired"], options["instance"], operation_of(options)
    instances, unknown = found.get("instances", ()), found.get("unknown", ())
    checks: list[t.Callable[[], Refusal | None]] = [
        lambda: check_hidden_unit(options, found),
        lambda: check_understood(options, unknown),
        lambda: _check_selection(options, instances),
    ]
    if operation.removes_cluster:
        return run_checks([*checks, lambda: _check_removable(options, instances)], ())
    if operation.takes_over and instance:
        checks.append(lambda: _check_adoption(options, has_password))
    if desired["is_foreign"]:
        checks.append(lambda: _check_operation(instance, operation))
    if instance and not desired["is_foreign"]:
        checks += [lambda: _check_directories(options), lambda: _check_replaceable(options)]
    if replaces_unit(options):
        checks.append(lambda: check_losses(options, unit))
    verdict = run_checks([*checks, lambda: check_job_units(options)], options.get("accept", ()))
    if isinstance(verdict, Refusal):
        return _with_renewal(verdict, options, instances)
    return (*verdict, *unknown_warnings(options, unknown), *_warnings(options))


def _with_renewal(refusal: Refusal, options: Options, instances: t.Sequence[InstanceData]) -> Refusal:
    """Says how to renew the certificates, if that is what the user is after."""
    operation, selected = operation_of(options), options["instance"]
    candidates = [selected] if selected else [] if options["is_deployed"] else instances
    instance = next((one for one in candidates if not one["managed"] and _has_certificates(one)), None)
    if instance and operation.rotates_certificates and refusal.code in _OF_ANOTHER_TOOL:
        return refusal._replace(next_step=renewal_advice([instance]))
    if operation.takes_over and blocking_files(selected):
        first = advise("{} Without an adoption: ", refusal.next_step) if is_adoptable(selected) else ""
        message = f"{refusal.message}; also, {blocking_files(selected)[0]['path']} has expired"
        return refusal._replace(message=message, next_step=advise("{}{}", first, tool_renewal(selected)))
    return refusal


def _has_certificates(instance: InstanceData) -> bool:
    return any(name.endswith("cert-file") for name in instance["settings"])


def _warnings(options: Options) -> t.Iterator[str]:
    if options.get("clients") and options["desired"]["is_foreign"]:
        yield "etcd_cluster_clients is ignored while another tool manages the cluster. See quorum.etcd.adopt."


def _selected(options: Options, instances: t.Sequence[InstanceData]) -> InstanceData:
    """Another tool's instance or the role's own member. Empty if the host has no member yet."""
    own = (one for one in instances if one["managed"] and is_unit(one, options.get("service", "")))
    return options["instance"] or next(own, InstanceData())


def _check_selection(options: Options, instances: t.Sequence[InstanceData]) -> Refusal | None:
    """No variable may lead to another instance than the selected one, whether it is set, saved or a default."""
    selected, operation = _selected(options, instances), operation_of(options)
    # A report needs no unit name to find the role's member if the host has no other etcd.
    if (
        operation.only_reads
        and "service" not in options["explicit"]
        and [one["managed"] for one in instances] == [True]
    ):
        return None
    for other in (one for one in instances if one != selected):
        names = ", ".join(f"etcd_cluster_{name}" for name in sorted(_references(options, selected, other)))
        if names and other["distribution"] and not operation.on_distribution:
            return _refuse_distribution(other, operation)
        if names:
            subject = (
                describe(selected) if selected else f"the unit {options.get('service')} ({options.get('data_dir')})"
            )
            return Refusal(
                codes.DATA_DIR_CHANGED if operation.removes_cluster and other["managed"] else codes.MANAGED_ELSEWHERE,
                f"the run is about {subject}, but {names} would lead it to {describe(other)}",
                _selection_advice(options, instances, other),
            )
    return None


def _writes_unit(options: Options) -> bool:
    return options["desired"]["manages_host"] or not operation_of(options).on_foreign


def _references(options: Options, selected: InstanceData, other: InstanceData) -> set[str]:
    """The variables that lead to the other instance instead of the selected one."""
    operation, kind = operation_of(options), other["supervisor"]["kind"]
    if not selected and is_unit(other, options.get("service", "")):
        # A host without a member may have the default member of a package.
        is_at_risk = not is_unused(other) and (operation.stops_members or _writes_unit(options))
        return {"service"} if is_at_risk or not is_unconfigured(other) else set()
    directories = shared_directories(options, other)
    found = directories - shared_directories(options, selected)
    if kind == SYSTEMD and not (other["running"] or other["enabled"]):
        # A deployment may take over the directories of a disabled unit.
        is_protected = other["managed"] if selected else not (operation.installs or operation.only_reads)
        return found if is_protected else set()
    is_new = _writes_unit(options) and not options["is_deployed"]
    # The listen addresses of a new member are exact, so its names need no guess.
    found |= shared_urls(options, other, by_name=not is_new) - shared_urls(options, selected)
    if _writes_unit(options):
        return found | (directories & {"data_dir"}) | (installation_conflicts(options, other) if is_new else set())
    # Variables alone can describe a process without a supervisor.
    return found if selected or kind != NONE or other["distribution"] else set()


def _selection_advice(options: Options, instances: t.Sequence[InstanceData], other: InstanceData) -> str:
    supervisor, service = other["supervisor"], options.get("service", "")
    second = (
        "Each cluster on a host needs its own ports, etcd_cluster_data_dir and etcd_cluster_config_dir. For a second "
        "one, list the hosts in another inventory directory, without the variables of the first."
    )
    is_named = any(is_unit(one, service) and not is_unused(one) for one in instances)
    if options["instance"] or is_named:
        return f"Correct or unset the directories and ports that do not belong to the selected etcd. {second}"
    if other["managed"]:
        return f"Set etcd_cluster_service to {supervisor['name']}, or disable that unit. {second}"
    if operation_of(options).removes_cluster:
        return _REMOVE_ELSEWHERE
    if operation_of(options).on_foreign or operation_of(options).takes_over:
        return f"To select that etcd, correct or unset etcd_cluster_service, the directories and the ports. {second}"
    if supervisor["kind"] == SYSTEMD:
        return f"Take it over with quorum.etcd.adopt, or stop and disable that unit. {second}"
    return f"Change it with the tool that installed it. docs/guides/adopt.md lists the playbooks that work. {second}"


def _check_removable(options: Options, instances: t.Sequence[InstanceData]) -> Refusal | None:
    selected = _selected(options, instances)
    if options["instance"] and not is_unused(selected):
        return Refusal(codes.MANAGED_ELSEWHERE, f"{describe(selected)} belongs to another tool", _REMOVE_ELSEWHERE)
    if selected.get("managed") and "data_dir" not in shared_directories(options, selected):
        message = f"the role has installed {describe(selected)}, but etcd_cluster_data_dir is {options['data_dir']}"
        return Refusal(codes.DATA_DIR_CHANGED, message, "Set etcd_cluster_data_dir to the value of the deployment.")
    return None


def check_job_units(options: Options) -> Refusal | None:
    desired = options["desired"]
    names = desired["managed_jobs"] if desired["is_foreign"] or desired["manages_host"] else ()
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
    code = codes.NOT_ADOPTABLE if operation_of(options).takes_over else codes.MANAGED_ELSEWHERE
    subject = f"cannot replace {describe(instance)}"
    if instance["image"]:
        step = "docs/guides/adopt.md lists the playbooks that work without adoption."
        return Refusal(code, f"{subject}: it runs etcd in a container", step)
    if replaces_unit(options) and instance["overriding_drop_ins"]:
        path = instance["overriding_drop_ins"][0]
        step = "Merge it into the unit file (systemctl edit --full), and delete it."
        return Refusal(code, f"{subject}: {path} would override the role's unit", step)
    return None


def _refuse_distribution(instance: InstanceData, operation: Operation) -> Refusal:
    supported = ", ".join(name for name, one in OPERATIONS.items() if one.on_distribution)
    return Refusal(
        codes.MANAGED_ELSEWHERE,
        f"{instance['distribution']} manages this etcd, so only {supported} and a restore of keys work on it",
        DISTRIBUTIONS[instance["distribution"]].alternative(operation.name),
    )


def _check_operation(instance: InstanceData, operation: Operation) -> Refusal | None:
    if instance["distribution"]:
        return None if operation.on_distribution else _refuse_distribution(instance, operation)
    if operation.replaces_member and instance["supervisor"]["kind"] == STATIC_POD:
        return Refusal(
            codes.MANAGED_ELSEWHERE,
            f"cannot rebuild a member that runs as {describe(instance)}",
            "Run quorum.etcd.remove -e etcd_cluster_member=NAME -e etcd_cluster_wipe_stale_data=true. Then join the "
            "node again: run kubectl delete node NAME, and on the node kubeadm reset and kubeadm join --control-plane.",
        )
    problems = _start_problems(instance) if operation.starts_members else ()
    subject = f"cannot safely start {describe(instance)} again"
    return next((Refusal(codes.MANAGED_ELSEWHERE, f"{subject}: {cause}", step) for cause, step in problems), None)


def is_operable(instance: InstanceData) -> bool:
    """Whether the playbooks would start this member of another tool."""
    return not (instance["distribution"] or any(_start_problems(instance)))


def _start_problems(instance: InstanceData) -> t.Iterator[tuple[str, str]]:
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
        return _refuse_distribution(instance, operation_of(options))
    problems = (*adoption_obstacles(options, has_password), *_start_problems(instance))
    subject = f"cannot adopt {describe(instance)}"
    return next((Refusal(codes.NOT_ADOPTABLE, f"{subject}: {cause}", step) for cause, step in problems), None)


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


def unclaimed_data(options: Variables, instances: t.Sequence[InstanceData], with_keys: t.Iterable[str]) -> list[str]:
    """The other data directories on the host that hold keys, and that no running or enabled instance uses."""
    stopped = (one["settings"]["data-dir"] for one in instances if one.get("has_keys"))
    in_use = {one["settings"]["data-dir"] for one in instances if one["running"] or one["enabled"]}
    return sorted({*with_keys, *stopped} - in_use - {normal_path(options.get("data_dir", ""))})
