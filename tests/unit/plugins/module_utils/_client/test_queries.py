# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Asking all endpoints at once, whatever becomes of each."""

from __future__ import annotations

import queue
import threading
import time
from dataclasses import replace
from types import SimpleNamespace
from typing import Any
from unittest import mock

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._client import errors, parallel
from ansible_collections.quorum.etcd.plugins.module_utils._client.endpoint import Connection
from ansible_collections.quorum.etcd.plugins.module_utils._client.errors import EtcdError
from ansible_collections.quorum.etcd.plugins.module_utils._client.net.addresses import InvalidEndpoint
from ansible_collections.quorum.etcd.plugins.module_utils._client.open_endpoint import open_endpoint
from ansible_collections.quorum.etcd.plugins.module_utils._client.queries import query_each


def endpoint(name: str) -> Any:
    """All that asking needs of an endpoint."""
    return SimpleNamespace(url=name, overall_deadline=None)


@pytest.mark.parametrize("count", [0, 1, 2, 9])
def test_answers_come_in_the_order_of_the_endpoints(count):
    endpoints = [endpoint(str(number)) for number in range(count)]
    answers = query_each(endpoints, lambda asked: asked.url, 60)
    assert [(answer.endpoint.url, answer.value, answer.error) for answer in answers] == [
        (str(number), str(number), None) for number in range(count)
    ]


@pytest.mark.parametrize("count", [1, 3])
def test_an_error_is_an_answer(count):
    endpoints = [endpoint(str(number)) for number in range(count)]
    failure = EtcdError(errors.TIMEOUT, "no answer")

    def question(asked):
        if asked is endpoints[-1]:
            raise failure
        return asked.url

    answers = query_each(endpoints, question, 60)
    assert answers[-1].error is failure
    assert answers[-1].value is None
    assert all(answer.error is None for answer in answers[:-1])


@pytest.mark.parametrize("count", [1, 3])
def test_a_fault_is_no_answer(count):
    with pytest.raises(ZeroDivisionError):
        query_each([endpoint(str(number)) for number in range(count)], lambda _asked: 1 // 0, 60)


def test_one_endpoint_costs_no_thread():
    (answer,) = query_each([endpoint("a")], lambda _asked: threading.current_thread(), 60)
    assert answer.value is threading.current_thread()


def test_several_are_asked_at_once():
    meeting = threading.Barrier(3, timeout=60)
    answers = query_each([endpoint(name) for name in "abc"], lambda _asked: meeting.wait(), 60)
    assert {answer.value for answer in answers} == {0, 1, 2}


def test_a_question_that_never_ends_is_a_timeout_of_that_endpoint(monkeypatch):
    release = threading.Event()
    answering = queue.SimpleQueue()
    join = threading.Thread.join
    limits = []

    def question(asked):
        if asked.url != "b":
            return release.wait()
        answering.put(threading.current_thread())
        return asked.url

    def time_out_after_the_answer(_thread, timeout):
        if not limits:
            join(answering.get())
        limits.append(timeout)
        clock.monotonic.return_value += timeout

    clock = mock.Mock(**{"monotonic.return_value": 0.0})
    monkeypatch.setattr(parallel, "time", clock)
    monkeypatch.setattr(threading.Thread, "join", time_out_after_the_answer)
    first, second = query_each([endpoint("http://hangs:1"), endpoint("b")], question, 60)
    release.set()
    assert 60 <= sum(limits) < 61
    assert first.error is not None
    assert first.error.code == errors.TIMEOUT
    assert "http://hangs:1" in first.error.message
    assert second.value == "b"


def test_the_budget_holds_while_the_question_is_asked_only():
    endpoints = [endpoint("a"), endpoint("b")]
    began = time.monotonic()
    answers = query_each(endpoints, lambda asked: (asked.overall_deadline or 0) - began, 500)
    assert all(499 < (answer.value or 0) < 501 + time.monotonic() - began for answer in answers)
    assert [asked.overall_deadline for asked in endpoints] == [None, None]


def test_what_is_no_endpoint_is_not_opened():
    with pytest.raises(InvalidEndpoint):
        open_endpoint("unix:///etcd.sock", Connection())


def test_a_user_logs_in_without_tls_only_where_such_an_endpoint_was_given():
    secured = Connection(("https://h:1",), "gateway", username="root", password="secret")
    with pytest.raises(errors.EtcdError, match="would expose the password") as caught:
        open_endpoint("http://i:1", secured)
    assert (caught.value.code, caught.value.sent) == (errors.TLS_ERROR, False)
    assert open_endpoint("http://i:1", replace(secured, endpoints=("https://h:1", "http://h:1"))).url == "http://i:1"
    assert open_endpoint("http://i:1", replace(secured, username=None)).url == "http://i:1"


@pytest.mark.parametrize(
    ("options", "url"),
    [
        ({}, "http://h:1"),
        ({"ca_cert": "/ca.pem"}, "https://h:1"),
        ({"client_cert": "/c", "client_key": "/k"}, "https://h:1"),
    ],
)
def test_an_endpoint_without_scheme_is_https_where_tls_options_are_given(options, url):
    assert open_endpoint("h:1", Connection(transport="gateway", **options)).url == url
