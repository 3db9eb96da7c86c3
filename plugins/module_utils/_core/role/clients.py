# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Note that this module util is **PRIVATE** to the collection. It can have breaking changes at any time.
# Do not use this from other collections or standalone plugins/modules!
"""The work for etcd_cluster_clients. A target is one client on one of its hosts."""

from __future__ import annotations

from ..config import client_config
from ..config.client_config import CA_FILE, CERTIFICATE_FILE, GENERIC, KEY_FILE, KUBE_APISERVER, ClientConfig
from ..options.clients import hosts_of, passwords
from ..refusals.refusal import WOULD_LOCK_OUT_CLIENTS
from .client_use import Found, outdated, without_endpoint
from .context import Context, Data
from .endpoints import client_endpoints, transition
from .host_certificates import ca_bundle

# Long enough to see a client that connects for each request, and to tell a connection that a member rejects.
_WATCH_SECONDS = 2


def managed_clients(context: Context) -> list[Data]:
    """The role has neither the CA nor the membership of another tool's cluster under its control."""
    is_foreign = any(options.get("desired", {}).get("is_foreign") for options in context.results("options").values())
    return [] if is_foreign else list(context.options.get("clients", ()))


def client_targets(context: Context) -> list[Data]:
    return [
        {**client, "host": host, "label": f"{client['name']} on {host}"}
        for client in managed_clients(context)
        for host in hosts_of(client, context.variables["groups"])
    ]


def has_clients(context: Context) -> bool:
    return bool(context.options.get("clients") and managed_clients(context))


def inspected(context: Context) -> list[tuple[Data, Data]]:
    """Each target with its result of the last inspection."""
    return list(zip(client_targets(context), context["client_states"].get("results", ())))


def unreachable_clients(context: Context) -> list[str]:
    return [target["label"] for target, state in inspected(context) if state.get("unreachable")]


def endangered(context: Context) -> Found:
    """The processes whose last endpoint the plan may close."""
    change = transition(context)
    return without_endpoint(context, inspected(context), change.after) if change.closing else []


def client_plan_steps(context: Context) -> list[str]:
    """The task files after the plan. A handover gives the clients lasting endpoints before any member changes."""
    if context.desired["read_only"]:
        plans_accounts = context.desired["manages_authentication"] and context["pending"]["has_quorum"]
        return ["clients/accounts"] if plans_accounts else []
    change = transition(context)
    return ["moves/update_clients"] if change.lasting and (change.affects_all or endangered(context)) else []


def _config(context: Context, target: Data) -> ClientConfig:
    password = passwords(context["raw_clients"])[target["name"]] if target["has_password"] else ""
    return ClientConfig(target["name"], target["type"], target["dest"], tuple(client_endpoints(context)), password)


def _changes_certificates(context: Context) -> bool:
    """`remove` changes only the endpoints, so that it needs no CA."""
    return bool(context.options["tls"]) and context.entry_point != "remove"


def _bundle(context: Context) -> str:
    if context.entry_point != "check" or context.desired["host_certificates"]:
        return ca_bundle(context, "ca")
    # A health check has no access to the CA directory, but the members have the same bundle.
    bundles = (text for result in context.reachable.values() for text in result["contents"].values())
    return next(filter(None, bundles), "")


def client_request(context: Context) -> Data:
    """The options of client_files for the current target. It has a new certificate if `issued` gives its index."""
    target = context["client"]
    config = _config(context, target)
    settings = config.files() if config.endpoints else {}
    files, secrets = ({}, settings) if config.password else (settings, {})
    if _changes_certificates(context) and _bundle(context):
        files[CA_FILE] = _bundle(context)
    if target.get("issued") is not None:
        files[CERTIFICATE_FILE] = context["issued"]["certificates"][target["issued"]]
        secrets[KEY_FILE] = context["issued"]["private_keys"][target["issued"]]
    return {
        "files": files,
        "secrets": secrets,
        # An API server reads its certificate for each connection.
        "live_files": [CERTIFICATE_FILE, KEY_FILE] if target["type"] == KUBE_APISERVER else [],
        "flags": config.api_server_flags() if config.endpoints else {},
        "certificate": _requirements(context, config) if _changes_certificates(context) else None,
        "processes": {"type": target["type"], "endpoints": list(config.endpoints), "seconds": _watch(context, target)},
    }


def _watch(context: Context, target: Data) -> int:
    """The other types are recognized by their program."""
    is_decisive = context.entry_point == "check" or context["draining"] or transition(context).closing
    return _WATCH_SECONDS if is_decisive and target["type"] == GENERIC else 0


def _requirements(context: Context, config: ClientConfig) -> Data:
    required = {"renew_before_days": context.options["renew_before_days"]}
    if context.entry_point == "check":
        healthy = [member for member in context["status"].get("members", ()) if member["healthy"]]
        addresses = {url.partition("://")[2] for member in healthy for url in member["client_urls"]}
        urls = [url for url in config.endpoints if url.startswith("https:") and url.partition("://")[2] in addresses]
        return {**required, "accepted_by": urls}
    if context["handover"]:
        required["accepted_by"] = [url for url in config.endpoints if url.startswith("https:")]
    if not context.desired["private_ca"]:
        return required
    return {**required, "ca": context["ca"]["signing"].get("ca", ""), "common_name": config.common_name}


def client_updates(context: Context) -> list[Data]:
    """The targets to update, in order. One whose reload failed is first, so that a second one is not taken down."""
    issues = context.desired["private_ca"] and _changes_certificates(context)
    updates: list[Data] = []
    issued = 0
    # A handover reloads an endangered client even if it has its files, because its reload command may have changed.
    forced = {target["label"] for target, _process in endangered(context)} if context["handover"] else set()
    is_selective = context["handover"] and not transition(context).affects_all
    for target, state in inspected(context):
        if state.get("unreachable") or (context.entry_point == "remove" and not state["installed"]):
            continue
        update = {**target, "issued": None, "interrupted": state["interrupted"], "force": target["label"] in forced}
        if is_selective and not (update["force"] or state["interrupted"]):
            continue
        if issues and (state["due"] or context.desired["renew"] == "all"):
            updates.append({**update, "issued": issued})
            issued += 1
        elif state["changed_paths"] or state["interrupted"] or update["force"]:
            updates.append(update)
    return sorted(updates, key=lambda update: not update["interrupted"])


def certificates_to_issue(context: Context) -> list[str]:
    """The common name of each new client certificate, in the order of `issued`."""
    due = sorted((one for one in client_updates(context) if one["issued"] is not None), key=lambda one: one["issued"])
    return [_config(context, one).common_name for one in due]


def client_accounts(context: Context) -> list[Data]:
    """The clients that get an etcd user and a role of their name."""
    return [
        {"name": client["name"], "permissions": client_config.permissions(client["type"], client["prefixes"])}
        for client in managed_clients(context)
        if client["prefixes"]
    ]


def client_password(context: Context) -> str:
    return passwords(context["raw_clients"])[context["client"]["name"]]


def client_phase(context: Context) -> str:
    """When to update the clients: `before` or `after` authentication is enabled, or empty for not at all."""
    if context.check_mode or not has_clients(context):
        return ""
    states = inspected(context)
    needs_attention = outdated(context, states) or any(one.get("unreachable") or one.get("due") for _key, one in states)
    if context.entry_point == "main" and not (context.plan["plan"] or client_updates(context) or needs_attention):
        return ""
    # Running clients need their credentials first. New ones must not write before, or the cluster would count as used.
    return "before" if WOULD_LOCK_OUT_CLIENTS in context.options["accept"] else "after"


def trusts_old_ca(context: Context) -> bool:
    """Whether a client has not finished the last stage of a CA rotation."""
    states = (one for one in inspected(context) if one[1].get("installed"))
    return any(
        state["interrupted"] or f"{target['dest']}/{CA_FILE}" in state["changed_paths"] for target, state in states
    )
