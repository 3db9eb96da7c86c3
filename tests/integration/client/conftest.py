# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""One suite for every transport and every minor release of etcd."""

from __future__ import annotations

import importlib
import pkgutil
import socket
import time
from collections.abc import Callable, Iterator
from typing import Any

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils import _client
from ansible_collections.quorum.etcd.plugins.module_utils._client.endpoint import Connection, Endpoint
from ansible_collections.quorum.etcd.plugins.module_utils._client.grpc.transport_http2 import Http2Transport
from ansible_collections.quorum.etcd.plugins.module_utils._client.net.addresses import parse_endpoint
from ansible_collections.quorum.etcd.plugins.module_utils._client.open_endpoint import open_endpoint
from ansible_collections.quorum.etcd.plugins.module_utils._client.transport_endpoint import TransportEndpoint

from etcd_testbed import Cluster

from .suite import BUILT_IN_GRPC, TRANSPORTS, VERSIONS

Open = Callable[..., Endpoint]
Bring = Callable[..., Cluster]


@pytest.fixture(params=[*TRANSPORTS, pytest.param(BUILT_IN_GRPC, marks=pytest.mark.expensive)])
def transport(request: pytest.FixtureRequest) -> str:
    return request.param


@pytest.fixture(scope="module", params=VERSIONS)
def version(request: pytest.FixtureRequest) -> str:
    return request.param


@pytest.fixture(scope="module")
def cluster(version: str) -> Iterator[Cluster]:
    """Three voters without the strict check, shared by the tests of a file: who changes it puts it back."""
    with Cluster(size=3, version=version, strict=False, timing="default") as shared:
        yield shared


@pytest.fixture
def bring(version: str) -> Iterator[Bring]:
    """Brings up a cluster of the test's own, of the release under test."""
    made: list[Cluster] = []

    def up(**state: object) -> Cluster:
        own = Cluster(**{"version": version, **state})  # type: ignore[arg-type]
        made.append(own)
        own.start()
        return own

    yield up
    for own in made:
        own.close()


def open_built_in(url: str, connection: Connection) -> Endpoint:
    address = parse_endpoint(url, connection.default_scheme)
    return TransportEndpoint(
        connection, Http2Transport(address, connection), None, lambda: Http2Transport(address, connection)
    )


@pytest.fixture
def client(transport: str) -> Iterator[Open]:
    """Opens an endpoint over the transport under test; options as of the modules."""
    opened: list[Endpoint] = []

    def up(url: str, **options: object) -> Endpoint:
        defaults: dict[str, Any] = {"transport": transport, "request_timeout": 30.0}
        connection = Connection(**{**defaults, **options, "endpoints": (url,)})
        endpoint = (open_built_in if connection.transport == BUILT_IN_GRPC else open_endpoint)(url, connection)
        opened.append(endpoint)
        return endpoint

    yield up
    for endpoint in opened:
        endpoint.close()


class ManualClock:
    """Replaces `time` in the client. Blocking calls still time out, but the time between them does not count."""

    sleep = staticmethod(time.sleep)

    def __init__(self) -> None:
        self.now = 0.0

    def monotonic(self) -> float:
        return self.now


@pytest.fixture
def clock(monkeypatch: pytest.MonkeyPatch) -> ManualClock:
    manual = ManualClock()
    for found in pkgutil.walk_packages(_client.__path__, f"{_client.__name__}."):
        module = importlib.import_module(found.name)
        if hasattr(module, "time"):
            monkeypatch.setattr(module, "time", manual)
    return manual


@pytest.fixture
def socket_timeouts(monkeypatch: pytest.MonkeyPatch) -> list[float]:
    """The timeouts that are set on sockets, in order."""
    recorded: list[float] = []
    settimeout = socket.socket.settimeout

    def record(sock: socket.socket, seconds: float | None) -> None:
        if seconds:
            recorded.append(seconds)
        settimeout(sock, seconds)

    monkeypatch.setattr(socket.socket, "settimeout", record)
    return recorded
