# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Generates histories from an in-memory etcd with one injected fault, which a checker must detect."""

from __future__ import annotations

import random
import threading
from collections.abc import Callable, Mapping
from typing import Any, Literal, cast

from etcd_testbed.gateway import Gateway, decoded

from .driver import Driver
from .endpoints import Endpoint
from .history import Change, History, Operation, Replica, Transaction, Watch

Fault = Literal["lost write", "stale read", "double application"]
PREFIX = "planted/"
EVERY = 40
"""The average number of writes or reads per injected fault."""


class PlantedStore:
    """An in-memory fake of the gateway calls that drivers make. Leases never expire and are never attached to keys."""

    def __init__(self, fault: Fault | None, rng: random.Random) -> None:
        self._fault = fault
        self._rng = rng
        self._lock = threading.Lock()
        self._records: dict[str, dict[str, Any]] = {}
        self._older: dict[str, tuple[int, dict[str, Any]]] = {}
        """The data for stale reads: the last revision before each key was overwritten, and its version at that time."""
        self.transactions: list[Transaction] = []

    @property
    def revision(self) -> int:
        """The current revision, which is 1 for a new store."""
        return len(self.transactions) + 1

    def close(self) -> None:
        """Does nothing, because the fake has no connection."""

    def call(self, path: str, body: Mapping[str, Any], _timeout: float) -> dict[str, Any]:
        with self._lock:
            answer = self._answer(path, body)
            return {"header": {"revision": self.revision}, **answer}

    def _answer(self, path: str, body: Mapping[str, Any]) -> dict[str, Any]:
        answers: Mapping[str, Callable[[Mapping[str, Any]], dict[str, Any]]] = {
            "/kv/put": self._put,
            "/kv/range": self._range,
            "/kv/deleterange": self._delete,
            "/kv/txn": self._compare_and_swap,
        }
        return answers.get(path, lambda _body: {"TTL": 0})(body)

    def _should_inject(self, fault: Fault) -> bool:
        return self._fault == fault and self._rng.randrange(EVERY) == 0

    def _put(self, record: Mapping[str, Any]) -> dict[str, Any]:
        if self._should_inject("lost write"):
            return {"header": {"revision": self.revision + 1}}
        before = self._records.get(record["key"])
        self._write(record["key"], record["value"])
        answer = {"header": {"revision": self.revision}}
        if before and self._should_inject("double application"):
            self._write(record["key"], before["value"])
        return answer

    def _write(self, key: str, value: str) -> None:
        if key in self._records:
            self._older[key] = (self.revision, self._records[key])
        self._change(Change(decoded(key), decoded(value)))
        self._records[key] = {"value": value, "mod_revision": self.revision}

    def _compare_and_swap(self, body: Mapping[str, Any]) -> dict[str, Any]:
        (compare,) = body["compare"]
        if self._records.get(compare["key"], {}).get("mod_revision", 0) == compare["mod_revision"]:
            return {"succeeded": True, **self._put(body["success"][0]["request_put"])}
        return {"responses": [{"response_range": self._range_response(compare["key"])}]}

    def _range(self, body: Mapping[str, Any]) -> dict[str, Any]:
        key = body["key"]
        if key in self._older and not body.get("serializable") and self._should_inject("stale read"):
            revision, record = self._older[key]
            return {"header": {"revision": revision}, "kvs": [record]}
        return self._range_response(key)

    def _range_response(self, key: str) -> dict[str, Any]:
        return {"kvs": [self._records[key]]} if key in self._records else {}

    def _delete(self, body: Mapping[str, Any]) -> dict[str, Any]:
        if self._records.pop(body["key"], None) is None:
            return {}
        self._older.pop(body["key"], None)
        self._change(Change(decoded(body["key"]), None))
        return {"deleted": 1}

    def _change(self, change: Change) -> None:
        self.transactions.append(Transaction(self.revision + 1, (change,)))


def planted_history(fault: Fault | None, operations: int, seed: int = 7, drivers: int = 4) -> History:
    """Runs real drivers against a fake store with this fault, and returns the history. It is valid without a fault."""
    store = PlantedStore(fault, random.Random(seed))
    recorded: dict[tuple[str, int], Operation] = {}
    stopping = threading.Event()

    def note(operation: Operation) -> None:
        recorded[operation.driver, operation.number] = operation
        if len(recorded) >= operations:
            stopping.set()

    members = [Endpoint("etcd1", "1"), Endpoint("etcd2", "2")]
    threads = [
        threading.Thread(
            target=Driver(
                f"driver{number}",
                PREFIX,
                lambda: members,
                lambda _url: cast(Gateway, store),
                random.Random(f"{seed} {number}"),
                note,
            ).work,
            args=(1e9, stopping),
        )
        for number in range(drivers)
    ]
    for thread in threads:
        thread.start()
    for thread in threads:
        thread.join()
    replica = Replica(0, {}, Watch("etcd1", 1, tuple(store.transactions)), {})
    return History(PREFIX, tuple(sorted(recorded.values(), key=lambda finished: finished.called)), replicas=(replica,))
