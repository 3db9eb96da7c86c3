# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""One gRPC call on a dedicated connection, using only the standard library."""

from __future__ import annotations

import typing as t
from urllib.parse import unquote

from ..._formats import wire_format
from .. import errors, server_errors
from ..net.open_socket import closed_without_response
from ..net.tcp import TIMED_OUT, error_text
from ..transport import Fields, call_error
from .http2 import CANCEL, Http2Call, NotHttp2, Reset

if t.TYPE_CHECKING:
    import socket

    from ..endpoint import Connection
    from ..net.addresses import Address
    from ..rpcs import Rpc

# etcd sends a snapshot in messages of 32 KiB (server/etcdserver/api/v3rpc/maintenance.go snapshotSendBufferSize).
_MAX_MESSAGE_BYTES = 4 * 1024 * 1024
_CONTENT_TYPE = "application/grpc"
# Every message starts with a compression flag and a four-byte length.
_PREFIX_BYTES = 5


class NotGrpc(Exception):
    """The server does not speak gRPC."""


class ConnectionClosed(NotGrpc):
    """A plaintext server closed the connection without a response: it does not speak gRPC, or it is stopping."""


class GrpcCall:
    """One gRPC call on a connected socket.

    `http.deadline` limits the whole call, unless the caller extends it between messages.
    """

    def __init__(
        self, rpc: Rpc, address: Address, connection: Connection, sock: socket.socket, deadline: float
    ) -> None:
        self.http = Http2Call(sock, deadline)
        self._rpc = rpc
        self._address = address
        self._connection = connection

    def responses(self, request: Fields, token: str | None, timeout: float | None = None) -> t.Iterator[Fields]:
        """Sends the request and yields the response messages. `timeout` is the server's time limit, in seconds.

        Raises EtcdError, socket.timeout, or NotGrpc before the first message.
        """
        content = wire_format.encode(f"{self._rpc.message}Request", request)
        has_message = False
        try:
            self.http.request(self._headers(token, timeout), len(content).to_bytes(_PREFIX_BYTES, "big") + content)
            for message in _messages(self.http.content()):
                fields = self._decode(message)
                has_message = True
                yield fields
        except TIMED_OUT:
            raise
        except (OSError, NotHttp2, wire_format.Malformed, Reset) as error:
            if not has_message and not self.http.headers.get("content-type", _CONTENT_TYPE).startswith(_CONTENT_TYPE):
                raise self._not_grpc() from error
            if timeout is not None and isinstance(error, Reset) and error.code == CANCEL:
                # grpc-go resets the stream when the time limit expires.
                raise self._failure(errors.TIMEOUT, "timed out waiting for a response") from error
            raise self._transport_error(error) from error
        self._check_status(has_message)

    def _headers(self, token: str | None, timeout: float | None) -> t.Iterator[tuple[str, str]]:
        """Yields the name and value of each HTTP/2 request header. `timeout` is the server's limit, in seconds."""
        yield ":method", "POST"
        yield ":scheme", self._address.scheme
        yield ":path", self._rpc.grpc_path
        yield ":authority", self._address.host_and_port
        yield "content-type", _CONTENT_TYPE
        yield "te", "trailers"
        if timeout is not None:
            # The protocol allows at most eight digits.
            yield "grpc-timeout", f"{min(max(1, int(timeout * 1000)), 99_999_999)}m"
        if self._rpc.needs_leader:
            yield "hasleader", "true"
        if token:
            yield "token", token

    def _decode(self, message: bytes) -> Fields:
        try:
            return wire_format.decode(f"{self._rpc.message}Response", message)
        except wire_format.Malformed as error:
            raise self._failure(errors.NOT_ETCD, f"the response is not from etcd: {error}") from error

    def _transport_error(self, error: Exception) -> Exception:
        """Returns the exception for a failed exchange: an EtcdError, or NotGrpc if the server may not speak gRPC."""
        if self.http.has_responded:
            return self._failure(errors.CONNECTION_REFUSED, f"the connection was lost: {error_text(error)}")
        if not isinstance(error, OSError):
            return NotGrpc(f"the response is not gRPC: {error_text(error)}")
        if self._address.is_tls:
            return closed_without_response(self._rpc, self._address, self._connection, error)
        return ConnectionClosed(error_text(error))

    def _check_status(self, has_message: bool) -> None:
        """Checks the gRPC status that ends the response, and raises EtcdError or NotGrpc unless it is OK."""
        status = self.http.headers.get("grpc-status", "")
        message = unquote(self.http.headers.get("grpc-message", ""))
        if not status.isdecimal() or len(status) > 2:
            if has_message:
                raise self._failure(errors.CONNECTION_REFUSED, "the response ended without a gRPC status")
            raise self._not_grpc()
        code = int(status)
        if code == server_errors.UNAVAILABLE and not message.startswith("etcdserver: "):
            # A proxy reports that it cannot reach etcd.
            raise self._failure(errors.CONNECTION_REFUSED, f"the connection was lost: {message}")
        if code:
            raise server_errors.from_status(self._rpc.attempt, self._address.url, code, message)

    def _not_grpc(self) -> NotGrpc:
        return NotGrpc(f"the response is not gRPC: HTTP status {self.http.headers.get(':status', 'unknown')}")

    def _failure(self, code: str, reason: str) -> errors.EtcdError:
        return call_error(code, self._rpc, self._address.url, reason)


def _messages(chunks: t.Iterable[bytes]) -> t.Iterator[bytes]:
    """Yields the length-prefixed gRPC messages in a response body that arrives in arbitrary chunks."""
    buffer = bytearray()
    for chunk in chunks:
        buffer += chunk
        while len(buffer) >= _PREFIX_BYTES:
            end = _PREFIX_BYTES + int.from_bytes(buffer[1:_PREFIX_BYTES], "big")
            # The first byte is the compression flag. Compression is not negotiated, so it must not be set.
            if buffer[0] or end > _MAX_MESSAGE_BYTES:
                raise wire_format.Malformed("invalid gRPC message")
            if len(buffer) < end:
                break
            yield bytes(buffer[_PREFIX_BYTES:end])
            del buffer[:end]
