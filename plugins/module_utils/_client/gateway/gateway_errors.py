# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Converts failures of calls to etcd's JSON gateway into EtcdError."""

from __future__ import annotations

import typing as t

from ..._core.refusals import terms
from .. import errors, server_errors
from ..net.tcp import TIMED_OUT, error_text
from ..transport import Fields, call_error
from .http1 import NotHttp, Response

if t.TYPE_CHECKING:
    from ..net.addresses import Address
    from ..rpcs import Rpc

NOT_FOUND = "Not Found"  # grpc-gateway's message, in plain text (v1) or as code 5 (v2)
_NEVER_CONNECTED = (
    "connection error: desc",
    "connection closed",
    "all SubConns are in TransientFailure",
    "last connection error",
)
_COMMON_NAME = "CommonName of client sending a request against gateway will be ignored"
_PLAINTEXT_AT_TLS_PORT = "HTTP request to an HTTPS server"
_MAX_MESSAGE_LENGTH = 2000
_HTTP_MISDIRECTED_REQUEST = 421
_USE_GRPC = "Use transport auto, which falls back to gRPC."


def transport_error(rpc: Rpc, url: str, error: Exception) -> errors.EtcdError:
    """Converts a timeout, a lost connection or an invalid HTTP response from etcd's JSON gateway to an EtcdError."""
    if isinstance(error, TIMED_OUT):
        return call_error(errors.TIMEOUT, rpc, url, "connected, but timed out waiting for a complete response")
    if isinstance(error, NotHttp):
        return call_error(
            errors.NOT_ETCD,
            rpc,
            url,
            f"the response is not HTTP: {error_text(error)}",
            next_step="Check the port: etcd's default is 2379.",
        )
    return call_error(errors.CONNECTION_REFUSED, rpc, url, f"the connection was lost: {error_text(error)}")


def json_response_error(rpc: Rpc, address: Address, fields: Fields) -> errors.EtcdError:
    """Converts an error response of etcd's JSON gateway to an EtcdError."""
    url = address.url
    code = fields.get("code")
    message = fields.get("error") or fields.get("message")
    if not isinstance(code, int) or not isinstance(message, str):
        return call_error(errors.NOT_ETCD, rpc, url, "the response is JSON, but not from etcd")
    message = message[:_MAX_MESSAGE_LENGTH]
    if code == server_errors.NOT_FOUND and message == NOT_FOUND:
        return _unimplemented_error(rpc, url, message)
    if address.is_tls and _is_backend_connect_error(rpc, code, message):
        reason = (
            "etcd's gateway cannot reach its own server, whose certificate is probably not valid for client "
            f"authentication: {message}"
        )
        return call_error(
            errors.TRANSPORT_UNAVAILABLE, rpc, url, reason, sent=False, server_message=message, next_step=_USE_GRPC
        )
    return server_errors.from_status(rpc.attempt, url, code, message)


def non_json_response_error(rpc: Rpc, url: str, response: Response, content: bytes) -> errors.EtcdError:
    """Returns an EtcdError with the likely reason why a request to etcd's gateway got a response that is not JSON."""
    message = content[:_MAX_MESSAGE_LENGTH].decode("utf-8", "replace").strip()
    if response.status == 404 and message == NOT_FOUND:
        return _unimplemented_error(rpc, url, message)
    if _COMMON_NAME in message:
        reason = f"etcd's gateway rejects client certificates with a common name: {message}"
        return call_error(
            errors.TRANSPORT_UNAVAILABLE, rpc, url, reason, sent=False, server_message=message, next_step=_USE_GRPC
        )
    if _PLAINTEXT_AT_TLS_PORT in message:
        return call_error(
            errors.TLS_ERROR, rpc, url, f"this port uses TLS ({message})", sent=False, next_step=terms.USE_HTTPS
        )
    if response.status == _HTTP_MISDIRECTED_REQUEST and "etcd" in message:
        next_step = "Add the host to etcd's --host-whitelist, or use an address that is in it."
        return call_error(
            errors.SERVER_ERROR,
            rpc,
            url,
            message.splitlines()[0],
            sent=False,
            server_message=message,
            next_step=next_step,
        )
    summary = f"HTTP {response.status} {response.reason:.100}, {response.content_type:.100}, not etcd's JSON"
    next_step = "Check that the endpoint is etcd's client port and that no proxy is in between."
    return call_error(errors.NOT_ETCD, rpc, url, summary, next_step=next_step)


def gateway_disabled_error(rpc: Rpc, url: str) -> errors.EtcdError:
    reason = "etcd's gateway is disabled (--enable-grpc-gateway=false)"
    return call_error(errors.TRANSPORT_UNAVAILABLE, rpc, url, reason, sent=False, next_step=_USE_GRPC)


def _unimplemented_error(rpc: Rpc, url: str, message: str) -> errors.EtcdError:
    reason = f"the gateway of this etcd version does not support this call ({message})"
    return call_error(errors.UNIMPLEMENTED, rpc, url, reason, sent=False, server_message=message, next_step=_USE_GRPC)


def _is_backend_connect_error(rpc: Rpc, code: int, message: str) -> bool:
    """Returns whether the gateway's internal gRPC client failed to connect, so the call was never made.

    The message depends on the release and on which side closes first: `connection closed`, `use of closed network
    connection`, `broken pipe`, `tls: bad certificate`. For a write, only messages that rule out a connection lost
    during the call are accepted.
    """
    if code != server_errors.UNAVAILABLE or message.startswith("etcdserver: ") or "connection refused" in message:
        return False
    return rpc.is_read or message.startswith(_NEVER_CONNECTED)
