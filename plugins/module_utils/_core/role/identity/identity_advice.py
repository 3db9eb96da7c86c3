# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Advice for an inventory group whose hosts belong to several etcd clusters."""

from __future__ import annotations

import typing as t

from ...identity.clusters import HostedCluster, Identification
from ...refusals import terms
from ...refusals.advice import Advice, Text, advise, either, join_advice
from ...refusals.remedy import START, STOP, Command
from ...state.cluster_name import composed_name
from ..run.state import Run
from .host_history import history_file

_UNDECIDED = "The hosts do not show which one is newer."


def is_restore_unfinished(identified: Identification) -> bool:
    """Returns whether a restore has created a cluster in the group, but none of its members has been ready yet."""
    for cluster in identified.clusters:
        successor = identified.successor_of(cluster)
        if successor and all(host.is_unfinished for host in successor.hosts):
            return True
    return False


def neighbor_step(run: Run) -> str:
    """Returns advice to set etcd_cluster_service if an unrelated etcd was taken for a member, or else an empty string.

    On a new host, discovery takes the only etcd for the member, although the role's members have another unit.
    """
    by_host = {host: run.options_of[host] for host in run.reachable}
    deployed_units = [options["service"] for options in by_host.values() if options["is_deployed"]]
    foreign_units = {host: options["service"] for host, options in by_host.items() if options["desired"]["is_foreign"]}
    if not deployed_units or not foreign_units or deployed_units[0] in foreign_units.values():
        return ""
    unit = deployed_units[0]
    others = ", ".join(f"{foreign_unit} on {host}" for host, foreign_unit in foreign_units.items())
    return f"The members' unit is {unit}. To leave {others} alone, set etcd_cluster_service to {unit} in the inventory."


def separation_advice(run: Run, identified: Identification) -> Text:
    """Returns advice on how to reduce a group whose hosts belong to several clusters to a single cluster."""
    if neighbor_step(run):
        return neighbor_step(run)
    name = composed_name(run.options.get("name", ""))
    unrelated = [cluster for cluster in identified.clusters if cluster.names and name not in cluster.names]
    if any(cluster.is_running for cluster in unrelated) and len(unrelated) < len(identified.clusters):
        return f"Remove {', '.join(cluster.labels for cluster in unrelated)} from the group {run.options['group']}."
    current = identified.current
    is_successor = all(map(identified.successor_of, identified.others))
    if current is None or not (identified.runs_only_current or is_successor):
        return advise(
            "{} Remove the hosts of all but one from the group. To reuse such a host "
            "instead, {}, start the cluster that you keep, and run {}. If that is refused too, move the "
            "unwanted data directory away first.",
            _UNDECIDED,
            Command("stop its etcd", STOP),
            _rejoin_command([terms.NAME]),
        )
    if not current.has_data:
        return (
            f"Mount the data disk of {current.labels}, which has the newer writes. If it is lost, stop etcd on all "
            f"hosts and restore a backup, or delete {history_file(run)} there to continue with the older cluster."
        )
    hosts = sorted(identified.other_hosts)
    verdict = f"{current.cluster_id} is the successor." if is_successor else _UNDECIDED
    rejoin = _rejoin_command([run.of(host).member_name for host in hosts])
    return either(
        f"{verdict} To keep the cluster on {current.labels}, remove {', '.join(hosts)} from the group.",
        advise("{}let them join it without their data ({}).", _steps_before_rejoin(current, identified.others), rejoin),
    )


def _steps_before_rejoin(current: HostedCluster, others: t.Sequence[HostedCluster]) -> Text:
    """Returns the start of a sentence that says to stop the other clusters and start the current one, if needed."""
    commands = []
    running = []
    for cluster in others:
        running += [evidence.host for evidence in cluster.hosts if evidence.is_running]
    if running:
        commands.append(Command("stop their etcd", STOP, tuple(running)))
    if not current.is_running:
        stopped = tuple(evidence.host for evidence in current.hosts)
        commands.append(Command(f"start etcd on {current.labels}", START, stopped))
    if not commands:
        return ""
    return join_advice(", ", [*commands, "then "])


def _rejoin_command(names: t.Sequence[str]) -> Advice:
    """Returns the playbook command that wipes these members' data and lets them join the current cluster."""
    consent = {"wipe_stale_data": "true"} if len(names) > 1 else {}
    rebuild = terms.playbook("replace", member=names[0], **consent)
    return Advice(terms.playbook("deploy", wipe_stale_data="true"), foreign=rebuild)
