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
from ...module_utils._core.records.requests import DataPaths, MemberPaths
from ...module_utils._core.role.identity.host_history import NEW_CLUSTER_ID, final_record, history_file
from ...module_utils._core.role.install import files
from ...module_utils._core.role.install.etcdctl import due_script
from ...module_utils._core.role.report.changes import extended_history
from ...module_utils._core.role.run import pending
from ...module_utils._core.role.run.cluster_checks import verify_healthy_voters
from ...module_utils._core.role.run.group import desired_members, query_host
from ...module_utils._core.role.run.state import Run
from ...module_utils._core.role.tls import certificates
from ...module_utils._functions import host_files, member_change, member_service, probes, served_certificate
from ...module_utils._functions.change_access import ChangeAccess
from .. import _leases
from .._call import Call
from .._scope import EACH_HOST, MOVE_HOST, reads, writes
from .._step import Result, Step
from . import identity, jobs, lease, protections
from .cluster import status_call

_QUERY_RETRIES = 3


def data_paths(run: Run) -> DataPaths:
    """Returns the directories of the host's member. `wal_dir` is empty unless it is separate."""
    return {"data_dir": run.options["data_dir"], "wal_dir": run.desired["custom_wal_dir"]}


def member_data_options(run: Run) -> MemberPaths:
    """Returns the arguments with which an inspection finds the member's data."""
    return {"name": run.member_name, "peer_urls": run.options["peer_urls"], **data_paths(run)}


def change_of(step: Step) -> ChangeAccess:
    """Returns the argument with which a function opens the change of this host's files."""
    run = step.run
    return {
        "record": run.desired["change_record"],
        "service": run.options["service"],
        "run_id": lease.run_id(step),
        "wait_timeout": run.options["wait_timeout"],
    }


def handshakes_call(run: Run, handshakes: list[t.Any]) -> Call[Result]:
    """Returns a call that tries TLS handshakes as etcd does: to the names in the URLs, with the live certificates."""
    return Call(
        served_certificate.verify_served_certificates,
        certificates=handshakes,
        listen_urls=run.options["listen_peer_urls"],
        request_timeout=run.options["request_timeout"],
    )


@writes(EACH_HOST)
def stage(step: Step) -> Result:
    """Writes this host's changed files beside the live ones, and tests that etcd can start with them."""
    step.when(pending.needs_staging(step.run), "this host has files to compare, or a start to test")
    return stage_files(step)


def stage_files(step: Step, unpacked: t.Sequence[str] = (), live_settings: str = "") -> Result:
    """Writes the new files beside the live ones and tests them. No live file changes.

    `unpacked` lists new binaries in the staging directory. `live_settings` is the text of the current settings file,
    for a member that is restarted only for its certificates.
    """
    run = step.run
    desired = run.desired
    renews = pending.stages_certificates(run) and certificates.planned_certificates(run)["renews"]
    call = Call(
        member_change.stage,
        change=change_of(step),
        program=desired["former_binary"] or desired["binary"],
        settings_file=desired["settings_file"],
        data_dir=run.options["data_dir"],
        directories=files.staged_directories(run),
        files=files.staged_files(run, live_settings),
        secrets=files.staged_keys(run),
        renames=files.staged_binaries(run, unpacked),
        obsolete=files.obsolete_files(run, bool(unpacked)),
        certificates=certificates.staged_certificate_checks(run) if renews else [],
        preflight=files.preflight_options(run) if pending.can_test(run) else None,
        always_test=pending.needs_trial(run),
    )
    _leases.update(step.host, change_record=desired["change_record"])
    return step.call(call)


@writes(EACH_HOST)
def stage_usable_certificates(step: Step) -> Result:
    """Stages the replacements for this host's unusable certificates."""
    run = step.run
    path = run.desired["settings_file"]
    step.when(run.member_name in run.certificate_plan["unusable"], "this host has an unusable certificate")
    # etcd reads a new certificate at the next connection. Only an expired CA needs a restart.
    if run.member_name in run.certificate_plan["restart_together"] and run.observed["files"][path]:
        text = base64.b64decode(step.call(Call(probes.read_file, path=path))["content"]).decode()
        return stage_files(step, live_settings=text)
    return stage_files(step)


@writes(EACH_HOST)
def activate_tls(step: Step) -> Result:
    """Puts those staged TLS files in place that the running member does not depend on."""
    unused = pending.unused_tls_files(step.run)
    step.when(unused, "the running member does not depend on some staged TLS files")
    return step.call(Call(member_change.commit, change=change_of(step), only=unused))


@writes(MOVE_HOST)
def renew_certificates(step: Step) -> Result:
    """Puts a running member's new certificates in place, and verifies that it serves them.

    If it does not, the end of the run restores the previous certificates.
    """
    handshakes = certificates.renewal_handshakes(step.run)
    step.calls(
        Call(
            member_change.activate,
            change=change_of(step),
            handshakes=handshakes["before"],
            only=step.run.desired["leaf_files"],
        ),
        Call(member_change.commit, change=change_of(step), handshakes=handshakes["after"], only=[]),
    )
    return {}


@writes(EACH_HOST)
def commit_certificates(step: Step) -> Result:
    """Commits the certificates that are still staged. Returns what the run has changed on this host."""
    run = step.run
    if run.change and run.change["pending"]:
        step.call(Call(member_change.commit, change=change_of(step)))
    return dict(extended_history(run))


@reads(EACH_HOST)
def record(step: Step) -> Result:
    """Returns what the run has changed on this host so far, for the summary."""
    return dict(extended_history(step.run))


def _commit_calls(step: Step, *live_files: FileData) -> list[Call[Result]]:
    """Returns the calls that commit the staged files, write `live_files` and the host's history, and enable the unit.

    These files need no restart. An example is a unit whose [Unit] section has changed.
    """
    run = step.run
    files = list(live_files)
    record = final_record(run, identity.parse_chain)
    calls: list[Call[Result]] = []
    if pending.needs_commit(run) or (record and record["cluster_id"] == NEW_CLUSTER_ID):
        history = None
        if record:
            history = member_change.History(path=history_file(run), record=record, **data_paths(run))
        calls.append(Call(member_change.commit, change=change_of(step), live_files=files, history=history))
    else:
        if files:
            calls.append(Call(host_files.ensure, files=files))
        calls += identity.history_calls(run, record)
    if pending.needs_enabling(run):
        calls.append(Call(member_service.enable, service=run.options["service"]))
    return calls


def script_files(run: Run) -> list[FileData]:
    """Returns the host's etcdctl script if it must be written, or else an empty list."""
    if not run.options["is_deployed"] and run.check_mode:
        # On a new host, check mode shows only the plan.
        return []
    script = due_script(run)
    return [script] if script else []


@writes(EACH_HOST)
def commit(step: Step) -> Result:
    """Commits the files that are still staged. Returns what the run has changed on this host."""
    step.calls(*_commit_calls(step))
    return dict(extended_history(step.run))


def _tls_calls(run: Run) -> list[Call[Result]]:
    """Returns the call that verifies this host's TLS connections, or no call without TLS and in check mode."""
    if not run.options["tls"] or run.check_mode:
        return []
    return [handshakes_call(run, certificates.handshake_checks(run))]


@writes(EACH_HOST)
def verify_tls(step: Step) -> Result:
    """Verifies the TLS connections between members and from clients. Then releases the lease, if the run holds it."""
    step.when(_tls_calls(step.run), "the cluster uses TLS, and this is not check mode")
    return lease.finish(step, *_tls_calls(step.run))[0]


@writes(EACH_HOST)
def finish(step: Step, release: bool = True) -> Result:
    """Puts the remaining files in place, and verifies TLS and the members. Returns what the run has changed.

    With `release`, also unlocks the host for other runs, unless authentication, clients or timers are still to do.
    """
    step.when(step.run.maybe_plan, "the cluster could be planned", keep=step.run.history)
    run = step.run
    calls = [
        *_commit_calls(step, *script_files(run)),
        *protections.marker_calls(run, run.checked.get("encryption", "")),
    ]
    if jobs.needs_correction(run):
        step.calls(*calls)
        jobs.correct_installed(step)
        calls = []
    calls += _tls_calls(run)
    verified = {}
    if run.operation.deploys and run.plan["has_moves"] and step.host == query_host(run):
        verified = {"status": _verify_members(step, calls)}
        calls = []
    if release and not (run.operation.deploys and run.plan["needs_completion"]):
        lease.finish(step, *calls)
    else:
        step.calls(*calls)
    return {**extended_history(run), **verified}


def _verify_members(step: Step, first: t.Sequence[Call[Result]]) -> Result:
    """Runs the calls `first`, and returns the cluster's status. Fails unless every host has a healthy voting member."""
    query = status_call(step.connection, desired_members=desired_members(step.run))
    status = step.calls(*first, query.optional())[-1]
    # Right after a change, a busy member may miss one request.
    for attempt in range(1, _QUERY_RETRIES + 1):
        if not status.get("failed"):
            break
        time.sleep(1)
        (status,) = step.calls(query.optional(attempt < _QUERY_RETRIES))
    step.verify(verify_healthy_voters(step.run, t.cast(StatusData, status)))
    identity.warn_of_concerns(step, status)
    return status
