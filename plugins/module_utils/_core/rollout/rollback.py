# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Rules for a member that did not return after a change: whether it is only slow, and whether rollback is safe."""

from __future__ import annotations

import typing as t

from ..deploy.storage_version import UNKNOWN, minor_of
from ..state.model import Cluster
from ..state.peer_urls import comparable
from ..state.quorum import LAGGING, VOTE_LOST, diagnosis
from ..state.versions import format_minor

Settings = t.Mapping[str, str]

_PEER_URLS = "ETCD_INITIAL_ADVERTISE_PEER_URLS"
_LISTENERS = {_PEER_URLS: "ETCD_LISTEN_PEER_URLS", "ETCD_ADVERTISE_CLIENT_URLS": "ETCD_LISTEN_CLIENT_URLS"}
_DIRECTORIES = ("ETCD_DATA_DIR", "ETCD_WAL_DIR")
# etcd logs these after it has loaded its data, while it cannot commit an entry (server/etcdserver/server.go publish).
_CANNOT_PUBLISH = ("failed to publish local member", "publish error")
_IDLE_SECONDS = 5.0


def relevant(settings: Settings) -> dict[str, str]:
    """The settings that these rules read. None of them is a secret."""
    return {name: settings[name] for name in (*_LISTENERS, *_LISTENERS.values(), *_DIRECTORIES) if name in settings}


def is_isolated(log: t.Iterable[str], idle_seconds: float) -> bool:
    """Whether a member that is not ready is cut off from the cluster, and not loading data or catching up.

    `idle_seconds` is the time since it last wrote its database or an incoming snapshot.
    """
    return idle_seconds >= _IDLE_SECONDS and any(text in line for line in log for text in _CANNOT_PUBLISH)


def works_with_change(cluster: Cluster, member_id: int) -> bool:
    """Whether an unhealthy member only lags behind the leader, or has lost its vote. A rollback helps with neither."""
    found = (diagnosis(cluster, member) for member in cluster.members if member.member_id == member_id)
    return any(one is not None and one.kind in (LAGGING, VOTE_LOST) for one in found)


def urls_to_verify(before: Settings, after: Settings) -> list[list[str]]:
    """The advertised URLs of each listener that changed. etcd reports ready even if nothing listens there."""
    return [
        after[advertised].split(",")
        for advertised, listen in _LISTENERS.items()
        if advertised in after and any(before.get(name) != after.get(name) for name in (advertised, listen))
    ]


def identity_obstacle(before: Settings, after: Settings, registered: t.Sequence[str]) -> str:
    """Why the previous settings no longer fit the member; empty if they do.

    `registered` are its peer URLs in the member list; empty if they are unknown.
    """
    if not before:
        return ""
    if any(before.get(name, "").rstrip("/") != after.get(name, "").rstrip("/") for name in _DIRECTORIES):
        return "the previous settings name another data or WAL directory"
    old, new = (comparable(settings.get(_PEER_URLS, "").split(",")) for settings in (before, after))
    if old not in (new, comparable(tuple(registered))):
        return "the peer URLs have changed, and the cluster may no longer have the previous ones"
    return ""


def storage_obstacle(previous_release: str, data_versions: t.Iterable[str]) -> str:
    """Why the previous binary cannot run on data with these storage and cluster versions; empty if it can."""
    data = max(map(minor_of, data_versions), default=UNKNOWN)
    if UNKNOWN < minor_of(previous_release) < data:
        return f"the data was migrated to etcd {format_minor(data)}, which etcd {previous_release} cannot read"
    return ""
