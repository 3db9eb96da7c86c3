# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""etcd's gRPC API over the built-in HTTP/2 client, which `transport: auto` uses if the gateway is unavailable."""

from __future__ import annotations

import itertools
import time
import typing as t

from .. import errors
from ..net.open_socket import closed_without_response, open_connection
from ..net.tcp import TIMED_OUT
from ..transport import SERVER_TIMEOUT_FRACTION, Fields, Transport, call_error
from .grpc_call import ConnectionClosed, GrpcCall, NotGrpc

if t.TYPE_CHECKING:
    from ..endpoint import Connection
    from ..net.addresses import Address
    from ..rpcs import Rpc


class Http2Transport(Transport):
    """A gRPC transport on the built-in HTTP/2 client.

    It opens a connection for each call, so a call never fails on a connection that the server has closed meanwhile.
    `has_responded` is whether the server responded to the last call with HTTP/2.
    """

    def __init__(self, address: Address, connection: Connection) -> None:
        self.url = address.url
        self.has_responded = False
        self._address = address
        self._connection = connection

    def unary(self, rpc: Rpc, request: Fields, deadline: float, token: str | None) -> Fields:
        self.has_responded = False
        with open_connection(rpc, self._address, self._connection, deadline, protocol="h2") as sock:
            call = GrpcCall(rpc, self._address, self._connection, sock, deadline)
            timeout = (deadline - time.monotonic()) * SERVER_TIMEOUT_FRACTION
            try:
                # A second message is enough to show that the response is not unary.
                messages = list(itertools.islice(call.responses(request, token, timeout), 2))
            except TIMED_OUT as error:
                raise call_error(errors.TIMEOUT, rpc, self.url, "timed out waiting for a response") from error
            except ConnectionClosed as error:
                raise closed_without_response(rpc, self._address, self._connection, error) from error
            except NotGrpc as error:
                raise call_error(errors.NOT_ETCD, rpc, self.url, str(error)) from error
            finally:
                self.has_responded = call.http.has_responded
        if len(messages) != 1:
            raise call_error(errors.NOT_ETCD, rpc, self.url, "the response is not from etcd: expected one message")
        return messages[0]

    def close(self) -> None:
        """Does nothing, because this transport keeps no connection open between calls."""
