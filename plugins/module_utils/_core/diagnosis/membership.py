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

_UPDATE = Advice(advise("Run {}.", terms.playbook("deploy")), foreign="Correct that, or run etcdctl member update.")


def hostless_members(roster: Roster, reported: t.Iterable[Finding]) -> t.Iterator[Finding]:
    """Yields the cluster's findings about members that no configured host can start, with steps that fit the group."""
    seen = roster.seen
    steps: dict[str, Text] = {}
    for member in roster.unclaimed:
        if member in roster.missing:
            steps[label_of(member)] = repairs.outside_group(roster, member)
    for host in seen.blank_hosts.values():
        own = seen.member_on(host)
        if own and own in roster.on_blank_hosts:
            steps[label_of(own)] = repairs.join(roster, host["name"], own)
    for finding in reported:
        if seen.hosts and finding.code in ("member_unhealthy", "member_unstarted") and finding.member in steps:
            yield finding._replace(next_step=steps[finding.member])


def differences(roster: Roster) -> t.Iterator[Finding]:
    """The plan matches members by name and URL. A host with a member's data is that member, whatever the plan says."""
    seen = roster.seen
    matched = {host.name: member for host in seen.hosts for member in [seen.member_of(host)] if member}
    for move in seen.cluster.get("plan", ()):
        action, member = move["action"], move["member"]
        name = member["name"] or member["id"] or " ".join(member["peer_urls"])
        if action == UPDATE_PEER_URLS:
            source = "its configuration" if seen.context == FOREIGN else "the inventory"
            yield Finding("peer_urls_differ", f"{name} has peer URLs that differ from {source}.", _UPDATE, name)
        elif action in (ADD_LEARNER, ADD_VOTER) and name not in matched:
            add = advise("Add it ({}).", terms.managed(terms.playbook("deploy")))
            step = repairs.join(roster, name, None) if seen.hosts else add
            yield Finding("not_a_member", f"{name} is in the inventory group but is not a member.", step, name)
        # The member on an unreachable host only appears to be missing from the group.
        elif action == REMOVE and not seen.unseen and member["id"] not in [one["id"] for one in matched.values()]:
            hint = "Add its host to the group, or remove the member." if seen.hosts else ""
            yield Finding("member_unlisted", f"{name} is a member but is not in the inventory group.", hint, name)


def blocked_membership(roster: Roster) -> t.Iterator[Finding]:
    seen = roster.seen
    refusal = seen.cluster.get("refusal")
    # The plan has only the inspected hosts.
    if refusal and not seen.unseen:
        message = f"The cluster and its inventory group differ: {refusal['message']}."
        step = manual.restore_names(roster) if seen.hosts and roster.renamed else next_step_in(refusal)
        yield Finding(refusal["code"], message, step)
