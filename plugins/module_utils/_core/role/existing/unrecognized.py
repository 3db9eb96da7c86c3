# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Rules for an etcd that is present on a host, but whose settings discovery cannot determine."""

from __future__ import annotations

import typing as t

from ...discovery.supervisors import NONE, STATIC_POD, SYSTEMD
from ...options.variables import flags
from ...records.discovery import InstanceData
from ...records.options import Options
from ...refusals import refusal as codes
from ...refusals.refusal import Refusal
from ..install.jobs import managed_jobs
from ..run.operations import operation_of
from .selection import describe_instance, is_unit

_MAKE_READABLE = "Start etcd directly, with flags, variables or a valid configuration file that root can read"


def check_understood(options: Options, unknown: t.Iterable[InstanceData]) -> Refusal | None:
    """Refuses a run that writes or stops anything if an unrecognized etcd may be its target."""
    operation = operation_of(options)
    if operation.only_reads and not managed_jobs(options, operation, is_foreign=True):
        return None
    for instance in possible_targets(options, unknown):
        return Refusal(codes.NOT_UNDERSTOOD, _unknown_settings_text(instance), _next_step(instance, options))
    return None


def unknown_warnings(options: Options, unknown: t.Iterable[InstanceData]) -> list[str]:
    """Returns a warning for each etcd with unknown settings that may be the target of a run that only reads."""
    warnings = []
    for instance in possible_targets(options, unknown):
        cause = _unknown_settings_text(instance)
        warnings.append(f"{cause[0].upper()}{cause[1:]}. {_next_step(instance, options)}")
    return warnings


def possible_targets(options: Options, unknown: t.Iterable[InstanceData]) -> t.Iterator[InstanceData]:
    """Yields the other tools' etcd instances with unknown settings that the run may be meant for."""
    for instance in unknown:
        if not instance["managed"] and _may_be_target(instance, options):
            yield instance


def _may_be_target(instance: InstanceData, options: Options) -> bool:
    """Returns whether the run may be meant for an etcd that neither discovery nor the variables fully describe."""
    selected = options["instance"]
    if is_unit(instance, options.get("service", "")):
        if not selected:
            return True
        # The default unit name means nothing to a run that operates a pod or a plain process.
        return selected["supervisor"] == instance["supervisor"] and bool(_missing_variables(instance, options))
    if instance["supervisor"]["kind"] == STATIC_POD and _stops_unsupervised_member(options):
        return True
    if options["is_deployed"] or selected.get("running"):
        return False
    if "service" not in options["explicit"]:
        return True
    return not selected and (instance["enabled"] or instance["running"])


def _stops_unsupervised_member(options: Options) -> bool:
    """Returns whether the run must stop this host's member, although no unit or pod is known to run it."""
    selected = options["instance"]
    operation = operation_of(options)
    if not selected or selected["supervisor"]["kind"] != NONE or selected["distribution"]:
        return False
    if operation.removes_member:
        return options.get("member") == options.get("member_name")
    return operation.stops_members or operation.takes_over


def _missing_variables(instance: InstanceData, options: Options) -> list[str]:
    """Returns the variables that the user must still set to describe a unit whose data directory is known."""
    # The member's database may have supplied some of the settings.
    needed = [name for name in ("member_name", "peer_urls", "client_urls") if flags()[name] not in instance["settings"]]
    if any(url.startswith("https:") for url in options.get("client_urls", ())) and not instance["client"]["ca_cert"]:
        needed.append("host_ca_cert")
    return [f"etcd_cluster_{name}" for name in needed if name not in options["explicit"]]


def _unknown_settings_text(instance: InstanceData) -> str:
    return f"cannot determine the etcd settings of {describe_instance(instance)}: {instance['problem']}"


def _next_step(instance: InstanceData, options: Options) -> str:
    """Returns advice on how to make an etcd's unknown settings known, or how to keep the run away from that etcd."""
    kind = instance["supervisor"]["kind"]
    name = instance["supervisor"]["name"]
    if kind == STATIC_POD:
        return (
            f"Edit {name} so that it starts etcd directly, with flags, variables or a configuration file. If it is not "
            "needed, move it out of its directory. If it runs another etcd, set etcd_cluster_service."
        )
    if kind != SYSTEMD:
        return f"{_MAKE_READABLE}. If the run is about another etcd, stop this one and set etcd_cluster_service."
    if options["instance"].get("problem"):
        return f"Also set {', '.join(_missing_variables(instance, options))} for this host."
    remedy = _MAKE_READABLE if instance["running"] else f"Run systemctl start {name}, so that its process can be read"
    set_variables = f"set etcd_cluster_service={name} and etcd_cluster_data_dir to its data directory"
    leave_alone = "To leave it alone, stop and disable it, and set etcd_cluster_service to another unit."
    if operation_of(options).on_foreign:
        return f"{remedy}, or {set_variables} (and etcd_cluster_wal_dir, if it has one). {leave_alone}"
    return f"{remedy}. {leave_alone}"
