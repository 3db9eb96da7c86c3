# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The acknowledged writes that must survive, across restores and recoveries."""

from __future__ import annotations

import json
from collections import defaultdict
from collections.abc import Iterator

from .site import CLIENT
from .state import State


class Ledger:
    """The acknowledged keys and the highest revision of each cluster. `cluster_id` identifies the current cluster."""

    def __init__(self) -> None:
        self.cluster_id: int | None = None
        self.held: dict[str, set[str]] = defaultdict(set)
        """The keys that each host had when it last served. Damage to its disk empties the set."""
        self._replaced: set[int] = set()
        self._keys: dict[int | None, set[str]] = defaultdict(set)
        self._revisions: dict[int | None, int] = defaultdict(int)
        self._consent: set[str] | None = None
        self._lines = 0

    @property
    def required(self) -> set[str]:
        """The keys that the current cluster must have."""
        return set(self._keys[self.cluster_id])

    def consent(self, kept: set[str] | None) -> set[str] | None:
        """Allows the next cluster to lose all keys but `kept`; None allows no loss. Returns the previous setting."""
        previous, self._consent = self._consent, kept
        return previous

    def forget(self, state: State) -> None:
        """Resets the ledger after the operator has deleted the cluster. A new cluster may reuse any earlier ID."""
        self.__init__()
        self._lines = len(state.hosts[CLIENT]["client"]["acknowledged"])

    def record(self, state: State, group: list[str]) -> Iterator[str]:
        """Records new acknowledged writes, and yields a message for each member with lost keys or a lower revision."""
        lines = state.hosts[CLIENT]["client"]["acknowledged"]
        for key, response in (line.split(" ", 1) for line in lines[self._lines :]):
            header = json.loads(response)["header"]
            self._keys[header["cluster_id"]].add(key)
            self._raise_revision(header["cluster_id"], header["revision"])
        self._lines = len(lines)
        cluster_ids = {member["cluster_id"] for member in map(state.member, group) if member}
        for cluster_id in cluster_ids - self._replaced - {self.cluster_id}:
            self._switch_to_cluster(cluster_id)
        serving = state.serving(self.cluster_id)
        for host, member in serving.items():
            self.held[host] = set(member["keys"])
            if missing := self.required - self.held[host]:
                yield f"{host} lacks {len(missing)} of {len(self.required)} acknowledged writes"
            if member["revision"] < self._revisions[self.cluster_id]:
                yield f"the revision has fallen from {self._revisions[self.cluster_id]} to {member['revision']}"
        for member in serving.values():
            self._raise_revision(self.cluster_id, member["revision"])

    def _raise_revision(self, cluster_id: int | None, revision: int) -> None:
        self._revisions[cluster_id] = max(self._revisions[cluster_id], revision)

    def _switch_to_cluster(self, cluster_id: int) -> None:
        """Makes this the current cluster. It inherits the revision and the required keys, less any accepted loss."""
        self._keys[cluster_id] |= self.required if self._consent is None else self._consent
        self._raise_revision(cluster_id, self._revisions[self.cluster_id])
        self._replaced.add(self.cluster_id)
        self.cluster_id, self._consent = cluster_id, None
        self.held.clear()
