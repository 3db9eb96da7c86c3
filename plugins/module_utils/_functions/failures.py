# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The conversion of an exception to a failed result."""

from __future__ import annotations

import traceback
import typing as t

from .._client.errors import NOT_ETCD, PUBLIC_CODES, SERVER_ERROR, EtcdError
from .._client.net.addresses import InvalidEndpoint
from .._core.output.report import cause_text, cluster_data, finding_data, health_data, refusal_result, step_data
from .._core.refusals import terms
from .._core.refusals.advice import Advice, Text, advise, either
from .._core.refusals.check_table import checks_text
from .._core.state.model import STALLING_DISKS, hex_id
from .._formats.bounded import LimitExceeded
from .._operations.cluster.exceptions import ApplyFailed, Refused
from .results import Failed, Outcome, Result
from .waits import freed_data, waits_data


def exception_result(cause: Exception) -> Result:
    """Returns the failed result for the exception that is being handled. That of a crash has a `traceback`."""
    if isinstance(cause, ApplyFailed):
        return {"failed": True, **failure_result(cause.cause), **failure_context(cause)}
    if isinstance(cause, (Refused, EtcdError, InvalidEndpoint)):
        return {"failed": True, **failure_result(cause), "changed": False, "done": []}
    if isinstance(cause, Failed):
        return {"failed": True, "msg": str(cause), **cause.fields}
    if isinstance(cause, RecursionError):
        nested = LimitExceeded("an input", "it is nested too deeply", "Flatten it. Run with -vvv to see what read it.")
        return {**exception_result(nested), "traceback": traceback.format_exc()}
    if isinstance(cause, PermissionError):
        return {"failed": True, "msg": f"{cause}. Run this as root (become).", "traceback": traceback.format_exc()}
    error = EtcdError(SERVER_ERROR, f"internal error ({type(cause).__name__}: {cause})", next_step=_REPORT_BUG)
    return {"failed": True, **failure_result(error), "traceback": traceback.format_exc()}


_REPORT_BUG = (
    "Report this bug with the output and the etcd versions in use. Check the member list before running again."
)


def failure_result(cause: Exception) -> Outcome:
    """Returns the result fields for an exception: `msg`, and `refusal` or `error`. The caller renders their advice."""
    if isinstance(cause, Refused):
        return t.cast(Outcome, _refused_data(cause))
    if isinstance(cause, InvalidEndpoint):
        cause = EtcdError(NOT_ETCD, str(cause))
    error = t.cast(EtcdError, cause)
    code = error.code if error.code in PUBLIC_CODES else SERVER_ERROR
    next_step = error.next_step or _NEXT_STEPS[code]
    return {
        "msg": cause_text("error", code, error.message) + " " + next_step,
        "error": {"code": code, "message": error.message, "next_step": next_step},
    }


def _refused_data(refused: Refused) -> Result:
    """Returns the result fields for a refusal, with its evidence: checks, endpoint health and slow disks."""
    refusal = refused.refusal
    result: Result = {**refusal_result(refusal)}
    if refusal.findings:
        result["checks"] = [finding_data(finding) for finding in refusal.findings]
        result["text"] = checks_text(refusal.findings)
    if refused.text:
        result["text"] = refused.text
    if refused.healths:
        result["endpoints"] = [health_data(health) for health in refused.healths]
    if refused.stalling_disks:
        result[STALLING_DISKS] = {hex_id(disk.member_id): list(disk.evidence) for disk in refused.stalling_disks}
    return result


def failure_context(stop: ApplyFailed) -> Result:
    """Returns the result fields for the steps and waits before a failure, and the last observed cluster state."""
    result: Result = {
        "changed": bool(stop.done),
        "done": [step_data(step) for step in stop.done],
        "waits": waits_data(stop.waits),
    }
    if stop.freed:
        result["defragmented"] = freed_data(stop.freed)
    if stop.cluster:
        result.update(cluster_data(stop.cluster))
    return result


_URLS = Advice("endpoints", "etcd_cluster_client_urls and etcd_cluster_endpoints")
_NEXT_STEPS: t.Mapping[str, Text] = {
    "connection_refused": either(advise("Start etcd there ({}).", terms.START), advise("Correct {}.", _URLS)),
    "timeout": advise(
        "Check the members' logs, their disks and the network to them, or raise {}; then run this again.",
        terms.option("request_timeout"),
    ),
    "tls_error": advise("Check the TLS files, and the scheme in {}.", _URLS),
    "auth_required": terms.LOG_IN,
    "auth_failed": terms.LOG_IN,
    "permission_denied": terms.LOG_IN,
    "not_etcd": advise("Correct {}: they must be client URLs of etcd members.", _URLS),
    "transport_unavailable": Advice(
        "Choose another transport, or install its dependencies.",
        "Connect to the members' own client ports, without a proxy.",
    ),
    "server_error": "Check the log of the member that responded, then run this again.",
}
