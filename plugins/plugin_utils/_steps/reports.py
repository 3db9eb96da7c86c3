# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The steps that query the cluster and report on it, write the monitoring files, and cancel a downgrade."""

from __future__ import annotations

import json
import os
import typing as t

from ...filter.prometheus_targets import prometheus_targets
from ...module_utils._core.records.cluster import Membership, StatusData
from ...module_utils._core.refusals.file_errors import file_step
from ...module_utils._core.refusals.refusal import PATH_UNUSABLE, Refusal
from ...module_utils._core.role.identity.identity_report import clusters_text
from ...module_utils._core.role.install.files import live_preflight_options
from ...module_utils._core.role.report import changes
from ...module_utils._core.role.report.evidence import wider_connection
from ...module_utils._core.role.report.hashing import needs_hashes
from ...module_utils._core.role.report.start_findings import needs_trial
from ...module_utils._core.role.report.summary import known_state, summary, summary_text
from ...module_utils._core.role.run import cluster_checks
from ...module_utils._core.role.run.group import desired_members
from ...module_utils._core.role.tls import certificates
from ...module_utils._functions import etcd_downgrade, member_preflight
from ...module_utils._operations.host.atomic import flush
from .._call import Call
from .._play import is_in_lockstep
from .._scope import CONTROLLER, EACH_HOST, QUERY_HOST, reads, writes
from .._step import Result, Step, without_failure
from . import change, identity
from .cluster import status_call


@reads(QUERY_HOST)
def query(step: Step) -> Result:
    """Returns the cluster's status. Does not fail, because a later task reports any error."""
    return without_failure(step.call(status_call(step.connection).optional()))


@reads(QUERY_HOST)
def compare(step: Step) -> Result:
    """Compares the members with the group, and their revisions with each other. A later task reports any error."""
    step.when(not clusters_text(step.run), "the group has one cluster")
    connection = wider_connection(step.run, step.host)
    members = desired_members(step.run)
    status: Result = step.call(status_call(connection, members).optional())
    if "concerns" in status and needs_hashes(step.run, t.cast(StatusData, status)):
        status = step.call(status_call(connection, members, hashes=True).optional())
    return without_failure(status)


@reads(EACH_HOST)
def try_handshakes(step: Step) -> Result:
    """Tries the TLS connections from this host to the healthy members. Returns any error instead of failing."""
    run = step.run
    handshakes = certificates.handshake_checks(run) if run.options["tls"] else []
    step.when(handshakes, "this host has a healthy member that uses TLS")
    return without_failure(step.call(change.handshakes_call(run, handshakes).optional()))


@reads(EACH_HOST)
def try_start(step: Step) -> Result:
    """Tests with a temporary etcd that the member would start again. Returns any error instead of failing."""
    step.when(needs_trial(step.run), "the files of the role's running member may have changed since its start")
    call = Call(member_preflight.preflight, **live_preflight_options(step.run))
    return without_failure(step.call(call.optional()))


@writes(CONTROLLER)
def write_monitoring_files(step: Step) -> Result:
    """Writes the Prometheus targets, the alert rules and the dashboard to a directory on the controller."""
    run = step.run
    directory = run.options["monitoring_dir"]
    name = run.options["name"]
    step.require(cluster_checks.check_monitoring_targets(run, is_in_lockstep(step.task)))
    pending = [host for host in run.group if not run.latest_options(host)]
    if pending:
        return step.show(f"The files are not written until the role has also run on {', '.join(pending)}.")
    members = filter(None, map(run.latest_options, run.group))
    targets = prometheus_targets([options["desired"]["scrape_target"] for options in members], name)
    files = {file: {"src": file} for file in ("etcd-alerts.yml", "etcd-dashboard.json")}
    files[f"targets-{name}.json"] = {"content": json.dumps(targets, indent=4, sort_keys=True) + "\n"}
    step.module("ansible.builtin.file", {"path": directory, "state": "directory", "mode": "0755"})
    for file, source in files.items():
        step.module("ansible.builtin.copy", {**source, "dest": f"{directory}/{file}", "mode": "0644"})
    try:
        if step.may_write:
            flush(*(f"{directory}/{file}" for file in files))
    except OSError as error:
        step.refuse(Refusal(PATH_UNUSABLE, f"cannot write {error.filename}: {error.strerror}", file_step(error)))
    return {}


@writes(QUERY_HOST)
def cancel_downgrade(step: Step) -> Result:
    """Cancels the cluster's downgrade, and waits for all members."""
    timeout = step.run.options["wait_timeout"]
    call = Call(etcd_downgrade.ensure_downgrade, connection=step.connection, state="cancelled", wait_timeout=timeout)
    result = step.call(call)
    step.show(result["text"])
    return result


@reads(QUERY_HOST)
def summarize(step: Step) -> Result:
    """Shows and returns the summary of the run. Unless the run is read-only, also adds it to Ansible's statistics."""
    run = step.run
    if run.desired["read_only"]:
        data = summary(run, None, os.path.exists)
        return {"summary": data, **step.show(summary_text(data)), **changes.history_after_summary(run)}
    state = known_state(run)
    if not (state and state.get("quorum")) and not run.operation.removes_cluster:
        status = step.call(status_call(step.connection).optional())
        state = t.cast(Membership, status)
        if run.operation.maintains:
            identity.warn_of_concerns(step, status)
    data = summary(run, state, os.path.exists)
    stats = {"data": {"etcd_clusters": {run.options["group"]: data}}, "per_host": False, "aggregate": True}
    return {
        "summary": data,
        **step.show(summary_text(data)),
        **changes.history_after_summary(run),
        "ansible_stats": stats,
    }
