# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Checks that the voters can connect to a learner before it is promoted.

A learner catches up over the connections that it opens itself, so etcd promotes it even if its peer URL is wrong. Two
such members cannot reach each other.
"""

from __future__ import annotations

from ..refusals import refusal as codes
from ..refusals import terms
from ..refusals.advice import advise
from ..refusals.peer_urls import describe_unreachable, has_client_url_as_peer_url, unreachable_remedy
from ..refusals.quorum import join_labels
from ..refusals.refusal import Refusal
from ..state.link_evidence import PROBE_SECONDS
from ..state.model import BROKEN, SUSPECT, UNKNOWN, UNTESTED, WORKING, Cluster, Link, Member
from ..state.quorum import quorum_of
from ..state.registrations import has_registered_urls


def snapshot_can_arrive(cluster: Cluster, learner: Member) -> Refusal | None:
    """Refuses to promote a learner that does not respond, if its peer URL appears to be unreachable.

    A learner that needs a snapshot serves no clients until the leader has connected to it.
    """
    if cluster.status_of(learner.member_id):
        return None
    broken = [link for link in _links_to(cluster, learner, BROKEN) if not link.has_connected]
    if broken:
        return _broken_links_refusal(cluster, learner, broken)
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
    """Refuses to promote a responding learner while a voting member's connection to it is broken or unconfirmed."""
    if not cluster.status_of(learner.member_id):
        return None
    broken = _links_to(cluster, learner, BROKEN)
    if not broken and has_client_url_as_peer_url(learner):
        broken = _links_to(cluster, learner, UNKNOWN)
    if not broken and _fails_probe(cluster, learner):
        return _failed_probe_refusal(cluster, learner)
    undecided = _links_to(cluster, learner, SUSPECT, UNTESTED)
    if has_registered_urls(cluster, learner):
        # Only these URLs can have been used to open a stream, so there is no need to wait for etcd's own probe.
        undecided = [link for link in undecided if not link.has_heartbeats]
    if undecided:
        return Refusal(
            codes.CLUSTER_UNSETTLED,
            f"cannot promote {learner.label} yet: the connection from {_source_labels(cluster, undecided)} to "
            f"{', '.join(learner.peer_urls)} is not confirmed",
            "Check the network to that URL for interruptions, then run this again.",
            before=quorum_of(cluster),
            min_wait=2 * PROBE_SECONDS,
        )
    if broken:
        return _broken_links_refusal(cluster, learner, broken)
    return None


def members_to_probe(cluster: Cluster, learner: Member) -> tuple[Member, ...]:
    """Returns the members whose peer URLs this host must test, because no metrics show the links to the learner."""
    unknown = _links_to(cluster, learner, UNKNOWN)
    if not unknown or _links_to(cluster, learner, WORKING):
        return ()
    responding_voters = [voter for voter in cluster.voters if cluster.status_of(voter.member_id)]
    return (learner, *responding_voters)


def _fails_probe(cluster: Cluster, learner: Member) -> bool:
    """Returns whether this host reaches a voting member's peer port, but none of the learner's.

    A host that reaches no peer port may just be outside the firewall.
    """
    if not members_to_probe(cluster, learner):
        return False
    reached = {probe.url for probe in cluster.probes if probe.reachable}
    failed = {probe.url for probe in cluster.probes if not probe.reachable}
    reaches_a_voter = any(reached.intersection(voter.peer_urls) for voter in cluster.voters)
    return reaches_a_voter and failed.issuperset(learner.peer_urls)


def _failed_probe_refusal(cluster: Cluster, learner: Member) -> Refusal:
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
    """Warns if the metrics do not show whether a voting member can connect to the learner."""
    unknown = _links_to(cluster, learner, UNKNOWN)
    if not unknown:
        return ()
    warning = (
        f"It is not verified that {_source_labels(cluster, unknown)} can connect to {learner.label} at "
        f"{', '.join(learner.peer_urls)}, because /metrics at the client URL does not show it. Test that URL from "
        "there: if it is wrong, the cluster may tolerate fewer failures than reported."
    )
    return (warning,)


def _links_to(cluster: Cluster, learner: Member, *states: str) -> list[Link]:
    """Returns the links from voting members to the learner that are in one of the states."""
    voter_ids = {voter.member_id for voter in cluster.voters}
    return [
        link
        for link in cluster.links
        if link.target_id == learner.member_id and link.source_id in voter_ids and link.state in states
    ]


def _source_labels(cluster: Cluster, links: list[Link]) -> str:
    source_ids = {link.source_id for link in links}
    return join_labels([voter for voter in cluster.voters if voter.member_id in source_ids])


def _broken_links_refusal(cluster: Cluster, learner: Member, links: list[Link]) -> Refusal:
    """Returns the refusal for broken links to the learner.

    It is temporary, because a firewall rule or a DNS record may not be in effect yet. It is final if the peer URL is
    the client URL, which waiting cannot correct.
    """
    source_ids = [link.source_id for link in links]
    return Refusal(
        codes.PEER_URL_UNREACHABLE,
        f"cannot promote {learner.label}: {describe_unreachable(cluster, learner, source_ids)}",
        unreachable_remedy(cluster, learner),
        before=quorum_of(cluster),
        passing=not has_client_url_as_peer_url(learner),
    )
