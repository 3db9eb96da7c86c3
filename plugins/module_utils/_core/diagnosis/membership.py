# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The findings about members without a configured host, and other differences from the inventory group."""

from __future__ import annotations

import typing as t

from ..refusals import terms
from ..refusals.advice import FOREIGN, Advice, Text, advise, next_step_in
from ..state.finding import Finding
from ..state.steps import ADD_LEARNER, ADD_VOTER, REMOVE, UPDATE_PEER_URLS
from . import manual, repairs
from .roster import Roster, label_of

_UPDATE = Advice(
    advise("Run {}.", terms.playbook("deploy")),
    foreign="Correct initial-advertise-peer-urls in its configuration, or run etcdctl member update.",
)


def hostless_members(roster: Roster, reported: t.Iterable[Finding]) -> t.Iterator[Finding]:
    """Yields the cluster's findings about members that no configured host can start, with steps that fit the group."""
    observation = roster.seen
    steps: dict[str, Text] = {}
    for member in roster.unclaimed:
        if member in roster.missing:
            steps[label_of(member)] = repairs.outside_group_step(roster, member)
    for host in observation.blank_hosts.values():
        registered = observation.member_on(host)
        if registered and registered in roster.on_blank_hosts:
            steps[label_of(registered)] = repairs.join_step(roster, host["name"], registered)
    for finding in reported:
        if observation.hosts and finding.code in ("member_unhealthy", "member_unstarted") and finding.member in steps:
            yield finding._replace(next_step=steps[finding.member])


def inventory_differences(roster: Roster) -> t.Iterator[Finding]:
    """Yields a finding for each membership change that would make the cluster match its inventory group."""
    observation = roster.seen
    # The plan matches members by name and URL. A host with a member's data is that member, whatever the plan says.
    hosted_ids = {}
    for host in observation.hosts:
        hosted = observation.member_of(host)
        if hosted:
            hosted_ids[host.name] = hosted["id"]
    for move in observation.cluster.get("plan", ()):
        action = move["action"]
        member = move["member"]
        name = member["name"] or member["id"] or " ".join(member["peer_urls"])
        if action == UPDATE_PEER_URLS:
            source = "its configuration" if observation.context == FOREIGN else "the inventory"
            yield Finding("peer_urls_differ", f"{name} has peer URLs that differ from {source}.", _UPDATE, name)
        elif action in (ADD_LEARNER, ADD_VOTER) and name not in hosted_ids:
            add = advise("Add it ({}).", terms.unless_managed_elsewhere(terms.playbook("deploy")))
            step = repairs.join_step(roster, name, None) if observation.hosts else add
            yield Finding("not_a_member", f"{name} is in the inventory group but is not a member.", step, name)
        # The member on an unreachable host only appears to be missing from the group.
        elif action == REMOVE and not observation.unseen and member["id"] not in hosted_ids.values():
            hint = "Add its host to the group, or remove the member." if observation.hosts else ""
            yield Finding("member_unlisted", f"{name} is a member but is not in the inventory group.", hint, name)


def blocked_membership(roster: Roster) -> t.Iterator[Finding]:
    """Yields a finding if the plan that would make the cluster match its inventory group was refused."""
    observation = roster.seen
    refusal = observation.cluster.get("refusal")
    # The plan has only the inspected hosts.
    if refusal and not observation.unseen:
        message = f"The cluster and its inventory group differ: {refusal['message']}."
        step = manual.restore_names(roster) if observation.hosts and roster.renamed else next_step_in(refusal)
        yield Finding(refusal["code"], message, step)
