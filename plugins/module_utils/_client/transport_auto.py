# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The transport `auto`, which uses etcd's JSON gateway if it is available, and otherwise the built-in gRPC client."""

from __future__ import annotations

import typing as t

from . import errors, rpcs
from .gateway.transport_gateway import GatewayTransport
from .transport import Fields, Transport

if t.TYPE_CHECKING:
    from .endpoint import Connection
    from .net.addresses import Address

# The gateway did not pass the call on to etcd.
_REJECTED = (errors.TRANSPORT_UNAVAILABLE, errors.UNIMPLEMENTED)
# A gRPC-only port closes the connection, or responds with an HTTP/2 frame or HTTP 415. A failing member or proxy looks
# the same, and may have applied the call.
_NO_RESPONSE = (errors.NOT_ETCD, errors.TLS_ERROR, errors.CONNECTION_REFUSED)


class AutoTransport(Transport):
    """A transport that tries etcd's JSON gateway first, and switches to gRPC if only that responds.

    It never sends a change twice.
    """

    def __init__(self, address: Address, connection: Connection) -> None:
        self.url = address.url
        self._address = address
        self._connection = connection
        self._current: Transport = GatewayTransport(address, connection)
        self._uses_gateway = True
        self._has_responded = False

    def unary(self, rpc: rpcs.Rpc, request: Fields, deadline: float, token: str | None) -> Fields:
        """Sends one call and returns its response. A write is sent only once etcd has responded over one protocol."""
        if not (rpc.is_read or self._has_responded):
            self._select_protocol(rpc, deadline)
        try:
            fields = self._send(rpc, request, deadline, token)
        except errors.EtcdError as error:
            self._has_responded = self._has_responded or error.grpc_code is not None
            raise
        self._has_responded = True
        return fields

    def close(self) -> None:
        self._current.close()

    def _select_protocol(self, change: rpcs.Rpc, deadline: float) -> None:
        """Finds out with a status request whether to use the gateway or gRPC, before the first change is sent.

        Unlike a change, a read can be repeated over gRPC after any failure.
        """
        try:
            self.unary(rpcs.STATUS._replace(attempt=change.attempt), {}, deadline, None)
        except errors.EtcdError as error:
            if not self._has_responded:
                error.sent = False
                raise

    def _send(self, rpc: rpcs.Rpc, request: Fields, deadline: float, token: str | None) -> Fields:
        """Sends a call over the current transport. If the gateway fails, repeats it over gRPC where that is safe."""
        try:
            return self._current.unary(rpc, request, deadline, token)
        except errors.EtcdError as error:
            may_repeat = error.code in _REJECTED or (rpc.is_read and error.sent and error.code in _NO_RESPONSE)
            if not (self._uses_gateway and may_repeat):
                raise
            return self._fall_back(error, rpc, request, deadline, token)

    def _fall_back(
        self, cause: errors.EtcdError, rpc: rpcs.Rpc, request: Fields, deadline: float, token: str | None
    ) -> Fields:
        """Repeats a call over gRPC after the gateway has failed with `cause`.

        Raises the gateway's error if the server does not speak gRPC either.
        """
        # Imported lazily: most endpoints serve the gateway.
        from .grpc.transport_http2 import Http2Transport  # pylint: disable=import-outside-toplevel

        grpc = Http2Transport(self._address, self._connection)
        try:
            fields = grpc.unary(rpc, request, deadline, token)
        except errors.EtcdError as error:
            if error.grpc_code is not None:
                self._switch(grpc, cause)
            elif error.code == errors.NOT_ETCD:
                raise _neither_protocol_error(cause, error, rpc) from error
            elif not grpc.has_responded and cause.code not in _REJECTED:
                raise cause from error
            raise
        self._switch(grpc, cause)
        return fields

    def _switch(self, grpc: Transport, cause: errors.EtcdError) -> None:
        """Uses gRPC for all later calls, unless the gateway's error shows that it lacks only this call."""
        if cause.code != errors.UNIMPLEMENTED:
            self._current.close()
            self._current = grpc
            self._uses_gateway = False


def _neither_protocol_error(gateway: errors.EtcdError, grpc: errors.EtcdError, rpc: rpcs.Rpc) -> errors.EtcdError:
    """Combines the errors of a call that has failed over both the JSON gateway and gRPC."""
    return errors.EtcdError(
        gateway.code,
        f"{gateway.message}; the fallback to gRPC failed: {grpc.reason}",
        gateway.endpoint,
        gateway.server_message,
        sent=gateway.sent or not rpc.is_read,
        next_step=_ALLOW_GRPC if gateway.code in _REJECTED else gateway.next_step,
    )


_ALLOW_GRPC = "Use a client URL that serves gRPC, without a proxy that supports only HTTP/1.1."
