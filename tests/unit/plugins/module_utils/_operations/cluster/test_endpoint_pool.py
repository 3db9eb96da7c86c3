# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Asking for the status in threads: what an endpoint says of itself is kept, and a fault of the asking is not taken for
silence.
"""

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
    StatusInquiry,
)

URL = "http://127.0.0.1:2379"
REQUEST_TIMEOUT = 60


@pytest.fixture
def clock(monkeypatch):
    """A manual clock. `waits` records how long the inquiry was prepared to wait for each answer."""
    manual = SimpleNamespace(now=0.0, waits=[], monotonic=lambda: manual.now)

    class Answers(queue.SimpleQueue):
        def get(self, timeout):
            manual.waits.append(timeout)
            return super().get()

    monkeypatch.setattr(endpoint_pool, "time", manual)
    monkeypatch.setattr(endpoint_pool, "queue", SimpleNamespace(SimpleQueue=Answers, Empty=queue.Empty))
    return manual


def inquiry_of(effect: object, timeout: float = REQUEST_TIMEOUT) -> StatusInquiry:
    """Asks an endpoint whose `status` raises or calls `effect`."""
    endpoint = mock.Mock(**{"status.side_effect": effect})
    inquiry = StatusInquiry(EndpointPool(Connection(endpoints=(URL,), request_timeout=timeout), lambda *_: endpoint))
    inquiry.ask(URL)
    return inquiry


def test_an_endpoint_that_ran_out_of_time_says_itself_what_it_waited_for(clock):
    inquiry = inquiry_of(EtcdError(TIMEOUT, "connected, but the TLS handshake did not end in time", URL))
    assert inquiry.next_answer() == URL
    assert "TLS handshake" in inquiry.errors[URL].message
    assert clock.waits[0] > REQUEST_TIMEOUT


def test_an_endpoint_that_says_nothing_is_not_waited_for():
    release = threading.Event()
    inquiry = inquiry_of(lambda timeout: release.wait(), timeout=0.1)
    assert inquiry.next_answer() is None
    release.set()
    assert inquiry.errors[URL].message == f"{URL} did not answer in time"


def test_a_fault_of_the_asking_is_raised_and_is_no_silence():
    with pytest.raises(ZeroDivisionError):
        inquiry_of(ZeroDivisionError()).next_answer()


def test_the_time_that_opening_an_endpoint_takes_is_not_taken_from_its_answer(clock):
    answer = object()

    class Prompt:
        def status(self, timeout: float) -> object:
            return answer

    def opened_late(_url: str, _connection: Connection, _login: object) -> Endpoint:
        clock.now += 2 * REQUEST_TIMEOUT
        return cast(Endpoint, Prompt())

    inquiry = StatusInquiry(EndpointPool(Connection(endpoints=(URL,), request_timeout=REQUEST_TIMEOUT), opened_late))
    inquiry.ask(URL)
    assert inquiry.next_answer() == URL
    assert inquiry.statuses[URL] is answer
    assert clock.waits[0] > REQUEST_TIMEOUT


def test_an_endpoint_that_cannot_be_opened_is_told_as_its_answer():
    def unavailable(_url: str, _connection: Connection, _login: object) -> Endpoint:
        raise EtcdError("transport_unavailable", "no etcd3 here", URL)

    inquiry = StatusInquiry(EndpointPool(Connection(endpoints=(URL,)), unavailable))
    inquiry.ask(URL)
    assert inquiry.next_answer() == URL
    assert inquiry.errors[URL].message == "no etcd3 here"
