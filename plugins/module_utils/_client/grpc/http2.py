# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A minimal HTTP/2 client (RFC 9113) for one gRPC call on a connected socket."""

from __future__ import annotations

import contextlib
import io
import struct
import typing as t

from ..net.tcp import seconds_until
from . import hpack

if t.TYPE_CHECKING:
    import socket

CANCEL = 0x8
_PREFACE = b"PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"
_FRAME_HEADER = struct.Struct(">HBBBI")
_SETTING = struct.Struct(">HI")
_UINT32 = struct.Struct(">I")

# Frame types.
_DATA = 0x0
_HEADERS = 0x1
_RESET = 0x3
_SETTINGS = 0x4
_PING = 0x6
_WINDOW_UPDATE = 0x8

# Frame flags.
_END_STREAM = 0x1
_ACK = 0x1
_END_HEADERS = 0x4
_PADDED = 0x8
_PRIORITY = 0x20

# Settings.
_HEADER_TABLE_SIZE = 0x1
_ENABLE_PUSH = 0x2
_INITIAL_WINDOW = 0x4

_PRIORITY_BYTES = 5
_MAX_FRAME_BYTES = 16384
_DEFAULT_WINDOW = 65535
_MAX_HEADERS = 100
# The flow-control window: large enough for a fast network, without using much memory.
_WINDOW = 4 * 1024 * 1024
_READ_AHEAD = 256 * 1024
_STREAM = 1


class NotHttp2(Exception):
    """The data is not valid HTTP/2."""


class Reset(Exception):
    """The server reset the stream. `code` is an HTTP/2 error code."""

    def __init__(self, code: int) -> None:
        super().__init__(f"the server reset the stream (HTTP/2 error {code})")
        self.code = code


class Http2Call(io.RawIOBase):
    """One request and its streamed response.

    `deadline` is a time.monotonic() value that the caller can extend. `headers` holds the headers and trailers received
    so far.
    """

    def __init__(self, sock: socket.socket, deadline: float) -> None:
        super().__init__()
        self.deadline = deadline
        self.headers: dict[str, str] = {}
        self.has_responded = False
        self._sock = sock
        self._reader = io.BufferedReader(self, _READ_AHEAD)
        self._consumed = 0
        self._unsent = memoryview(b"")
        self._initial_window = _DEFAULT_WINDOW
        # The bytes that the server allows on the connection, and on the stream.
        self._send_windows = {0: _DEFAULT_WINDOW, _STREAM: _DEFAULT_WINDOW}

    def readable(self) -> bool:
        return True

    def readinto(self, buffer: memoryview) -> int:  # type: ignore[override]
        self._sock.settimeout(seconds_until(self.deadline))
        return self._sock.recv_into(buffer)

    def request(self, headers: t.Iterable[tuple[str, str]], content: bytes) -> None:
        """Sends the connection preface, the request headers and as much of the body as flow control allows.

        `content()` sends the rest of the body. Raises OSError.
        """
        settings = ((_HEADER_TABLE_SIZE, 0), (_ENABLE_PUSH, 0), (_INITIAL_WINDOW, _WINDOW))
        self._unsent = memoryview(content)
        body = self._data_frames() or [_frame(_DATA, _END_STREAM, _STREAM, b"")]
        self._send(
            _PREFACE,
            _frame(_SETTINGS, 0, 0, b"".join(_SETTING.pack(*setting) for setting in settings)),
            _frame(_WINDOW_UPDATE, 0, 0, _UINT32.pack(_WINDOW - _DEFAULT_WINDOW)),
            _frame(_HEADERS, _END_HEADERS, _STREAM, hpack.encode(headers)),
            *body,
        )

    def content(self) -> t.Iterator[bytes]:
        """Yields the response body in chunks. Raises OSError, NotHttp2 and Reset."""
        while True:
            kind, flags, stream, content = self._next_frame()
            if kind == _DATA:
                self._update_receive_window(len(content))
                yield _without_padding(flags, content)
            elif kind == _HEADERS:
                self._parse_headers(flags, content)
            elif kind == _RESET:
                raise Reset(int.from_bytes(content[:4], "big"))
            elif kind == _SETTINGS and not flags & _ACK:
                self._reply(_frame(_SETTINGS, _ACK, 0, b""))
            elif kind == _PING and not flags & _ACK:
                self._reply(_frame(_PING, _ACK, 0, content))
            if kind in (_DATA, _HEADERS) and flags & _END_STREAM:
                return
            if self._unsent:
                self._update_send_windows(kind, stream, content)
                self._reply(*self._data_frames())

    def _data_frames(self) -> list[bytes]:
        """Moves as much of the unsent request body into DATA frames as flow control allows, and returns the frames."""
        frames: list[bytes] = []
        while True:
            size = min(len(self._unsent), _MAX_FRAME_BYTES, *self._send_windows.values())
            if size <= 0:
                return frames
            flags = _END_STREAM if size == len(self._unsent) else 0
            frames.append(_frame(_DATA, flags, _STREAM, bytes(self._unsent[:size])))
            self._unsent = self._unsent[size:]
            for stream in self._send_windows:
                self._send_windows[stream] -= size

    def _update_send_windows(self, kind: int, stream: int, content: bytes) -> None:
        """Applies a received WINDOW_UPDATE or SETTINGS frame to the number of bytes that may be sent."""
        if kind == _WINDOW_UPDATE and stream in self._send_windows:
            self._send_windows[stream] += int.from_bytes(content[:4], "big")
        elif kind == _SETTINGS:
            if len(content) % _SETTING.size:
                raise NotHttp2("a SETTINGS frame has an invalid size")
            initial = dict(_SETTING.iter_unpack(content)).get(_INITIAL_WINDOW, self._initial_window)
            self._send_windows[_STREAM] += initial - self._initial_window
            self._initial_window = initial

    def _next_frame(self) -> tuple[int, int, int, bytes]:
        """Reads one HTTP/2 frame, and returns its type, flags, stream ID and payload."""
        size_high, size_low, kind, flags, stream = _FRAME_HEADER.unpack(self._read_exactly(_FRAME_HEADER.size))
        size = size_high << 8 | size_low
        if size > _MAX_FRAME_BYTES:
            raise NotHttp2(f"oversized frame of {size} bytes")
        self.has_responded = True
        return kind, flags, stream, self._read_exactly(size)

    def _read_exactly(self, size: int) -> bytes:
        content = self._reader.read(size)
        if len(content) < size:
            raise ConnectionResetError("the connection was closed in the middle of a response")
        return content

    def _parse_headers(self, flags: int, content: bytes) -> None:
        """Decodes the payload of a HEADERS frame into `self.headers`. Raises NotHttp2."""
        if not flags & _END_HEADERS:
            raise NotHttp2("headers span more than one frame")
        try:
            block = _without_padding(flags, content)
            if flags & _PRIORITY:
                block = block[_PRIORITY_BYTES:]
            self.headers.update(hpack.decode(block))
        except hpack.BadHeaders as error:
            raise NotHttp2(f"headers cannot be read: {error}") from error
        if len(self.headers) > _MAX_HEADERS:
            raise NotHttp2(f"more than {_MAX_HEADERS} headers")

    def _update_receive_window(self, size: int) -> None:
        """Counts received bytes, and lets the server send more once half of the flow-control window is used."""
        self._consumed += size
        if self._consumed >= _WINDOW // 2:
            increment = _UINT32.pack(self._consumed)
            self._reply(_frame(_WINDOW_UPDATE, 0, 0, increment), _frame(_WINDOW_UPDATE, 0, _STREAM, increment))
            self._consumed = 0

    def _reply(self, *frames: bytes) -> None:
        """Sends frames while the response is being read, and ignores a closed connection."""
        # The server may close the connection as soon as it has sent the whole response.
        with contextlib.suppress(ConnectionError):
            self._send(*frames)

    def _send(self, *frames: bytes) -> None:
        self._sock.settimeout(seconds_until(self.deadline))
        self._sock.sendall(b"".join(frames))


def _frame(kind: int, flags: int, stream: int, content: bytes) -> bytes:
    """Encodes an HTTP/2 frame."""
    return _FRAME_HEADER.pack(len(content) >> 8, len(content) & 0xFF, kind, flags, stream) + content


# The connection preface of a client with default settings.
CLIENT_PREFACE = _PREFACE + _frame(_SETTINGS, 0, 0, b"")


def is_server_preface(start: bytes) -> bool:
    """Returns whether the first bytes from a server start a SETTINGS frame, which is its connection preface."""
    return start[3:5] == bytes((_SETTINGS, 0))


def _without_padding(flags: int, content: bytes) -> bytes:
    """Returns a frame's payload without its padding, whose length is in the first byte of a padded frame."""
    if not flags & _PADDED:
        return content
    if not content or content[0] >= len(content):
        raise NotHttp2("a frame is shorter than its padding")
    return content[1 : len(content) - content[0]]
