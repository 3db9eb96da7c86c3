# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Compares the cluster with the model after each step."""

from __future__ import annotations

from contextlib import suppress
from typing import Any

from etcd_testbed import Cluster, waiting
from etcd_testbed.gateway import GatewayError

from .model import Model, Node
from .properties import Properties

REQUEST_SECONDS = 3.0
SETTLE_SECONDS = 15.0
"""The time allowed for elections, a restart and catching up on a busy machine."""
SYNC_SECONDS = 4.0
"""The time allowed for catching up. A slower member counts as out of sync, which is not a violation."""
STATUS_SECONDS = 0.5
"""The status request timeout. A member that waits for its first snapshot accepts connections but does not respond."""


class Checks:
    """The checks of a cluster against its model. `leader_id` is the leader that a member most recently reported."""

    def __init__(self, cluster: Cluster, model: Model, properties: Properties) -> None:
        self._cluster = cluster
        self._model = model
        self._properties = properties
        self._lost_quorum = False
        self.leader_id = 0

    def after_a_step(self) -> None:
        """Checks that no member has crashed and, given a quorum, that the member list and roles match the model."""
        self._require_no_crash()
        self.observe_replication()
        if not self._model.has_quorum:
            self._lost_quorum = True
            return
        records = self.member_list()
        if self._lost_quorum:
            self._lost_quorum = False
            self._properties.sometimes("S6")
        self._require_expected_members(records)
        self._require_expected_roles()

    def observe_replication(self) -> None:
        """Records which members are in sync. With broken links, that depends on who leads and who needs a snapshot."""
        model = self._model
        for node in model.nodes:
            if not (node.is_up and model.has_broken_links):
                node.is_in_sync = None
        if not model.has_broken_links or len(model.largest_groups(Node.is_linked_with)[0]) < model.majority:
            return
        try:
            leader, index = waiting.for_answer("a leader", self._leader_and_index, SETTLE_SECONDS)
        except waiting.NotInTime:
            return
        for node in model.members(lambda node: node.is_up):
            node.is_in_sync = _catches_up(node, index) if node.is_linked_with(leader) else None

    def _leader_and_index(self) -> tuple[Node, int]:
        """Returns the leader, confirmed by a linearizable read, and its applied index."""
        for node in self._model.healthy_voters:
            with suppress(OSError, GatewayError):
                status = node.member.status()
                if status["leader"] == node.member_id:
                    node.member.gateway.range("\0", timeout=REQUEST_SECONDS)
                    return node, status["applied"]
        raise ConnectionError("no voter leads a majority")

    def _require_no_crash(self) -> None:
        for node in self._model.nodes:
            if node.is_up or node.is_cut_off:
                self.require_running(node)

    def require_running(self, node: Node, where: str = "") -> None:
        log_tail = "" if node.member.is_running else node.member.log_tail(3)
        self._properties.always("P25", node.member.is_running, f"{node.name} ended {where}: {log_tail}")

    def member_list(self) -> list[dict[str, Any]]:
        """Returns the linearizable member list. The caller expects a quorum, so a timeout is a violation."""
        member_lists: list[list[dict[str, Any]]] = []

        def poll() -> str | None:
            try:
                member_lists.append(self._cluster.member_list())
                return None
            except (OSError, GatewayError) as problem:
                return str(problem)

        try:
            waiting.until("a list of the members", poll, SETTLE_SECONDS)
        except waiting.NotInTime as error:
            self._properties.always("P10", False, str(error))
        self._properties.always("P10", True)
        return member_lists[0]

    def _require_expected_members(self, records: list[dict[str, Any]]) -> None:
        listed = {record["ID"]: record for record in records}
        wanted = {node.member_id: node for node in self._model.members()}
        names = {record["name"] or record["peerURLs"][0] for record in records}
        self._properties.always("P2", set(listed) == set(wanted), f"listed: {names}, wanted: {self._names(wanted)}")
        for member_id, node in wanted.items():
            record = listed[member_id]
            is_right = record["isLearner"] != node.is_voter
            self._properties.always("P4", is_right, f"{node.name} is listed with isLearner={record['isLearner']}")
            is_right = record["peerURLs"] == node.peer_urls
            self._properties.always("P2", is_right, f"{node.name} is listed at {record['peerURLs']}")

    @staticmethod
    def _names(nodes: dict[int, Node]) -> set[str]:
        return {node.name for node in nodes.values()}

    def _require_expected_roles(self) -> None:
        """Waits for each serving member to report its expected role, which changes when it applies its promotion."""
        for node in self._model.serving:

            def poll(node: Node = node) -> str | None:
                try:
                    status = node.member.status()
                except (OSError, GatewayError) as problem:
                    return str(problem)
                self.leader_id = status["leader"]
                return None if status["is_learner"] != node.is_voter else f"is_learner={status['is_learner']}"

            try:
                waiting.until(f"{node.name} to be a {node.role}", poll, SETTLE_SECONDS)
            except waiting.NotInTime as disagreement:
                self._properties.always("P5", False, str(disagreement))
            self._properties.always("P5", True)

    def there_is_no_alarm(self) -> None:
        alarms = self._model.healthy_voters[0].member.gateway.call(
            "/maintenance/alarm", {"action": "GET"}, REQUEST_SECONDS
        )
        self._properties.always("P28", not alarms.get("alarms"), f"alarms: {alarms.get('alarms')}")


def _catches_up(node: Node, index: int) -> bool:
    """Returns whether the member applies `index` in time. Does not wait for one that is known to be out of sync."""

    def poll() -> str | None:
        try:
            status = node.member.gateway.status(timeout=STATUS_SECONDS)
        except (OSError, GatewayError) as problem:
            return str(problem)
        return None if status["leader"] and status["applied"] >= index else str(status)

    try:
        waiting.until(f"{node.name} to catch up", poll, 0 if node.is_in_sync is False else SYNC_SECONDS)
    except waiting.NotInTime:
        return False
    return True
