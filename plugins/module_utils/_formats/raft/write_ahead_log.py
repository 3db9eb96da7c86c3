# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads and encodes WAL frames, and reads the member and cluster IDs of a WAL.

A segment is a sequence of frames: an eight-byte length, a record and padding. It starts with a checksum record,
followed by the metadata record with the IDs. Segments are preallocated, so zeros follow the last frame (etcd
server/storage/wal/wal.go Create and cut, encoder.go, decoder.go; unchanged from 3.3 to 3.7).
"""

from __future__ import annotations

import itertools
import struct
import typing as t

from ..wire_format import Malformed, decode

# Enough for the first two records, including padding.
HEAD_BYTES = 4096

LENGTH_BYTES = 8
_LENGTH = struct.Struct("<Q")
# The top byte of the length field encodes the number of padding bytes after the record.
_LENGTH_MASK = (1 << 56) - 1
# A record holds at most one request. The limit keeps a corrupt length from exhausting memory.
_MAX_RECORD_BYTES = 1 << 27
_METADATA = 1
_RECORDS_BEFORE_METADATA = 2


class InvalidWalHeader(ValueError):
    """The data is not the start of a WAL segment."""


class Torn(ValueError):
    """A segment ends in a partial frame: etcd is writing it, or the host crashed during a write."""


def identity_of(head: bytes) -> tuple[int, int]:
    """Returns the member ID and cluster ID from the first HEAD_BYTES of a segment. Raises InvalidWalHeader."""
    try:
        for _position, content in itertools.islice(read_frames((head,)), _RECORDS_BEFORE_METADATA):
            record = decode("Record", content)
            if record.get("type") == _METADATA:
                metadata = decode("Metadata", record.get("data", b""))
                return metadata["NodeID"], metadata["ClusterID"]
    except (Malformed, KeyError) as error:
        raise InvalidWalHeader(f"one of its records cannot be read ({error})") from error
    except Torn as error:
        raise InvalidWalHeader("it ends before its metadata record") from error
    raise InvalidWalHeader("it does not start with a metadata record")


def encode_frame(record: bytes) -> bytes:
    """Encodes a record as a frame, padded to a multiple of eight bytes (encoder.go encodeFrameSize)."""
    padding = -len(record) % LENGTH_BYTES
    length = len(record)
    if padding:
        # The top byte has a flag and the number of padding bytes.
        length |= (0x80 | padding) << 56
    return _LENGTH.pack(length) + record + bytes(padding)


def end_of_frame(position: int, record: bytes) -> int:
    """Returns the end offset, after the padding, of the WAL frame whose record starts at `position`."""
    return position + len(record) + -len(record) % LENGTH_BYTES


def read_frames(chunks: t.Iterable[bytes], position: int = 0) -> t.Iterator[tuple[int, bytes]]:
    """Yields the offset and content of each record in a segment, up to its end or the preallocated zeros.

    Buffers at most one chunk and one frame. Raises Torn, also if data follows the zeros: parts of the last write can
    reach the disk out of order. `position` is the offset of the first chunk.
    """
    buffer = b""
    chunks = iter(chunks)
    for chunk in chunks:
        buffer += chunk
        offset = 0
        while len(buffer) - offset >= LENGTH_BYTES:
            (length,) = _LENGTH.unpack_from(buffer, offset)
            if not length:
                # A comparison is a hundred times faster than searching for a non-zero byte.
                if all(part == bytes(len(part)) for part in itertools.chain((buffer[offset:],), chunks)):
                    return
                raise Torn(f"it has data after the zero padding at byte {position + offset}")
            start = offset + LENGTH_BYTES
            end = start + (length & _LENGTH_MASK)
            if end - start > _MAX_RECORD_BYTES:
                raise Torn(f"the frame at byte {position + offset} is too large")
            next_frame = end
            if length >> 63:
                # The top byte has a flag and the number of padding bytes.
                next_frame += (length >> 56) & 0x7
            if next_frame > len(buffer):
                break
            yield position + start, buffer[start:end]
            offset = next_frame
        buffer = buffer[offset:]
        position += offset
    if buffer:
        raise Torn(f"it ends in the middle of the frame at byte {position}")
