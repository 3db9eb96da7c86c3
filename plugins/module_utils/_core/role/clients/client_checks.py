# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reasons to stop a run that concern the clients, and the findings of `check` about them."""

from __future__ import annotations

import typing as t

from ...config.client_config import PATRONI
from ...records.clients import ClientState, ProcessData, TargetData
from ...refusals import refusal as codes
from ...refusals import terms
from ...refusals.advice import PLAYBOOK, advise
from ...refusals.failure import CLIENT_FAILED, Failure
from ...refusals.refusal import Refusal
from ...state.finding import Finding
from ...tls.ca_state import TAKING_OVER, TRUSTED
from ...tls.certificate_plan import ROTATE_CA
from ..report.drift_findings import repair_step
from ..run.pending import changed_parts
from ..run.state import Run
from ..tls.signing import signing_refusal
from .client_use import Found, describe, how_to_restart, outdated, with_old_ca, without_endpoint
from .clients import (
    client_updates,
    endangered,
    has_clients,
    inspected,
    is_draining,
    postpones_certificates,
    unreachable_clients,
    unsigned_clients,
)
from .endpoints import remaining_urls, transition

_WITHOUT_CLIENTS = "To run without the clients, add -e etcd_cluster_clients=[]."


def _has_failed(result: ClientState) -> bool:
    return "installed" not in result and not result.get("unreachable")


def _lock_out(run: Run, message: str, next_step: str) -> t.Iterator[Refusal]:
    if codes.WOULD_LOCK_OUT_CLIENTS not in run.options["accept"]:
        advice = advise("{} To continue anyway, use {}.", next_step, terms.accept(codes.WOULD_LOCK_OUT_CLIENTS))
        yield Refusal(codes.WOULD_LOCK_OUT_CLIENTS, message, advice)


def _client_failure(lines: t.Sequence[str]) -> Failure | None:
    step = f"Fix the cause, and run the playbook again. {_WITHOUT_CLIENTS}"
    return Failure(CLIENT_FAILED, "\n".join(lines).rstrip("."), step) if lines else None


def inspected_clients(run: Run) -> Failure | None:
    """`check` reports these failures as findings."""
    failed = [(target, state) for target, state in inspected(run) if _has_failed(state) and not run.operation.compares]
    return _client_failure([f"Cannot update the client {target['label']}: {state['msg']}" for target, state in failed])


def client_preflight(run: Run) -> t.Iterator[Refusal]:
    unsigned = ", ".join(f"{label} ({reason})" for label, reason in unsigned_clients(run).items())
    # A rotation signs them with its new CAs.
    if unsigned and run.desired["renew"] != ROTATE_CA:
        refusal = signing_refusal(run, f"certificates for the clients {unsigned}")
        yield refusal._replace(next_step=advise("{} {}", refusal.next_step, _WITHOUT_CLIENTS))
    # The role replaces the certificates of a private CA itself.
    rejected = [target["label"] for target, state in inspected(run) if state.get("loses_trust")]
    if rejected and not run.desired["private_ca"]:
        yield from _lock_out(
            run,
            f"the new CA bundle lacks the CA that signed the certificate of {', '.join(rejected)}",
            "Keep that CA in etcd_cluster_ca_cert until these clients have new certificates.",
        )
    if run.certificate_plan["switches_ca"]:
        yield from reachable_clients(run)
    yield from _closing_endpoints(run)


def _closing_endpoints(run: Run) -> t.Iterator[Refusal]:
    """Refuses what a handover cannot resolve. Check mode has no handover, so it predicts the result."""
    change, missed, found = transition(run), unreachable_clients(run), endangered(run)
    closes = f"this run would close {', '.join(change.closing)}"
    if missed and change.affects_all:
        yield from _lock_out(
            run,
            f"{closes}, and cannot reach {', '.join(missed)}, which may have no other endpoint",
            "Run the playbook again when the host is back, or remove it from etcd_cluster_clients.",
        )
    # Members that replace all others are delivered, and verified, before each removal.
    if found and not change.lasting and not any(move["action"] == "remove" for move in run.plan["sequence"]):
        yield from _lock_out(
            run,
            f"{closes} before the new endpoints work, which would lock out {describe(found)}",
            "Serve the old and the new client URLs in one run, and remove the old ones in a second. Or stop these "
            "clients for the run.",
        )
    elif change.lasting and run.desired["read_only"]:
        pending = {target["label"] for target, state in inspected(run) if state.get("changed_paths")}
        reloaded = [one for one in found if one[0]["label"] in pending and _may_restart(*one)]
        step = "The real run delivers the files that it lacks before it refuses." if pending else ""
        yield from _needs_restart(run, [one for one in found if one not in reloaded], step)


def _may_restart(target: TargetData, process: ProcessData) -> bool:
    return bool(target["reload_command"] or target["manifest"]) and process["type"] != PATRONI


def _needs_restart(run: Run, found: Found, first: str = "") -> t.Iterator[Refusal]:
    if found:
        yield from _lock_out(
            run,
            f"this run would close the last endpoint that {describe(found)} is known to have",
            f"{first} {how_to_restart(found)} Then run the playbook again.".lstrip(),
        )


def connected_clients(run: Run) -> t.Iterator[Refusal]:
    """Verifies an update: before endpoints close, every process has one that remains. Afterwards, none is cut off."""
    if run.handover:
        if transition(run).affects_all:
            for label in unreachable_clients(run):
                yield from _lock_out(run, f"{label} became unreachable", "Run the playbook again when it is back.")
        for target, state in (one for one in inspected(run) if one[1].get("tls_problem")):
            yield from _lock_out(
                run,
                f"{target['label']} cannot connect to the endpoints that remain: {state['tls_problem']}",
                f"Check its network, and client.crt and client.key in {target['dest']}. Then run the playbook again.",
            )
    remaining = remaining_urls(run)
    found = without_endpoint(run, inspected(run), remaining) if remaining else []
    cut_off = [one for one in found if one[1]["endpoints"]]
    if is_draining(run):
        yield from _needs_restart(run, found)
    elif cut_off:
        yield from _lock_out(
            run,
            f"the members are up to date, but serve none of the endpoints of {describe(cut_off)}",
            f"{how_to_restart(cut_off)} Then run quorum.etcd.deploy.",
        )


def unattended_clients(run: Run) -> t.Iterator[Refusal]:
    """A new etcd version also gets the inventory's client URLs, in playbooks that do not update the clients."""
    if has_clients(run) and not run.desired["manages_certificates"] and run.host in run.reachable:
        closing = transition(run).closing if "settings" in changed_parts(run) else []
        if closing:
            message = f"this run would close {', '.join(closing)}, which the managed clients may still use"
            yield from _lock_out(run, message, "Run quorum.etcd.deploy first, which verifies the clients.")


def reachable_clients(run: Run) -> t.Iterator[Refusal]:
    """Guards a stage of a CA rotation. The step before it has updated every client that it could reach."""
    missed = unreachable_clients(run)
    if missed and run.ca["stage"] != TAKING_OVER:
        yield from _lock_out(
            run,
            f"the next stage of the CA rotation would lock out {', '.join(missed)}, which cannot be reached",
            "The current stage is safe to stay in. Run the playbook again when the host is back, or remove it from "
            "etcd_cluster_clients.",
        )
    found = with_old_ca(inspected(run))
    if found and (run.ca["stage"] == TRUSTED or run.certificate_plan["switches_ca"]):
        yield from _lock_out(
            run,
            f"{describe(found)} has not been restarted since it got the new CA",
            f"{how_to_restart(found)} Then run the playbook again.",
        )


def updated_clients(run: Run) -> Failure | None:
    """A host that was lost during its update may have a client that is down."""
    if not run.client_results:
        return None
    lines = []
    for target, result in zip(client_updates(run), run.client_results["results"]):
        if result.get("unreachable"):
            lines.append(f"{target['host']} became unreachable while {target['name']} was updated.")
        elif _has_failed(result) and not result.get("skipped"):
            lines.append(f"Cannot update the client {target['label']}: {result['msg']}")
    return _client_failure(lines)


def client_notes(run: Run) -> str:
    """What an update of the clients has left undone."""
    notes = [f"{label} is unreachable. Run quorum.etcd.deploy when it is back." for label in unreachable_clients(run)]
    notes += [one.text(PLAYBOOK) for one in _outdated_processes(run)]
    if not run.desired["private_ca"]:
        notes += [
            f"Install a new certificate for {target['label']} as client.crt and client.key in {target['dest']}: "
            f"{state['due']}."
            for target, state in inspected(run)
            if state.get("due")
        ]
    elif postpones_certificates(run) and run.desired["renew"] != ROTATE_CA:
        due = {target["label"]: state["due"] for target, state in inspected(run) if state.get("due")}
        notes += [
            f"{label} needs a new certificate: {reason}. Run quorum.etcd.deploy with the CA keys."
            for label, reason in {**due, **unsigned_clients(run)}.items()
        ]
    return "\n".join(notes)


def _outdated_processes(run: Run) -> list[Finding]:
    """One for each client. A restart helps only once its files are current."""
    pending = {target["label"] for target, state in inspected(run) if state.get("changed_paths")}
    clients: dict[str, Found] = {}
    for one in (one for one in outdated(run, inspected(run)) if one[0]["label"] not in pending):
        clients.setdefault(one[0]["name"], []).append(one)
    return [
        Finding("client_outdated", f"The client {describe(one)} does not use its files.", how_to_restart(one))
        for one in clients.values()
    ]


def client_findings(run: Run) -> list[Finding]:
    found = (one for target, state in inspected(run) for one in _findings(run, target, state))
    return [*found, *_outdated_processes(run)]


def _findings(run: Run, target: TargetData, state: ClientState) -> t.Iterator[Finding]:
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
    client, deploy = f"The client {target['label']}", repair_step(run)
    pair = f"client.crt and client.key in {target['dest']}"
    signs = advise("{} {}", deploy, terms.IF_CAS_ARE_LOST)
    renew = signs if run.desired["private_ca"] else f"Install a new certificate as {pair}."
    if state["due"]:
        yield Finding("client_certificate_due", f"{client} needs a new certificate: {state['due']}.", renew)
    if state["changed_paths"]:
        yield Finding("client_outdated", f"{client} has outdated files: {', '.join(state['changed_paths'])}.", deploy)
    if state["interrupted"]:
        yield Finding("client_outdated", f"{client} was not reloaded after its files changed.", deploy)
    if state["tls_problem"]:
        step = renew if state["due"] else deploy if state["changed_paths"] else f"Check its network, and {pair}."
        yield Finding("client_access_missing", f"{client} cannot connect: {state['tls_problem']}.", step)
