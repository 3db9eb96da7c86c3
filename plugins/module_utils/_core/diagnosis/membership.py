# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Note that this module util is **PRIVATE** to the collection. It can have breaking changes at any time.
# Do not use this from other collections or standalone plugins/modules!
"""Differences between the member list and the inventory group."""

from __future__ import annotations

import typing as t

from ..refusals import terms
from ..refusals.advice import FOREIGN, Advice, advise
from ..state.finding import Finding
from ..state.steps import ADD_LEARNER, ADD_VOTER, REMOVE, UPDATE_PEER_URLS
from .observation import Observation

_UPDATE = Advice("Run quorum.etcd.deploy.", foreign="Correct that, or run etcdctl member update.")


def with_membership(seen: Observation, reported: t.Iterable[Finding]) -> t.Iterator[Finding]:
    """Adds the differences to the cluster's own findings. No playbook can start a member outside the group."""
    differences = list(_differences(seen))
    unlisted = [one.member for one in differences if one.code == "member_unlisted" and seen.hosts]
    for one in reported:
        remove = terms.playbook("remove", member=one.member)
        step = advise("If its host is lost, remove the member ({}). Otherwise, add the host to the group.", remove)
        yield one._replace(next_step=step) if one.code == "member_unhealthy" and one.member in unlisted else one
    yield from differences


def _differences(seen: Observation) -> t.Iterator[Finding]:
    """The plan matches members by name and URL. A host with a member's data is that member, whatever the plan says."""
    matched = {host.name: member for host in seen.hosts for member in [seen.member_of(host)] if member}
    for move in seen.cluster.get("plan", ()):
        action, member = move["action"], move["member"]
        name = member["name"] or member["id"] or " ".join(member["peer_urls"])
        if action == UPDATE_PEER_URLS:
            source = "its configuration" if seen.context == FOREIGN else "the inventory"
            yield Finding("peer_urls_differ", f"{name} has peer URLs that differ from {source}.", _UPDATE, name)
        elif action in (ADD_LEARNER, ADD_VOTER) and name not in matched:
            step = advise("Add it ({}).", terms.managed("quorum.etcd.deploy"))
            yield Finding("not_a_member", f"{name} is in the inventory group but is not a member.", step, name)
        # The member on an unreachable host only appears to be missing from the group.
        elif action == REMOVE and not seen.unseen and member["id"] not in [one["id"] for one in matched.values()]:
            hint = "Add its host to the group, or remove the member." if seen.hosts else ""
            yield Finding("member_unlisted", f"{name} is a member but is not in the inventory group.", hint, name)


def blocked_membership(seen: Observation) -> t.Iterator[Finding]:
    refusal = seen.cluster.get("refusal")
    # The plan has only the inspected hosts.
    if refusal and not seen.unseen:
        message = f"The cluster and its inventory group differ: {refusal['message']}."
        yield Finding(refusal["code"], message, refusal.get("next_step", ""))
