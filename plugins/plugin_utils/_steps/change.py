# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A change to a host's files: it is staged beside the live files, activated in the member's turn, and committed."""

from __future__ import annotations

import base64
import time
import typing as t

from ...module_utils._core.records.cluster import StatusData
from ...module_utils._core.records.desired import FileData
from ...module_utils._core.records.discovery import Data
from ...module_utils._core.role.identity.host_history import NEW_CLUSTER_ID, final_record, history_file
from ...module_utils._core.role.install import files
from ...module_utils._core.role.install.etcdctl import due_script
from ...module_utils._core.role.report.changes import history
from ...module_utils._core.role.run import pending
from ...module_utils._core.role.run.cluster_checks import healthy_voters
from ...module_utils._core.role.run.group import desired_members, query_host
from ...module_utils._core.role.run.state import Run
from ...module_utils._core.role.tls import certificates
from .. import _leases
from .._action import Result
from .._scope import EACH_HOST, MOVE_HOST, reads, writes
from .._step import Call, Step
from . import identity, jobs, lease, protections

_QUERY_RETRIES = 3


def data_paths(run: Run) -> Data:
    return {"data_dir": run.options["data_dir"], "wal_dir": run.desired["custom_wal_dir"] or None}


def member_data(run: Run) -> Data:
    """The options with which etcd_host_info finds the member's data."""
    return {"name": run.member_name, "peer_urls": run.options["peer_urls"], **data_paths(run)}


def call(step: Step, state: str, **args: t.Any) -> Call:
    options = step.run.options
    shared = {"record": step.run.desired["change_record"], "service": options["service"], "run_id": lease.run_id(step)}
    return Call("member_change", {"state": state, **shared, "wait_timeout": options["wait_timeout"], **args})


def handshakes_call(run: Run, handshakes: list[Data]) -> Call:
    """Connects as etcd does: to the names in the URLs, with the live certificates."""
    args = {"listen_urls": run.options["listen_peer_urls"], "request_timeout": run.options["request_timeout"]}
    return Call("etcd_served_certificate", {"certificates": handshakes, **args})


@writes(EACH_HOST)
def stage(step: Step) -> Result:
    step.when(pending.needs_staging(step.run), "this host has files to compare, or a start to test")
    return stage_files(step)


def stage_files(step: Step, unpacked: t.Sequence[str] = (), live_settings: str = "") -> Result:
    """Writes the new files beside the live ones and tests them. No live file changes."""
    run, desired = step.run, step.run.desired
    renews = pending.stages_certificates(run) and certificates.planned_certificates(run)["renews"]
    args = {
        "program": desired["former_binary"] or desired["binary"],
        "settings_file": desired["settings_file"],
        "data_dir": run.options["data_dir"],
        "directories": files.staged_directories(run),
        "files": files.staged_files(run, live_settings),
        "secrets": files.staged_keys(run),
        "renames": files.staged_binaries(run, unpacked),
        "obsolete": files.obsolete_files(run, bool(unpacked)),
        "certificates": certificates.staged_certificate_checks(run) if renews else [],
        "preflight": files.preflight_options(run) if pending.can_test(run) else None,
        "always_test": pending.needs_trial(run),
    }
    _leases.update(step.host, change_record=desired["change_record"])
    return step.call(call(step, "staged", **args))


@writes(EACH_HOST)
def stage_usable_certificates(step: Step) -> Result:
    """etcd reads a new certificate at the next connection. Only an expired CA needs a restart."""
    run, path = step.run, step.run.desired["settings_file"]
    step.when(run.member_name in run.certificate_plan["unusable"], "this host has an unusable certificate")
    if run.member_name in run.certificate_plan["restart_together"] and run.observed["files"][path]:
        with step.secret():
            text = base64.b64decode(step.call(Call("ansible.legacy.slurp", {"src": path}))["content"]).decode()
        return stage_files(step, live_settings=text)
    return stage_files(step)


@writes(EACH_HOST)
def activate_tls(step: Step) -> Result:
    unused = pending.unused_tls_files(step.run)
    step.when(unused, "the running member does not depend on some staged TLS files")
    return step.call(call(step, "committed", only=unused))


@writes(MOVE_HOST)
def renew_certificates(step: Step) -> Result:
    """If the new certificates are not served, the end of the run restores the previous ones."""
    handshakes = certificates.renewal_handshakes(step.run)
    step.calls(
        call(step, "activated", handshakes=handshakes["before"], only=step.run.desired["leaf_files"]),
        call(step, "committed", handshakes=handshakes["after"], only=[]),
    )
    return {}


@writes(EACH_HOST)
def commit_certificates(step: Step) -> Result:
    run = step.run
    if run.change and run.change["pending"]:
        step.call(call(step, "committed"))
    return dict(history(run))


@reads(EACH_HOST)
def record(step: Step) -> Result:
    return dict(history(step.run))


def _commit(step: Step, *live_files: FileData) -> None:
    """The remaining files need no restart, for example a unit whose [Unit] section has changed."""
    run, files = step.run, list(live_files)
    record = final_record(run, identity.read)
    if pending.needs_commit(run) or (record and record["cluster_id"] == NEW_CLUSTER_ID):
        due = record and {"path": history_file(run), "record": record, **data_paths(run)}
        step.call(call(step, "committed", live_files=files, history=due))
    else:
        step.calls(
            *([Call("etcd_host_files", {"files": files})] if files else []), *identity.history_calls(run, record)
        )
    if pending.needs_enabling(run):
        step.call(Call("member_service", {"state": "enabled", "service": run.options["service"]}))


def script_files(run: Run) -> list[FileData]:
    """On a new host, check mode shows only the plan."""
    script = due_script(run) if run.options["is_deployed"] or not run.check_mode else None
    return [script] if script else []


@writes(EACH_HOST)
def commit(step: Step) -> Result:
    _commit(step)
    return dict(history(step.run))


def _tls_calls(run: Run) -> list[Call]:
    return [handshakes_call(run, certificates.handshakes(run))] if run.options["tls"] and not run.check_mode else []


@writes(EACH_HOST)
def verify_tls(step: Step) -> Result:
    """Also releases the lease, if the run holds it."""
    step.when(_tls_calls(step.run), "the cluster uses TLS, and this is not check mode")
    (result,) = step.calls(*_tls_calls(step.run))
    lease.finish(step)
    return result


@writes(EACH_HOST)
def finish(step: Step, release: bool = True) -> Result:
    """Commits the change, verifies the result, and releases the lease unless work follows. Returns the history."""
    step.when(step.run.maybe_plan, "the cluster could be planned", keep=step.run.history)
    run = step.run
    _commit(step, *script_files(run))
    step.calls(*protections.marker_calls(run, run.checked.get("encryption", "")))
    jobs.correct_installed(step)
    step.calls(*_tls_calls(run))
    verifies = run.operation.deploys and run.plan["has_moves"] and step.host == query_host(run)
    verified = {"status": _verify_members(step)} if verifies else {}
    if release and not (run.operation.deploys and run.plan["needs_completion"]):
        lease.finish(step)
    return {**history(run), **verified}


def _verify_members(step: Step) -> Result:
    query = step.etcd("etcd_cluster_info", expires_within_days=0, desired_members=desired_members(step.run))
    # Right after a change, a busy member may miss one request.
    for _attempt in range(_QUERY_RETRIES):
        status = step.call(query._replace(required=False))
        if not status.get("failed"):
            break
        time.sleep(1)
    else:
        status = step.call(query)
    step.verify(healthy_voters(step.run, t.cast(StatusData, status)))
    identity.warn_of_concerns(step, status)
    return status
