# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Streams a snapshot with the built-in gRPC client, in a quarter of the time that the JSON gateway takes."""

from __future__ import annotations

import time
import typing as t

from .. import errors
from ..endpoint import Blob
from ..net.open_socket import open_connection
from ..net.tcp import TIMED_OUT
from ..transport import call_error
from .grpc_call import GrpcCall

if t.TYPE_CHECKING:
    from ..endpoint import Connection
    from ..net.addresses import Address
    from ..rpcs import Rpc


def snapshot_chunks(
    rpc: Rpc, address: Address, connection: Connection, idle_timeout: float, token: str | None
) -> t.Iterator[Blob]:
    """Yields the chunks of a snapshot over gRPC. Raises EtcdError, or NotGrpc before the first chunk."""
    with open_connection(rpc, address, connection, time.monotonic() + idle_timeout, protocol="h2") as sock:
        call = GrpcCall(rpc, address, connection, sock, time.monotonic() + idle_timeout)
        try:
            for fields in call.responses({}, token):
                yield Blob(fields.get("blob", b""), fields.get("remaining_bytes", 0))
                call.http.deadline = time.monotonic() + idle_timeout
        except TIMED_OUT as error:
            raise call_error(
                errors.TIMEOUT, rpc, address.url, f"no data received for {idle_timeout:g} seconds"
            ) from error
