# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Rules for a member that did not return after a change: whether it is only slow, and whether rollback is safe."""

from __future__ import annotations

import typing as t

from ..deploy.storage_version import UNKNOWN, minor_of
from ..state.model import Cluster
from ..state.peer_urls import comparable_urls
from ..state.quorum import LAGGING, VOTE_LOST, diagnosis
from ..state.versions import format_minor

Settings = t.Mapping[str, str]

_PEER_URLS = "ETCD_INITIAL_ADVERTISE_PEER_URLS"
_LISTENERS = {_PEER_URLS: "ETCD_LISTEN_PEER_URLS", "ETCD_ADVERTISE_CLIENT_URLS": "ETCD_LISTEN_CLIENT_URLS"}
_DIRECTORIES = ("ETCD_DATA_DIR", "ETCD_WAL_DIR")
# etcd logs these after it has loaded its data, while it cannot commit an entry (server/etcdserver/server.go publish).
_CANNOT_PUBLISH = ("failed to publish local member", "publish error")
_IDLE_SECONDS = 5.0


def relevant_settings(settings: Settings) -> dict[str, str]:
    """Returns only the URL and directory settings, which decide whether a rollback is safe. None of them is secret."""
    return {name: settings[name] for name in (*_LISTENERS, *_LISTENERS.values(), *_DIRECTORIES) if name in settings}


def is_isolated(log: t.Iterable[str], idle_seconds: float) -> bool:
    """Returns whether a member that is not ready is cut off from the cluster, and not loading data or catching up.

    `idle_seconds` is the time since it last wrote its database or an incoming snapshot.
    """
    return idle_seconds >= _IDLE_SECONDS and any(map(_is_publish_failure, log))


def _is_publish_failure(log_line: str) -> bool:
    return any(text in log_line for text in _CANNOT_PUBLISH)


def only_lags_or_lost_vote(cluster: Cluster, member_id: int) -> bool:
    """Returns whether an unhealthy member only lags behind the leader or has lost its vote. No rollback helps then."""
    problems = (diagnosis(cluster, member) for member in cluster.members if member.member_id == member_id)
    return any(problem is not None and problem.kind in (LAGGING, VOTE_LOST) for problem in problems)


def urls_to_verify(before: Settings, after: Settings) -> list[list[str]]:
    """Returns the advertised peer URLs and the advertised client URLs, each only if they or their listener changed.

    They need a test, because etcd reports that it is ready even if nothing listens there.
    """
    return [
        after[advertised].split(",")
        for advertised, listen in _LISTENERS.items()
        if advertised in after and any(before.get(name) != after.get(name) for name in (advertised, listen))
    ]


def identity_obstacle(before: Settings, after: Settings, registered: t.Sequence[str]) -> str:
    """Returns why a member cannot go back from the settings `after` to those `before`; empty if it can.

    `registered` are its peer URLs in the member list; empty if they are unknown.
    """
    if not before:
        return ""
    if any(before.get(name, "").rstrip("/") != after.get(name, "").rstrip("/") for name in _DIRECTORIES):
        return "the previous settings name another data or WAL directory"
    old_urls, new_urls = (comparable_urls(settings.get(_PEER_URLS, "").split(",")) for settings in (before, after))
    if old_urls not in (new_urls, comparable_urls(tuple(registered))):
        return "the peer URLs have changed, and the cluster may no longer have the previous ones"
    return ""


def storage_obstacle(previous_release: str, data_versions: t.Iterable[str]) -> str:
    """Returns why the previous binary cannot run on data with these storage and cluster versions; empty if it can."""
    data_minor = max(map(minor_of, data_versions), default=UNKNOWN)
    if UNKNOWN < minor_of(previous_release) < data_minor:
        return f"the data was migrated to etcd {format_minor(data_minor)}, which etcd {previous_release} cannot read"
    return ""
