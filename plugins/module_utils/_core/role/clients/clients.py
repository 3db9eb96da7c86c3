# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The work for etcd_cluster_clients. A target is one client on one of its hosts."""

from __future__ import annotations

from ...config import client_config
from ...config.client_config import CA_FILE, CERTIFICATE_FILE, GENERIC, KEY_FILE, KUBE_APISERVER, ClientConfig
from ...options.clients import hosts_of, passwords
from ...records.clients import ClientData, ClientState, TargetData, Update
from ...records.discovery import Data
from ...refusals.refusal import WOULD_LOCK_OUT_CLIENTS
from ..run.state import Run
from ..tls.host_certificates import ca_bundle
from ..tls.signing import cannot_sign, keeps_trust, own_bundles
from .client_use import Found, outdated, without_endpoint
from .endpoints import client_endpoints, transition

# Long enough to see a client that connects for each request, and to tell a connection that a member rejects.
_WATCH_SECONDS = 2


def managed_clients(run: Run) -> list[ClientData]:
    """The role controls neither the CA nor the membership of another tool's cluster. --limit selects only members."""
    is_foreign = any(options["desired"]["is_foreign"] for options in run.options_of.values())
    return [] if is_foreign or run.excluded else list(run.options.get("clients", ()))


def client_targets(run: Run) -> list[TargetData]:
    return [
        {**client, "host": host, "label": f"{client['name']} on {host}"}
        for client in managed_clients(run)
        for host in hosts_of(client, run.groups)
    ]


def has_clients(run: Run) -> bool:
    return bool(run.options.get("clients") and managed_clients(run))


def inspected(run: Run) -> list[tuple[TargetData, ClientState]]:
    """Each target with its result of the last inspection."""
    return list(zip(client_targets(run), run.client_states["results"] if run.client_states else ()))


def unreachable_clients(run: Run) -> list[str]:
    return [target["label"] for target, state in inspected(run) if state.get("unreachable")]


def endangered(run: Run) -> Found:
    """The processes whose last endpoint the plan may close."""
    change = transition(run)
    return without_endpoint(run, inspected(run), change.after) if change.closing else []


def needs_handover(run: Run) -> bool:
    """Whether the clients must get lasting endpoints before any member changes."""
    change = transition(run)
    return bool(change.lasting and (change.affects_all or endangered(run))) and not run.desired["read_only"]


def is_draining(run: Run) -> bool:
    """Whether the clients are being taken off endpoints that are about to close."""
    return run.handover or run.draining or bool(run.maybe_move)


def _config(run: Run, target: TargetData) -> ClientConfig:
    password = passwords(run.raw_clients)[target["name"]] if target["has_password"] else ""
    return ClientConfig(target["name"], target["type"], target["dest"], tuple(client_endpoints(run)), password)


def _changes_certificates(run: Run) -> bool:
    """`remove` changes only the endpoints, so that it needs no CA."""
    return run.options["tls"] and not run.operation.removes_member


def _bundle(run: Run) -> str:
    if run.desired["host_certificates"] or not (run.operation.compares or keeps_trust(run)):
        return ca_bundle(run, "ca")
    # While the members disagree, a rotation is unfinished, and the clients keep what they have.
    bundles = {text for host, one in run.reachable.items() for text in own_bundles(run.of(host), one)[:1] if text}
    return bundles.pop() if len(bundles) == 1 else ""


def client_request(run: Run) -> Data:
    """The options of client_files for the current target. It has a new certificate if `issued` gives its index."""
    target = run.client
    config = _config(run, target)
    settings = config.files() if config.endpoints else {}
    files, secrets = ({}, settings) if config.password else (settings, {})
    if _changes_certificates(run) and _bundle(run):
        files[CA_FILE] = _bundle(run)
    index = target.get("issued")
    if index is not None:
        files[CERTIFICATE_FILE] = run.issued["certificates"][index]
        secrets[KEY_FILE] = run.issued["private_keys"][index]
    return {
        "files": files,
        "secrets": secrets,
        # An API server reads its certificate for each connection.
        "live_files": [CERTIFICATE_FILE, KEY_FILE] if target["type"] == KUBE_APISERVER else [],
        "flags": config.api_server_flags() if config.endpoints else {},
        "certificate": _requirements(run, config) if _changes_certificates(run) else None,
        "processes": {"type": target["type"], "endpoints": list(config.endpoints), "seconds": _watch(run, target)},
    }


def access_request(run: Run) -> Data | None:
    """A restore replaces the users and roles, so it verifies that the current target can still read."""
    if not run.operation.restores:
        return None
    config = _config(run, run.client)
    login = f"{config.name}:{config.password}" if config.password else ""
    return {"endpoints": list(config.endpoints), "prefixes": run.client["prefixes"], "login": login}


def _watch(run: Run, target: TargetData) -> int:
    """The other types are recognized by their program."""
    is_decisive = run.operation.compares or is_draining(run) or transition(run).closing
    return _WATCH_SECONDS if is_decisive and target["type"] == GENERIC else 0


def _requirements(run: Run, config: ClientConfig) -> Data:
    required: Data = {"renew_before_days": run.options["renew_before_days"]}
    if run.operation.compares:
        healthy = [member for member in run.status.get("members", ()) if member["healthy"]]
        addresses = {url.partition("://")[2] for member in healthy for url in member["client_urls"]}
        urls = [url for url in config.endpoints if url.startswith("https:") and url.partition("://")[2] in addresses]
        return {**required, "accepted_by": urls}
    if run.handover:
        required["accepted_by"] = [url for url in config.endpoints if url.startswith("https:")]
    if not run.desired["private_ca"]:
        return required
    signing = "" if postpones_certificates(run) else run.ca["signing"].get("ca", "")
    return {**required, "ca": signing, "common_name": config.common_name}


def postpones_certificates(run: Run) -> bool:
    """Whether the CA that would have to sign them exists, but not for this run or this stage of a rotation."""
    has_read_cas = run.maybe_checked is not None and _changes_certificates(run)
    return has_read_cas and (keeps_trust(run) or (cannot_sign(run) and run.ca["exists"]))


def unsigned_clients(run: Run) -> dict[str, str]:
    """The targets that do not work without a certificate that cannot be signed, by label, each with the reason."""
    if not postpones_certificates(run):
        return {}
    reasons = {}
    for target, state in inspected(run):
        if state.get("loses_trust"):
            reasons[target["label"]] = "the members do not trust its CA"
        elif state.get("due") and not state.get("can_wait"):
            reasons[target["label"]] = state["due"]
    return reasons


def client_updates(run: Run) -> list[Update]:
    """The targets to update, in order. One whose reload failed is first, so that a second one is not taken down."""
    issues = run.desired["private_ca"] and _changes_certificates(run) and not postpones_certificates(run)
    # CAs that are yet to be created have signed no certificate.
    issues_all = issues and (run.desired["renew"] == "all" or not run.ca["exists"])
    # Their reload would fail.
    skipped = {*unreachable_clients(run), *unsigned_clients(run)}
    updates: list[Update] = []
    issued = 0
    # A handover reloads an endangered client even if it has its files, because its reload command may have changed.
    forced = {target["label"] for target, _process in endangered(run)} if run.handover else set()
    is_selective = run.handover and not transition(run).affects_all
    for target, state in inspected(run):
        if target["label"] in skipped or (run.operation.removes_member and not state["installed"]):
            continue
        update: Update = {
            **target,
            "interrupted": state["interrupted"],
            "force": target["label"] in forced,
            "issued": None,
        }
        if is_selective and not (update["force"] or state["interrupted"]):
            continue
        if issues_all or (issues and state["due"]):
            updates.append({**update, "issued": issued})
            issued += 1
        elif state["changed_paths"] or state["interrupted"] or update["force"]:
            updates.append(update)
    return sorted(updates, key=lambda update: not update["interrupted"])


def certificates_to_issue(run: Run) -> list[str]:
    """The common name of each new client certificate, in the order of `issued`."""
    due = {one["issued"]: one for one in client_updates(run) if one["issued"] is not None}
    return [_config(run, due[index]).common_name for index in sorted(due)]


def client_accounts(run: Run) -> list[Data]:
    """The clients that get an etcd user and a role of their name."""
    return [
        {"name": client["name"], "permissions": client_config.permissions(client["type"], client["prefixes"])}
        for client in managed_clients(run)
        if client["prefixes"]
    ]


def clients_need_work(run: Run) -> bool:
    states = inspected(run)
    needs_attention = outdated(run, states) or any(one.get("unreachable") or one.get("due") for _key, one in states)
    return bool(client_updates(run) or needs_attention or unsigned_clients(run))


def client_phase(run: Run) -> str:
    """When to update the clients: `before` or `after` authentication is enabled, or empty for not at all."""
    if run.check_mode or not has_clients(run):
        return ""
    # The clients were inspected before any new CAs existed, and a second plan may have no moves.
    changes_cas = any(host["installs_ca"] for host in run.certificate_plan["hosts"])
    if run.operation.reconciles and not (run.plan["plan"] or changes_cas or clients_need_work(run)):
        return ""
    # Running clients need their credentials first. New ones must not write before, or the cluster would count as used.
    return "before" if WOULD_LOCK_OUT_CLIENTS in run.options["accept"] else "after"


def trusts_old_ca(run: Run) -> bool:
    """Whether a client has not finished the last stage of a CA rotation."""
    states = (one for one in inspected(run) if one[1].get("installed"))
    return any(
        state["interrupted"] or f"{target['dest']}/{CA_FILE}" in state["changed_paths"] for target, state in states
    )
