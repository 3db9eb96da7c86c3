# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Creates an Endpoint from the connection options."""

from __future__ import annotations

import typing as t

from .._core.refusals import terms
from .._core.refusals.advice import advise
from .errors import TLS_ERROR, EtcdError
from .net.addresses import Address, parse_endpoint
from .transport_endpoint import TransportEndpoint

if t.TYPE_CHECKING:
    from .auth.login import Login
    from .endpoint import Connection, Endpoint
    from .transport import Transport


def open_endpoint(url: str, connection: Connection, login: Login | None = None) -> Endpoint:
    """Returns a client for `url`, using the transport set in `connection`. Nothing is sent before the first request.

    Endpoints of one cluster should share a `login`, so that only one of them has to log in.

    Raises InvalidEndpoint or EtcdError: `transport_unavailable` if this host lacks the transport, and `tls_error` if
    the password would be sent to an advertised plaintext URL although all configured endpoints use TLS.
    """
    address = parse_endpoint(url, connection.default_scheme)
    if connection.username and not address.is_tls and not _allows_plaintext(connection):
        raise _plaintext_password_error(address)
    return TransportEndpoint(
        connection, _create_transport(address, connection), login, lambda: _create_transport(address, connection)
    )


def _allows_plaintext(connection: Connection) -> bool:
    """Returns whether the user has configured at least one endpoint without TLS."""
    return not all(parse_endpoint(url, connection.default_scheme).is_tls for url in connection.endpoints)


def _plaintext_password_error(address: Address) -> EtcdError:
    return EtcdError(
        TLS_ERROR,
        f"querying {address.url}: a member advertises this URL without TLS, which would expose the password",
        endpoint=address.url,
        sent=False,
        next_step=advise(
            "Make the member advertise an https URL. If the network is trusted, add the URL to {}.",
            terms.option("endpoints"),
        ),
    )


def _create_transport(address: Address, connection: Connection) -> Transport:
    # Imported lazily: module code is compiled from source on every run.
    if connection.transport == "grpc":
        from .grpc.transport_grpc import GrpcTransport  # pylint: disable=import-outside-toplevel

        return GrpcTransport(address, connection)
    if connection.transport == "gateway":
        from .gateway.transport_gateway import GatewayTransport  # pylint: disable=import-outside-toplevel

        return GatewayTransport(address, connection)
    from .transport_auto import AutoTransport  # pylint: disable=import-outside-toplevel

    return AutoTransport(address, connection)
