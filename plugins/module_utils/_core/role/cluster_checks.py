# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Note that this module util is **PRIVATE** to the collection. It can have breaking changes at any time.
# Do not use this from other collections or standalone plugins/modules!
"""Reasons to stop a run that concern the whole cluster. Each check yields its error messages."""

from __future__ import annotations

import typing as t

from ..records.cluster import Member, Status
from ..refusals import refusal as codes
from ..refusals import terms
from ..refusals.refusal import Refusal
from . import limit
from .client_checks import unattended_clients
from .group import first_host, query_host
from .host_checks import client_certificate, host_preflight
from .identity_advice import neighbor_step
from .neighbors import check_neighbors
from .operations import ADOPT, MIGRATE_TLS, REBOOT, REPLACE, RESTART, ROTATE_CERTIFICATES
from .rebuild import check_same_host, mixed_group_steps, rebuilds_foreign
from .signing import check_signing, keyless, lacks_keys
from .startable import check_disks, check_units
from .state import Run, find_named, label

_DEPLOY_PLAINTEXT = "Run quorum.etcd.deploy with -e etcd_cluster_tls=false -e etcd_cluster_allow_plaintext=true first."


def tls_options(run: Run) -> t.Iterator[str]:
    rotates = run.operation is ROTATE_CERTIFICATES
    if rotates and not run.options["tls"]:
        yield "etcd_cluster_tls is false, so there are no certificates to renew."
    elif not run.options["tls"]:
        yield "etcd_cluster_tls is false. Set it to true in the inventory, and run the playbook again."
    elif rotates and run.desired["host_certificates"]:
        yield (
            "etcd_cluster_certificates is host, so the role writes no certificates. Renew them with the tool that "
            "maintains them. If a CA bundle has changed, run quorum.etcd.deploy."
        )
    elif rotates and run.desired["given_certificates"] and run.options["rotate_ca"]:
        yield (
            "The role can replace only private CAs, and etcd_cluster_certificates is given. Replace the CAs in three "
            "runs, as described in docs/guides/tls.md."
        )


def monitoring_targets(run: Run) -> t.Iterator[str]:
    if not run.options["monitoring_dir"]:
        yield (
            "Set etcd_cluster_monitoring_dir to a directory on the controller. It has no default, because the "
            "inventory is not a single file or directory."
        )
    missing = [host for host in run.group if host not in run.play_hosts]
    if missing:
        yield (
            f"This run excludes {', '.join(missing)} of the group {run.options['group']}, which Prometheus would "
            "no longer scrape. Run the playbook without --limit."
        )


def reachable_hosts(run: Run) -> t.Iterator[str]:
    if not run.hosts:
        yield f"No host in the group {run.options['group']} is reachable. Check the network and Ansible's login."
    else:
        yield from client_certificate(query_host(run), run.options_of[query_host(run)])


def preflight(run: Run, settings_problems: t.Callable[[], list[str]]) -> list[str | Refusal]:
    """The first host reports the problems of the cluster. Those of the hosts may only be their consequences."""
    problems = list(cluster_preflight(run))
    if problems:
        return problems if run.host == first_host(run) else []
    return list(host_preflight(run, settings_problems))


def cluster_preflight(run: Run) -> t.Iterator[str | Refusal]:
    desired, certificates = run.desired, run.certificate_plan
    yield from check_units(run)
    foreign = [host for host in run.reachable if run.options_of[host]["desired"]["is_foreign"]]
    others = [host for host in run.reachable if host not in foreign]
    if foreign and others:
        yield (
            f"Another tool manages etcd on {', '.join(foreign)}, but not on {', '.join(others)}. Finish an interrupted "
            "quorum.etcd.adopt, install etcd on new hosts with that tool, or remove them from the group. If "
            "its unit is masked there, run systemctl unmask."
        )
        yield from [neighbor_step(run)] if neighbor_step(run) else mixed_group_steps(run, others)
        return
    yield from check_same_host(run)
    yield from limit.check_hosts(run)
    if desired["manages_certificates"] and desired["private_ca"]:
        yield from _private_cas(run)
    elif not desired["manages_certificates"] and certificates["ca_problem"]:
        yield certificates["ca_problem"]
    unknown = [name for name in run.options["members"] if name not in run.host_of]
    if unknown and run.operation.selects_members:
        yield (
            f"etcd_cluster_members names {', '.join(unknown)}, but the members of the group "
            f"{run.options['group']} are {', '.join(sorted(run.host_of))}. Correct the names."
        )


def _private_cas(run: Run) -> t.Iterator[str | Refusal]:
    found = keyless(run)
    if found:
        yield from check_signing(run, found)
    elif lacks_keys(run):
        # No host has certificates yet.
        yield from run.ca["problems"]
        if run.ca["exists"]:
            yield "If the keys are lost, set etcd_cluster_ca_dir to a new directory. The role creates new CAs there."


def started_members(run: Run, members: t.Sequence[Member]) -> t.Iterator[str]:
    started = [member["name"] for member in members if member["client_urls"]]
    return (f"{name} is not a started member. {_DEPLOY_PLAINTEXT}" for name in run.host_of if name not in started)


def plan_scope(run: Run) -> t.Iterator[str | Refusal]:
    """The plan must contain only what the entry point is meant to do."""
    plan, operation = run.plan, run.operation
    actions = {move["action"] for move in plan["plan"]}
    if plan["bootstrap"] and codes.UNCLAIMED_DATA not in run.options["accept"]:
        yield from _unclaimed_data(run)
    yield from check_disks(run)
    yield from check_neighbors(run)
    yield from unattended_clients(run)
    yield from limit.check_client_urls(run)
    if run.second_pass and not plan["complete"]:
        yield (
            "The members were started but do not respond. Check their logs (journalctl --unit "
            f"{run.options['service']}), and run the playbook again."
        )
    elif operation is REPLACE:
        yield from _replacement(run)
    elif operation is REBOOT:
        yield from _reboot(run, actions)
    elif operation is MIGRATE_TLS and actions - {"restart", "update_peer_urls"}:
        yield f"The cluster differs from the inventory in more than TLS. {_DEPLOY_PLAINTEXT}"
    elif operation is ADOPT or (operation is RESTART and run.desired["is_foreign"]):
        yield from _only_existing_members(run)
    elif operation in (RESTART, ROTATE_CERTIFICATES) and actions - {"restart"}:
        yield (
            "The cluster differs from the inventory. Run quorum.etcd.deploy, which also restarts members whose "
            "settings have changed."
        )
    elif run.desired["renew"] == "ca" and plan["unlisted"]:
        names = ", ".join(label(member) for member in plan["unlisted"])
        yield f"{names} has no host in the group and would not get the new CAs. Add its host, or remove the member."


def _reboot(run: Run, actions: set[str]) -> t.Iterator[str]:
    if actions - {"restart"}:
        yield (
            f"Every host of the group {run.options['group']} must have a running voting member. Check them with "
            "quorum.etcd.status, and start or repair the members first."
        )
    names: dict[str, str] = {}
    for name, host in run.host_of.items():
        other = names.setdefault(run.options_of[host]["address"], name)
        if other != name:
            yield f"{other} and {name} have the same address, so a reboot would stop both. Use quorum.etcd.restart."


def _unclaimed_data(run: Run) -> t.Iterator[Refusal]:
    found = [f"{path} on {host}" for host, options in run.options_of.items() for path in options["other_data"]]
    if found:
        yield Refusal(
            codes.UNCLAIMED_DATA,
            f"a new, empty cluster would be created beside the data of another one: {', '.join(found)}",
            "To keep using that data, start its etcd and run quorum.etcd.adopt, or set etcd_cluster_data_dir to it. "
            "To leave it unused, use " + terms.accept(codes.UNCLAIMED_DATA) + ".",
        )


def _only_existing_members(run: Run) -> t.Iterator[str]:
    """Members with data may be restarted, or started if they are stopped."""
    plan = run.plan
    # etcd ignores a changed peer URL in its configuration, which only a single member survives.
    updates = run.operation is ADOPT and (len(plan["members"]) == 1 or "peer_urls" in run.options["explicit"])
    allowed = ("restart", "update_peer_urls") if updates else ("restart",)
    names = {label(move["member"]) for move in plan["sequence"] if move["action"] not in allowed} | {*plan["bootstrap"]}
    if names:
        yield _mismatch(sorted(names))


def _mismatch(names: t.Iterable[str]) -> str:
    return (
        f"The member list does not match the hosts of the group: {', '.join(names)}. Add, remove or update these "
        "members with the tool that manages the cluster or with quorum.etcd.etcd_member, or correct the group."
    )


def _replacement(run: Run) -> t.Iterator[str | Refusal]:
    plan, name = run.plan, run.options["member"]
    # A member with a host joins again: its data is lost, which the user has accepted, or it is a misplaced learner.
    removed = [move["member"] for move in plan["plan"] if move["action"] == "remove"]
    others = [label(member) for member in removed if member["name"] not in (name, *run.host_of)]
    moved = [move["member"]["name"] for move in plan["plan"] if move["action"] == "update_peer_urls"]
    if rebuilds_foreign(run) and moved:
        yield _mismatch(moved)
    if rebuilds_foreign(run) and plan["bootstrap"]:
        yield Refusal(
            codes.DATA_LOST,
            f"no member has data from which {name} could be rebuilt",
            "Mount the disk if it is not mounted. Otherwise restore a snapshot with quorum.etcd.restore.",
        )
    if others:
        yield (
            f"This would also remove {', '.join(others)}. Add the hosts of all other members to the group, or remove "
            "these members first."
        )
    # An existing member that is only started again is not in the sequence.
    joins = plan["bootstrap"] or any(move["action"] in ("start", "promote") for move in plan["sequence"])
    if plan["complete"] and not joins:
        yield (
            f"The group {run.options['group']} has no new host to replace {name}. Add one to the group. If an "
            f"earlier run has already added the new member, run quorum.etcd.remove -e etcd_cluster_member={name}."
        )


def removed_member(run: Run, members: t.Sequence[Member]) -> t.Iterator[str]:
    """The host's member may be unnamed because it never started, or may run under another name."""
    name = run.options["member"]
    host = find_named(run.hosts, name)
    for member in members:
        if host and (member["id"] == host["data_dir"]["member_id"] or member["peer_urls"] == host["peer_urls"]):
            yield (
                f"The cluster has no member {name}, but the host of that name belongs to the member "
                f"{member['name'] or 'without a name'} ({member['id']}). Nothing was stopped. Correct "
                f"etcd_cluster_member_name, or remove the member by its ID (-e etcd_cluster_member=0x{member['id']})."
            )


def healthy_voters(run: Run, status: Status) -> t.Iterator[str]:
    """Every host must have a healthy voting member. Members without a host may remain."""
    unfinished = {move["action"] for move in status["plan"]} - {"remove", "move_leader"}
    unhealthy = any(not member["healthy"] for member in status["members"] if member["name"] in run.host_of)
    if unfinished or unhealthy or not status["has_quorum"]:
        concerns = " ".join(concern["message"] for concern in status["concerns"])
        yield f"The plan was applied, but the cluster does not match it: {concerns}"
