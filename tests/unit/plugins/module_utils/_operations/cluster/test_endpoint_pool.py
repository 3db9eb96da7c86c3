# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Parallel status queries: timeouts and error propagation."""

from __future__ import annotations

import queue
import threading
from types import SimpleNamespace
from typing import cast
from unittest import mock

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._client.endpoint import Connection, Endpoint
from ansible_collections.quorum.etcd.plugins.module_utils._client.errors import TIMEOUT, EtcdError
from ansible_collections.quorum.etcd.plugins.module_utils._operations.cluster import endpoint_pool
from ansible_collections.quorum.etcd.plugins.module_utils._operations.cluster.endpoint_pool import (
    EndpointPool,
    StatusQuery,
)

URL = "http://127.0.0.1:2379"
REQUEST_TIMEOUT = 60


@pytest.fixture
def clock(monkeypatch):
    """A manual clock. `waits` records the timeout of each wait for a response."""
    manual = SimpleNamespace(now=0.0, waits=[], monotonic=lambda: manual.now)

    class Responses(queue.SimpleQueue):
        def get(self, timeout):
            manual.waits.append(timeout)
            return super().get()

    monkeypatch.setattr(endpoint_pool, "time", manual)
    monkeypatch.setattr(endpoint_pool, "queue", SimpleNamespace(SimpleQueue=Responses, Empty=queue.Empty))
    return manual


def query_status(effect: object, timeout: float = REQUEST_TIMEOUT) -> StatusQuery:
    """Queries an endpoint whose `status` raises or calls `effect`."""
    endpoint = mock.Mock(**{"status.side_effect": effect})
    query = StatusQuery(EndpointPool(Connection(endpoints=(URL,), request_timeout=timeout), lambda *_: endpoint))
    query.send(URL)
    return query


def test_endpoint_has_time_to_report_its_own_timeout(clock):
    query = query_status(EtcdError(TIMEOUT, "connected, but the TLS handshake did not end in time", URL))
    assert query.next_response() == URL
    assert "TLS handshake" in query.errors[URL].message
    assert clock.waits[0] > REQUEST_TIMEOUT


def test_unresponsive_endpoint_times_out():
    release = threading.Event()
    query = query_status(lambda timeout: release.wait(), timeout=0.1)
    assert query.next_response() is None
    release.set()
    assert query.errors[URL].message == f"{URL} did not respond in time"


def test_unexpected_exception_is_reraised():
    with pytest.raises(ZeroDivisionError):
        query_status(ZeroDivisionError()).next_response()


def test_opening_an_endpoint_does_not_count_towards_the_timeout(clock):
    response = object()

    class Prompt:
        def status(self, timeout: float) -> object:
            return response

    def opened_late(_url: str, _connection: Connection, _login: object) -> Endpoint:
        clock.now += 2 * REQUEST_TIMEOUT
        return cast(Endpoint, Prompt())

    query = StatusQuery(EndpointPool(Connection(endpoints=(URL,), request_timeout=REQUEST_TIMEOUT), opened_late))
    query.send(URL)
    assert query.next_response() == URL
    assert query.statuses[URL] is response
    assert clock.waits[0] > REQUEST_TIMEOUT


def test_failure_to_open_an_endpoint_is_recorded():
    def unavailable(_url: str, _connection: Connection, _login: object) -> Endpoint:
        raise EtcdError("transport_unavailable", "no etcd3 here", URL)

    query = StatusQuery(EndpointPool(Connection(endpoints=(URL,)), unavailable))
    query.send(URL)
    assert query.next_response() == URL
    assert query.errors[URL].message == "no etcd3 here"
