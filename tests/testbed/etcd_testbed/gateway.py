# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A client for etcd's JSON gateway that uses only the standard library.

It shares no code with the collection, so that tests can verify the collection's results independently.
"""

from __future__ import annotations

import base64
import contextlib
import http.client
import json
import ssl
import time
from collections.abc import Callable, Iterator
from typing import Any
from urllib.parse import urlsplit

LOGIN_WANTED = (2, 3, 7, 16)
"""gRPC codes that trigger a login.

Unknown ("auth: ..." from maintenance calls up to 3.5), InvalidArgument ("user name is empty"), PermissionDenied and
Unauthenticated.
"""
SECONDS_TO_LEARN_A_TOKEN = 2.0
SECONDS_TO_APPLY_A_TOKEN = 0.1


class GatewayError(Exception):
    """An error response from etcd. ``message`` is etcd's text."""

    def __init__(self, http_status: int, code: int, message: str) -> None:
        super().__init__(f"{message} (HTTP {http_status}, code {code})")
        self.http_status = http_status
        self.code = code
        self.message = message


class Gateway:
    """A client for one member. Raises ``OSError`` for network errors and :class:`GatewayError` for etcd errors.

    ``login`` takes the rejected token and returns a new one, or ``None`` if authentication is disabled. It is a
    callback because a learner accepts tokens but cannot issue them. With ``keeps_alive``, the client reuses one
    connection and is not thread-safe.
    """

    def __init__(
        self,
        url: str,
        minor: str = "3.5",
        tls: Callable[[], ssl.SSLContext | None] = lambda: None,
        login: Callable[[str | None], str | None] = lambda _refused: None,
        keeps_alive: bool = False,
    ) -> None:
        parts = urlsplit(url)
        self._host = parts.hostname or ""
        self._port = parts.port or 0
        self._tls = tls
        self._login = login
        self._token: str | None = None
        self._keeps_alive = keeps_alive
        self._connection: http.client.HTTPConnection | None = None
        self._prefix = "/v3beta" if minor == "3.3" else "/v3"
        self._has_linearizable_lists = minor not in ("3.3", "3.4")

    def close(self) -> None:
        """Closes the persistent connection, if any."""
        if self._connection is not None:
            self._connection.close()
            self._connection = None

    def get(self, path: str, timeout: float) -> tuple[int, str]:
        """Gets a path such as ``/health``, ``/version`` or ``/metrics``. Returns the HTTP status and body."""
        return self._request("GET", path, None, {}, timeout)

    def call(self, path: str, body: dict[str, Any] | None = None, timeout: float = 5.0) -> dict[str, Any]:
        """Calls a gateway path such as ``/cluster/member/list``, and authenticates if required."""
        try:
            return self._call(path, body or {}, timeout)
        except GatewayError as error:
            # There is no token yet, or a restarted 3.5 member has lost it. Log in only on demand: a login needs a
            # quorum, whereas older versions report their status without one.
            if error.code not in LOGIN_WANTED or not self._renew_token():
                raise
        return self._call_with_a_new_token(path, body or {}, timeout)

    def _call_with_a_new_token(self, path: str, body: dict[str, Any], timeout: float) -> dict[str, Any]:
        """Retries until this member has applied the token, which another member may have issued."""
        began = renewed = time.monotonic()
        while True:
            try:
                return self._call(path, body, timeout)
            except GatewayError as error:
                now = time.monotonic()
                if "invalid auth token" not in error.message or now >= began + SECONDS_TO_LEARN_A_TOKEN:
                    raise
            if now >= renewed + SECONDS_TO_APPLY_A_TOKEN:
                # The token is shared, and the member restarted after it was issued.
                renewed = now
                self._renew_token()
            time.sleep(0.01)

    def authenticate(self, name: str, password: str, timeout: float = 5.0) -> str:
        """Returns a token for the user. Only voting members issue tokens."""
        self._token = None
        return str(self._call("/auth/authenticate", {"name": name, "password": password}, timeout)["token"])

    def status(self, timeout: float = 1.0) -> dict[str, Any]:
        """Returns the member's status, with numbers as ``int`` and defaults for omitted fields."""
        response = self.call("/maintenance/status", timeout=timeout)
        header = response.get("header", {})
        return {
            "cluster_id": int(header.get("cluster_id", 0)),
            "member_id": int(header.get("member_id", 0)),
            "revision": int(header.get("revision", 0)),
            "leader": int(response.get("leader", 0)),
            "term": int(response.get("raftTerm", 0)),
            "index": int(response.get("raftIndex", 0)),
            "applied": int(response.get("raftAppliedIndex", 0)),
            "version": response.get("version", ""),
            "is_learner": bool(response.get("isLearner", False)),
            "errors": response.get("errors", []),
        }

    def member_list(self, linearizable: bool = True, timeout: float = 5.0) -> list[dict[str, Any]]:
        """Lists the members with etcd's fields: ``ID`` (int), ``name``, ``peerURLs``, ``clientURLs``, ``isLearner``."""
        if linearizable and not self._has_linearizable_lists:
            self.call("/kv/range", {"key": encoded("\0"), "limit": 1, "keys_only": True}, timeout)
        response = self.call(
            "/cluster/member/list", {"linearizable": linearizable} if self._has_linearizable_lists else {}, timeout
        )
        return [_parse_member(record) for record in response.get("members", [])]

    def member_add(self, peer_urls: list[str], learner: bool = False, timeout: float = 5.0) -> int:
        """Registers a member and returns its id."""
        return int(
            self.call("/cluster/member/add", {"peerURLs": peer_urls, "isLearner": learner}, timeout)["member"]["ID"]
        )

    def member_remove(self, member_id: int, timeout: float = 5.0) -> None:
        self.call("/cluster/member/remove", {"ID": str(member_id)}, timeout)

    def member_promote(self, member_id: int, timeout: float = 5.0) -> None:
        self.call("/cluster/member/promote", {"ID": str(member_id)}, timeout)

    def member_update(self, member_id: int, peer_urls: list[str], timeout: float = 5.0) -> None:
        self.call("/cluster/member/update", {"ID": str(member_id), "peerURLs": peer_urls}, timeout)

    def move_leader(self, member_id: int, timeout: float = 5.0) -> None:
        """Transfers leadership. Must be sent to the leader."""
        self.call("/maintenance/transfer-leadership", {"targetID": str(member_id)}, timeout)

    def put(self, key: str, value: str, timeout: float = 5.0) -> int:
        """Writes a key and returns the revision."""
        response = self.call("/kv/put", {"key": encoded(key), "value": encoded(value)}, timeout)
        return int(response["header"]["revision"])

    def range(
        self, key: str, prefix: bool = False, serializable: bool = False, timeout: float = 5.0
    ) -> tuple[int, dict[str, tuple[str, int]]]:
        """Returns the store revision, and each matching key's value and modification revision."""
        body: dict[str, Any] = {"key": encoded(key), "serializable": serializable}
        if prefix:
            body["range_end"] = encoded(key[:-1] + chr(ord(key[-1]) + 1))
        response = self.call("/kv/range", body, timeout)
        entries = {
            decoded(entry["key"]): (decoded(entry.get("value", "")), int(entry["mod_revision"]))
            for entry in response.get("kvs", [])
        }
        return int(response["header"]["revision"]), entries

    def _renew_token(self) -> bool:
        """Logs in again, and returns whether there is a token. There is none if authentication is disabled."""
        self._token = self._login(self._token)
        return self._token is not None

    def stream(self, path: str, body: dict[str, Any], timeout: float) -> Iterator[dict[str, Any]]:
        """Yields the messages of a streaming call such as ``/watch``, over a separate connection.

        Raises ``OSError`` after ``timeout`` seconds without a message. Does not log in, but uses the token of an
        earlier call.
        """
        connection = self._connect()
        connection.timeout = timeout
        with contextlib.closing(connection):
            try:
                connection.request("POST", self._prefix + path, json.dumps(body), self._headers())
                for line in connection.getresponse():
                    message = json.loads(line)
                    if "result" not in message:
                        raise _parse_error(200, message)
                    yield message["result"]
            except (http.client.HTTPException, ValueError) as problem:
                raise ConnectionError(f"{self._host}:{self._port}: {problem!r}") from problem

    def _headers(self) -> dict[str, str]:
        # Without this header, etcd uses the common name of its own certificate as the user.
        headers = {"Accept": "application/json", "Content-Type": "application/json"}
        if self._token is not None:
            headers["Authorization"] = self._token
        return headers

    def _call(self, path: str, body: dict[str, Any], timeout: float) -> dict[str, Any]:
        status, text = self._request("POST", self._prefix + path, json.dumps(body), self._headers(), timeout)
        try:
            response = json.loads(text)
        except ValueError:
            raise GatewayError(status, -1, text.strip()[:200] or "an empty response") from None
        # A streaming call sends its HTTP status before an error can occur.
        if status != 200 or "error" in response:
            raise _parse_error(status, response)
        return response

    def _request(
        self, method: str, path: str, body: str | None, headers: dict[str, str], timeout: float
    ) -> tuple[int, str]:
        """Sends an HTTP request, and returns the status and body of the response."""
        connection = self._connection or self._connect()
        connection.timeout = timeout
        if connection.sock is not None:
            connection.sock.settimeout(timeout)
        try:
            connection.request(method, path, body, headers)
            response = connection.getresponse()
            answer = response.status, response.read().decode()
        except http.client.HTTPException as problem:
            self.close()
            raise ConnectionError(f"{self._host}:{self._port}: {problem!r}") from problem
        except OSError:
            self.close()
            raise
        finally:
            if not self._keeps_alive:
                connection.close()
        self._connection = connection if self._keeps_alive else None
        return answer

    def _connect(self) -> http.client.HTTPConnection:
        tls = self._tls()
        if tls is None:
            return http.client.HTTPConnection(self._host, self._port)
        return http.client.HTTPSConnection(self._host, self._port, context=tls)


def _parse_error(http_status: int, response: dict[str, Any]) -> GatewayError:
    """Parses an error response. Streaming calls nest the error in an object."""
    details = response["error"] if isinstance(response.get("error"), dict) else response
    code = details.get("code", details.get("grpc_code", -1))
    return GatewayError(http_status, int(code), details.get("message") or details.get("error") or str(details)[:200])


def _parse_member(record: dict[str, Any]) -> dict[str, Any]:
    return {
        "ID": int(record["ID"]),
        "name": record.get("name", ""),
        "peerURLs": list(record.get("peerURLs", [])),
        "clientURLs": list(record.get("clientURLs", [])),
        "isLearner": bool(record.get("isLearner", False)),
    }


def encoded(text: str) -> str:
    """Encodes a key or value for the gateway."""
    return base64.b64encode(text.encode()).decode()


def decoded(encoded_text: str) -> str:
    """Decodes a key or value from the gateway."""
    return base64.b64decode(encoded_text).decode()
