# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Watches all keys, which exposes any missing revision, during the traffic and on each voter at the end."""

from __future__ import annotations

import hashlib
import itertools
import json
import random
import threading
import time
from collections.abc import Callable, Iterator, Mapping, Sequence
from typing import Any

from etcd_testbed.gateway import Gateway, GatewayError, decoded, encoded
from etcd_testbed.waiting import NotInTime

from .endpoints import Endpoint
from .history import Change, Replica, Stored, Transaction, Watch

ALL_KEYS = {"key": encoded("\0"), "range_end": encoded("\0")}
QUIET_SECONDS = 0.5
"""The idle time after which a watch moves to another member."""
LONGEST_WATCH_SECONDS = 3.0
PAUSE_AFTER_REFUSAL = 0.05
READ_SECONDS = 10.0


class Compacted(Exception):
    """The watched revisions are no longer there; ``revision`` is the newest that was compacted."""

    def __init__(self, revision: int) -> None:
        super().__init__(f"compacted up to revision {revision}")
        self.revision = revision


def messages(gateway: Gateway, start: int, timeout: float) -> Iterator[list[Transaction]]:
    """Watches all keys from revision `start`, and yields each message's transactions. The first list may be empty."""
    for message in gateway.stream("/watch", {"create_request": {**ALL_KEYS, "start_revision": start}}, timeout):
        if "compact_revision" in message:
            raise Compacted(int(message["compact_revision"]))
        if message.get("canceled"):
            raise GatewayError(200, -1, message.get("cancel_reason", "the watch was cancelled"))
        yield [
            Transaction(revision, tuple(_change(event) for event in events))
            for revision, events in itertools.groupby(message.get("events", []), _revision)
        ]


def _revision(event: Mapping[str, Any]) -> int:
    return int(event["kv"]["mod_revision"])


def _change(event: Mapping[str, Any]) -> Change:
    record = event["kv"]
    value = None if event.get("type") == "DELETE" else decoded(record.get("value", ""))
    return Change(decoded(record["key"]), value, int(record.get("lease", 0)))


class Watcher:
    """A background client that watches random members in turn, resuming each time at the next revision."""

    def __init__(
        self, endpoints: Callable[[], Sequence[Endpoint]], connect: Callable[[str], Gateway], rng: random.Random
    ) -> None:
        self._endpoints = endpoints
        self._connect = connect
        self._rng = rng
        self._stopping = threading.Event()
        self._thread = threading.Thread(target=self._work, name="a watcher of the traffic", daemon=True)
        self._next = 0
        self.watches: list[Watch] = []

    def start(self, revision: int) -> None:
        """Starts watching from `revision`."""
        self._next = revision
        self._thread.start()

    def stop(self) -> None:
        self._stopping.set()

    def join(self, timeout: float) -> None:
        self._thread.join(timeout)

    def _work(self) -> None:
        while not self._stopping.is_set():
            endpoints = self._endpoints()
            if endpoints:
                self._watch(self._rng.choice(endpoints), time.monotonic() + self._rng.uniform(0, LONGEST_WATCH_SECONDS))
            else:
                self._stopping.wait(PAUSE_AFTER_REFUSAL)

    def _watch(self, endpoint: Endpoint, deadline: float) -> None:
        start = self._next
        delivered: list[Transaction] = []
        gateway = self._connect(endpoint.url)
        try:
            # This request logs in if the cluster requires authentication.
            gateway.range("\0", serializable=True, timeout=QUIET_SECONDS)
            for message in messages(gateway, start, QUIET_SECONDS):
                delivered += message
                if self._stopping.is_set() or time.monotonic() > deadline:
                    break
        except Compacted as compacted:
            self._next = compacted.revision + 1
        except TimeoutError:
            pass
        except (OSError, GatewayError):
            self._stopping.wait(PAUSE_AFTER_REFUSAL)
        if delivered:
            self._next = max(transaction.revision for transaction in delivered) + 1
            self.watches.append(Watch(endpoint.name, start, tuple(delivered)))


def read_replica(name: str, gateway: Gateway, last: int) -> Replica:
    """Returns the member's data up to revision `last`. Raises ``NotInTime`` if the member does not deliver it."""
    compacted, base = 0, dict[str, Stored]()
    while True:
        start = compacted + 1
        delivered: list[Transaction] = []
        try:
            if last > max(compacted, 1):
                for message in messages(gateway, start, READ_SECONDS):
                    delivered += message
                    if delivered and delivered[-1].revision >= last:
                        break
            watch = Watch(name, start, tuple(transaction for transaction in delivered if transaction.revision <= last))
            return Replica(compacted, base, watch, _hashes(gateway, last))
        except Compacted as compaction:
            compacted = compaction.revision
            base = {
                decoded(record["key"]): Stored(
                    decoded(record.get("value", "")), int(record["mod_revision"]), int(record.get("lease", 0))
                )
                for record in _records(gateway, compacted)
            }
        except (OSError, GatewayError) as problem:
            reached = delivered[-1].revision if delivered else compacted
            raise NotInTime(
                f"waited {READ_SECONDS:g} s for {name} to deliver revision {last}; last saw: revision {reached}, "
                f"{type(problem).__name__}: {problem}"
            ) from problem


def _records(gateway: Gateway, revision: int) -> list[dict[str, Any]]:
    """Returns all keys at a revision from the member's local store."""
    request = {**ALL_KEYS, "revision": revision, "serializable": True}
    records: list[dict[str, Any]] = gateway.call("/kv/range", request, READ_SECONDS).get("kvs", [])
    return records


def _hashes(gateway: Gateway, revision: int) -> dict[str, str]:
    """Returns a hash of all keys with their revisions, and etcd's ``HashKV`` if the gateway has it (since 3.6)."""
    records = json.dumps(_records(gateway, revision), sort_keys=True)
    hashes = {"of all keys": hashlib.sha256(records.encode()).hexdigest()[:16]}
    try:
        answer = gateway.call("/maintenance/hashkv", {"revision": revision}, READ_SECONDS)
    except GatewayError as refusal:
        if refusal.http_status != 404:
            raise
    else:
        # The revisions that the hash covers depend on compaction, which members perform at different times.
        hashes[f"HashKV since revision {answer.get('compact_revision', 0)}"] = str(answer["hash"])
    return hashes
