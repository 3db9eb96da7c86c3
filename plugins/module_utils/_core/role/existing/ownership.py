# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Refuses a run that would interfere with another tool's etcd, or with another instance on the host."""

from __future__ import annotations

import typing as t

from ...discovery.launch import normal_path
from ...discovery.origins import DISTRIBUTIONS
from ...discovery.renewal import is_adoptable, renewal_advice, required_expired_files, tool_renewal_advice
from ...discovery.supervisors import NONE, STATIC_POD, SYSTEMD
from ...records.discovery import Discovery, InstanceData
from ...records.options import Options, Variables
from ...refusals import refusal as codes
from ...refusals.advice import Text, advise
from ...refusals.refusal import Refusal, run_checks
from ...service.jobs import KINDS
from ..run.operations import OPERATIONS, Operation, operation_of
from .adoption import adoption_obstacles
from .instance_references import installation_conflicts, shared_directories, shared_urls
from .next_start import start_problems
from .selection import describe_instance, is_unconfigured, is_unit, is_unused
from .startable import check_masked_takeover
from .takeover import check_losses, has_member, replaces_unit
from .unrecognized import check_understood, unknown_warnings

_OF_ANOTHER_TOOL = (codes.MANAGED_ELSEWHERE, codes.DATA_DIR_CHANGED, codes.WAL_DIR_CHANGED, codes.WOULD_DROP_SETTINGS)
_REMOVE_ELSEWHERE = "Remove it with the tool that installed it. docs/guides/uninstall.md says how to remove the timers."


def check_ownership(
    options: Options, discovery: Discovery, has_password: bool, unit: str = ""
) -> Refusal | tuple[str, ...]:
    """Returns the first refusal if the run would harm an etcd that the role does not manage, or else the warnings.

    `has_password` is whether a root password is set. `unit` is the text of the role's unit, if it replaces another.
    """
    desired = options["desired"]
    instance = options["instance"]
    operation = operation_of(options)
    instances = discovery.get("instances", ())
    unknown = discovery.get("unknown", ())
    checks: list[t.Callable[[], Refusal | None]] = [
        lambda: check_masked_takeover(options, discovery),
        lambda: check_understood(options, unknown),
        lambda: _check_selection(options, instances),
    ]
    if operation.removes_cluster:
        return run_checks([*checks, lambda: _check_removable(options, instances)], ())
    if operation.takes_over and instance:
        checks.append(lambda: _check_adoption(options, has_password))
    if desired["is_foreign"]:
        checks.append(lambda: check_operation(instance, operation))
    if instance and not desired["is_foreign"]:
        checks += [lambda: _check_directories(options), lambda: _check_replaceable(options)]
    if replaces_unit(options):
        checks.append(lambda: check_losses(options, unit))
    verdict = run_checks([*checks, lambda: check_job_units(options)], options.get("accept", ()))
    if isinstance(verdict, Refusal):
        return _with_renewal_advice(verdict, options, instances)
    return (*verdict, *unknown_warnings(options, unknown), *_ignored_clients_warnings(options))


def _with_renewal_advice(refusal: Refusal, options: Options, instances: t.Sequence[InstanceData]) -> Refusal:
    """Returns the refusal with advice on renewing another tool's certificates, if the run would have renewed them."""
    operation = operation_of(options)
    selected = options["instance"]
    candidates = instances
    if selected:
        candidates = [selected]
    elif options["is_deployed"]:
        candidates = []
    with_tls = [instance for instance in candidates if not instance["managed"] and _has_certificates(instance)]
    if with_tls and operation.rotates_certificates and refusal.code in _OF_ANOTHER_TOOL:
        return refusal._replace(next_step=renewal_advice([with_tls[0]]))
    if operation.takes_over and required_expired_files(selected):
        preface: Text = ""
        if is_adoptable(selected):
            preface = advise("{} Without an adoption: ", refusal.next_step)
        message = f"{refusal.message}; also, {required_expired_files(selected)[0]['path']} has expired"
        return refusal._replace(message=message, next_step=advise("{}{}", preface, tool_renewal_advice(selected)))
    return refusal


def _has_certificates(instance: InstanceData) -> bool:
    return any(name.endswith("cert-file") for name in instance["settings"])


def _ignored_clients_warnings(options: Options) -> t.Iterator[str]:
    if options.get("clients") and options["desired"]["is_foreign"]:
        yield "etcd_cluster_clients is ignored while another tool manages the cluster. See quorum.etcd.adopt."


def _selected_instance(options: Options, instances: t.Sequence[InstanceData]) -> InstanceData:
    """Returns the etcd that the run targets: another tool's or the role's own. Empty if the host has no member yet."""
    if options["instance"]:
        return options["instance"]
    for instance in instances:
        if instance["managed"] and is_unit(instance, options.get("service", "")):
            return instance
    return InstanceData()


def _check_selection(options: Options, instances: t.Sequence[InstanceData]) -> Refusal | None:
    """Refuses variables that point to an etcd other than the run's target, whether they are set, saved or defaults."""
    selected = _selected_instance(options, instances)
    operation = operation_of(options)
    has_only_own_member = len(instances) == 1 and instances[0]["managed"]
    if operation.only_reads and "service" not in options["explicit"] and has_only_own_member:
        # A report needs no unit name to find the role's member if the host has no other etcd.
        return None
    for instance in instances:
        if instance == selected:
            continue
        variables = _variables_pointing_to(options, selected, instance)
        if not variables:
            continue
        if instance["distribution"] and not operation.on_distribution:
            return _refuse_distribution(instance, operation)
        names = ", ".join(f"etcd_cluster_{name}" for name in sorted(variables))
        if selected:
            subject = describe_instance(selected)
        else:
            subject = f"the unit {options.get('service')} ({options.get('data_dir')})"
        code = codes.DATA_DIR_CHANGED if operation.removes_cluster and instance["managed"] else codes.MANAGED_ELSEWHERE
        message = f"the run is about {subject}, but {names} would lead it to {describe_instance(instance)}"
        return Refusal(code, message, _selection_advice(options, instances, instance))
    return None


def _may_write_unit(options: Options) -> bool:
    """Returns whether the run treats the member's systemd unit as the role's own, and so may write it."""
    return options["desired"]["manages_host"] or not operation_of(options).on_foreign


def _variables_pointing_to(options: Options, selected: InstanceData, neighbor: InstanceData) -> set[str]:
    """Returns the names of the role variables that point to `neighbor`, another etcd on the host, by mistake.

    `selected` is the etcd that the run targets, and is empty if the host has no member yet.
    """
    operation = operation_of(options)
    supervisor_kind = neighbor["supervisor"]["kind"]
    if not selected and is_unit(neighbor, options.get("service", "")):
        # A host without a member may have the default member of a package.
        is_at_risk = not is_unused(neighbor) and (operation.stops_members or _may_write_unit(options))
        if is_at_risk or not is_unconfigured(neighbor):
            return {"service"}
        return set()
    directories = shared_directories(options, neighbor)
    names = directories - shared_directories(options, selected)
    if supervisor_kind == SYSTEMD and not (neighbor["running"] or neighbor["enabled"]):
        # A deployment may take over the directories of a disabled unit.
        is_protected = neighbor["managed"] if selected else not (operation.installs or operation.only_reads)
        if is_protected:
            return names
        return set()
    is_new_member = _may_write_unit(options) and not options["is_deployed"]
    # The listen addresses of a new member are exact, so its names need no guess.
    names |= shared_urls(options, neighbor, by_name=not is_new_member) - shared_urls(options, selected)
    if is_new_member:
        names |= installation_conflicts(options, neighbor)
    if _may_write_unit(options):
        return names | (directories & {"data_dir"})
    if not selected and supervisor_kind == NONE and not neighbor["distribution"]:
        # Variables alone can describe a process without a supervisor.
        return set()
    return names


def _selection_advice(options: Options, instances: t.Sequence[InstanceData], neighbor: InstanceData) -> str:
    """Returns the next step for a run whose variables point to `neighbor`, an etcd that is not its target."""
    supervisor = neighbor["supervisor"]
    service = options.get("service", "")
    rule = (
        "Each cluster on a host needs its own ports, etcd_cluster_data_dir and etcd_cluster_config_dir. For a second "
        "one, list the hosts in another inventory directory, without the variables of the first."
    )
    has_named_unit = any(is_unit(instance, service) and not is_unused(instance) for instance in instances)
    if options["instance"] or has_named_unit:
        return f"Correct or unset the directories and ports that do not belong to the selected etcd. {rule}"
    if neighbor["managed"]:
        return f"Set etcd_cluster_service to {supervisor['name']}, or disable that unit. {rule}"
    if operation_of(options).removes_cluster:
        return _REMOVE_ELSEWHERE
    if operation_of(options).on_foreign or operation_of(options).takes_over:
        return f"To select that etcd, correct or unset etcd_cluster_service, the directories and the ports. {rule}"
    if supervisor["kind"] == SYSTEMD:
        return f"Take it over with quorum.etcd.adopt, or stop and disable that unit. {rule}"
    return f"Change it with the tool that installed it. docs/guides/adopt.md lists the playbooks that work. {rule}"


def _check_removable(options: Options, instances: t.Sequence[InstanceData]) -> Refusal | None:
    """Refuses to uninstall another tool's etcd, or a member whose data directory differs from the inventory's."""
    selected = _selected_instance(options, instances)
    if options["instance"] and not is_unused(selected):
        return Refusal(
            codes.MANAGED_ELSEWHERE, f"{describe_instance(selected)} belongs to another tool", _REMOVE_ELSEWHERE
        )
    if selected.get("managed") and "data_dir" not in shared_directories(options, selected):
        message = (
            f"the role has installed {describe_instance(selected)}, but etcd_cluster_data_dir is {options['data_dir']}"
        )
        return Refusal(codes.DATA_DIR_CHANGED, message, "Set etcd_cluster_data_dir to the value of the deployment.")
    return None


def check_job_units(options: Options) -> Refusal | None:
    """Refuses to install a scheduled job over a systemd unit of the same name that the role has not installed."""
    desired = options["desired"]
    if not (desired["is_foreign"] or desired["manages_host"]):
        return None
    for name in desired["managed_jobs"]:
        job = desired["jobs"][name]
        if job["calendar"] and job["conflicts"]:
            return Refusal(
                codes.MANAGED_ELSEWHERE,
                f"the {job['title']} would replace {job['conflicts'][0]}, which the role has not installed",
                f"Rename or remove that unit, or set etcd_cluster_{KINDS[job['name']].variable} to an empty string.",
            )
    return None


def _check_replaceable(options: Options) -> Refusal | None:
    """Refuses to take over an etcd that runs in a container, or whose drop-ins would override the role's unit."""
    instance = options["instance"]
    code = codes.NOT_ADOPTABLE if operation_of(options).takes_over else codes.MANAGED_ELSEWHERE
    subject = f"cannot replace {describe_instance(instance)}"
    if instance["image"]:
        step = "docs/guides/adopt.md lists the playbooks that work without adoption."
        return Refusal(code, f"{subject}: it runs etcd in a container", step)
    if replaces_unit(options) and instance["overriding_drop_ins"]:
        path = instance["overriding_drop_ins"][0]
        step = "Merge it into the unit file (systemctl edit --full), and delete it."
        return Refusal(code, f"{subject}: {path} would override the role's unit", step)
    return None


def _refuse_distribution(instance: InstanceData, operation: Operation) -> Refusal:
    """Returns the refusal for an operation that does not work on the etcd of a Kubernetes distribution."""
    supported = ", ".join(name for name, candidate in OPERATIONS.items() if candidate.on_distribution)
    return Refusal(
        codes.MANAGED_ELSEWHERE,
        f"{instance['distribution']} manages this etcd, so only {supported} and a restore of keys work on it",
        DISTRIBUTIONS[instance["distribution"]].alternative(operation.name),
    )


def check_operation(instance: InstanceData, operation: Operation) -> Refusal | None:
    """Refuses an operation that cannot be performed safely on this member, which another tool manages."""
    if instance["distribution"]:
        if operation.on_distribution:
            return None
        return _refuse_distribution(instance, operation)
    if operation.replaces_member and instance["supervisor"]["kind"] == STATIC_POD:
        return Refusal(
            codes.MANAGED_ELSEWHERE,
            f"cannot rebuild a member that runs as {describe_instance(instance)}",
            "Run quorum.etcd.remove -e etcd_cluster_member=NAME -e etcd_cluster_wipe_stale_data=true. Then join the "
            "node again: run kubectl delete node NAME, and on the node kubeadm reset and kubeadm join --control-plane.",
        )
    if not operation.starts_members:
        return None
    problem = next(_start_problems(instance), None)
    if problem is None:
        return None
    cause, step = problem
    return Refusal(codes.MANAGED_ELSEWHERE, f"cannot safely start {describe_instance(instance)} again: {cause}", step)


def is_operable(instance: InstanceData) -> bool:
    """Returns whether the playbooks can safely start a member that another tool manages."""
    return not (instance["distribution"] or any(_start_problems(instance)))


def _start_problems(instance: InstanceData) -> t.Iterator[tuple[str, str]]:
    """Yields a cause and a next step for each reason why another tool's member cannot safely be started again."""
    if instance["supervisor"]["kind"] == NONE:
        yield "neither systemd nor a kubelet runs it", "Run etcd as a systemd unit first."
    for problem in start_problems(instance):
        yield problem.cause, problem.next_step


def _check_adoption(options: Options, has_password: bool) -> Refusal | None:
    """Refuses to adopt a member that the role cannot reproduce or safely restart."""
    instance = options["instance"]
    if instance["distribution"]:
        return _refuse_distribution(instance, operation_of(options))
    problems = (*adoption_obstacles(options, has_password), *_start_problems(instance))
    if not problems:
        return None
    cause, step = problems[0]
    return Refusal(codes.NOT_ADOPTABLE, f"cannot adopt {describe_instance(instance)}: {cause}", step)


def _check_directories(options: Options) -> Refusal | None:
    """Refuses to take over another tool's member if the inventory has a different data or WAL directory."""
    instance = options["instance"]
    settings = options["instance"]["settings"]
    wal_dir = settings.get("wal-dir", f"{settings['data-dir']}/member/wal")
    has_same_data = settings["data-dir"] == normal_path(options["data_dir"])
    step = "Run quorum.etcd.adopt, which takes over the cluster with its directories and settings."
    if has_member(options) and instance["running"] and not has_same_data:
        message = f"{describe_instance(instance)} is running, but etcd_cluster_data_dir is {options['data_dir']}"
        return Refusal(codes.DATA_DIR_CHANGED, message, step)
    if has_member(options) and has_same_data and wal_dir != normal_path(options["desired"]["wal_dir"]):
        message = f"{describe_instance(instance)} has its WAL in {wal_dir}, not in {options['desired']['wal_dir']}"
        return Refusal(codes.WAL_DIR_CHANGED, message, step)
    return None


def unclaimed_data(options: Variables, instances: t.Sequence[InstanceData], with_keys: t.Iterable[str]) -> list[str]:
    """Returns the other data directories on the host that hold keys, and that no running or enabled etcd uses.

    `with_keys` has further directories that are known to hold keys, besides those of `instances`.
    """
    of_instances = (instance["settings"]["data-dir"] for instance in instances if instance.get("has_keys"))
    in_use = {instance["settings"]["data-dir"] for instance in instances if instance["running"] or instance["enabled"]}
    return sorted({*with_keys, *of_instances} - in_use - {normal_path(options.get("data_dir", ""))})
