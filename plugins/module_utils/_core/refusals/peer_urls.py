# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Describes a member that cannot be reached at its peer URL. The next step depends on what responds there."""

from __future__ import annotations

import shlex
import typing as t

from ..state import model
from ..state.model import Cluster, Member, Probe, hex_id
from ..state.peer_urls import addresses
from . import terms
from .advice import Advice, Text, advise, in_order
from .refusal import PEER_URL_UNREACHABLE

_SET_PEER_URLS = (
    "check etcd_cluster_address, etcd_cluster_peer_port and etcd_cluster_peer_urls, and run quorum.etcd.deploy"
)
_START_AGAIN = Advice("Then start it again with the environment that state: present returns", terms.FIRST_START)
# etcd client/pkg/transport/listener_tls.go checkCertSAN.
_SOURCE_ADDRESS_CHECK = (
    "etcd also rejects a TLS peer connection whose source address is not in the sender's certificate, and logs "
    '"rejected connection". Behind a proxy or NAT, add the translated address to the peer certificates, or set '
    "peer-skip-client-san-verification (before 3.6, experimental-peer-skip-client-san-verification) on the receiver."
)


def with_source_address_check(next_step: Text, member: Member) -> Text:
    """Appends a hint that etcd checks a peer's source address against its certificate, if the member uses TLS.

    No probe can show this cause of failed peer connections.
    """
    if not any(url.startswith("https:") for url in member.peer_urls):
        return next_step
    return advise("{} {}", next_step, _SOURCE_ADDRESS_CHECK)


def describe_unreachable(cluster: Cluster, member: Member, source_ids: t.Container[int]) -> str:
    """Returns a message that the members in `source_ids` cannot connect to this member's peer URLs."""
    sources = " and ".join(sorted(source.label for source in cluster.members if source.member_id in source_ids))
    return f"{sources} cannot connect to {member.name or hex_id(member.member_id)} at {', '.join(member.peer_urls)}"


def has_client_url_as_peer_url(member: Member) -> bool:
    return addresses(member.peer_urls) <= addresses(member.client_urls)


def unreachable_remedy(cluster: Cluster, member: Member) -> Text:
    """Returns the next step for a running member to whose peer URL other members cannot connect."""
    url = member.peer_urls[0]
    correction = _url_correction(member)
    probe = _best_probe(cluster, member)
    if probe.listener == model.CLIENT_PORT or (
        has_client_url_as_peer_url(member) and probe.listener != model.PEER_PORT
    ):
        return advise("{} is a client port. Use the port in listen-peer-urls, by default 2380: {}.", url, correction)
    if probe.listener in (model.OTHER_CLUSTER, model.OTHER_MEMBER, model.OTHER_SERVER, model.OTHER_SCHEME):
        return advise("{} Use a URL that the member has in listen-peer-urls: {}.", _describe_probe(probe), correction)
    if probe.listener == model.BAD_CERTIFICATE:
        return advise(
            "{} Give the member a peer certificate for that host, or use a host that it lists: {}.",
            _describe_probe(probe),
            correction,
        )
    return with_source_address_check(_network_remedy(url, probe, correction), member)


def _network_remedy(url: str, probe: Probe, correction: Text) -> Text:
    """Returns the advice to check the network to a peer URL. `correction` says how to change a wrong URL."""
    network = "the firewalls, routes and name resolution between the members"
    if url.startswith("https:"):
        network += ", and that they trust each other's peer certificates"
    if probe.listener == model.PEER_PORT:
        return (
            f"A member of this cluster responds to this host at {probe.url}. Check {network}. The members reconnect by "
            "themselves. If they do not, restart the member."
        )
    evidence = ""
    if probe.reason and not probe.reachable:
        evidence = f"{_describe_probe(probe)} "
    return advise(
        "{}Check {}. If the member has another address in listen-peer-urls, {}.", evidence, network, correction
    )


def first_start_remedy(cluster: Cluster, member: Member) -> Text:
    """Returns the next step for a new member that has not started in time, based on what responds at its peer URL.

    An earlier task has usually started etcd, so a module advises a start only after a repair or with a condition.
    """
    probe = _best_probe(cluster, member)
    correction = _url_correction(member)
    if probe.listener == model.OTHER_CLUSTER:
        return advise(
            "Another cluster responds at {} ({}). If that is the new member's host and the cluster is not needed, "
            "stop etcd there and move its data directory away. {}. If the URL is wrong, {}.",
            probe.url,
            f"cluster ID {probe.cluster_id}, not {hex_id(cluster.cluster_id)}",
            _START_AGAIN,
            correction,
        )
    if probe.listener in (model.CLIENT_PORT, model.OTHER_MEMBER):
        return advise("{} The member needs a peer port of its own: {}.", _describe_probe(probe), correction)
    if probe.listener:
        evidence = f"A process already listens at {probe.url}." if probe.reachable else _describe_probe(probe)
        next_step = advise(
            "{} If the URL is wrong, {}. Otherwise check which process listens there, and read the log of etcd on "
            "that host. If etcd runs there with the data of another cluster or of an earlier member, stop it and move "
            "its data directory away. {}.",
            evidence,
            correction,
            _START_AGAIN,
        )
    else:
        next_step = _silent_joiner_remedy(member)
    return with_source_address_check(next_step, member)


def _silent_joiner_remedy(member: Member) -> Advice:
    """Returns the next step for a member that has never started, if nothing is known to listen at its peer URL."""
    start = terms.CHECK_FIRST_START
    if member.is_voter:
        start = terms.or_removal(start, member)
    discard_data = "If etcd already runs there with other data, first stop it and move its data directory away."
    return in_order(start, Advice("", discard_data))


def replaced_remedy(cluster: Cluster, member: Member) -> Text:
    """Returns the next step if another cluster responds at the peer URL of a member that once ran; otherwise empty."""
    probe = _best_probe(cluster, member)
    if probe.listener != model.OTHER_CLUSTER:
        return ""
    return advise(
        "{} If that is the member's host and the other cluster is not needed, stop etcd there and move its data "
        "directory away. Then remove the member ({}), and add it again.",
        _describe_probe(probe),
        terms.removal(member),
    )


def move_remedy(member: Member, probe: Probe) -> Text:
    """Returns the next step for a new peer URL that failed its probe; empty if the member only has to listen there."""
    option = terms.option("peer_urls")
    if _changes_only_scheme(member, probe):
        return _scheme_change_remedy(member, probe.url)
    if probe.listener == model.CLIENT_PORT or addresses((probe.url,)) & addresses(member.client_urls):
        return advise("{} is a client port. Use the peer port, by default 2380, in {}.", probe.url, option)
    if probe.listener == model.BAD_CERTIFICATE:
        return advise("Give {} a valid peer certificate for that host, or correct {}.", member.label, option)
    if probe.listener == model.OTHER_SCHEME:
        return advise("Correct the scheme in {}, or in listen-peer-urls of {}.", option, member.label)
    if probe.listener == model.UNIDENTIFIED:
        return advise(
            "Check which process listens there. If it is {}, check its peer certificate, or use {}.",
            member.label,
            terms.accept(PEER_URL_UNREACHABLE),
        )
    if probe.listener in (model.OTHER_CLUSTER, model.OTHER_MEMBER, model.OTHER_SERVER):
        return advise(
            "Another process has that address. Let {} listen on a free one, and set {} to it.", member.label, option
        )
    return ""


def _changes_only_scheme(member: Member, probe: Probe) -> bool:
    """Returns whether the probed URL switches one of the member's peer ports between http and https."""
    scheme = probe.url.partition("://")[0]
    port = probe.url.rpartition(":")[2]
    other_scheme_urls = [
        url for url in member.peer_urls if url.endswith(f":{port}") and not url.startswith(f"{scheme}://")
    ]
    if probe.listener == model.OTHER_SCHEME:
        return bool(other_scheme_urls)
    return not probe.listener and bool(addresses((probe.url,)) & addresses(other_scheme_urls))


def _scheme_change_remedy(member: Member, url: str) -> Advice:
    """Returns how to switch the member's peer port to the scheme of `url`."""
    if url.startswith("https:"):
        preparation = (
            "Give every member peer-cert-file, peer-key-file and peer-trusted-ca-file, and restart one at a time. Then"
        )
    else:
        preparation = "Keep the peer TLS files on every member, and"
    return Advice(
        advise(
            "One port cannot serve both http and https. {} restart {} with the new scheme in place of the current one "
            "in listen-peer-urls; it keeps working through the connections that it opens itself. Then run this task "
            "again, with {} if this host cannot reach the peer port.",
            preparation,
            member.label,
            terms.accept(PEER_URL_UNREACHABLE),
        ),
        "To enable TLS, run quorum.etcd.migrate_tls. Otherwise keep the scheme of the peer URLs.",
        "Change the scheme with the tool that manages the cluster.",
    )


def _best_probe(cluster: Cluster, member: Member) -> Probe:
    """Returns a probe of the member's peer URLs, preferably with a listener; a failed probe if there is none."""
    probes = [probe for probe in cluster.probes if probe.url in member.peer_urls]
    for probe in probes:
        if probe.listener:
            return probe
    if probes:
        return probes[0]
    return Probe(member.peer_urls[0], reachable=False)


def _describe_probe(probe: Probe) -> str:
    return f"A test of {probe.url} from this host shows: {probe.reason}."


def _url_correction(member: Member) -> Text:
    """Returns how to change the member's peer URLs, as an imperative clause that begins in lowercase."""
    if member.is_started and member.is_voter:
        return Advice(
            f"run etcd_member with name: {shlex.quote(member.name)} and the correct peer_urls",
            _SET_PEER_URLS,
            f"run etcdctl member update {hex_id(member.member_id)} --peer-urls=URL",
        )
    # A learner joins again, because most etcd versions mishandle its update, and it has no data of its own.
    rejoin = advise(
        "remove the member ({}), stop it, empty its data directory, and add it with the correct URL",
        terms.removal(member),
    )
    return Advice(rejoin, _SET_PEER_URLS, rejoin)
