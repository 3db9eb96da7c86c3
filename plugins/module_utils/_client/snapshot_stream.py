# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Note that this module util is **PRIVATE** to the collection. It can have breaking changes at any time.
# Do not use this from other collections or standalone plugins/modules!
"""A snapshot as a member sends it: over gRPC, or over its JSON gateway where something in between knows no HTTP/2."""

from __future__ import annotations

import itertools
import typing as t

from . import errors
from .gateway import gateway_stream
from .grpc import grpc_stream
from .grpc.grpc_call import NotGrpc
from .rpcs import SNAPSHOT
from .transport import failure

if t.TYPE_CHECKING:
    from .endpoint import Blob, Connection
    from .net.addresses import Address


def open_stream(address: Address, connection: Connection, silence: float, token: str | None) -> t.Iterator[Blob]:
    """The parts of a snapshot, on a connection of its own. Raises EtcdError, here until the first part has come."""
    if connection.transport != "gateway":
        try:
            return _begun(grpc_stream.blobs(SNAPSHOT, address, connection, silence, token))
        except NotGrpc as error:
            if connection.transport == "grpc":
                raise failure(errors.NOT_ETCD, SNAPSHOT, address.url, str(error)) from error
    return _begun(gateway_stream.blobs(SNAPSHOT, address, connection, silence, token))


def _begun(stream: t.Iterator[Blob]) -> t.Iterator[Blob]:
    first = next(stream, None)
    return stream if first is None else itertools.chain((first,), stream)
