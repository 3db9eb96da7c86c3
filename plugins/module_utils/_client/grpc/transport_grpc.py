# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""etcd's gRPC API over the channel of the etcd3 package (0.12.0), with the collection's own protobuf codec."""

from __future__ import annotations

import os
import sys
import threading
import time
import typing as t
import warnings

from ..._formats import wire_format
from .. import errors, server_errors
from ..net.open_socket import closed_without_response, connect_error, open_connection
from ..net.tcp import ConnectTimeout, open_tcp
from ..rpcs import Rpc
from ..transport import MAX_RESPONSE_BYTES, Fields, Transport, call_error

if t.TYPE_CHECKING:
    from ..endpoint import Connection
    from ..net.addresses import Address

# Since protobuf 4, etcd3 can be imported only with the pure Python implementation. grpc would log errors to stderr that
# the module already reports.
_VARIABLES = {"PROTOCOL_BUFFERS_PYTHON_IMPLEMENTATION": "python", "GRPC_VERBOSITY": "NONE"}
# Each endpoint gets its own subchannel pool, so that an earlier failure cannot delay a later call. Proxies are ignored.
_OPTIONS = (
    ("grpc.use_local_subchannel_pool", 1),
    ("grpc.enable_http_proxy", 0),
    ("grpc.max_receive_message_length", MAX_RESPONSE_BYTES),
)
# Short, because it applies after a call has timed out. A reachable host accepts a connection within milliseconds.
_PROBE_TIMEOUT = 0.2
_NOT_CONNECTED = ("failed to connect to all addresses", "DNS resolution failed", "errors resolving")
_NOT_HTTP2 = ("http1.x server", "http2 header with status", "Received http", "content-type", "SETTINGS")


class GrpcTransport(Transport):
    """A transport over one gRPC channel, which is opened on first use and reopened after a lost connection."""

    def __init__(self, address: Address, connection: Connection) -> None:
        """Imports etcd3 without connecting yet. Raises EtcdError `transport_unavailable` if the import fails."""
        self.url = address.url
        self._address = address
        self._connection = connection
        self._client: t.Any = None
        self._has_responded = False
        with _environment:
            self._grpc, self._etcd3 = _import(address.url)

    def unary(self, rpc: Rpc, request: Fields, deadline: float, token: str | None) -> Fields:
        channel = self._channel(rpc, deadline)
        call = channel.unary_unary(rpc.grpc_path)
        try:
            content = call(
                _encode(rpc, request), timeout=max(0.0, deadline - time.monotonic()), metadata=_metadata(rpc, token)
            )
        except self._grpc.RpcError as error:
            raise self._convert_error(rpc, error, deadline) from error
        self._has_responded = True
        return self._decode(rpc, content)

    def close(self) -> None:
        if self._client is not None:
            self._client.close()
            self._client = None

    def _channel(self, rpc: Rpc, deadline: float) -> t.Any:
        if self._client is None:
            with _environment:
                self._client = self._create_client(rpc, deadline)
        return self._client.channel

    def _create_client(self, rpc: Rpc, deadline: float) -> t.Any:
        """Creates an etcd3 client for the endpoint, with TLS for https. Raises EtcdError."""
        host = f"[{self._address.host}]" if ":" in self._address.host else self._address.host
        if not self._address.is_tls:
            return self._etcd3.Etcd3Client(host, self._address.port, grpc_options=_OPTIONS)
        from . import grpc_tls  # pylint: disable=import-outside-toplevel

        credentials, options = grpc_tls.credentials(self._grpc, rpc, self._address, self._connection, deadline)
        client_class = _secure_client_class(self._etcd3, credentials)
        client = client_class(host, self._address.port, ca_cert="", grpc_options=_OPTIONS + options)
        if not client.uses_secure_channel:
            client.close()
            reason = "this version of etcd3 would use a plaintext channel for an https endpoint"
            raise call_error(
                errors.TRANSPORT_UNAVAILABLE, rpc, self.url, reason, sent=False, next_step="Install etcd3 0.12.0."
            )
        return client

    def _decode(self, rpc: Rpc, content: bytes | None) -> Fields:
        """Decodes a protobuf response. Raises EtcdError `not_etcd` if it is missing or malformed."""
        if content is None:
            # The call succeeded without a response message, but etcd always sends one.
            raise call_error(errors.NOT_ETCD, rpc, self.url, "the response is not from etcd: it is missing")
        try:
            return wire_format.decode(rpc.message + "Response", content)
        except wire_format.Malformed as error:
            raise call_error(errors.NOT_ETCD, rpc, self.url, f"the response is not from etcd: {error}") from error

    def _convert_error(self, rpc: Rpc, error: t.Any, deadline: float) -> errors.EtcdError:
        """Converts a grpc.RpcError to an EtcdError. Closes the channel unless the error came from the server."""
        code = error.code().value[0]
        message = error.details() or ""
        if _is_etcd_message(message) or not _is_client_status(code, message):
            self._has_responded = True
            return server_errors.from_status(rpc.attempt, self.url, code, message)
        had_responded = self._has_responded
        self._has_responded = False
        self.close()
        if code == server_errors.DEADLINE_EXCEEDED:
            return self._timeout_error(rpc, had_responded, message)
        if had_responded and not message.startswith(_NOT_CONNECTED):
            return call_error(errors.CONNECTION_REFUSED, rpc, self.url, f"the connection was lost: {message}")
        return self._transport_error(rpc, message, deadline)

    def _timeout_error(self, rpc: Rpc, had_responded: bool, message: str) -> errors.EtcdError:
        """Returns the error for a call that has timed out, either while connecting or while awaiting the response."""
        # gRPC does not report whether it connected, so a server that never responded is probed over TCP.
        if not had_responded:
            try:
                open_tcp(self._address.host, self._address.port, time.monotonic() + _PROBE_TIMEOUT).close()
            except ConnectTimeout as cause:
                error = connect_error(rpc, self._address, cause)
                error.sent = True  # the call may have been sent before the network failed
                return error
            except OSError:
                pass
        return call_error(errors.TIMEOUT, rpc, self.url, "timed out waiting for a response", server_message=message)

    def _transport_error(self, rpc: Rpc, message: str, deadline: float) -> errors.EtcdError:
        """Returns the error for a failed gRPC connection. gRPC gives little detail, so this connects again itself.

        May exceed the deadline by one second.
        """
        try:
            open_connection(rpc, self._address, self._connection, max(deadline, time.monotonic() + 1)).close()
        except errors.EtcdError as error:
            # The probe's failure does not show whether the original call was sent.
            error.sent = not message.startswith(_NOT_CONNECTED)
            return error
        if any(marker in message for marker in _NOT_HTTP2):
            return call_error(
                errors.NOT_ETCD,
                rpc,
                self.url,
                message,
                next_step="Check that the endpoint is etcd's client port and that no proxy is in between.",
            )
        return closed_without_response(rpc, self._address, self._connection, ConnectionError(message))


class _Environment:
    """A context manager that sets the environment variables that grpc and protobuf read on first use.

    The last thread to exit the context restores them.
    """

    def __init__(self) -> None:
        self._lock = threading.Lock()
        self._depth = 0
        self._saved: dict[str, str | None] = {}

    def __enter__(self) -> None:
        with self._lock:
            if not self._depth:
                self._saved = {name: os.environ.get(name) for name in _VARIABLES}
                os.environ.update(_VARIABLES)
            self._depth += 1

    def __exit__(self, *_error: object) -> None:
        with self._lock:
            self._depth -= 1
            if self._depth:
                return
            for name, value in self._saved.items():
                if value is None:
                    del os.environ[name]
                else:
                    os.environ[name] = value


# Shared, because members are queried in parallel threads.
_environment = _Environment()


def _import(url: str) -> tuple[t.Any, t.Any]:
    """Imports and returns the packages (grpc, etcd3). Raises EtcdError `transport_unavailable` if that fails."""
    try:
        with warnings.catch_warnings():
            warnings.simplefilter("ignore", DeprecationWarning)  # protobuf emits hundreds for etcd3's messages
            import etcd3  # pylint: disable=import-outside-toplevel
            import grpc  # pylint: disable=import-outside-toplevel
    # protobuf raises TypeError if it is incompatible with etcd3.
    except Exception as error:  # pylint: disable=broad-exception-caught
        lines = str(error).strip().splitlines()
        message = lines[0] if lines else type(error).__name__
        raise errors.EtcdError(
            errors.TRANSPORT_UNAVAILABLE,
            f"querying {url} over gRPC: the Python package etcd3 cannot be imported by {sys.executable}: {message}",
            endpoint=url,
            sent=False,
            next_step=_import_advice(error),
        ) from error
    return grpc, etcd3


def _import_advice(error: Exception) -> str:
    """Returns what the user should do after the import of etcd3 or grpc has failed with this error."""
    if isinstance(error, TypeError) and "Descriptors" in str(error):
        return (
            "Set PROTOCOL_BUFFERS_PYTHON_IMPLEMENTATION=python in the task's environment: protobuf was loaded before "
            "the module could set it."
        )
    return f"Use transport auto, or install it where the module runs: {sys.executable} -m pip install etcd3"


def _secure_client_class(etcd3: t.Any, credentials: t.Any) -> t.Any:
    """Returns an etcd3 client class that uses these TLS credentials. etcd3's own uses plaintext without a CA file."""

    class SecureClient(etcd3.Etcd3Client):  # type: ignore[misc]
        def _get_secure_creds(self, *_files: object) -> t.Any:
            return credentials

    return SecureClient


def _encode(rpc: Rpc, request: Fields) -> bytes:
    return wire_format.encode(rpc.message + "Request", request)


def _metadata(rpc: Rpc, token: str | None) -> tuple[tuple[str, str], ...]:
    """Returns the gRPC metadata of a call, as (name, value) pairs."""
    metadata = []
    if rpc.needs_leader:
        metadata.append(("hasleader", "true"))
    if token:
        metadata.append(("token", token))
    return tuple(metadata)


def _is_etcd_message(message: str) -> bool:
    return message.startswith(("etcdserver: ", "auth: "))


def _is_client_status(code: int, message: str) -> bool:
    """Returns whether a status is a connection, timeout or protocol error of the gRPC library, not of the server."""
    if code in (server_errors.DEADLINE_EXCEEDED, server_errors.UNAVAILABLE):
        return True
    return any(marker in message for marker in _NOT_HTTP2)
