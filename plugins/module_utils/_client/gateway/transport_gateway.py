# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The transport for etcd's JSON gateway, using only the standard library."""

from __future__ import annotations

import base64
import json
import time
import typing as t

from .. import errors
from ..net.open_socket import closed_without_response, open_connection
from ..net.tcp import TIMED_OUT
from ..rpcs import Rpc
from ..transport import MAX_RESPONSE_BYTES, SERVER_TIMEOUT_FRACTION, Fields, Transport
from .gateway_errors import (
    NOT_FOUND,
    gateway_disabled_error,
    json_response_error,
    non_json_response_error,
    transport_error,
)
from .http1 import HttpConnection, NotHttp, Response

if t.TYPE_CHECKING:
    from ..endpoint import Connection
    from ..net.addresses import Address

# 3.4 and newer serve /v3; 3.3 serves only /v3beta (etcd embed/serve.go).
_PREFIXES = ("/v3", "/v3beta")


class GatewayTransport(Transport):
    """A transport to etcd's JSON gateway, over one persistent HTTP/1.1 connection. Not thread-safe."""

    def __init__(self, address: Address, connection: Connection) -> None:
        self.url = address.url
        self._address = address
        self._connection = connection
        self._http: HttpConnection | None = None
        self._prefix: str | None = None

    def unary(self, rpc: Rpc, request: Fields, deadline: float, token: str | None) -> Fields:
        server_timeout = (deadline - time.monotonic()) * SERVER_TIMEOUT_FRACTION
        response = self._post(rpc, request, self._headers(rpc, token, server_timeout), deadline)
        return self._parse_response(rpc, response, self._read_body(rpc, response))

    def _post(self, rpc: Rpc, request: Fields, headers: dict[str, str], deadline: float) -> Response:
        """Sends a call with the path prefix that this server supports, and reads the response headers."""
        body = _encode(request)
        prefixes = (self._prefix,) if self._prefix else _PREFIXES
        for prefix in prefixes:
            response = self._exchange(rpc, "POST", prefix + rpc.path, body, headers, deadline)
            if response.status != 404:
                self._prefix = prefix
                return response
            content = self._read_body(rpc, response)
            if _is_json(response) or content.strip() == NOT_FOUND.encode():
                self._prefix = prefix
                # This 404 is from the gateway itself, so parsing it raises the call's error.
                self._parse_response(rpc, response, content)
        raise self._no_gateway_error(rpc, deadline)

    def close(self) -> None:
        if self._http is not None:
            self._http.close()
            self._http = None

    def _headers(self, rpc: Rpc, token: str | None, seconds: float) -> dict[str, str]:
        """Returns the HTTP headers of a gateway call. `seconds` is the time limit for the server."""
        # Without Accept, etcd would derive the user from the gateway's own certificate (etcd server/auth/store.go
        # AuthInfoFromTLS).
        headers = {
            "Accept": "application/json",
            "Content-Type": "application/json",
            "Grpc-Timeout": f"{max(1, int(seconds * 1000))}m",
        }
        if rpc.needs_leader:
            headers["Grpc-Metadata-hasleader"] = "true"
        if token:
            headers["Authorization"] = token
        return headers

    def _exchange(
        self, rpc: Rpc, method: str, path: str, body: bytes | None, headers: dict[str, str], deadline: float
    ) -> Response:
        """Sends a request and reads the response headers.

        If the server has closed a reused connection, a read is retried once on a new one. A write is not, because its
        outcome is unknown.
        """
        was_reused = self._http is not None
        try:
            return self._try_exchange(rpc, method, path, body, headers, deadline)
        except errors.EtcdError as error:
            if not (was_reused and rpc.is_read and error.code in (errors.CONNECTION_REFUSED, errors.TLS_ERROR)):
                raise
        return self._try_exchange(rpc, method, path, body, headers, deadline)

    def _try_exchange(
        self, rpc: Rpc, method: str, path: str, body: bytes | None, headers: dict[str, str], deadline: float
    ) -> Response:
        """Sends a request once, connecting first if necessary, and reads the response headers."""
        if self._http is None:
            sock = open_connection(rpc, self._address, self._connection, deadline)
            self._http = HttpConnection(sock, self._address.host_and_port, deadline)
        http = self._http
        http.deadline = deadline
        return self._run_io(rpc, lambda: http.exchange(method, path, headers, body))

    def _read_body(self, rpc: Rpc, response: Response) -> bytes:
        content = self._run_io(rpc, lambda: response.read(MAX_RESPONSE_BYTES))
        if self._http is not None and not self._http.is_open:
            self.close()
        return content

    def _run_io(self, rpc: Rpc, read: t.Callable[[], t.Any]) -> t.Any:
        """Returns the result of the socket operation `read`. On failure, closes the connection and raises EtcdError."""
        try:
            return read()
        except (OSError, NotHttp) as error:
            has_responded = self._http is not None and self._http.has_responded
            self.close()
            if has_responded or isinstance(error, (NotHttp, *TIMED_OUT)):
                raise transport_error(rpc, self.url, error) from error
            raise closed_without_response(rpc, self._address, self._connection, error) from error

    def _parse_response(self, rpc: Rpc, response: Response, content: bytes) -> Fields:
        """Returns the JSON fields of a successful response. Raises EtcdError for any other response."""
        fields = _decode_json_object(content) if _is_json(response) else None
        if fields is None:
            raise non_json_response_error(rpc, self.url, response, content)
        if response.status != 200:
            raise json_response_error(rpc, self._address, fields)
        return fields

    def _no_gateway_error(self, rpc: Rpc, deadline: float) -> errors.EtcdError:
        """Returns the error for a server without /v3 and /v3beta: its gateway is disabled, or it is not etcd."""
        # With its gateway disabled, etcd still serves /version.
        response = self._exchange(rpc, "GET", "/version", None, {"Accept": "application/json"}, deadline)
        content = self._read_body(rpc, response)
        if response.status == 200 and "etcdserver" in (_decode_json_object(content) or ()):
            return gateway_disabled_error(rpc, self.url)
        return non_json_response_error(rpc, self.url, response, content)


def _encode(request: Fields) -> bytes:
    return json.dumps(request, default=_as_base64).encode()


def _as_base64(value: bytes) -> str:
    return base64.b64encode(value).decode()


def _decode_json_object(content: bytes) -> Fields | None:
    try:
        fields = json.loads(content)
    except (ValueError, RecursionError):
        return None
    return fields if isinstance(fields, dict) else None


def _is_json(response: Response) -> bool:
    return response.content_type == "application/json"
