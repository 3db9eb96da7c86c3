# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reasons to stop a run that concern the whole cluster."""

from __future__ import annotations

import typing as t

from ...records.cluster import MemberData, MemberIdentity, StatusData
from ...refusals import refusal as codes
from ...refusals import terms
from ...refusals.advice import Text, advise, either, in_order, join_advice
from ...refusals.failure import RESTART_FAILED, VERIFICATION_FAILED, Failure
from ...refusals.refusal import Refusal, refusals_from_problems
from ...refusals.remedy import BRING_BACK, DROP_HOST, Command
from ...tls.certificates import ROTATE_FIRST
from ..clients.client_checks import check_client_urls_stay_open
from ..data.rebuild import check_same_host, mixed_group_steps, rebuilds_foreign
from ..existing.neighbors import check_neighbors
from ..existing.next_start import check_own_starts
from ..existing.startable import check_disks, check_units, check_unreadable_disks
from ..identity.identity_advice import neighbor_step
from ..tls.migration import check_peer_tls_stays, membership_refusal
from ..tls.signing import check_signing, keyless_state, lacks_keys, unusable_ca_dir
from . import limit
from .group import first_host, query_host
from .host_prerequisites import check_client_certificate, host_preflight
from .names import check_names
from .play import no_group_host
from .state import Run, find_named, label

_COMPLETE_GROUP = (
    "Finish an interrupted quorum.etcd.adopt, install etcd on new hosts with that tool, or {}. "
    "If its unit is masked there, run systemctl unmask."
)


def check_tls_options(run: Run) -> t.Iterator[Refusal]:
    """Refuses a certificate rotation or a TLS migration that the TLS variables do not allow."""
    rotates = run.operation.rotates_certificates
    if rotates and not run.options["tls"]:
        yield Refusal(
            codes.INVALID_VARIABLE,
            "etcd_cluster_tls is false, so there are no certificates to renew",
            "To enable TLS, set it to true in the inventory, and run quorum.etcd.migrate_tls.",
        )
    elif not run.options["tls"]:
        step = "Set it to true in the inventory, and run the playbook again."
        yield Refusal(codes.INVALID_VARIABLE, "etcd_cluster_tls is false", step)
    elif rotates and run.desired["host_certificates"]:
        yield Refusal(
            codes.INVALID_VARIABLE,
            "etcd_cluster_certificates is host, so the role writes no certificates",
            "Renew them with the tool that maintains them. If a CA bundle has changed, run quorum.etcd.deploy.",
        )
    elif rotates and run.desired["given_certificates"] and run.options["rotate_ca"]:
        yield Refusal(
            codes.INVALID_VARIABLE,
            "the role can replace only private CAs, and etcd_cluster_certificates is given",
            "Unset etcd_cluster_rotate_ca. Replace the CAs in three runs, as described in docs/guides/tls.md.",
        )


def check_monitoring_targets(run: Run, in_lockstep: bool = True) -> t.Iterator[Refusal]:
    """Refuses to write the monitoring files without a directory for them, or for only a part of the group."""
    if not run.options["monitoring_dir"]:
        yield Refusal(
            codes.INVALID_VARIABLE,
            "etcd_cluster_monitoring_dir has no default, because the inventory is not a single file or directory",
            "Set etcd_cluster_monitoring_dir to a directory on the controller.",
        )
    for options in run.options_of.values():
        if not (options["metrics_urls"] or options["client_urls"]):
            yield Refusal(
                codes.INVALID_VARIABLE,
                f"{options['member_name']} advertises only a Unix socket, which Prometheus cannot scrape",
                "Add a TCP URL, such as http://ADDRESS:2381, to its listen-metrics-urls, and restart it.",
            )
    # With `serial` or the strategy `free`, other hosts may still run the role.
    may_follow = [host for host in run.active_hosts if host not in run.batch or not in_lockstep]
    missing = [host for host in run.group if not run.latest_options(host) and host not in may_follow]
    if missing:
        yield Refusal(
            codes.NEEDS_ALL_HOSTS,
            f"this run excludes {', '.join(missing)} of the group {run.options['group']}, which Prometheus would "
            "no longer scrape",
            run.play.step_to_include(missing),
        )


def check_reachable_hosts(run: Run) -> t.Iterator[Refusal]:
    """Refuses a run that has no reachable host from which it can query the cluster."""
    if run.hosts:
        yield from check_client_certificate(query_host(run), run.options_of[query_host(run)])
        return
    refusal = no_group_host(run)
    if refusal:
        yield refusal
        return
    message = f"no host in the group {run.options['group']} is reachable"
    repair = Command("Check the network and Ansible's login, and run this again.", BRING_BACK, tuple(run.group))
    yield Refusal(
        codes.HOST_UNREACHABLE, message, in_order(repair, terms.IF_HOSTS_ARE_MISSING, terms.IF_ALL_HOSTS_ARE_LOST)
    )


def preflight(run: Run) -> list[Refusal]:
    """Returns the refusals that this host reports before the plan: those of the cluster, or else its own."""
    problems = list(cluster_preflight(run))
    if problems:
        # The first host reports the problems of the cluster. Those of the hosts may only be their consequences.
        return problems if run.host == first_host(run) else []
    return list(host_preflight(run))


def cluster_preflight(run: Run) -> t.Iterator[Refusal]:
    """Yields the reasons to refuse a run before its plan that concern the whole group, such as lost CAs."""
    desired = run.desired
    certificates = run.certificate_plan
    yield from check_units(run)
    yield from check_unreadable_disks(run)
    for refusal in check_mixed_group(run):
        yield refusal
        return
    yield from check_same_host(run)
    yield from limit.check_hosts(run)
    if desired["manages_certificates"] and desired["private_ca"]:
        yield from _check_ca_keys(run)
    elif not desired["manages_certificates"] and certificates["ca_causes"]:
        problem = " ".join(certificates["ca_causes"])
        yield from refusals_from_problems(codes.UNUSABLE_CERTIFICATE, [problem], ROTATE_FIRST)
    unknown = [name for name in run.options["members"] if name not in run.host_of]
    if unknown and run.operation.selects_members:
        yield Refusal(
            codes.INVALID_VARIABLE,
            f"etcd_cluster_members names {', '.join(unknown)}, but the members of the group "
            f"{run.options['group']} are {', '.join(sorted(run.host_of))}",
            "Correct the names in etcd_cluster_members.",
        )


def check_mixed_group(run: Run) -> t.Iterator[Refusal]:
    """Refuses a group in which another tool manages etcd on some hosts, but not on all."""
    foreign = [host for host in run.reachable if run.options_of[host]["desired"]["is_foreign"]]
    others = [host for host in run.reachable if host not in foreign]
    if foreign and others:
        steps = [neighbor_step(run)] if neighbor_step(run) else mixed_group_steps(run, others)
        leave = Command(f"remove {', '.join(others)} from the group", DROP_HOST, tuple(others))
        yield Refusal(
            codes.MANAGED_ELSEWHERE,
            f"another tool manages etcd on {', '.join(foreign)}, but not on {', '.join(others)}",
            in_order(advise(_COMPLETE_GROUP, leave), *steps),
        )


def _check_ca_keys(run: Run) -> t.Iterator[Refusal]:
    """Refuses a run that must sign certificates, but can neither use nor create the keys of the private CAs."""
    without_keys = keyless_state(run)
    if without_keys:
        yield from check_signing(run, without_keys)
    elif lacks_keys(run) and run.ca["exists"]:
        # No host has certificates yet.
        step = "If the keys are lost, set etcd_cluster_ca_dir to a new directory. The role creates new CAs there."
        problems = run.ca["problems"] or [f"{run.options['ca_dir']} lacks a usable CA key"]
        yield from refusals_from_problems(codes.CA_LOST, problems, step)
    elif lacks_keys(run):
        yield from unusable_ca_dir(run.ca["problems"])


def verify_members_respond(run: Run) -> Failure | None:
    """Returns a failure if the run has started stopped members and planned again, but they still do not respond."""
    if not run.second_pass or run.plan["complete"]:
        return None
    step = f"Check their logs (journalctl --unit {run.options['service']}), and run the playbook again."
    return Failure(RESTART_FAILED, "The members were started but do not respond", step)


def check_plan_scope(run: Run) -> t.Iterator[Refusal]:
    """Refuses a plan that does more than the entry point is meant to do, or that the hosts or clients cannot follow."""
    plan = run.plan
    operation = run.operation
    actions = {move["action"] for move in plan["plan"]}
    if plan["bootstrap"] and codes.UNCLAIMED_DATA not in run.options["accept"]:
        yield from _check_unclaimed_data(run)
    if operation.replaces_member or operation.selects_members:
        names = run.options["members"] if operation.selects_members else [run.options["member"]]
        yield from check_names(run, names, plan["members"])
    yield from check_disks(run)
    yield from check_own_starts(run)
    yield from check_neighbors(run)
    yield from check_peer_tls_stays(run)
    yield from check_client_urls_stay_open(run)
    yield from limit.check_client_urls(run)
    if verify_members_respond(run):
        return
    forbidden_actions = operation.allowed_moves and actions - operation.allowed_moves
    if operation.replaces_member:
        yield from _check_replacement(run)
    elif operation.reboots:
        yield from _check_reboot(run, actions)
    elif operation.takes_over or (operation.selects_members and run.desired["is_foreign"]):
        yield from _check_membership_unchanged(run)
    elif forbidden_actions:
        yield _forbidden_actions_refusal(run)
    elif run.desired["renew"] == "ca" and plan["unlisted"]:
        yield Refusal(
            codes.INVENTORY_DIFFERS,
            f"{', '.join(map(label, plan['unlisted']))} has no host in the group and would not get the new CAs",
            advise("Add its host, or remove the member ({}).", _removal_commands(plan["unlisted"])),
        )


def _forbidden_actions_refusal(run: Run) -> Refusal:
    """Returns the refusal of a plan with actions that the entry point does not perform."""
    stopped = run.plan["start"]
    is_migration = run.operation.changes_scheme
    step = "Run quorum.etcd.deploy, which also restarts members whose settings have changed."
    if stopped:
        if is_migration:
            # A plaintext deployment would start the member too, but would undo what has been migrated.
            step = f"Start it there (systemctl start --no-block {run.options['service']}), and run the playbook again."
        # A stopped member is a symptom, which gets a diagnosis.
        return Refusal(codes.MEMBER_UNHEALTHY, f"etcd does not respond on {', '.join(stopped)}", step)
    if is_migration:
        return membership_refusal("the cluster differs from the inventory in more than TLS", run.plan["members"])
    return Refusal(codes.INVENTORY_DIFFERS, "the cluster differs from the inventory", step)


def _removal_commands(members: t.Iterable[MemberIdentity]) -> Text:
    """Returns the playbook commands that remove these members, for use in a message."""
    return join_advice(
        "; ", (terms.playbook("remove", member=member["name"] or f"0x{member['id']}") for member in members)
    )


def _check_reboot(run: Run, actions: set[str]) -> t.Iterator[Refusal]:
    """Refuses a reboot if the plan has other actions than restarts, or if two members share a machine."""
    if actions - {"restart"}:
        yield Refusal(
            codes.MEMBER_UNHEALTHY,
            f"every host of the group {run.options['group']} must have a running voting member",
            "Check them with quorum.etcd.status, and start or repair the members first.",
        )
    name_by_address: dict[str, str] = {}
    for name, host in run.host_of.items():
        first_name = name_by_address.setdefault(run.options_of[host]["address"], name)
        if first_name != name:
            message = f"{first_name} and {name} have the same address, so a reboot would stop both"
            yield Refusal(codes.WOULD_AFFECT_OTHER_ETCD, message, "Use quorum.etcd.restart.", binding=True)


def _check_unclaimed_data(run: Run) -> t.Iterator[Refusal]:
    """Refuses to create a cluster on hosts that have etcd data in other directories."""
    locations = []
    for host, options in run.options_of.items():
        locations += [f"{path} on {host}" for path in options["other_data"]]
    if locations:
        yield Refusal(
            codes.UNCLAIMED_DATA,
            f"a new, empty cluster would be created beside the data of another one: {', '.join(locations)}",
            "To keep using that data, start its etcd and run quorum.etcd.adopt, or set etcd_cluster_data_dir to it. "
            "To leave it unused, use " + terms.accept(codes.UNCLAIMED_DATA) + ".",
        )


def _check_membership_unchanged(run: Run) -> t.Iterator[Refusal]:
    """Refuses a plan that changes the member list. Members with data may be restarted, or started if stopped."""
    plan = run.plan
    # etcd ignores a changed peer URL in its configuration, which only a single member survives.
    may_update = run.operation.takes_over and (len(plan["members"]) == 1 or "peer_urls" in run.options["explicit"])
    allowed = ("restart", "update_peer_urls") if may_update else ("restart",)
    names = {label(move["member"]) for move in plan["sequence"] if move["action"] not in allowed} | {*plan["bootstrap"]}
    if names:
        yield _membership_mismatch(sorted(names))


def _membership_mismatch(names: t.Iterable[str]) -> Refusal:
    return Refusal(
        codes.INVENTORY_DIFFERS,
        f"the member list does not match the hosts of the group: {', '.join(names)}",
        "Add, remove or update these members with the tool that manages the cluster or with quorum.etcd.etcd_member, "
        "or correct the group.",
    )


def _check_replacement(run: Run) -> t.Iterator[Refusal]:
    """Refuses a plan of `replace` that would change other members, or that cannot bring in the replacement."""
    plan = run.plan
    name = run.options["member"]
    # A member with a host joins again: its data is lost, which the user has accepted, or it is a misplaced learner.
    removed = [move["member"] for move in plan["plan"] if move["action"] == "remove"]
    also_removed = [member for member in removed if member["name"] not in (name, *run.host_of)]
    moved = [move["member"]["name"] for move in plan["plan"] if move["action"] == "update_peer_urls"]
    if rebuilds_foreign(run) and moved:
        yield _membership_mismatch(moved)
    if rebuilds_foreign(run) and plan["bootstrap"]:
        yield Refusal(
            codes.DATA_LOST,
            f"no member has data from which {name} could be rebuilt",
            in_order(
                "Mount the disk if it is not mounted.",
                advise("Otherwise, restore a snapshot ({}).", terms.replacing_restore(run.options["name"])),
            ),
        )
    if also_removed:
        yield Refusal(
            codes.INVENTORY_DIFFERS,
            f"this would also remove {', '.join(map(label, also_removed))}",
            either(
                "Add the hosts of all other members to the group.",
                advise("Remove these members first ({}).", _removal_commands(also_removed)),
            ),
        )
    # An existing member that is only started again is not in the sequence.
    joins = plan["bootstrap"] or any(move["action"] in ("start", "promote") for move in plan["sequence"])
    if plan["complete"] and not joins:
        yield Refusal(
            codes.INVENTORY_DIFFERS,
            f"the group {run.options['group']} has no new host to replace {name}",
            advise(
                "Add one to the group. If an earlier run has already added the new member, run {}.",
                terms.playbook("remove", member=name),
            ),
        )


def check_member_removed(run: Run, members: t.Sequence[MemberData]) -> t.Iterator[Refusal]:
    """Refuses to stop etcd on the host named for removal if that host still belongs to one of the `members`.

    Such a member may be unnamed because it never started, or may run under another name.
    """
    name = run.options["member"]
    host = find_named(run.hosts, name)
    for member in members:
        if host and (member["id"] == host["data_dir"]["member_id"] or member["peer_urls"] == host["peer_urls"]):
            yield Refusal(
                codes.AMBIGUOUS_IDENTITY,
                f"the host with the member name {name} belongs to the member "
                f"{member['name'] or 'without a name'} ({member['id']}). Nothing was stopped",
                advise(
                    "Correct etcd_cluster_member_name, or remove the member by its ID ({}).",
                    terms.playbook("remove", member=f"0x{member['id']}"),
                ),
            )


def verify_healthy_voters(run: Run, status: StatusData) -> Failure | None:
    """Returns a failure unless every host has a healthy voting member. Members without a host may remain."""
    unfinished = {move["action"] for move in status["plan"]} - {"remove", "move_leader"}
    unhealthy = any(not member["healthy"] for member in status["members"] if member["name"] in run.host_of)
    if status["has_quorum"] and not (unfinished or unhealthy):
        return None
    concerns = " ".join(concern["message"] for concern in status["concerns"])
    return unfinished_plan(concerns)


def unfinished_plan(evidence: str) -> Failure:
    """Returns the failure for a cluster that still differs from the plan that was applied."""
    message = f"The plan was applied, but the cluster does not match it: {evidence}".rstrip(":. \n")
    return Failure(VERIFICATION_FAILED, message, "Check the members with quorum.etcd.status, and run this again.")
