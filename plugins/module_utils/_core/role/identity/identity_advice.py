# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The next step for a group with several clusters."""

from __future__ import annotations

import typing as t

from ...identity.clusters import HostedCluster, Identification
from ...refusals import terms
from ...refusals.advice import Advice, Text, advise, either, joined
from ...refusals.remedy import START, STOP, Command
from ...state.cluster_name import composed
from ..run.state import Run
from .host_history import history_file

_UNDECIDED = "The hosts do not show which one is newer."


def is_restore_unfinished(found: Identification) -> bool:
    successors = filter(None, map(found.successor_of, found.clusters))
    return any(all(one.is_unfinished for one in cluster.hosts) for cluster in successors)


def neighbor_step(run: Run) -> str:
    """On a new host, discovery takes the only etcd for the member, although the role's members have another unit."""
    options = [run.options_of[host] for host in run.reachable]
    own = next((one["service"] for one in options if one["is_deployed"]), "")
    others = {host: one["service"] for host, one in zip(run.reachable, options) if one["desired"]["is_foreign"]}
    if not own or not others or own in others.values():
        return ""
    units = ", ".join(f"{unit} on {host}" for host, unit in others.items())
    return f"The members' unit is {own}. To leave {units} alone, set etcd_cluster_service to {own} in the inventory."


def separation(run: Run, found: Identification) -> Text:
    if neighbor_step(run):
        return neighbor_step(run)
    name = composed(run.options.get("name", ""))
    strangers = [one for one in found.clusters if one.names and name not in one.names]
    if any(one.is_running for one in strangers) and len(strangers) < len(found.clusters):
        return f"Remove {', '.join(one.labels for one in strangers)} from the group {run.options['group']}."
    current, is_successor = found.current, all(map(found.successor_of, found.others))
    if current is None or not (found.runs_only_current or is_successor):
        return advise(
            "{} Remove the hosts of all but one from the group. To reuse such a host "
            "instead, {}, start the cluster that you keep, and run {}. If that is refused too, move the "
            "unwanted data directory away first.",
            _UNDECIDED,
            Command("stop its etcd", STOP),
            _rejoin([terms.NAME]),
        )
    if not current.has_data:
        return (
            f"Mount the data disk of {current.labels}, which has the newer writes. If it is lost, stop etcd on all "
            f"hosts and restore a backup, or delete {history_file(run)} there to continue with the older cluster."
        )
    hosts = sorted(found.other_hosts)
    verdict = f"{current.cluster_id} is the successor." if is_successor else _UNDECIDED
    rejoin = _rejoin([run.of(host).member_name for host in hosts])
    return either(
        f"{verdict} To keep the cluster on {current.labels}, remove {', '.join(hosts)} from the group.",
        advise("{}let them join it without their data ({}).", _preparation(current, found.others), rejoin),
    )


def _preparation(current: HostedCluster, others: t.Sequence[HostedCluster]) -> Text:
    commands = []
    running = tuple(evidence.host for cluster in others for evidence in cluster.hosts if evidence.is_running)
    if running:
        commands.append(Command("stop their etcd", STOP, running))
    if not current.is_running:
        stopped = tuple(evidence.host for evidence in current.hosts)
        commands.append(Command(f"start etcd on {current.labels}", START, stopped))
    return joined(", ", [*commands, "then "]) if commands else ""


def _rejoin(names: t.Sequence[str]) -> Advice:
    consent = {"wipe_stale_data": "true"} if names[1:] else {}
    rebuild = terms.playbook("replace", member=names[0], **consent)
    return Advice(terms.playbook("deploy", wipe_stale_data="true"), foreign=rebuild)
