# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Rules for an etcd that is present on a host, but whose settings discovery cannot determine."""

from __future__ import annotations

import typing as t

from ...discovery.supervisors import SYSTEMD
from ...options.variables import flags
from ...records.discovery import InstanceData
from ...records.options import Options
from ...refusals import refusal as codes
from ...refusals.refusal import Refusal
from ..install.jobs import managed_jobs
from ..run.operations import operation_of
from .selection import describe, is_unit


def check_understood(options: Options, unknown: t.Iterable[InstanceData]) -> Refusal | None:
    """Refuses a run that writes or stops anything if an unrecognized etcd may be its target."""
    operation = operation_of(options)
    if operation.only_reads and not managed_jobs(options, operation, is_foreign=True):
        return None
    for one in _relevant(options, unknown):
        return Refusal(codes.NOT_UNDERSTOOD, _cause(one), _next_step(one, options))
    return None


def unknown_warnings(options: Options, unknown: t.Iterable[InstanceData]) -> list[str]:
    """For the runs that only read."""
    return [
        f"{_cause(one)[0].upper()}{_cause(one)[1:]}. {_next_step(one, options)}" for one in _relevant(options, unknown)
    ]


def _relevant(options: Options, unknown: t.Iterable[InstanceData]) -> t.Iterator[InstanceData]:
    instance = options["instance"]
    for one in (one for one in unknown if not one["managed"]):
        if is_unit(one, options.get("service", "")):
            # The default name means nothing to a run that operates a pod or a plain process.
            is_beside = instance and instance["supervisor"] != one["supervisor"]
            is_relevant = not is_beside and (not instance or bool(_missing_variables(one, options)))
        elif options["is_deployed"] or instance.get("running"):
            is_relevant = False
        else:
            is_relevant = "service" not in options["explicit"] or (not instance and (one["enabled"] or one["running"]))
        if is_relevant:
            yield one


def _missing_variables(one: InstanceData, options: Options) -> list[str]:
    """What the user must set for a unit whose data directory is known. Its database may have supplied the rest."""
    needed = [name for name in ("member_name", "peer_urls", "client_urls") if flags()[name] not in one["settings"]]
    if any(url.startswith("https:") for url in options.get("client_urls", ())) and not one["client"]["ca_cert"]:
        needed.append("host_ca_cert")
    return [f"etcd_cluster_{name}" for name in needed if name not in options["explicit"]]


def _cause(one: InstanceData) -> str:
    return f"cannot determine the etcd settings of {describe(one)}: {one['problem']}"


def _next_step(one: InstanceData, options: Options) -> str:
    kind, name = one["supervisor"]["kind"], one["supervisor"]["name"]
    if kind != SYSTEMD:
        return "Correct that. If the run is about another etcd, stop this one and set etcd_cluster_service."
    if options["instance"].get("problem"):
        return f"Also set {', '.join(_missing_variables(one, options))} for this host."
    start = "Correct that" if one["running"] else f"Run systemctl start {name}, so that its process can be read"
    describe_it = f"set etcd_cluster_service={name} and etcd_cluster_data_dir to its data directory"
    other = "To leave it alone, stop and disable it, and set etcd_cluster_service to another unit."
    if operation_of(options).on_foreign:
        return f"{start}, or {describe_it} (and etcd_cluster_wal_dir, if it has one). {other}"
    return f"{start}. {other}"
