# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Streams a snapshot over gRPC, or over the JSON gateway if a proxy does not support HTTP/2."""

from __future__ import annotations

import itertools
import typing as t

from . import errors
from .gateway import gateway_stream
from .grpc import grpc_stream
from .grpc.grpc_call import NotGrpc
from .rpcs import SNAPSHOT
from .transport import call_error

if t.TYPE_CHECKING:
    from .endpoint import Blob, Connection
    from .net.addresses import Address


def open_stream(address: Address, connection: Connection, idle_timeout: float, token: str | None) -> t.Iterator[Blob]:
    """Streams a snapshot over a dedicated connection. Waits for the first chunk. Raises EtcdError."""
    if connection.transport != "gateway":
        try:
            return _prefetch_first(grpc_stream.snapshot_chunks(SNAPSHOT, address, connection, idle_timeout, token))
        except NotGrpc as error:
            if connection.transport == "grpc":
                raise call_error(errors.NOT_ETCD, SNAPSHOT, address.url, str(error)) from error
    return _prefetch_first(gateway_stream.snapshot_chunks(SNAPSHOT, address, connection, idle_timeout, token))


def _prefetch_first(stream: t.Iterator[Blob]) -> t.Iterator[Blob]:
    """Returns the whole stream after reading its first chunk, so that a failed request raises its error now."""
    first = next(stream, None)
    if first is None:
        return stream
    return itertools.chain((first,), stream)
