# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Creates numbered ConfigMaps and watches them, as a client behind a load balancer does."""

from __future__ import annotations

import http.client
import itertools
import json
import ssl
import threading
from collections.abc import Sequence
from concurrent.futures import Future, ThreadPoolExecutor
from contextlib import suppress

from etcd_testbed import waiting
from tests.integration.existing.api_server import CONFIG_MAPS, ApiServer, HttpError
from tests.integration.real_clients.report import Writes

WRITES_PER_SECOND = 10
PROBE_SECONDS = 0.5
WORKERS = 120
"""Enough to keep the rate while every request waits for its timeout."""
ERRORS = (OSError, http.client.HTTPException)


class ConfigMapLoad:
    """Writes are never retried. The watch resumes at its last resource version and never lists again."""

    def __init__(self, servers: Sequence[ApiServer]) -> None:
        self._servers = servers
        self._ready = dict.fromkeys(servers, True)
        self._writes: list[Future[Exception | None]] = []
        self._reported = 0
        self._seen: set[int] = set()
        self._stop = threading.Event()
        self._pool = ThreadPoolExecutor(WORKERS)
        version = json.loads(servers[0].request(CONFIG_MAPS))["metadata"]["resourceVersion"]
        self._loops = [self._pool.submit(self._probe_forever, server) for server in servers]
        self._loops += [self._pool.submit(self._watch, version), self._pool.submit(self._write_forever)]

    def close(self) -> None:
        self._stop.set()
        self._pool.shutdown()
        for loop in self._loops:
            loop.result()

    def report(self) -> Writes:
        """The writes since the last report. `lost` and `unseen` cover all writes."""
        start = len(self._writes)
        waiting.until(
            "an acknowledged ConfigMap",
            lambda: None if any(one.done() and not one.result() for one in self._writes[start:]) else "none",
        )
        outcomes = [write.result(waiting.DEADLINE_SECONDS) for write in self._writes[:]]
        acknowledged = frozenset(number for number, error in enumerate(outcomes) if error is None)
        recent, self._reported = outcomes[self._reported :], len(outcomes)
        with suppress(waiting.NotInTime):
            waiting.until("the watches", lambda: "behind" if self._unseen(acknowledged) else None)
        return Writes(
            requests=len(recent),
            failures=tuple(_text(error) for error in recent if error and not _is_restart(error)),
            restart_failures=tuple(_text(error) for error in recent if error and _is_restart(error)),
            lost=acknowledged - _stored(self._servers[0], cached=False),
            unseen=self._unseen(acknowledged),
        )

    def _unseen(self, acknowledged: frozenset[int]) -> frozenset[int]:
        caches = [_stored(server, cached=True) for server in self._servers]
        return acknowledged - self._seen.intersection(*caches)

    def _probe(self, server: ApiServer) -> bool:
        try:
            self._ready[server] = bool(server.request("/readyz"))
        except ERRORS:
            self._ready[server] = False
        return self._ready[server]

    def _probe_forever(self, server: ApiServer) -> None:
        while not self._stop.wait(PROBE_SECONDS):
            self._probe(server)

    def _pick(self, turn: int) -> ApiServer:
        ready = [server for server in self._servers if self._ready[server]] or list(filter(self._probe, self._servers))
        if not ready:
            raise OSError("no API server is ready")
        return ready[turn % len(ready)]

    def _write_forever(self) -> None:
        while not self._stop.wait(1 / WRITES_PER_SECOND):
            self._writes.append(self._pool.submit(self._write, len(self._writes)))

    def _write(self, number: int) -> Exception | None:
        try:
            self._pick(number).create_config_map(f"load-{number}", counter=str(number))
        except ERRORS as error:
            return error
        return None

    def _watch(self, version: str) -> None:
        for turn in itertools.count():
            with suppress(*ERRORS):
                for event in self._pick(turn).watch_config_maps(version):
                    if event["type"] == "ADDED" and "counter" in event["object"]["data"]:
                        self._seen.add(int(event["object"]["data"]["counter"]))
                        version = event["object"]["metadata"]["resourceVersion"]
            if self._stop.wait(0.1):
                return


def _stored(server: ApiServer, cached: bool) -> set[int]:
    listed = waiting.for_answer("the ConfigMaps", lambda: server.config_maps(cached))
    return {int(data["counter"]) for data in listed.values() if "counter" in data}


def _is_restart(error: Exception) -> bool:
    """Whether the API server was stopping or starting. It reports etcd's errors with status 500 or 504."""
    if isinstance(error, HttpError):
        return error.status in (429, 503)
    return isinstance(error, (ConnectionError, http.client.HTTPException, ssl.SSLEOFError))


def _text(error: Exception) -> str:
    if isinstance(error, HttpError) and error.text.startswith("{"):
        return f"HTTP {error.status}: {json.loads(error.text)['message']}"
    return f"{type(error).__name__}: {error}"
