# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Note that this module util is **PRIVATE** to the collection. It can have breaking changes at any time.
# Do not use this from other collections or standalone plugins/modules!
"""Reasons to stop a run that concern the whole cluster. Each check yields its error messages."""

from __future__ import annotations

import typing as t

from .certificates import keys_to_encrypt
from .context import Context, find_named

_DEPLOY_PLAINTEXT = "Run quorum.etcd.deploy with -e etcd_cluster_tls=false -e etcd_cluster_allow_plaintext=true first."


def tls_options(context: Context) -> t.Iterator[str]:
    rotates = context.entry_point == "rotate_certificates"
    if not context.options["tls"]:
        yield (
            "etcd_cluster_tls is false, so there are no certificates to renew."
            if rotates
            else "etcd_cluster_tls is false. Set it to true in the inventory, and run the playbook again."
        )
    elif rotates and context.desired["given_certificates"] and context.options["rotate_ca"]:
        yield (
            "The role can replace only private CAs, and etcd_cluster_certificates is given. Replace the CAs in three "
            "runs, as described in docs/guides/tls.md."
        )


def monitoring_targets(context: Context) -> t.Iterator[str]:
    if not context.options["monitoring_dir"]:
        yield (
            "Set etcd_cluster_monitoring_dir to a directory on the controller. It has no default, because the "
            "inventory is not a single file or directory."
        )
    missing = [host for host in context.group if host not in context.variables["ansible_play_hosts_all"]]
    if missing:
        yield (
            f"This run excludes {', '.join(missing)} of the group {context.options['group']}, which Prometheus would "
            "no longer scrape. Run the playbook without --limit."
        )


def reachable_hosts(context: Context) -> t.Iterator[str]:
    if not context.hosts:
        yield f"No host in the group {context.options['group']} is reachable. Check the network and Ansible's login."


def cluster_preflight(context: Context) -> t.Iterator[str]:
    desired, ca, certificates = context.desired, context["ca"], context["certificate_plan"]
    if desired["manages_certificates"] and desired["private_ca"]:
        # A run that signs nothing does not need the keys.
        if not ca["exists"] or keys_to_encrypt(context) or certificates["renews"] or desired["renew"] != "due":
            yield from ca["problems"]
    elif not desired["manages_certificates"] and certificates.get("ca_problem"):
        yield certificates["ca_problem"]
    unknown = [name for name in context.options["members"] if name not in context.host_of]
    if unknown and context.entry_point == "restart":
        yield (
            f"etcd_cluster_members names {', '.join(unknown)}, but the members of the group "
            f"{context.options['group']} are {', '.join(sorted(context.host_of))}. Correct the names."
        )


def started_members(context: Context) -> t.Iterator[str]:
    for name in context.host_of:
        if not find_named(context["before_migration"]["members"], name).get("client_urls"):
            yield f"{name} is not a started member. {_DEPLOY_PLAINTEXT}"


def plan_scope(context: Context) -> t.Iterator[str]:
    """The plan must contain only what the entry point is meant to do."""
    plan, entry_point = context.plan, context.entry_point
    actions = {move["action"] for move in plan["plan"]}
    if context["second_pass"] and not plan["complete"]:
        yield (
            "The members were started but do not respond. Check their logs (journalctl --unit "
            f"{context.options['service']}), and run the playbook again."
        )
    elif entry_point == "replace":
        yield from _replacement(context)
    elif entry_point == "migrate_tls" and actions - {"restart", "update_peer_urls"}:
        yield f"The cluster differs from the inventory in more than TLS. {_DEPLOY_PLAINTEXT}"
    elif entry_point in ("restart", "rotate_certificates") and actions - {"restart"}:
        yield (
            "The cluster differs from the inventory. Run quorum.etcd.deploy, which also restarts members whose "
            "settings have changed."
        )
    elif context.desired["renew"] == "ca" and plan["unlisted"]:
        names = ", ".join(member["name"] or member["id"] for member in plan["unlisted"])
        yield f"{names} has no host in the group and would not get the new CAs. Add its host, or remove the member."


def _replacement(context: Context) -> t.Iterator[str]:
    plan, name = context.plan, context.options["member"]
    removed = [move["member"] for move in plan["plan"] if move["action"] == "remove"]
    others = [member["name"] or member["id"] for member in removed if member["name"] != name]
    if others:
        yield (
            f"This would also remove {', '.join(others)}. Add the hosts of all other members to the group, or remove "
            "these members first."
        )
    # An existing member that is only started again is not in the sequence.
    joins = plan["bootstrap"] or any(move["action"] in ("start", "promote") for move in plan["sequence"])
    if plan["complete"] and not joins:
        yield (
            f"The group {context.options['group']} has no new host to replace {name}. Add one to the group. If an "
            "earlier run has already added the new member, run quorum.etcd.remove."
        )


def removed_member(context: Context) -> t.Iterator[str]:
    """The host's member may be unnamed because it never started, or may run under another name."""
    name = context.options["member"]
    host = find_named(context.hosts, name)
    for member in context["removal"]["members"] if host else ():
        if member["id"] == host["data_dir"]["member_id"] or member["peer_urls"] == host["peer_urls"]:
            yield (
                f"The cluster has no member {name}, but the host of that name belongs to the member "
                f"{member['name'] or 'without a name'} ({member['id']}). Nothing was stopped. Correct "
                "etcd_cluster_member_name, or remove the member by its ID with quorum.etcd.etcd_member."
            )


def healthy_voters(context: Context) -> t.Iterator[str]:
    """Every host must have a healthy voting member. Members without a host may remain."""
    status = context["status"]
    unfinished = {move["action"] for move in status["plan"]} - {"remove", "move_leader"}
    unhealthy = any(not member["healthy"] for member in status["members"] if member["name"] in context.host_of)
    if unfinished or unhealthy or not status["has_quorum"]:
        concerns = " ".join(concern["message"] for concern in status["concerns"])
        yield f"The plan was applied, but the cluster does not match it: {concerns}"
