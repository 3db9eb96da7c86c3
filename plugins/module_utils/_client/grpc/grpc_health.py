# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A member's health without a login, for a client port that serves only gRPC and therefore no /health."""

from __future__ import annotations

import time
import typing as t

from ..._core.state.model import EndpointHealth
from .. import errors, responses, rpcs
from ..net.addresses import parse_endpoint
from .transport_http2 import Http2Transport

if t.TYPE_CHECKING:
    from ..endpoint import Connection

# etcd checks for a leader before it checks permissions (server/etcdserver/api/v3rpc/interceptor.go).
_STATUS_WITH_LEADER = rpcs.STATUS._replace(needs_leader=True)
_HAS_LEADER = (errors.AUTH_REQUIRED, errors.AUTH_FAILED, errors.PERMISSION_DENIED)


def grpc_health(url: str, connection: Connection, timeout: float) -> EndpointHealth:
    """Reads a member's health over gRPC, without a login. A member that has a leader counts as healthy.

    Raises EtcdError if etcd does not respond.
    """
    transport = Http2Transport(parse_endpoint(url), connection)
    try:
        fields = transport.unary(_STATUS_WITH_LEADER, {}, time.monotonic() + timeout, None)
    except errors.EtcdError as error:
        if error.grpc_code is None:
            raise
        if error.code in _HAS_LEADER:
            return EndpointHealth(url)
        return EndpointHealth(url, unhealthy_reason=error.server_message or error.code)
    status = responses.parse(rpcs.STATUS, url, fields, responses.status)
    return EndpointHealth(
        url, status.version, storage_version=status.storage_version, unhealthy_reason="; ".join(status.errors)
    )
