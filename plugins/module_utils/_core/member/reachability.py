# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Note that this module util is **PRIVATE** to the collection. It can have breaking changes at any time.
# Do not use this from other collections or standalone plugins/modules!
"""Checks that the voters can connect to a learner before it is promoted.

A learner catches up over the connections that it opens itself, so etcd promotes it even if its peer URL is wrong. Two
such members cannot reach each other.
"""

from __future__ import annotations

from ..refusals import refusal as codes
from ..refusals import terms
from ..refusals.advice import advise
from ..refusals.peer_urls import describe_unreachable, has_client_url_as_peer_url, unreachable_remedy
from ..refusals.quorum import labels
from ..refusals.refusal import Refusal
from ..state.link_evidence import PROBE_SECONDS
from ..state.model import BROKEN, SUSPECT, UNKNOWN, UNTESTED, WORKING, Cluster, Link, Member
from ..state.quorum import quorum_of


def snapshot_can_arrive(cluster: Cluster, learner: Member) -> Refusal | None:
    """A learner that needs a snapshot serves no clients until the leader has connected to it."""
    if cluster.status_of(learner.member_id):
        return None
    broken = [link for link in _links_to(cluster, learner, BROKEN) if not link.has_connected]
    if broken:
        return _unreachable(cluster, learner, broken)
    has_connected = any(link.has_connected for link in cluster.links if link.target_id == learner.member_id)
    if has_connected or not has_client_url_as_peer_url(learner):
        return None
    return Refusal(
        codes.PEER_URL_UNREACHABLE,
        f"cannot promote {learner.label}: it does not respond, and its peer URL {learner.peer_urls[0]} is also its "
        "client URL",
        unreachable_remedy(cluster, learner),
        before=quorum_of(cluster),
        passing=True,
    )


def voters_can_connect(cluster: Cluster, learner: Member) -> Refusal | None:
    if not cluster.status_of(learner.member_id):
        return None
    broken = _links_to(cluster, learner, BROKEN)
    if not broken and has_client_url_as_peer_url(learner):
        broken = _links_to(cluster, learner, UNKNOWN)
    if not broken and _fails_probe(cluster, learner):
        return _probe_failed(cluster, learner)
    undecided = _links_to(cluster, learner, SUSPECT, UNTESTED)
    if not undecided:
        return _unreachable(cluster, learner, broken) if broken else None
    return Refusal(
        codes.CLUSTER_UNSETTLED,
        f"cannot promote {learner.label} yet: the connection from {_sources(cluster, undecided)} to "
        f"{', '.join(learner.peer_urls)} is not confirmed",
        "Check the network to that URL for interruptions, then run this again.",
        before=quorum_of(cluster),
        min_wait=2 * PROBE_SECONDS,
    )


def members_to_probe(cluster: Cluster, learner: Member) -> tuple[Member, ...]:
    """Returns the members whose peer URLs this host must test, because no metrics show the links to the learner."""
    unknown = _links_to(cluster, learner, UNKNOWN)
    if not unknown or _links_to(cluster, learner, WORKING):
        return ()
    return (learner, *(voter for voter in cluster.voters if cluster.status_of(voter.member_id)))


def _fails_probe(cluster: Cluster, learner: Member) -> bool:
    """Whether this host reaches a voting member's peer port, but none of the learner's.

    A host that reaches no peer port may just be outside the firewall.
    """
    if not members_to_probe(cluster, learner):
        return False
    reached = {probe.url for probe in cluster.probes if probe.reachable}
    failed = {probe.url for probe in cluster.probes if not probe.reachable}
    return failed.issuperset(learner.peer_urls) and any(
        reached.intersection(voter.peer_urls) for voter in cluster.voters
    )


def _probe_failed(cluster: Cluster, learner: Member) -> Refusal:
    return Refusal(
        codes.PEER_URL_UNREACHABLE,
        f"cannot promote {learner.label}: this host reaches the peer port of a voting member, but not "
        f"{', '.join(learner.peer_urls)}, and no /metrics shows that the voting members can",
        advise(
            "{} If only this host is barred from that port, use {}.",
            unreachable_remedy(cluster, learner),
            terms.accept(codes.PEER_URL_UNREACHABLE),
        ),
        before=quorum_of(cluster),
        passing=True,
    )


def unverified_warnings(cluster: Cluster, learner: Member) -> tuple[str, ...]:
    unknown = _links_to(cluster, learner, UNKNOWN)
    if not unknown:
        return ()
    warning = (
        f"It is not verified that {_sources(cluster, unknown)} can connect to {learner.label} at "
        f"{', '.join(learner.peer_urls)}, because /metrics at the client URL does not show it. Test that URL from "
        "there: if it is wrong, the cluster may tolerate fewer failures than reported."
    )
    return (warning,)


def _links_to(cluster: Cluster, learner: Member, *states: str) -> list[Link]:
    voters = {voter.member_id for voter in cluster.voters}
    return [
        link
        for link in cluster.links
        if link.target_id == learner.member_id and link.source_id in voters and link.state in states
    ]


def _sources(cluster: Cluster, links: list[Link]) -> str:
    return labels([voter for voter in cluster.voters if any(link.source_id == voter.member_id for link in links)])


def _unreachable(cluster: Cluster, learner: Member, links: list[Link]) -> Refusal:
    """A firewall or a DNS record may still be on its way, but a client port stays wrong."""
    return Refusal(
        codes.PEER_URL_UNREACHABLE,
        f"cannot promote {learner.label}: {describe_unreachable(cluster, learner, [one.source_id for one in links])}",
        unreachable_remedy(cluster, learner),
        before=quorum_of(cluster),
        passing=not has_client_url_as_peer_url(learner),
    )
