# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decides whether members' data may be deleted or must be kept, and sets the kept data aside."""

from __future__ import annotations

import time
import typing as t

from ...module_utils._core.records.disposal import Disposal, StoredData
from ...module_utils._core.role.data import disposal, revision
from ...module_utils._functions import member_data
from .._call import Call
from .._step import Result, Step
from . import copies
from .change import data_paths
from .cluster import status_call


def read_stored_data(step: Step, host: str) -> StoredData:
    """Returns what the host's data directory holds. For a restore, also reads the revisions of earlier clusters."""
    run = step.run.of(host)
    call = Call(
        member_data.describe,
        **data_paths(run),
        backup_dir=run.options["backup_host_dir"] if run.operation.restores else "",
        revision_file=revision.host_file(run) if run.operation.restores else "",
    )
    return step.call(call.on(host))["data"]


def assess(step: Step, hosts: t.Sequence[str], responds: bool, new_cluster_id: str = "") -> Disposal:
    """Decides whether these hosts' data is backed up, kept or deleted. Refuses a loss that the user must confirm.

    `responds` says whether the cluster can be queried. `new_cluster_id` identifies the cluster that a restore
    creates.
    """
    stored_data = {host: read_stored_data(step, host) for host in hosts}
    live = _query_live_cluster(step) if hosts and responds else None
    timestamp = time.strftime("%Y%m%dT%H%M%SZ", time.gmtime())
    result = disposal.decide_disposal(step.run, stored_data, live, timestamp, new_cluster_id)
    replica_hosts = [host for host, fate in result["fates"].items() if fate == disposal.REPLICA]
    for host in replica_hosts:
        remaining = disposal.remaining_hosts(step.run, hosts, t.cast(disposal.LiveCluster, live))
        compared = {name: step.run.of(name).observed for name in (host, *remaining)}
        own_copy, *remaining_copies = copies.read_digests(step, compared, stored_data[host]["revision"] or 0).values()
        result["fates"][host] = disposal.replica_fate(own_copy, remaining_copies)
    for refusal in disposal.check_v2_key_loss(step.run, result):
        step.changed = False
        step.show(disposal.plan_text(result))
        step.require([refusal])
    step.warn(*disposal.warnings(step.run, result))
    return result


def _query_live_cluster(step: Step) -> disposal.LiveCluster | None:
    """Returns the running cluster's ID, member IDs and highest revision, or None if it has no quorum."""
    status: Result = step.call(status_call(step.connection).optional())
    if not status.get("has_quorum"):
        return None
    ids = frozenset(member["id"] for member in status["members"])
    return disposal.LiveCluster(status["cluster_id"], ids, max(member["revision"] or 0 for member in status["members"]))


def keep(step: Step) -> None:
    """Sets this host's data aside if the plan keeps it. Must precede every deletion of a member's data."""
    planned = disposal.decided_disposal(step.run)
    if disposal.kept_paths(planned, step.host):
        step.call(Call(member_data.keep, **data_paths(step.run), suffix=planned["suffix"]))
