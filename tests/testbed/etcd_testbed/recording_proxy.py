# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""An HTTP proxy for one client endpoint that records requests and injects faults.

    with RecordingProxy(member.client_url) as proxy:
        proxy.cut_off(1, "/cluster/member/add", forwarded=True)   # etcd adds the member, but the response is lost
        ...
    assert not proxy.mutating

Supports only plain HTTP: the JSON gateway and etcd's other paths, but not gRPC.
"""

from __future__ import annotations

import http.client
import json
import threading
from collections.abc import Callable
from dataclasses import dataclass
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from typing import TYPE_CHECKING, Any, Literal
from urllib.parse import urlsplit

from .ports import PORTS

if TYPE_CHECKING:
    from types import TracebackType

UPSTREAM_SECONDS = 60.0
READING = frozenset({
    "/version", "/health", "/readyz", "/livez", "/metrics", "/members",
    "/kv/range", "/kv/lease/timetolive", "/cluster/member/list", "/auth/authenticate", "/auth/status",
    "/maintenance/status", "/maintenance/hash", "/maintenance/hashkv", "/maintenance/snapshot",
})  # fmt: skip
"""Read-only paths. All others count as mutating."""
BAD_GATEWAY = (
    b"<html><head><title>502 Bad Gateway</title></head><body><center><h1>502 Bad Gateway</h1></center></body></html>\n"
)
_PREFIXES = ("/v3beta", "/v3alpha", "/v3")


@dataclass
class Recorded:
    """A request and its outcome."""

    method: str
    path: str
    """The path without the gateway's version: ``/cluster/member/add``."""
    body: dict[str, Any]
    headers: dict[str, str]
    status: int | None = None
    """etcd's HTTP status, or ``None`` if the request was not forwarded or has no response."""
    answered: bool = False
    """Whether the response was sent to the client."""

    @property
    def is_mutating(self) -> bool:
        if self.path == "/maintenance/alarm":
            return self.body.get("action", "GET") not in ("GET", 0)
        return self.path not in READING


@dataclass
class _Rule:
    """An action for the n-th request to a path."""

    number: int
    path: str
    forwarded: bool
    action: Callable[[_Exchange], None]
    every: bool = False
    """Whether the action also applies to all later requests."""
    met: int = 0
    """The number of matching requests so far."""

    def fits(self, recorded: Recorded, forwarded: bool) -> bool:
        """Counts the request if it matches, and returns whether the action applies to it."""
        if self.forwarded is not forwarded or (self.path and self.path != recorded.path):
            return False
        self.met += 1
        return self.met >= self.number if self.every else self.met == self.number


class RecordingProxy:
    """Records requests and forwards them to ``target``.

    A fault applies to the n-th request to ``path`` (any path if empty), counted from 1 after the fault is added.
    """

    def __init__(self, target: str) -> None:
        self._target = urlsplit(target)
        if self._target.scheme != "http":
            raise ValueError(f"{target}: the recording proxy reads plain HTTP only")
        self._port = PORTS.take()
        self._lock = threading.Lock()
        self._rules: list[_Rule] = []
        self._requests: list[Recorded] = []
        self._closing = threading.Event()
        self._server = _Server(("127.0.0.1", self._port), _Exchange)
        self._server.proxy = self
        self._thread = threading.Thread(
            target=self._server.serve_forever,
            kwargs={"poll_interval": 0.02},
            name=f"recording proxy {self._port}",
            daemon=True,
        )
        self.url = f"http://127.0.0.1:{self._port}"

    def __enter__(self) -> RecordingProxy:
        self._thread.start()
        return self

    def __exit__(
        self, kind: type[BaseException] | None, problem: BaseException | None, trace: TracebackType | None
    ) -> None:
        self._closing.set()
        self._server.shutdown()
        self._server.server_close()
        self._thread.join()
        PORTS.give_back([self._port])

    @property
    def requests(self) -> list[Recorded]:
        """All requests so far, in the order in which they arrived."""
        with self._lock:
            return list(self._requests)

    @property
    def mutating(self) -> list[Recorded]:
        """The mutating requests, whether or not they reached etcd."""
        return [request for request in self.requests if request.is_mutating]

    def forget(self) -> None:
        """Clears the recorded requests and the faults."""
        with self._lock:
            self._requests.clear()
            self._rules.clear()

    # -- faults --------------------------------------------------------------------------------------------------------

    def cut_off(self, number: int = 1, path: str = "", forwarded: bool = False) -> None:
        """Closes the request's connection without a response. With ``forwarded``, etcd executes it first."""
        self._add(_Rule(number, path, forwarded, _Exchange.hang_up))

    def hang(self, number: int = 1, path: str = "", forwarded: bool = False) -> None:
        """Accepts this request and all later ones, but never responds."""
        self._add(_Rule(number, path, forwarded, _Exchange.never_answer, every=True))

    def answer_html(self, number: int = 1, path: str = "", status: int = 502) -> None:
        """Responds to this request and all later ones with a reverse proxy's HTML error page."""
        self._add(
            _Rule(number, path, False, lambda exchange: exchange.answer(status, BAD_GATEWAY, "text/html"), every=True)
        )

    def call(self, number: int, action: Callable[[Recorded], None], path: str = "", forwarded: bool = False) -> None:
        """Runs ``action`` before the request is forwarded or, with ``forwarded``, before the response is sent.

        Use it to kill the client at an exact point, or to change the cluster concurrently.
        """
        self._add(_Rule(number, path, forwarded, lambda exchange: action(exchange.recorded)))

    def _add(self, rule: _Rule) -> None:
        with self._lock:
            self._rules.append(rule)

    # -- used by the request handlers ----------------------------------------------------------------------------------

    def record(self, recorded: Recorded) -> None:
        with self._lock:
            self._requests.append(recorded)

    def rules_for(self, recorded: Recorded, forwarded: bool) -> list[_Rule]:
        """Returns the rules that apply to the request before or after it is forwarded, and advances their counts."""
        with self._lock:
            return [rule for rule in self._rules if rule.fits(recorded, forwarded)]

    def forward(self, method: str, path: str, body: bytes, headers: dict[str, str]) -> tuple[int, bytes, str]:
        """Returns the status, body and content type of etcd's response."""
        connection = http.client.HTTPConnection(
            self._target.hostname or "", self._target.port or 0, timeout=UPSTREAM_SECONDS
        )
        try:
            connection.request(method, path, body or None, headers)
            response = connection.getresponse()
            return response.status, response.read(), response.getheader("Content-Type", "application/json")
        finally:
            connection.close()

    def wait_for_end(self) -> None:
        self._closing.wait()


class _Server(ThreadingHTTPServer):
    daemon_threads = True
    block_on_close = False
    allow_reuse_address = True
    proxy: RecordingProxy

    def handle_error(self, request: object, client_address: object) -> None:
        """Ignores errors, because tests disconnect clients on purpose."""


class _Exchange(BaseHTTPRequestHandler):
    """Handles the requests of one connection."""

    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True
    server: _Server
    recorded: Recorded
    _is_over = False

    def log_message(self, *args: Any, **named: Any) -> None:
        """Disables logging, because requests are recorded."""

    def do_GET(self) -> None:
        self._exchange("GET")

    def do_POST(self) -> None:
        self._exchange("POST")

    def _exchange(self, method: Literal["GET", "POST"]) -> None:
        """Records one request, forwards it and sends the response, unless a rule ends the exchange first."""
        proxy = self.server.proxy
        body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        headers = {
            name: value
            for name, value in self.headers.items()
            if name.lower() not in ("host", "content-length", "connection")
        }
        self.recorded = Recorded(method, _without_version(self.path), _parse_body(body), headers)
        self._is_over = False
        proxy.record(self.recorded)
        self._apply(proxy.rules_for(self.recorded, forwarded=False))
        if self._is_over:
            return
        try:
            self.recorded.status, response, content_type = proxy.forward(method, self.path, body, headers)
        except (OSError, http.client.HTTPException):
            self.hang_up()
            return
        self._apply(proxy.rules_for(self.recorded, forwarded=True))
        if not self._is_over:
            # Set this first, because a test may check it as soon as the response arrives.
            self.recorded.answered = True
            self.answer(self.recorded.status, response, content_type)

    def _apply(self, rules: list[_Rule]) -> None:
        for rule in rules:
            if not self._is_over:
                rule.action(self)

    # -- rule actions --------------------------------------------------------------------------------------------------

    def answer(self, status: int, body: bytes, content_type: str) -> None:
        self._is_over = True
        self.send_response(status)
        self.send_header("Content-Type", content_type)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    def hang_up(self) -> None:
        self._is_over = True
        self.close_connection = True

    def never_answer(self) -> None:
        self.server.proxy.wait_for_end()
        self.hang_up()


def _without_version(path: str) -> str:
    for prefix in _PREFIXES:
        if path.startswith(prefix + "/"):
            return path[len(prefix) :]
    return path.partition("?")[0]


def _parse_body(body: bytes) -> dict[str, Any]:
    """Parses a request body. Anything but a JSON object is returned under the key ``unreadable``."""
    try:
        parsed = json.loads(body or b"{}")
    except ValueError:
        return {"unreadable": body.decode(errors="replace")}
    return parsed if isinstance(parsed, dict) else {"unreadable": parsed}
