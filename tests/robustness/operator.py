# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Makes membership changes, either with the collection's modules or directly through etcd's API."""

from __future__ import annotations

import time
from dataclasses import dataclass, replace
from typing import Any, Protocol

from ansible_collections.quorum.etcd.plugins.module_utils._client.errors import TIMEOUT
from ansible_collections.quorum.etcd.plugins.module_utils._core.refusals.refusal import CLUSTER_UNSETTLED, CODES, FINAL

from etcd_testbed import Cluster, Member
from etcd_testbed.cluster import HEALTH_INTERVAL
from etcd_testbed.gateway import GatewayError
from tests.integration.modules.driver import Run, ensure

from .model import Model, Node
from .properties import Properties

REQUEST_SECONDS = 3.0
ID_IS_TAKEN = ("member not found", "member ID already exist")
NEW_ID_SECONDS = 1.1
"""The wait for a new member ID. etcd derives the ID from the URL and the current second, and rejects removed IDs."""
SECONDS_TO_ANSWER = 1.5
IMPATIENT = {"request_timeout": SECONDS_TO_ANSWER, "wait_timeout": 0, "stall_timeout": 3}
SECONDS_TO_CATCH_UP = 3
NOT_IN_SYNC = "in sync with leader"
UNKNOWN_OUTCOME = ("timed out", "server stopped")
"""Errors after which a change may still have been applied: the leader timed out or removed itself."""
UNHEALTHY_CLUSTER = "unhealthy cluster"
"""etcd's error while a member is down or the peer connections are younger than its health interval."""


@dataclass(frozen=True)
class Answer:
    """The result of a membership change.

    `is_known` is False if the change may or may not have been applied. `is_quick` is False if a slow member may have
    been counted as dead. The collection reports `fault_tolerance` for an accepted change, and `healthy_ids` for a
    refused one.
    """

    is_done: bool
    words: str = ""
    is_known: bool = True
    is_quick: bool = True
    fault_tolerance: int | None = None
    healthy_ids: frozenset[int] = frozenset()


DONE = Answer(True, "done")


class Operator(Protocol):
    """The interface for membership changes. Cluster and network errors are returned, not raised."""

    def add(self, node: Node, peer_url: str, learner: bool) -> Answer: ...

    def promote(self, node: Node) -> Answer: ...

    def remove(self, node: Node) -> Answer: ...

    def update(self, node: Node, peer_urls: list[str]) -> Answer: ...

    def environment(self, node: Node, model: Model) -> dict[str, str]:
        """Returns the ETCD_* variables that an added member needs for its first start."""


class Collection:
    """An operator that runs etcd_member three times per change: in check mode, for real, and to check idempotence."""

    def __init__(self, cluster: Cluster, is_strict: bool, properties: Properties) -> None:
        self._cluster = cluster
        self._properties = properties
        self._seconds_to_settle = HEALTH_INTERVAL + 1.0 if is_strict else 0.0

    def add(self, node: Node, peer_url: str, learner: bool) -> Answer:
        return self._change(node.member, peer_urls=[peer_url], learner=learner)

    def promote(self, node: Node) -> Answer:
        # Wait only for a running learner, because nothing will start a stopped one in the meantime.
        return self._change_by_id(node, state="promoted", wait_timeout=SECONDS_TO_CATCH_UP if node.is_up else 0)

    def remove(self, node: Node) -> Answer:
        return self._change_by_id(node, state="absent")

    def update(self, node: Node, peer_urls: list[str]) -> Answer:
        return self._change_by_id(node, peer_urls=peer_urls)

    def environment(self, node: Node, model: Model) -> dict[str, str]:
        run = self._ensure(None, member_id=f"{node.member_id:x}")
        return run["environment"] if run.ok else _environment_from_model(node, model)

    def _change_by_id(self, node: Node, **options: Any) -> Answer:
        return self._change(None, member_id=f"{node.member_id:x}", **options)

    def _change(self, host: Member | None, **options: Any) -> Answer:
        check_run = self._ensure(host, check_mode=True, **options)
        run = self._ensure(host, **options)
        if not run.ok:
            words = run.refusal or f"{run.error}: {run.message}"
            healthy = frozenset(int(member["id"], 16) for member in run.json.get("members", ()) if member["healthy"])
            return Answer(False, words, run.refusal is not None, run.seconds <= SECONDS_TO_ANSWER, healthy_ids=healthy)
        details = f"{options}: check mode said {check_run}, then it was {run}"
        self._properties.always(
            "P31", _failed_transiently(check_run) or (check_run.ok and check_run.changed == run.changed), details
        )
        second_run = self._ensure(host, **options)
        self._properties.always(
            "P32",
            _failed_transiently(second_run) or (second_run.ok and not second_run.changed),
            f"{options}: {run}, and then {second_run}",
        )
        return replace(DONE, fault_tolerance=run["quorum"]["fault_tolerance"])

    def _ensure(self, host: Member | None, **options: Any) -> Run:
        """Runs etcd_member, retrying while the cluster is unsettled. The module's own wait covers other cases too."""
        deadline = time.monotonic() + self._seconds_to_settle
        while True:
            run = ensure(self._cluster, host, **{**IMPATIENT, **options})
            if run.refusal != CLUSTER_UNSETTLED or time.monotonic() > deadline:
                return run
            time.sleep(0.2)


def _failed_transiently(run: Run) -> bool:
    """Returns whether the module failed for a temporary reason, which neither check mode nor these tests wait out.

    This includes a slow run, which may have counted a member as dead only because it responded late.
    """
    if run.refusal is None:
        return run.error == TIMEOUT
    return CODES[run.refusal].retry_policy != FINAL or run.seconds > SECONDS_TO_ANSWER


class PlainEtcd:
    """An operator that sends API requests to the leader, and retries refusals due to new connections or reused IDs."""

    def __init__(self, cluster: Cluster, is_strict: bool) -> None:
        self._cluster = cluster
        self._seconds_to_retry = HEALTH_INTERVAL + 1.0 if is_strict else 0.0

    def add(self, node: Node, peer_url: str, learner: bool) -> Answer:
        answer = self._send_to_leader("member_add", [peer_url], learner)
        if not any(words in answer.words for words in ID_IS_TAKEN):
            return answer
        time.sleep(NEW_ID_SECONDS)
        return self._send_to_leader("member_add", [peer_url], learner)

    def promote(self, node: Node) -> Answer:
        answer = self._send_to_leader("member_promote", node.member_id)
        deadline = time.monotonic() + SECONDS_TO_CATCH_UP
        while node.is_up and NOT_IN_SYNC in answer.words and time.monotonic() < deadline:
            time.sleep(0.1)
            answer = self._send_to_leader("member_promote", node.member_id)
        return answer

    def remove(self, node: Node) -> Answer:
        return self._send_to_leader("member_remove", node.member_id)

    def update(self, node: Node, peer_urls: list[str]) -> Answer:
        return self._send_to_leader("member_update", node.member_id, peer_urls)

    def environment(self, node: Node, model: Model) -> dict[str, str]:
        return _environment_from_model(node, model)

    def _send_to_leader(self, request: str, *arguments: object) -> Answer:
        deadline = time.monotonic() + self._seconds_to_retry
        while True:
            try:
                leader = self._cluster.leader
                getattr(leader.gateway, request)(*arguments, timeout=REQUEST_SECONDS)
                return DONE
            except GatewayError as refusal:
                if UNHEALTHY_CLUSTER not in refusal.message or time.monotonic() > deadline:
                    is_known = not any(words in refusal.message for words in UNKNOWN_OUTCOME)
                    return Answer(False, refusal.message, is_known)
                time.sleep(0.2)
            except OSError as problem:
                return Answer(False, f"{type(problem).__name__}: {problem}", is_known=False)


def _environment_from_model(node: Node, model: Model) -> dict[str, str]:
    """Returns the ETCD_* variables for a member's first start, computed without the collection."""
    entries = [f"{member.name}={url}" for member in model.members() for url in member.peer_urls]
    return {
        "ETCD_NAME": node.name,
        "ETCD_INITIAL_ADVERTISE_PEER_URLS": ",".join(node.peer_urls),
        "ETCD_INITIAL_CLUSTER": ",".join(entries),
        "ETCD_INITIAL_CLUSTER_STATE": "existing",
    }


def operator_of(through: str, cluster: Cluster, is_strict: bool, properties: Properties) -> Operator:
    """Returns the operator that `through` names: `collection` or `etcd`."""
    if through == "collection":
        return Collection(cluster, is_strict, properties)
    return PlainEtcd(cluster, is_strict)
