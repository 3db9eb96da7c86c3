# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The record of a join: the name and the peer URLs with which this collection has registered a member.

etcd stores no name for a member until its first start. The record is a lease, so it needs no key and changes no
revision. A lease holds only two numbers: its ID is a digest of the cluster's ID and the member's ID and peer URLs, and
its TTL is a digest of the name. So a record does not apply to a member that was added again, or whose peer URLs have
changed, nor in a cluster that is restored from a backup with the record.
"""

from __future__ import annotations

import hashlib

from .model import Cluster, Member
from .peer_urls import comparable_urls

# The member ID in a record that is written before the addition, when etcd has not assigned one yet.
UNASSIGNED_ID = 0

_LEASE_ID_BITS = 63
# A record of an abandoned join expires after 49 to 97 days.
_NAME_BITS = 22


def lease_id(cluster_id: int, member_id: int, peer_urls: tuple[str, ...]) -> int:
    """Returns the ID of the lease that records the registration of a member."""
    parts = ("quorum.etcd", f"{cluster_id:x}", f"{member_id:x}", *sorted(comparable_urls(peer_urls)))
    return _digest(" ".join(parts), _LEASE_ID_BITS)


def lease_ttl(name: str) -> int:
    """Returns the TTL in seconds that stands for a name in the record of a registration."""
    return (1 << _NAME_BITS) + _digest(name, _NAME_BITS)


def is_joining(member: Member) -> bool:
    return member.is_learner or not member.is_started


def has_name(cluster: Cluster, member: Member, name: str) -> bool:
    """Returns whether the member has this name or, before its first start, was registered under it."""
    if member.is_started:
        return member.name == name
    return cluster.registration_ttls.get(member.member_id) == lease_ttl(name)


def was_registered_under_other_name(cluster: Cluster, member: Member, name: str) -> bool:
    """Returns whether the member's record has a name other than this one. An empty name contradicts none."""
    return bool(name) and cluster.registration_ttls.get(member.member_id) not in (None, lease_ttl(""), lease_ttl(name))


def has_registered_urls(cluster: Cluster, member: Member) -> bool:
    """Returns whether the member is known to have the peer URLs with which it was registered."""
    return member.member_id in cluster.registration_ttls


def _digest(text: str, bits: int) -> int:
    digest = hashlib.sha256(text.encode(errors="surrogatepass")).digest()
    return int.from_bytes(digest, "big") % (1 << bits)
