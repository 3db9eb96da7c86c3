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
    """Adds the cause of failed peer connections that no probe can show, if the member uses TLS."""
    if not any(url.startswith("https:") for url in member.peer_urls):
        return next_step
    return advise("{} {}", next_step, _SOURCE_ADDRESS_CHECK)


def describe_unreachable(cluster: Cluster, member: Member, source_ids: t.Container[int]) -> str:
    sources = " and ".join(sorted(one.label for one in cluster.members if one.member_id in source_ids))
    return f"{sources} cannot connect to {member.name or hex_id(member.member_id)} at {', '.join(member.peer_urls)}"


def has_client_url_as_peer_url(member: Member) -> bool:
    return addresses(member.peer_urls) <= addresses(member.client_urls)


def unreachable_remedy(cluster: Cluster, member: Member) -> Text:
    """For a running member to which others cannot connect."""
    url, correct = member.peer_urls[0], _correction(member)
    probe = _probe_of(cluster, member)
    if probe.listener == model.CLIENT_PORT or (
        has_client_url_as_peer_url(member) and probe.listener != model.PEER_PORT
    ):
        return advise("{} is a client port. Use the port in listen-peer-urls, by default 2380: {}.", url, correct)
    if probe.listener in (model.OTHER_CLUSTER, model.OTHER_MEMBER, model.OTHER_SERVER, model.OTHER_SCHEME):
        return advise("{} Use a URL that the member has in listen-peer-urls: {}.", _finding(probe), correct)
    if probe.listener == model.BAD_CERTIFICATE:
        return advise(
            "{} Give the member a peer certificate for that host, or use a host that it lists: {}.",
            _finding(probe),
            correct,
        )
    network = "the firewalls, routes and name resolution between the members" + (
        ", and that they trust each other's peer certificates" if url.startswith("https:") else ""
    )
    if probe.listener == model.PEER_PORT:
        next_step: Text = (
            f"A member of this cluster responds to this host at {probe.url}. Check {network}. The members reconnect by "
            "themselves. If they do not, restart the member."
        )
    else:
        next_step = advise(
            "{}Check {}. If the member has another address in listen-peer-urls, {}.",
            f"{_finding(probe)} " if probe.reason and not probe.reachable else "",
            network,
            correct,
        )
    return with_source_address_check(next_step, member)


def first_start_remedy(cluster: Cluster, member: Member) -> Text:
    """Returns the next step after a wait for a member's first start.

    An earlier task has usually started etcd, so a module advises a start only after a repair or with a condition.
    """
    probe = _probe_of(cluster, member)
    correct = _correction(member)
    if probe.listener == model.OTHER_CLUSTER:
        return advise(
            "Another cluster responds at {} ({}). If that is the new member's host and the cluster is not needed, "
            "stop etcd there and move its data directory away. {}. If the URL is wrong, {}.",
            probe.url,
            f"cluster ID {probe.cluster_id}, not {hex_id(cluster.cluster_id)}",
            _START_AGAIN,
            correct,
        )
    if probe.listener in (model.CLIENT_PORT, model.OTHER_MEMBER):
        return advise("{} The member needs a peer port of its own: {}.", _finding(probe), correct)
    if probe.listener:
        next_step = advise(
            "{} If the URL is wrong, {}. Otherwise check which process listens there, and read the log of etcd on "
            "that host. If etcd runs there with the data of another cluster or of an earlier member, stop it and move "
            "its data directory away. {}.",
            f"A process already listens at {probe.url}." if probe.reachable else _finding(probe),
            correct,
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
    """For a member that once ran, if another cluster responds at its peer URL. Otherwise empty."""
    probe = _probe_of(cluster, member)
    if probe.listener != model.OTHER_CLUSTER:
        return ""
    return advise(
        "{} If that is the member's host and the other cluster is not needed, stop etcd there and move its data "
        "directory away. Then remove the member ({}), and add it again.",
        _finding(probe),
        terms.removal(member),
    )


def move_remedy(member: Member, probe: Probe) -> Text:
    """For a new peer URL that failed its probe. Empty if the member can simply listen there too."""
    option = terms.option("peer_urls")
    if _changes_only_scheme(member, probe):
        return _scheme_change(member, probe.url)
    if probe.listener == model.CLIENT_PORT or addresses((probe.url,)) & addresses(member.client_urls):
        return advise("{} is a client port. Use the peer port, by default 2380, in {}.", probe.url, option)
    remedies = {
        model.BAD_CERTIFICATE: advise(
            "Give {} a valid peer certificate for that host, or correct {}.", member.label, option
        ),
        model.OTHER_SCHEME: advise("Correct the scheme in {}, or in listen-peer-urls of {}.", option, member.label),
        model.UNIDENTIFIED: advise(
            "Check which process listens there. If it is {}, check its peer certificate, or use {}.",
            member.label,
            terms.accept(PEER_URL_UNREACHABLE),
        ),
        **dict.fromkeys(
            (model.OTHER_CLUSTER, model.OTHER_MEMBER, model.OTHER_SERVER),
            advise(
                "Another process has that address. Let {} listen on a free one, and set {} to it.", member.label, option
            ),
        ),
    }
    return remedies.get(probe.listener, "")


def _changes_only_scheme(member: Member, probe: Probe) -> bool:
    """Whether the URL has the port on which the member listens with the other scheme."""
    scheme, port = probe.url.partition("://")[0], probe.url.rpartition(":")[2]
    current = [url for url in member.peer_urls if url.endswith(f":{port}") and not url.startswith(f"{scheme}://")]
    if probe.listener == model.OTHER_SCHEME:
        return bool(current)
    return not probe.listener and bool(addresses((probe.url,)) & addresses(current))


def _scheme_change(member: Member, url: str) -> Advice:
    preparation = (
        "Give every member peer-cert-file, peer-key-file and peer-trusted-ca-file, and restart one at a time. Then"
        if url.startswith("https:")
        else "Keep the peer TLS files on every member, and"
    )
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


def _probe_of(cluster: Cluster, member: Member) -> Probe:
    """The probe that says most about the member's peer URLs."""
    probes = (probe for probe in cluster.probes if probe.url in member.peer_urls)
    return min(probes, key=lambda probe: not probe.listener, default=Probe(member.peer_urls[0], False))


def _finding(probe: Probe) -> str:
    return f"A test of {probe.url} from this host shows: {probe.reason}."


def _correction(member: Member) -> Text:
    """How to give the member other peer URLs, as an imperative without a capital.

    A learner joins again, because most etcd versions mishandle its update, and it has no data of its own.
    """
    if member.is_started and member.is_voter:
        return Advice(
            f"run etcd_member with name: {shlex.quote(member.name)} and the correct peer_urls",
            _SET_PEER_URLS,
            f"run etcdctl member update {hex_id(member.member_id)} --peer-urls=URL",
        )
    rejoin = advise(
        "remove the member ({}), stop it, empty its data directory, and add it with the correct URL",
        terms.removal(member),
    )
    return Advice(rejoin, _SET_PEER_URLS, rejoin)
