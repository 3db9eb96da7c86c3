# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A minimal HTTP/1.1 client on a connected socket, for etcd's gateway and proxies in front of it.

It replaces http.client for two reasons. All reads share one deadline, however slowly data arrives. And importing
http.client (with email and ssl) takes a fifth as long as importing Ansible's basic.py, in every task.
"""

from __future__ import annotations

import io
import typing as t

from ..net.tcp import seconds_until

if t.TYPE_CHECKING:
    import socket

_MAX_LINE_BYTES = 65536
_MAX_HEADERS = 100
_CHUNK_BYTES = 65536


class NotHttp(Exception):
    """The data is not a valid HTTP response."""


class Response:
    """An HTTP response whose body has not been read yet. Header names are lowercase."""

    def __init__(self, source: HttpConnection, status: int, reason: str, headers: dict[str, str]) -> None:
        self.status = status
        self.reason = reason
        self.headers = headers
        self._source = source

    @property
    def content_type(self) -> str:
        return self.headers.get("content-type", "").partition(";")[0].strip().lower()

    def read(self, limit: int) -> bytes:
        """Reads the whole body. Raises NotHttp if it exceeds `limit` bytes, which no expected response does."""
        content = bytearray()
        for chunk in self.iter_body():
            content += chunk
            if len(content) > limit:
                raise NotHttp(f"the response is longer than {limit} bytes")
        return bytes(content)

    def iter_body(self) -> t.Iterator[bytes]:
        if self.headers.get("transfer-encoding", "").lower() == "chunked":
            return self._source.read_chunked()
        if "content-length" in self.headers:
            return self._source.read_exactly(_parse_unsigned(self.headers["content-length"], 10))
        return self._source.read_until_closed()


class HttpConnection:
    """A connection that handles one request at a time.

    `deadline`: a time.monotonic() value, which the caller sets for each request.
    `is_open`: the connection can be reused once the last response body has been read.
    `has_responded`: the server has sent at least one byte.
    """

    def __init__(self, sock: socket.socket, host: str, deadline: float) -> None:
        self.deadline = deadline
        self.is_open = True
        self.has_responded = False
        self._sock = sock
        self._host = host
        self._reader = io.BufferedReader(_Reader(self), _CHUNK_BYTES)

    def exchange(self, method: str, path: str, headers: dict[str, str], body: bytes | None = None) -> Response:
        """Sends a request and reads the response headers. Raises OSError (including socket.timeout) and NotHttp."""
        lines = [f"{method} {path} HTTP/1.1", "Host: " + self._host]
        lines += [f"{name}: {value}" for name, value in headers.items()]
        if body is not None:
            lines.append(f"Content-Length: {len(body)}")
        self._sock.settimeout(seconds_until(self.deadline))
        self._sock.sendall("\r\n".join(lines + ["", ""]).encode("latin-1") + (body or b""))
        return self._read_response()

    def close(self) -> None:
        self.is_open = False
        self._sock.close()

    def read_into(self, buffer: memoryview) -> int:
        """Receives bytes from the socket by the deadline, and returns their number; 0 if the server has closed it."""
        self._sock.settimeout(seconds_until(self.deadline))
        count = self._sock.recv_into(buffer)
        self.has_responded = self.has_responded or count > 0
        return count

    def read_chunked(self) -> t.Iterator[bytes]:
        """Yields the content of a response body in chunked transfer encoding."""
        while True:
            size = _parse_unsigned(self._read_line().partition(";")[0], 16)
            if size == 0:
                break
            yield from self.read_exactly(size)
            self._read_line()
        # Skip the trailer fields.
        while self._read_line():
            pass

    def read_exactly(self, size: int) -> t.Iterator[bytes]:
        """Yields the next `size` bytes of the response, in chunks."""
        while size:
            chunk = self._reader.read1(min(size, _CHUNK_BYTES))
            if not chunk:
                raise ConnectionResetError("the connection was closed in the middle of a response")
            size -= len(chunk)
            yield chunk

    def read_until_closed(self) -> t.Iterator[bytes]:
        self.is_open = False
        return iter(lambda: self._reader.read1(_CHUNK_BYTES), b"")

    def _read_response(self) -> Response:
        """Reads the status line and the headers of a response, skipping interim (1xx) responses."""
        status = 100
        while 100 <= status < 200:
            status, reason = self._read_status_line()
            headers = self._read_headers()
        if "close" in headers.get("connection", "").lower():
            self.is_open = False
        return Response(self, status, reason, headers)

    def _read_status_line(self) -> tuple[int, str]:
        """Reads the first line of a response, and returns its status code and reason phrase."""
        line = self._read_line()
        version, _space, rest = line.partition(" ")
        status, _space, reason = rest.partition(" ")
        if not version.startswith("HTTP/1.") or len(status) != 3:
            raise NotHttp(f"it begins with {line[:40]!r}")
        if version == "HTTP/1.0":
            self.is_open = False
        return _parse_unsigned(status, 10), reason

    def _read_headers(self) -> dict[str, str]:
        headers: dict[str, str] = {}
        for _line_number in range(_MAX_HEADERS):
            line = self._read_line()
            if not line:
                return headers
            name, _colon, value = line.partition(":")
            headers[name.strip().lower()] = value.strip()
        raise NotHttp(f"more than {_MAX_HEADERS} header lines")

    def _read_line(self) -> str:
        line = self._reader.readline(_MAX_LINE_BYTES)
        if not line:
            raise ConnectionResetError("the server closed the connection")
        if not line.endswith(b"\n"):
            raise NotHttp("it begins with {!r}".format(line[:40].decode("latin-1")))
        return line.decode("latin-1").rstrip("\r\n")


class _Reader(io.RawIOBase):
    """An adapter that lets io.BufferedReader read from an HTTP connection within its deadline."""

    def __init__(self, source: HttpConnection) -> None:
        super().__init__()
        self._source = source

    def readable(self) -> bool:
        return True

    def readinto(self, buffer: memoryview) -> int:  # type: ignore[override]
        return self._source.read_into(buffer)


def _parse_unsigned(text: str, base: int) -> int:
    try:
        number = int(text.strip(), base)
    except ValueError:
        number = -1
    if number < 0:
        raise NotHttp(f"expected a number, got {text[:40]!r}")
    return number
