# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Safety checks for the managed clients, and the findings about them that the `check` playbook reports."""

from __future__ import annotations

import typing as t

from ...config.client_config import PATRONI
from ...records.clients import ClientState, ProcessData, TargetData
from ...refusals import refusal as codes
from ...refusals import terms
from ...refusals.advice import PLAYBOOK, Text, advise
from ...refusals.failure import CLIENT_FAILED, Failure
from ...refusals.refusal import Refusal
from ...state.finding import Finding
from ...tls.ca_state import TAKING_OVER, TRUSTED
from ...tls.certificate_plan import ROTATE_CA
from ..report.drift_findings import repair_step
from ..run.pending import changed_parts
from ..run.state import Run
from ..tls.signing import signing_refusal
from .client_use import (
    ClientProcesses,
    describe_processes,
    how_to_restart,
    outdated_processes,
    processes_with_old_ca,
    processes_without_endpoint,
)
from .clients import (
    client_updates,
    has_clients,
    inspected_targets,
    is_draining,
    postpones_certificates,
    processes_losing_endpoints,
    unreachable_clients,
    unsigned_clients,
)
from .endpoints import remaining_urls, url_transition

_WITHOUT_CLIENTS = "To run without the clients, add -e etcd_cluster_clients=[]."


def _has_failed(result: ClientState) -> bool:
    """Returns whether client_files.deliver has failed or was skipped for a client whose host is reachable."""
    return "installed" not in result and not result.get("unreachable")


def _refuse_lockout(run: Run, message: str, next_step: str) -> t.Iterator[Refusal]:
    """Yields a refusal to lock out clients, unless the user has accepted that risk."""
    if codes.WOULD_LOCK_OUT_CLIENTS not in run.options["accept"]:
        advice = advise("{} To continue anyway, use {}.", next_step, terms.accept(codes.WOULD_LOCK_OUT_CLIENTS))
        yield Refusal(codes.WOULD_LOCK_OUT_CLIENTS, message, advice)


def _client_failure(lines: t.Sequence[str]) -> Failure | None:
    """Returns a failure with these lines as its message, or None if there are no lines."""
    if not lines:
        return None
    step = (
        "Check that client's host, and its dest, owner and reload_command in etcd_cluster_clients. Then run the "
        f"playbook again. {_WITHOUT_CLIENTS}"
    )
    return Failure(CLIENT_FAILED, "\n".join(lines).rstrip("."), step)


def _labels_with_outdated_files(run: Run) -> set[str]:
    """Returns the label ("CLIENT on HOST") of each managed client whose files need an update."""
    return {target["label"] for target, state in inspected_targets(run) if state.get("changed_paths")}


def inspection_failure(run: Run) -> Failure | None:
    """Returns a failure that names each reachable client whose inspection failed, or None if the run can continue."""
    lines = []
    for target, state in inspected_targets(run):
        # `check` reports these failures as findings.
        if _has_failed(state) and not run.operation.compares:
            lines.append(f"Cannot update the client {target['label']}: {state['msg']}")
    return _client_failure(lines)


def client_preflight(run: Run) -> t.Iterator[Refusal]:
    """Refuses a plan that would leave a client without a usable certificate, CA or endpoint."""
    unsigned = ", ".join(f"{label} ({reason})" for label, reason in unsigned_clients(run).items())
    # A rotation signs them with its new CAs.
    if unsigned and run.desired["renew"] != ROTATE_CA:
        refusal = signing_refusal(run, f"certificates for the clients {unsigned}")
        yield refusal._replace(next_step=advise("{} {}", refusal.next_step, _WITHOUT_CLIENTS))
    # The role replaces the certificates of a private CA itself.
    rejected = [target["label"] for target, state in inspected_targets(run) if state.get("loses_trust")]
    if rejected and not run.desired["private_ca"]:
        yield from _refuse_lockout(
            run,
            f"the new CA bundle lacks the CA that signed the certificate of {', '.join(rejected)}",
            "Keep that CA in etcd_cluster_ca_cert until these clients have new certificates.",
        )
    if run.certificate_plan["switches_ca"]:
        yield from check_clients_ready_for_rotation(run)
    yield from _check_closing_endpoints(run)


def _check_closing_endpoints(run: Run) -> t.Iterator[Refusal]:
    """Refuses to close client URLs if the run cannot first move the clients to URLs that stay open."""
    url_change = url_transition(run)
    unreachable = unreachable_clients(run)
    at_risk = processes_losing_endpoints(run)
    closing_text = f"this run would close {', '.join(url_change.closing)}"
    if unreachable and url_change.affects_all:
        yield from _refuse_lockout(
            run,
            f"{closing_text}, and cannot reach {', '.join(unreachable)}, which may have no other endpoint",
            "Run the playbook again when the host is back, or remove it from etcd_cluster_clients.",
        )
    # If new members replace all others, the clients get the new endpoints, and are verified, before each removal.
    if at_risk and not url_change.lasting and not any(move["action"] == "remove" for move in run.plan["sequence"]):
        yield from _refuse_lockout(
            run,
            f"{closing_text} before the new endpoints work, which would lock out {describe_processes(at_risk)}",
            "Serve the old and the new client URLs in one run, and remove the old ones in a second. Or stop these "
            "clients for the run.",
        )
    elif url_change.lasting and run.desired["read_only"]:
        # Check mode updates no client, so it predicts which processes the update would restart.
        pending = _labels_with_outdated_files(run)
        not_restarted = []
        for target, process in at_risk:
            if target["label"] not in pending or not _update_may_restart(target, process):
                not_restarted.append((target, process))
        note = ""
        if pending:
            note = "A real run installs the client's missing files, and then refuses."
        yield from _require_restart(run, not_restarted, note)


def _update_may_restart(target: TargetData, process: ProcessData) -> bool:
    """Returns whether updating the client's files may also restart this process with the new endpoints."""
    return bool(target["reload_command"] or target["manifest"]) and process["type"] != PATRONI


def _require_restart(run: Run, processes: ClientProcesses, note: str = "") -> t.Iterator[Refusal]:
    """Refuses to close the last endpoint of these client processes, if there are any. `note` precedes the advice."""
    if processes:
        yield from _refuse_lockout(
            run,
            f"this run would close the last endpoint that {describe_processes(processes)} is known to have",
            f"{note} {how_to_restart(processes)} Then run the playbook again.".lstrip(),
        )


def check_clients_keep_endpoint(run: Run) -> t.Iterator[Refusal]:
    """Refuses to continue if, after the clients were updated, a client process has no endpoint that stays open.

    A process whose endpoints are unknown counts only while endpoints are about to close.
    """
    if run.handover:
        yield from _check_handover(run)
    remaining = remaining_urls(run)
    at_risk = []
    if remaining:
        at_risk = processes_without_endpoint(run, inspected_targets(run), remaining)
    cut_off = [(target, process) for target, process in at_risk if process["endpoints"]]
    if is_draining(run):
        yield from _require_restart(run, at_risk)
    elif cut_off:
        yield from _refuse_lockout(
            run,
            f"the members are up to date, but serve none of the endpoints of {describe_processes(cut_off)}",
            f"{how_to_restart(cut_off)} Then run quorum.etcd.deploy.",
        )


def _check_handover(run: Run) -> t.Iterator[Refusal]:
    """Refuses to close endpoints if a client may not have received the remaining ones, or cannot connect to them."""
    if url_transition(run).affects_all:
        for label in unreachable_clients(run):
            yield from _refuse_lockout(run, f"{label} became unreachable", "Run the playbook again when it is back.")
    for target, state in inspected_targets(run):
        if state.get("tls_problem"):
            yield from _refuse_lockout(
                run,
                f"{target['label']} cannot connect to the endpoints that remain: {state['tls_problem']}",
                f"Check its network, and client.crt and client.key in {target['dest']}. Then run the playbook again.",
            )


def check_client_urls_stay_open(run: Run) -> t.Iterator[Refusal]:
    """Refuses to close client URLs in a playbook that does not update the clients.

    A version change can do that, because the new etcd version starts with the inventory's client URLs.
    """
    if not has_clients(run) or run.desired["manages_certificates"] or run.host not in run.reachable:
        return
    if "settings" not in changed_parts(run):
        return
    closing = url_transition(run).closing
    if closing:
        message = f"this run would close {', '.join(closing)}, which the managed clients may still use"
        yield from _refuse_lockout(run, message, "Run quorum.etcd.deploy first, which verifies the clients.")


def check_clients_ready_for_rotation(run: Run) -> t.Iterator[Refusal]:
    """Refuses the next stage of a CA rotation if a client is unreachable, or still runs without the new CA.

    The preceding step has updated the files of every client that it could reach.
    """
    unreachable = unreachable_clients(run)
    if unreachable and run.ca["stage"] != TAKING_OVER:
        yield from _refuse_lockout(
            run,
            f"the next stage of the CA rotation would lock out {', '.join(unreachable)}, which cannot be reached",
            "The current stage is safe to stay in. Run the playbook again when the host is back, or remove it from "
            "etcd_cluster_clients.",
        )
    not_restarted = processes_with_old_ca(inspected_targets(run))
    if not_restarted and (run.ca["stage"] == TRUSTED or run.certificate_plan["switches_ca"]):
        yield from _refuse_lockout(
            run,
            f"{describe_processes(not_restarted)} has not been restarted since it got the new CA",
            f"{how_to_restart(not_restarted)} Then run the playbook again.",
        )


def update_failure(run: Run) -> Failure | None:
    """Returns a failure that names each client whose update failed, or None if no update failed."""
    if not run.client_results:
        return None
    lines = []
    for target, result in zip(client_updates(run), run.client_results["results"]):
        if result.get("unreachable"):
            # The interrupted update may have left the client down.
            lines.append(f"{target['host']} became unreachable while {target['name']} was updated.")
        elif _has_failed(result) and not result.get("skipped"):
            lines.append(f"Cannot update the client {target['label']}: {result['msg']}")
    return _client_failure(lines)


def client_notes(run: Run) -> str:
    """Returns one line for each thing that the user must still do after the clients were updated."""
    notes = [f"{label} is unreachable. Run quorum.etcd.deploy when it is back." for label in unreachable_clients(run)]
    notes += [finding.text(PLAYBOOK) for finding in _outdated_process_findings(run)]
    if not run.desired["private_ca"]:
        notes += [
            f"Install a new certificate for {target['label']} as client.crt and client.key in {target['dest']}: "
            f"{state['due']}."
            for target, state in inspected_targets(run)
            if state.get("due")
        ]
    elif postpones_certificates(run) and run.desired["renew"] != ROTATE_CA:
        due = {target["label"]: state["due"] for target, state in inspected_targets(run) if state.get("due")}
        notes += [
            f"{label} needs a new certificate: {reason}. Run quorum.etcd.deploy with the CA keys."
            for label, reason in {**due, **unsigned_clients(run)}.items()
        ]
    return "\n".join(notes)


def _outdated_process_findings(run: Run) -> list[Finding]:
    """Returns one finding for each client that must be restarted to use its installed files."""
    pending = _labels_with_outdated_files(run)
    processes_by_client: dict[str, ClientProcesses] = {}
    for target, process in outdated_processes(run, inspected_targets(run)):
        # A restart helps only once the files are current.
        if target["label"] not in pending:
            processes_by_client.setdefault(target["name"], []).append((target, process))
    findings = []
    for processes in processes_by_client.values():
        message = f"The client {describe_processes(processes)} does not use its files."
        findings.append(Finding("client_outdated", message, how_to_restart(processes)))
    return findings


def client_findings(run: Run) -> list[Finding]:
    """Returns the problems with the files and processes of all managed clients, for the `check` playbook."""
    findings: list[Finding] = []
    for target, state in inspected_targets(run):
        findings.extend(_target_findings(run, target, state))
    return findings + _outdated_process_findings(run)


def _target_findings(run: Run, target: TargetData, state: ClientState) -> t.Iterator[Finding]:
    """Yields the problems that the inspection of one client on one host has shown."""
    client = f"The client {target['label']}"
    if state.get("unreachable"):
        step = "Bring the host back, or remove it from etcd_cluster_clients."
        yield Finding("client_not_inspected", f"{client} cannot be reached.", step)
    elif _has_failed(state):
        yield Finding("client_not_inspected", f"{client} cannot be inspected: {state['msg']}")
    elif not state["installed"]:
        yield Finding("client_access_missing", f"{client} has no files yet.", repair_step(run))
    else:
        yield from _file_findings(run, target, state)


def _file_findings(run: Run, target: TargetData, state: ClientState) -> t.Iterator[Finding]:
    """Yields the problems with the installed certificate and configuration of one client on one host."""
    client = f"The client {target['label']}"
    deploy_step = repair_step(run)
    key_pair = f"client.crt and client.key in {target['dest']}"
    if run.desired["private_ca"]:
        renewal_step: Text = advise("{} {}", deploy_step, terms.IF_CAS_ARE_LOST)
    else:
        renewal_step = f"Install a new certificate as {key_pair}."
    if state["due"]:
        yield Finding("client_certificate_due", f"{client} needs a new certificate: {state['due']}.", renewal_step)
    if state["changed_paths"]:
        yield Finding(
            "client_outdated", f"{client} has outdated files: {', '.join(state['changed_paths'])}.", deploy_step
        )
    if state["interrupted"]:
        yield Finding("client_outdated", f"{client} was not reloaded after its files changed.", deploy_step)
    if state["tls_problem"]:
        if state["due"]:
            step = renewal_step
        elif state["changed_paths"]:
            step = deploy_step
        else:
            step = f"Check its network, and {key_pair}."
        yield Finding("client_access_missing", f"{client} cannot connect: {state['tls_problem']}.", step)
