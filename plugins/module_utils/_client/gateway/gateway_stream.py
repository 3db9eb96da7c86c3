# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads a streamed response from the JSON gateway, one object per line, in constant memory."""

from __future__ import annotations

import binascii
import json
import time
import typing as t

from .. import errors
from ..endpoint import Blob
from ..net.open_socket import closed_without_response, open_connection
from ..net.tcp import TIMED_OUT
from ..responses import PARSE_ERRORS
from ..transport import call_error
from .gateway_errors import json_response_error, non_json_response_error, transport_error
from .http1 import HttpConnection, NotHttp

if t.TYPE_CHECKING:
    from ..endpoint import Connection
    from ..net.addresses import Address
    from ..rpcs import Rpc

# A 32 KiB database chunk takes 43 KiB in base64.
_MAX_LINE_BYTES = 4 * 1024 * 1024
_BLOB = b'"blob":'


def snapshot_chunks(
    rpc: Rpc, address: Address, connection: Connection, idle_timeout: float, token: str | None
) -> t.Iterator[Blob]:
    """Yields the chunks of a snapshot from the JSON gateway, over a dedicated connection. Raises EtcdError."""
    deadline = time.monotonic() + idle_timeout
    sock = open_connection(rpc, address, connection, deadline)
    http = HttpConnection(sock, address.host_and_port, deadline)
    headers = {"Accept": "application/json", "Content-Type": "application/json"}
    if token:
        headers["Authorization"] = token
    with sock:
        try:
            response = http.exchange("POST", "/v3" + rpc.path, headers, b"{}")
            if response.content_type != "application/json":
                raise non_json_response_error(rpc, address.url, response, response.read(_MAX_LINE_BYTES))
            for line in _split_lines(response.iter_body()):
                yield _parse_blob(rpc, address, line)
                http.deadline = time.monotonic() + idle_timeout
        except TIMED_OUT as error:
            raise call_error(
                errors.TIMEOUT, rpc, address.url, f"no data received for {idle_timeout:g} seconds"
            ) from error
        except (OSError, NotHttp) as error:
            if isinstance(error, OSError) and not http.has_responded:
                raise closed_without_response(rpc, address, connection, error) from error
            raise transport_error(rpc, address.url, error) from error


def _split_lines(chunks: t.Iterable[bytes]) -> t.Iterator[bytes]:
    """Yields the nonempty lines of a response body that arrives in arbitrary chunks."""
    parts: list[bytes] = []
    size = 0
    for chunk in chunks:
        *complete, rest = chunk.split(b"\n")
        for part in complete:
            line = b"".join((*parts, part))
            parts = []
            size = 0
            if line:
                yield line
        parts.append(rest)
        size += len(rest)
        if size > _MAX_LINE_BYTES:
            raise NotHttp(f"a line exceeds {_MAX_LINE_BYTES} bytes")
    if size:
        yield b"".join(parts)


def _parse_blob(rpc: Rpc, address: Address, line: bytes) -> Blob:
    """Parses one JSON line of a snapshot stream into a chunk. Raises EtcdError if it is an error or invalid."""
    # The Base64 data is nearly the whole line, so it is cut out before the JSON is parsed.
    field_position = line.find(_BLOB)
    if field_position >= 0:
        start = line.find(b'"', field_position + len(_BLOB)) + 1
        end = line.find(b'"', start)
    else:
        start = len(line)
        end = start
    try:
        fields = json.loads(line[:start] + line[end:])
        if "error" in fields:
            raise _stream_error(address, rpc, fields["error"])
        return Blob(binascii.a2b_base64(line[start:end]), int(fields["result"].get("remaining_bytes", 0)))
    except PARSE_ERRORS as error:
        raise call_error(errors.NOT_ETCD, rpc, address.url, f"the response is not from etcd: {error}") from error


def _stream_error(address: Address, rpc: Rpc, fields: t.Any) -> errors.EtcdError:
    """Converts the JSON error object that ends a stream to an EtcdError."""
    # The newer gateway in etcd 3.6 has another name for the code field.
    code = fields.get("grpc_code", fields.get("code"))
    return json_response_error(rpc, address, {"code": code, "message": fields.get("message")})
