# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The conversion of an operation's result or exception to module output."""

from __future__ import annotations

import typing as t

from .._client.errors import NOT_ETCD, PUBLIC_CODES, SERVER_ERROR, EtcdError
from .._client.net.addresses import InvalidEndpoint
from .._core.output.report import cause_text, cluster_data, finding_data, health_data, refusal_result, step_data
from .._core.refusals import terms
from .._core.refusals.advice import MODULE, Advice, Text, advise, either
from .._core.refusals.check_table import checks_text
from .._core.state.model import STALLING_DISKS, hex_id
from .._operations.cluster.exceptions import ApplyFailed, DefragResult, Refused, Wait
from .advice_context import advice_context, is_probe, render_for_task
from .arguments import environment_warnings, range_problem

if t.TYPE_CHECKING:
    from ansible.module_utils.basic import AnsibleModule

Result = t.Dict[str, t.Any]


def run_module(module: AnsibleModule, operation: t.Callable[[], Result]) -> None:
    """Runs the operation, and exits the module with its result.

    An exception fails the module with a message, a code and the next step; never with a traceback.
    """
    for warning in environment_warnings(module.params):
        module.warn(warning)
    problem = range_problem(module.params)
    if problem:
        module.fail_json(msg=problem, changed=False, done=[])
    has_failed, result = _try_operation(operation)
    result = render_for_task(result)
    if has_failed:
        module.fail_json(**result)
    warnings = result.pop("warnings", ())
    if not is_probe():
        for warning in warnings:
            module.warn(warning)
    module.exit_json(**result)


def _try_operation(operation: t.Callable[[], Result]) -> tuple[bool, Result]:
    """Runs the operation. Returns whether it has raised an exception, and its result or the fields of the failure."""
    try:
        return False, operation()
    except ApplyFailed as stop:
        return True, {**failure_result(stop.cause), **failure_context(stop)}
    except (Refused, EtcdError, InvalidEndpoint) as cause:
        return True, {**failure_result(cause), "changed": False, "done": []}
    except Exception as fault:  # noqa: BLE001  # pylint: disable=broad-except  # no traceback reaches a user
        message = f"internal module error ({type(fault).__name__}: {fault})"
        return True, failure_result(EtcdError(SERVER_ERROR, message, next_step=_REPORT_BUG))


_REPORT_BUG = (
    "Report this bug with the output and the etcd versions in use. Check the member list before running again."
)


def failure_result(cause: Exception) -> Result:
    """Returns the result fields for an exception: `msg`, and `refusal` or `error`. The caller renders their advice."""
    if isinstance(cause, Refused):
        return _refused_data(cause)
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
    if refused.stalling_disks and advice_context() != MODULE:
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


def freed_data(freed: tuple[DefragResult, ...]) -> list[Result]:
    """Returns a result entry for each defragmented member, with its database size before and after."""
    return [
        {
            "id": hex_id(defrag.member_id),
            "name": defrag.name,
            "before": defrag.before,
            "after": defrag.after,
            "freed": defrag.before - defrag.after,
            "seconds": defrag.seconds,
        }
        for defrag in freed
    ]


def waits_data(waits: tuple[Wait, ...]) -> list[Result]:
    return [{"code": wait.code, "message": wait.message, "seconds": wait.seconds} for wait in waits]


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
