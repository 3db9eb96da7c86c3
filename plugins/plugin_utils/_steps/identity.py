# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Identifies the cluster before a run acts on it, and records its history afterwards."""

from __future__ import annotations

import typing as t

from ...module_utils._client.errors import PUBLIC_CODES, EtcdError
from ...module_utils._core.records.desired import FileData
from ...module_utils._core.records.hosts import HistoryRecord
from ...module_utils._core.refusals.refusal import Refusal
from ...module_utils._core.role.identity import host_history, identity
from ...module_utils._core.role.identity.identity_report import context_of
from ...module_utils._core.role.report.resolution import concerns_in, unresolved_findings
from ...module_utils._core.role.run import cluster_checks
from ...module_utils._core.role.run.operations import Guard
from ...module_utils._core.role.run.state import Run
from ...module_utils._core.service.jobs import STATE_DIR
from ...module_utils._core.tls.trust import Chain
from ...module_utils._functions import host_files
from ...module_utils._functions.certificate_plan import read_chain
from ...module_utils._operations.host.history import HISTORY
from .._call import Call
from .._compat import Data
from .._scope import QUERY_HOST, reads
from .._step import End, Result, Step, without_failure
from . import protections
from .cluster import status_call


def parse_chain(host: str, file: str, text: str) -> Chain:
    """Returns the certificates in the text of a host's file, or none if the file is damaged."""
    try:
        return read_chain(host, file, text)
    except EtcdError:
        # A damaged file is no evidence. The plan of the certificates reports it.
        return ()


def require(step: Step, problems: t.Iterable[identity.Problem]) -> None:
    """Fails with the first problem of the cluster's identity that stops this operation, or else warns of each."""
    verdict = identity.verify(step.run, problems)
    if not isinstance(verdict, Refusal):
        step.warn(*verdict)
        return
    step.discard_changes()
    if verdict.code in PUBLIC_CODES:
        raise EtcdError(verdict.code, verdict.message, next_step=verdict.next_step)
    step.require([verdict])


def warn_of_concerns(step: Step, result: Result) -> None:
    """Shows a warning for each problem in `concerns` of a result."""
    for concern in result.get("concerns", ()):
        step.warn(concern["message"])


def query(step: Step, call: Call[Result]) -> Data:
    """Makes a call that describes the cluster, and verifies that the intended cluster has responded."""
    result = step.call(call.optional())
    require(step, identity.response_problems(step.run, result))
    if call.required and result.get("failed"):
        raise End(result)
    return without_failure(result)


@reads(QUERY_HOST)
def verify(step: Step, queries: bool = True) -> Result:
    """Verifies that the group is the intended cluster, for the playbooks that make no plan.

    With `queries`, returns the cluster's status. For `backup` and `maintain`, the result also lists the safeguards
    that the run removes.
    """
    run = step.run
    # An operation that is exempt from all guards only reports, and warnings would repeat its report.
    if run.operation.exempt == ~Guard.NONE and run.hosts:
        return {}
    step.require(cluster_checks.check_reachable_hosts(run))
    require(step, identity.host_problems(run))
    reviewed: Result = {}
    if run.operation.acts_without_plan:
        reviewed = protections.review_without_plan(step)
    # The rehearsal of an existing backup needs no cluster.
    if not queries or run.desired["backup"]["src"]:
        return reviewed
    status = query(step, status_call(step.connection).optional())
    for finding in unresolved_findings(run, status, concerns_in(status)):
        step.warn(finding.text(context_of(run)))
    return {**status, **reviewed}


def history_calls(run: Run, record: HistoryRecord | None) -> list[Call[Result]]:
    """Returns the call that writes the record to the host's history file, or no call without a record."""
    if not record:
        return []
    file: FileData = {"path": host_history.history_file(run), "content": HISTORY.encode(record)}
    return [Call(host_files.ensure, directories=[{"path": STATE_DIR}], files=[file])]
