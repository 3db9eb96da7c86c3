# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Note that this module util is **PRIVATE** to the collection. It can have breaking changes at any time.
# Do not use this from other collections or standalone plugins/modules!
"""Reasons to stop a run that concern the clients, and the findings of `check` about them."""

from __future__ import annotations

import typing as t

from ..refusals import refusal as codes
from ..refusals.refusal import Refusal
from ..tls.certificates import TAKING_OVER, TRUSTED
from .clients import awaiting_restart, client_updates, inspected, unreachable_clients
from .context import Context, Data


def _has_failed(result: Data) -> bool:
    return "installed" not in result and not result.get("unreachable")


def _lock_out(context: Context, message: str, next_step: str) -> t.Iterator[Refusal]:
    if codes.WOULD_LOCK_OUT_CLIENTS not in context.options["accept"]:
        advice = f"{next_step} To continue anyway, accept {codes.WOULD_LOCK_OUT_CLIENTS}."
        yield Refusal(codes.WOULD_LOCK_OUT_CLIENTS, message, advice)


def inspected_clients(context: Context) -> t.Iterator[str]:
    """`check` reports these failures as findings."""
    failed = [(target, state) for target, state in inspected(context) if _has_failed(state)]
    if failed and context.entry_point != "check":
        yield from (f"Cannot update the client {target['label']}: {state['msg']}" for target, state in failed)
        yield "To run without the clients, add -e etcd_cluster_clients=[]."


def client_preflight(context: Context) -> t.Iterator[str | Refusal]:
    if any(update["issued"] is not None for update in client_updates(context)):
        yield from context["ca"]["problems"]
    # The role replaces the certificates of a private CA itself.
    rejected = [target["label"] for target, state in inspected(context) if state.get("loses_trust")]
    if rejected and context.desired["given_certificates"]:
        yield from _lock_out(
            context,
            f"the new CA bundle lacks the CA that signed the certificate of {', '.join(rejected)}",
            "Keep that CA in etcd_cluster_ca_cert until these clients have new certificates.",
        )


def reachable_clients(context: Context) -> t.Iterator[Refusal]:
    """Guards a stage of a CA rotation. The step before it has updated every client that it could reach."""
    missed = unreachable_clients(context)
    if missed and context["ca"]["stage"] != TAKING_OVER:
        yield from _lock_out(
            context,
            f"the next stage of the CA rotation would lock out {', '.join(missed)}, which cannot be reached",
            "The current stage is safe to stay in. Run the playbook again when the host is back, or remove it from "
            "etcd_cluster_clients.",
        )
    if awaiting_restart(context) and context["ca"]["stage"] == TRUSTED:
        yield from _lock_out(
            context,
            f"{', '.join(awaiting_restart(context))} has no reload_command, and has not read the new CA yet",
            "Restart these API servers one at a time, then run the playbook again.",
        )


def updated_clients(context: Context) -> t.Iterator[str]:
    """A host that was lost during its update may have a client that is down."""
    for target, result in zip(client_updates(context), context["client_results"].get("results", ())):
        if result.get("unreachable"):
            yield f"{target['host']} became unreachable while {target['name']} was updated. Run the playbook again."
        elif _has_failed(result):
            yield f"Cannot update the client {target['label']}: {result['msg']}"


def client_notes(context: Context) -> str:
    """What an update of the clients has left undone."""
    notes = [
        f"{label} is unreachable. Run quorum.etcd.deploy when it is back." for label in unreachable_clients(context)
    ]
    notes += [f"Restart {label} so that it reads its new files." for label in awaiting_restart(context)]
    if not context.desired["private_ca"]:
        notes += [
            f"Install a new certificate for {target['label']} as client.crt and client.key in {target['dest']}: "
            f"{state['due']}."
            for target, state in inspected(context)
            if state.get("due")
        ]
    return "\n".join(notes)


def client_findings(context: Context) -> list[str]:
    return [
        f"The client {target['label']} {problem}"
        for target, state in inspected(context)
        for problem in _problems(state)
    ]


def _problems(state: Data) -> t.Iterator[str]:
    if state.get("unreachable"):
        yield "cannot be reached."
    elif _has_failed(state):
        yield f"cannot be inspected: {state['msg']}"
    elif not state["installed"]:
        yield "has no files yet. Run quorum.etcd.deploy."
    else:
        if state["due"]:
            yield f"needs a new certificate: {state['due']}."
        if state["changed_paths"]:
            yield f"has outdated files: {', '.join(state['changed_paths'])}. Run quorum.etcd.deploy."
        if state["interrupted"]:
            yield "was not reloaded after its files changed. Run quorum.etcd.deploy."
        if state["tls_problem"]:
            yield f"cannot connect: {state['tls_problem']}."
