# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Who carries a change out: the collection's own modules, or etcd's plain interface, as other tools use it."""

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
SECONDS_OF_AN_ID = 1.1
"""A member's id is made of its URL and the second: who was removed in this one is refused in it by any name."""
SECONDS_TO_ANSWER = 1.5
IMPATIENT = {"request_timeout": SECONDS_TO_ANSWER, "wait_timeout": 0, "stall_timeout": 3}
SECONDS_TO_CATCH_UP = 3
NOT_IN_SYNC = "in sync with leader"
UNKNOWN_OUTCOME = ("timed out", "server stopped")
"""What a leader says that has to wait, or that removes itself."""
TOO_YOUNG = "unhealthy cluster"
"""What etcd says while the connections among its members are younger than its health interval, and if one is down."""


@dataclass(frozen=True)
class Answer:
    """How a change ended. `is_known` is False where nobody answered, and it may have been made or not. `is_quick`
    is False where a member that was only slow may have been counted as dead. The collection reports
    `fault_tolerance` for an accepted change, and `healthy_ids` for a refused one.
    """

    is_done: bool
    words: str = ""
    is_known: bool = True
    is_quick: bool = True
    fault_tolerance: int | None = None
    healthy_ids: frozenset[int] = frozenset()


DONE = Answer(True, "done")


class Operator(Protocol):
    """The changes of membership. None of them raises for what the cluster or the network does."""

    def add(self, node: Node, peer_url: str, learner: bool) -> Answer: ...

    def promote(self, node: Node) -> Answer: ...

    def remove(self, node: Node) -> Answer: ...

    def update(self, node: Node, peer_urls: list[str]) -> Answer: ...

    def environment(self, node: Node, model: Model) -> dict[str, str]:
        """The ETCD_* variables that say to a registered member who it is, when it is started for the first time."""


class Collection:
    """By the module etcd_member, each time as a careful operator does it: in check mode, for true, and once more."""

    def __init__(self, cluster: Cluster, is_strict: bool, properties: Properties) -> None:
        self._cluster = cluster
        self._properties = properties
        self._seconds_to_settle = HEALTH_INTERVAL + 1.0 if is_strict else 0.0

    def add(self, node: Node, peer_url: str, learner: bool) -> Answer:
        return self._change(node.member, peer_urls=[peer_url], learner=learner)

    def promote(self, node: Node) -> Answer:
        # Only a learner that runs is worth waiting for: nobody else starts one meanwhile.
        return self._about(node, state="promoted", wait_timeout=SECONDS_TO_CATCH_UP if node.is_up else 0)

    def remove(self, node: Node) -> Answer:
        return self._about(node, state="absent")

    def update(self, node: Node, peer_urls: list[str]) -> Answer:
        return self._about(node, peer_urls=peer_urls)

    def environment(self, node: Node, model: Model) -> dict[str, str]:
        run = self._ensure(None, member_id=f"{node.member_id:x}")
        return run["environment"] if run.ok else _identity(node, model)

    def _about(self, node: Node, **options: Any) -> Answer:
        return self._change(None, member_id=f"{node.member_id:x}", **options)

    def _change(self, host: Member | None, **options: Any) -> Answer:
        foretold = self._ensure(host, check_mode=True, **options)
        run = self._ensure(host, **options)
        if not run.ok:
            words = run.refusal or f"{run.error}: {run.message}"
            healthy = frozenset(int(member["id"], 16) for member in run.json.get("members", ()) if member["healthy"])
            return Answer(False, words, run.refusal is not None, run.seconds <= SECONDS_TO_ANSWER, healthy_ids=healthy)
        details = f"{options}: check mode said {foretold}, then it was {run}"
        self._properties.always("P31", _passes(foretold) or (foretold.ok and foretold.changed == run.changed), details)
        again = self._ensure(host, **options)
        self._properties.always(
            "P32", _passes(again) or (again.ok and not again.changed), f"{options}: {run}, and then {again}"
        )
        return replace(DONE, fault_tolerance=run["quorum"]["fault_tolerance"])

    def _ensure(self, host: Member | None, **options: Any) -> Run:
        """Asks again while connections are too young, as the module itself would wait for that, and for more."""
        deadline = time.monotonic() + self._seconds_to_settle
        while True:
            run = ensure(self._cluster, host, **{**IMPATIENT, **options})
            if run.refusal != CLUSTER_UNSETTLED or time.monotonic() > deadline:
                return run
            time.sleep(0.2)


def _passes(run: Run) -> bool:
    """Whether it changed nothing for a reason that goes away by itself: neither check mode nor we wait for that.

    It may also have counted a member as dead that did not answer in time, and does so a moment later.
    """
    if run.refusal is None:
        return run.error == TIMEOUT
    return CODES[run.refusal].retry_policy != FINAL or run.seconds > SECONDS_TO_ANSWER


class PlainEtcd:
    """By single requests to the leader; what it refuses for the youth of its connections, or of an id, is asked again
    until that can be no reason.
    """

    def __init__(self, cluster: Cluster, is_strict: bool) -> None:
        self._cluster = cluster
        self._patience = HEALTH_INTERVAL + 1.0 if is_strict else 0.0

    def add(self, node: Node, peer_url: str, learner: bool) -> Answer:
        answer = self._ask("member_add", [peer_url], learner)
        if not any(words in answer.words for words in ID_IS_TAKEN):
            return answer
        time.sleep(SECONDS_OF_AN_ID)
        return self._ask("member_add", [peer_url], learner)

    def promote(self, node: Node) -> Answer:
        answer = self._ask("member_promote", node.member_id)
        deadline = time.monotonic() + SECONDS_TO_CATCH_UP
        while node.is_up and NOT_IN_SYNC in answer.words and time.monotonic() < deadline:
            time.sleep(0.1)
            answer = self._ask("member_promote", node.member_id)
        return answer

    def remove(self, node: Node) -> Answer:
        return self._ask("member_remove", node.member_id)

    def update(self, node: Node, peer_urls: list[str]) -> Answer:
        return self._ask("member_update", node.member_id, peer_urls)

    def environment(self, node: Node, model: Model) -> dict[str, str]:
        return _identity(node, model)

    def _ask(self, request: str, *arguments: object) -> Answer:
        deadline = time.monotonic() + self._patience
        while True:
            try:
                asked = self._cluster.leader
                getattr(asked.gateway, request)(*arguments, timeout=REQUEST_SECONDS)
                return DONE
            except GatewayError as refusal:
                if TOO_YOUNG not in refusal.message or time.monotonic() > deadline:
                    is_known = not any(words in refusal.message for words in UNKNOWN_OUTCOME)
                    return Answer(False, refusal.message, is_known)
                time.sleep(0.2)
            except OSError as problem:
                return Answer(False, f"{type(problem).__name__}: {problem}", is_known=False)


def _identity(node: Node, model: Model) -> dict[str, str]:
    """What one writes by hand, knowing the members."""
    entries = [f"{member.name}={url}" for member in model.members() for url in member.peer_urls]
    return {
        "ETCD_NAME": node.name,
        "ETCD_INITIAL_ADVERTISE_PEER_URLS": ",".join(node.peer_urls),
        "ETCD_INITIAL_CLUSTER": ",".join(entries),
        "ETCD_INITIAL_CLUSTER_STATE": "existing",
    }


def operator_of(through: str, cluster: Cluster, is_strict: bool, properties: Properties) -> Operator:
    """`through` is `collection` or `etcd`."""
    if through == "collection":
        return Collection(cluster, is_strict, properties)
    return PlainEtcd(cluster, is_strict)
