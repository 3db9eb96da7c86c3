# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Note that this module util is **PRIVATE** to the collection. It can have breaking changes at any time.
# Do not use this from other collections or standalone plugins/modules!
"""The input that each entry point gives to the planning modules."""

from __future__ import annotations

import re

from ..config.sources import changed_settings
from .context import Context, Data, find_named, unique
from .rebuild import rebuild_notes, usable_data


def plan_request(context: Context) -> Data:
    """The options of etcd_cluster_plan that depend on the entry point."""
    options, entry_point, is_first = context.options, context.entry_point, not context["second_pass"]
    rebuilds = entry_point == "replace" and options["member"] in context.host_of
    shows_certificates = is_first and entry_point in ("main", "plan", "restore", "recover", "adopt")
    return {
        "remove_unlisted": not rebuilds if entry_point == "replace" else options["remove_unlisted"],
        "rebuild": options["member"] if rebuilds else "",
        "certificates": context["certificate_plan"].get("due", []) if shows_certificates else [],
        "ca_dir": options["ca_dir"] if context.desired["private_ca"] and context["ca"]["exists"] else "",
        # Consent to a recovery gives up the rest of the old cluster.
        "forget": options["name"] if entry_point == "recover" else options["forget"],
        "take_snapshots": is_first and entry_point == "upgrade" and options["upgrade_take_snapshots"],
        "serve_both": entry_point == "migrate_tls" and _current_scheme(context, "client_urls") == "http:",
    }


def planned_hosts(context: Context) -> list[Data]:
    """The hosts, with the restarts that the entry point requests and the settings that it changes."""
    if context["whole_rotation"]:
        return [_with_notes(context, host) for host in context["certificate_plan"]["planned_hosts"]]
    hosts = [{**_with_notes(context, host), "changes": _changes(context, host)} for host in context.hosts]
    if context.entry_point not in ("restart", "reboot"):
        return hosts
    reason = "reboot" if context.entry_point == "reboot" else "requested"
    names = context.options["members"] or context.host_of
    return [
        *({**host, "outdated": [reason]} for host in hosts if host["name"] in names),
        *({**host, "outdated": []} for host in hosts if host["name"] not in names),
    ]


def _with_notes(context: Context, host: Data) -> Data:
    """Adds what discovery knows about its data, and what else changes when its member is stopped or started."""
    name = context.host_of[host["name"]]
    options = context.results("options")[name]
    units = (*context.reachable[name]["service"]["dependents"], *options["instance"].get("companions", ()))
    stops = (f"~ {unit} stops with etcd, and is started again" for unit in units)
    notes = [*rebuild_notes(context, host["name"]), *stops, *options["takeover"]]
    return {**host, "data_dir": usable_data(context, host), "notes": notes}


def _changes(context: Context, host: Data) -> Data:
    options = context.results("options")[context.host_of[host["name"]]]
    instance, desired = options["instance"], options["desired"]
    if instance and not desired["manages_certificates"]:
        # The other tool's configuration may have been edited since the member started.
        return changed_settings(instance["settings"], instance["next_settings"] or instance["settings"])
    return host["changes"] if desired["manages_certificates"] or desired["version"] else {}


def recovery_hosts(context: Context) -> list[Data]:
    data_dirs = context.results("data_dir")
    return [
        {
            "name": result["host"]["name"],
            "running": result["host"]["running"],
            "state": result["host"]["data_dir"]["state"],
            "directory": data_dirs[host]["directory"],
        }
        for host, result in context.reachable.items()
    ]


def survivor(context: Context) -> Data:
    """The host to recover from. A delegated task has the variables of the play's first host, whose paths may differ."""
    host = context.host_of[context["recovery"]["survivor"]]
    options = context.results("options")[host]
    return {
        "host": host,
        "data_dir": options["data_dir"],
        "wal_dir": options["desired"]["custom_wal_dir"],
        "binary": options["desired"]["binary"],
    }


def _current_scheme(context: Context, kind: str) -> str:
    urls = find_named(context["before_migration"]["members"], context.member_name)[kind]
    return "https:" if all(url.startswith("https:") for url in urls) else "http:"


def migration_options(context: Context) -> Data:
    """The options that a stage of the TLS migration overrides. A member that uses https already keeps it."""
    final, client = context["final_options"], _current_scheme(context, "client_urls")
    peer = "https:" if context["step"] == "peers" else _current_scheme(context, "peer_urls")

    def urls(name: str, scheme: str) -> list[str]:
        return [re.sub("(?i)^https:", scheme, url) for url in final[name]]

    return {
        "allow_plaintext": True,
        "address": final["address"],
        "peer_urls": urls("peer_urls", peer),
        "listen_peer_urls": urls("listen_peer_urls", peer),
        "client_urls": urls("client_urls", client),
        "listen_client_urls": unique([*final["listen_client_urls"], *urls("listen_client_urls", client)]),
    }
