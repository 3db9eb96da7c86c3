# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Applies the rule for discarding data. The steps that plan and those that delete call these functions."""

from __future__ import annotations

import time
import typing as t

from ...module_utils._core.records.disposal import Disposal, StoredData
from ...module_utils._core.role.data import disposal, revision
from .._step import Call, Step
from . import copies
from .change import data_paths


def read(step: Step, host: str) -> StoredData:
    run = step.run.of(host)
    past = {"backup_dir": run.options["backup_host_dir"], "revision_file": revision.host_file(run)}
    args = {**data_paths(run), **(past if run.operation.restores else {})}
    return t.cast(StoredData, step.call(Call("member_data", args, host=host))["data"])


def assess(step: Step, hosts: t.Sequence[str], responds: bool, new_cluster_id: str = "") -> Disposal:
    """Decides what happens to the data of these hosts, and refuses if that needs consent."""
    found = {host: read(step, host) for host in hosts}
    live = _live(step) if hosts and responds else None
    result = disposal.decide(step.run, found, live, time.strftime("%Y%m%dT%H%M%SZ", time.gmtime()), new_cluster_id)
    for host in [host for host, fate in result["fates"].items() if fate == disposal.REPLICA]:
        remaining = disposal.remaining_hosts(step.run, hosts, t.cast(disposal.Live, live))
        own, *others = copies.compare(step, [host, *remaining], found[host]["revision"] or 0).values()
        result["fates"][host] = disposal.replica_fate(own, others)
    for refusal in disposal.check_consent(step.run, result):
        step.changed = False
        step.show(disposal.plan_text(result))
        step.require([refusal])
    for warning in disposal.warnings(step.run, result):
        step.warn(warning)
    return result


def _live(step: Step) -> disposal.Live | None:
    status = step.call(step.etcd("etcd_cluster_info", expires_within_days=0)._replace(required=False))
    if not status.get("has_quorum"):
        return None
    ids = frozenset(member["id"] for member in status["members"])
    return disposal.Live(status["cluster_id"], ids, max(member["revision"] or 0 for member in status["members"]))


def keep(step: Step) -> None:
    """Precedes every deletion of a member's data."""
    planned = disposal.planned(step.run)
    if disposal.kept_paths(planned, step.host):
        step.call(Call("member_data", {**data_paths(step.run), "keep_as": planned["suffix"]}))
