# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Note that this module util is **PRIVATE** to the collection. It can have breaking changes at any time.
# Do not use this from other collections or standalone plugins/modules!
"""Bytes that a member sends in many parts over gRPC, without a library for it.

A member has far less to do for that than for its JSON gateway, which takes four times as long.
"""

from __future__ import annotations

import time
import typing as t
from urllib.parse import unquote

from .._formats import wire_format
from . import errors, server_errors
from .endpoint import Blob
from .http2 import Http2Call, NotHttp2, Reset
from .open_socket import closed_without_answer, open_connection
from .tcp import TIMED_OUT, words_of
from .transport import failure

if t.TYPE_CHECKING:
    from .addresses import Address
    from .endpoint import Connection
    from .rpcs import Rpc

# etcd sends 32 KiB at a time (server/etcdserver/api/v3rpc/maintenance.go snapshotSendBufferSize).
_LARGEST_MESSAGE = 4 * 1024 * 1024
_CONTENT_TYPE = "application/grpc"
_PREFIX_BYTES = 5
_NO_MESSAGE = bytes(_PREFIX_BYTES)


class NotGrpc(Exception):
    """Whoever listens does not speak gRPC."""


def blobs(rpc: Rpc, address: Address, connection: Connection, silence: float, token: str | None) -> t.Iterator[Blob]:
    """Raises EtcdError; NotGrpc before the first part."""
    sock = open_connection(rpc, address, connection, time.monotonic() + silence, protocol="h2")
    has_begun = False
    with sock:
        call = Http2Call(sock, time.monotonic() + silence)
        try:
            call.request(_headers(rpc, address, token), _NO_MESSAGE)
            for message in _messages(call.content()):
                fields = wire_format.decode(f"{rpc.message}Response", message)
                has_begun = True
                yield Blob(fields.get("blob", b""), fields.get("remaining_bytes", 0))
                call.deadline = time.monotonic() + silence
        except TIMED_OUT as error:
            raise failure(errors.TIMEOUT, rpc, address.url, f"no data received for {silence:g} seconds") from error
        except (OSError, NotHttp2, wire_format.Malformed, Reset) as error:
            if not has_begun and not call.headers.get("content-type", _CONTENT_TYPE).startswith(_CONTENT_TYPE):
                raise _not_grpc(call.headers) from error
            raise _broken(rpc, address, connection, call, error) from error
    if has_begun and _code(call.headers) is None:
        raise failure(errors.CONNECTION_REFUSED, rpc, address.url, "the response ended without a gRPC status")
    _require_success(rpc, address, call.headers)


def _headers(rpc: Rpc, address: Address, token: str | None) -> list[tuple[str, str]]:
    headers = [
        (":method", "POST"),
        (":scheme", address.scheme),
        (":path", rpc.grpc_path),
        (":authority", address.host_and_port),
        ("content-type", _CONTENT_TYPE),
        ("te", "trailers"),
    ]
    return [*headers, ("token", token)] if token else headers


def _messages(pieces: t.Iterable[bytes]) -> t.Iterator[bytes]:
    """Each has a byte for its compression, which we did not ask for, and its size in front."""
    kept = bytearray()
    for piece in pieces:
        kept += piece
        while len(kept) >= _PREFIX_BYTES:
            end = _PREFIX_BYTES + int.from_bytes(kept[1:_PREFIX_BYTES], "big")
            if kept[0] or end > _LARGEST_MESSAGE:
                raise wire_format.Malformed("invalid gRPC message")
            if len(kept) < end:
                break
            yield bytes(kept[_PREFIX_BYTES:end])
            del kept[:end]


def _broken(rpc: Rpc, address: Address, connection: Connection, call: Http2Call, error: Exception) -> Exception:
    if call.has_answered:
        return failure(errors.CONNECTION_REFUSED, rpc, address.url, f"the connection was lost: {words_of(error)}")
    if isinstance(error, OSError) and address.is_tls:
        return closed_without_answer(rpc, address, connection, error)
    return NotGrpc(f"the response is not gRPC: {words_of(error)}")


def _require_success(rpc: Rpc, address: Address, headers: t.Mapping[str, str]) -> None:
    code, words = _code(headers), unquote(headers.get("grpc-message", ""))
    if code is None:
        raise _not_grpc(headers)
    if code:
        raise server_errors.refusal_of_server(rpc.attempt, address.url, code, words)


def _not_grpc(headers: t.Mapping[str, str]) -> NotGrpc:
    return NotGrpc(f"the response is not gRPC: HTTP status {headers.get(':status', 'unknown')}")


def _code(headers: t.Mapping[str, str]) -> int | None:
    """How the call ended: one of 17 numbers, 0 where all went well."""
    code = headers.get("grpc-status", "")
    return int(code) if code.isdecimal() and len(code) <= 2 else None
