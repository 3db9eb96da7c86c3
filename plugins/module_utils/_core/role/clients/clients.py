# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The files, certificates and etcd users that the clients in etcd_cluster_clients need.

A target is one client on one of its hosts. A handover moves the clients to endpoints that stay open, before any member
changes.
"""

from __future__ import annotations

from ...config import client_config
from ...config.client_config import CA_FILE, CERTIFICATE_FILE, GENERIC, KEY_FILE, KUBE_APISERVER, ClientConfig
from ...options.clients import hosts_of, passwords
from ...records.clients import AccessTest, CertificateRequirements, ClientData, ClientState, TargetData, Update
from ...records.discovery import Data
from ...records.requests import ClientRequest
from ...refusals.refusal import WOULD_LOCK_OUT_CLIENTS
from ..run.state import Run
from ..tls.host_certificates import ca_bundle
from ..tls.signing import cannot_sign, installed_bundles, keeps_installed_cas
from .client_use import ClientProcesses, outdated_processes, processes_without_endpoint
from .endpoints import address_of, client_endpoints, url_transition

# Long enough to see a client that connects for each request, and to tell a connection that a member rejects.
_WATCH_SECONDS = 2


def managed_clients(run: Run) -> list[ClientData]:
    """Returns the entries of etcd_cluster_clients, or an empty list if this run must leave the clients alone."""
    if any(options["desired"]["is_foreign"] for options in run.options_of.values()):
        # The role controls neither the CA nor the membership of another tool's cluster.
        return []
    if run.excluded:
        # --limit selects only members.
        return []
    return list(run.options.get("clients", ()))


def client_targets(run: Run) -> list[TargetData]:
    """Returns one entry for each host of each managed client."""
    targets: list[TargetData] = []
    for client in managed_clients(run):
        for host in hosts_of(client, run.groups):
            targets.append({**client, "host": host, "label": f"{client['name']} on {host}"})
    return targets


def has_clients(run: Run) -> bool:
    return bool(run.options.get("clients") and managed_clients(run))


def inspected_targets(run: Run) -> list[tuple[TargetData, ClientState]]:
    """Returns each client on each of its hosts, with the result of its last inspection.

    The list is empty until the clients have been inspected.
    """
    targets = client_targets(run)
    if not run.client_states:
        return []
    return list(zip(targets, run.client_states["results"]))


def unreachable_clients(run: Run) -> list[str]:
    """Returns the label ("CLIENT on HOST") of each managed client whose host could not be reached."""
    return [target["label"] for target, state in inspected_targets(run) if state.get("unreachable")]


def processes_losing_endpoints(run: Run) -> ClientProcesses:
    """Returns the client processes whose last endpoint the plan may close."""
    url_change = url_transition(run)
    if not url_change.closing:
        return []
    return processes_without_endpoint(run, inspected_targets(run), url_change.after)


def needs_handover(run: Run) -> bool:
    """Returns whether the clients must be moved to endpoints that stay open before any member changes."""
    url_change = url_transition(run)
    if not url_change.lasting:
        return False
    may_lock_out = url_change.affects_all or bool(processes_losing_endpoints(run))
    return may_lock_out and not run.desired["read_only"]


def is_draining(run: Run) -> bool:
    """Returns whether the clients are being taken off endpoints that are about to close."""
    return run.handover or run.draining or bool(run.maybe_move)


def _client_config(run: Run, target: TargetData) -> ClientConfig:
    password = ""
    if target["has_password"]:
        password = passwords(run.raw_clients)[target["name"]]
    return ClientConfig(target["name"], target["type"], target["dest"], tuple(client_endpoints(run)), password)


def _changes_certificates(run: Run) -> bool:
    """Returns whether this run maintains the clients' certificates and CA bundles."""
    # `remove` changes only the endpoints, so that it needs no CA.
    return run.options["tls"] and not run.operation.removes_member


def _client_ca_bundle(run: Run) -> str:
    """Returns the CA bundle to install for the clients, or an empty string if they keep their current bundle."""
    if run.desired["host_certificates"] or not (run.operation.compares or keeps_installed_cas(run)):
        return ca_bundle(run, "ca")
    installed = set()
    for host, observed in run.reachable.items():
        bundles = installed_bundles(run.of(host), observed)
        # The first bundle is for client connections.
        if bundles and bundles[0]:
            installed.add(bundles[0])
    if len(installed) == 1:
        return installed.pop()
    # While the members disagree, a rotation is unfinished.
    return ""


def client_request(run: Run) -> ClientRequest:
    """Returns the arguments of a delivery to the client and host that the task is processing."""
    target = run.client
    config = _client_config(run, target)
    settings = config.files() if config.endpoints else {}
    files: dict[str, str] = {}
    secrets: dict[str, str] = {}
    if config.password:
        secrets = settings
    else:
        files = settings
    if _changes_certificates(run) and _client_ca_bundle(run):
        files[CA_FILE] = _client_ca_bundle(run)
    # Set only if the run has issued a new certificate for this client.
    index = target.get("issued")
    if index is not None:
        files[CERTIFICATE_FILE] = run.issued["certificates"][index]
        secrets[KEY_FILE] = run.issued["private_keys"][index]
    return {
        "dest": target["dest"],
        "owner": target["owner"],
        "reload_command": target["reload_command"],
        "manifest": target["manifest"],
        "files": files,
        "secrets": secrets,
        # An API server reads its certificate for each connection.
        "live_files": [CERTIFICATE_FILE, KEY_FILE] if target["type"] == KUBE_APISERVER else [],
        "flags": config.api_server_flags() if config.endpoints else {},
        "certificate": _certificate_requirements(run, config) if _changes_certificates(run) else None,
        "processes": {
            "type": target["type"],
            "endpoints": list(config.endpoints),
            "seconds": _seconds_to_watch(run, target),
        },
    }


def access_request(run: Run) -> AccessTest | None:
    """Returns the options for verifying that the current client can read its keys, or None unless this is a restore.

    A restore needs the test because it replaces etcd's users and roles.
    """
    if not run.operation.restores:
        return None
    config = _client_config(run, run.client)
    login = f"{config.name}:{config.password}" if config.password else ""
    return {"endpoints": list(config.endpoints), "prefixes": run.client["prefixes"], "login": login}


def _seconds_to_watch(run: Run, target: TargetData) -> int:
    """Returns how long to watch for the client's connections to etcd."""
    needs_connections = run.operation.compares or is_draining(run) or url_transition(run).closing
    # Other types of client are recognized by their program, without waiting for a connection.
    if needs_connections and target["type"] == GENERIC:
        return _WATCH_SECONDS
    return 0


def _certificate_requirements(run: Run, config: ClientConfig) -> CertificateRequirements:
    """Returns the requirements against which client_files checks a client's installed certificate."""
    required: CertificateRequirements = {"renew_before_days": run.options["renew_before_days"]}
    https_urls = [url for url in config.endpoints if url.startswith("https:")]
    if run.operation.compares:
        healthy_addresses: set[str] = set()
        for member in run.status.get("members", ()):
            if member["healthy"]:
                healthy_addresses.update(address_of(url) for url in member["client_urls"])
        return {**required, "accepted_by": [url for url in https_urls if address_of(url) in healthy_addresses]}
    if run.handover:
        required["accepted_by"] = https_urls
    if not run.desired["private_ca"]:
        return required
    signing_ca = "" if postpones_certificates(run) else run.ca["signing"].get("ca", "")
    return {**required, "ca": signing_ca, "common_name": config.common_name}


def postpones_certificates(run: Run) -> bool:
    """Returns whether new client certificates must wait, because this run lacks the keys of the CAs that now sign.

    A later stage of a CA rotation may have those keys. The result is false for CAs that are yet to be created.
    """
    has_read_cas = run.maybe_checked is not None and _changes_certificates(run)
    if not has_read_cas:
        return False
    return keeps_installed_cas(run) or (cannot_sign(run) and run.ca["exists"])


def unsigned_clients(run: Run) -> dict[str, str]:
    """Returns the clients that do not work without a new certificate, if this run cannot sign one.

    The result maps "CLIENT on HOST" to the reason why the certificate is needed.
    """
    if not postpones_certificates(run):
        return {}
    reasons = {}
    for target, state in inspected_targets(run):
        if state.get("loses_trust"):
            reasons[target["label"]] = "the members do not trust its CA"
        elif state.get("due") and not state.get("can_wait"):
            reasons[target["label"]] = state["due"]
    return reasons


def client_updates(run: Run) -> list[Update]:
    """Returns the clients that need new files, a new certificate or a reload: one entry per host, in update order."""
    can_issue = run.desired["private_ca"] and _changes_certificates(run) and not postpones_certificates(run)
    # CAs that are yet to be created have signed no certificate.
    renews_all = can_issue and (run.desired["renew"] == "all" or not run.ca["exists"])
    # Their reload would fail.
    skipped = {*unreachable_clients(run), *unsigned_clients(run)}
    updates: list[Update] = []
    certificate_index = 0
    # A client that may lose its last endpoint is reloaded even with current files: its reload command may have changed.
    forced = set()
    if run.handover:
        forced = {target["label"] for target, _process in processes_losing_endpoints(run)}
    only_urgent = run.handover and not url_transition(run).affects_all
    for target, state in inspected_targets(run):
        if target["label"] in skipped or (run.operation.removes_member and not state["installed"]):
            continue
        update: Update = {
            **target,
            "interrupted": state["interrupted"],
            "force": target["label"] in forced,
            "issued": None,
        }
        if only_urgent and not (update["force"] or state["interrupted"]):
            continue
        if renews_all or (can_issue and state["due"]):
            updates.append({**update, "issued": certificate_index})
            certificate_index += 1
        elif state["changed_paths"] or state["interrupted"] or update["force"]:
            updates.append(update)
    # A client whose reload failed comes first, so that a second one is not taken down.
    return sorted(updates, key=lambda update: not update["interrupted"])


def certificates_to_issue(run: Run) -> list[str]:
    """Returns the common name of each new client certificate, ordered by the `issued` index of its client's update."""
    by_index = {update["issued"]: update for update in client_updates(run) if update["issued"] is not None}
    return [_client_config(run, by_index[index]).common_name for index in sorted(by_index)]


def client_accounts(run: Run) -> list[Data]:
    """Returns the name and permissions of each client that gets its own etcd user and role."""
    return [
        {"name": client["name"], "permissions": client_config.permissions(client["type"], client["prefixes"])}
        for client in managed_clients(run)
        if client["prefixes"]
    ]


def clients_need_work(run: Run) -> bool:
    """Returns whether any client needs an update, or has a problem that the run must report."""
    states = inspected_targets(run)
    has_problem = any(state.get("unreachable") or state.get("due") for _target, state in states)
    needs_attention = outdated_processes(run, states) or has_problem
    return bool(client_updates(run) or needs_attention or unsigned_clients(run))


def client_phase(run: Run) -> str:
    """Returns when to update the clients: `before` or `after` authentication is enabled, or empty for not at all."""
    if run.check_mode or not has_clients(run):
        return ""
    # The clients were inspected before any new CAs existed, and a second plan may have no moves.
    changes_cas = any(host["installs_ca"] for host in run.certificate_plan["hosts"])
    if run.operation.reconciles and not (run.plan["plan"] or changes_cas or clients_need_work(run)):
        return ""
    # Running clients need their credentials first. New ones must not write before, or the cluster would count as used.
    if WOULD_LOCK_OUT_CLIENTS in run.options["accept"]:
        return "before"
    return "after"


def trusts_old_ca(run: Run) -> bool:
    """Returns whether any client has not finished the last stage of a CA rotation."""
    for target, state in inspected_targets(run):
        if not state.get("installed"):
            continue
        if state["interrupted"] or f"{target['dest']}/{CA_FILE}" in state["changed_paths"]:
            return True
    return False
