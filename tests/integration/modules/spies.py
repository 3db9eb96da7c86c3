# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Records the calls that a module in this process makes to etcd, over either transport."""

from __future__ import annotations

import contextlib
from collections.abc import Callable, Iterator
from dataclasses import dataclass
from unittest import mock

from ansible_collections.quorum.etcd.plugins.module_utils._client.errors import EtcdError
from ansible_collections.quorum.etcd.plugins.module_utils._client.transport_endpoint import TransportEndpoint


@dataclass
class Call:
    url: str
    timeout: float | None
    error: str | None = None


@contextlib.contextmanager
def calls_of(method: str) -> Iterator[list[Call]]:
    """The calls of one `Endpoint` method, in the order in which they began."""
    original = getattr(TransportEndpoint, method)
    calls: list[Call] = []

    def record(endpoint, *arguments, **options):
        call = Call(endpoint.url, options.get("timeout"))
        calls.append(call)
        try:
            return original(endpoint, *arguments, **options)
        except EtcdError as error:
            call.error = error.code
            raise

    with mock.patch.object(TransportEndpoint, method, record):
        yield calls


@contextlib.contextmanager
def after_first_call(method: str, url: str, action: Callable[[], object]) -> Iterator[None]:
    """Runs `action` when an `Endpoint` method gets its first response from `url`, before it returns."""
    original = getattr(TransportEndpoint, method)
    pending = [action]

    def intercept(endpoint, *arguments, **options):
        response = original(endpoint, *arguments, **options)
        if pending and endpoint.url == url:
            pending.pop()()
        return response

    with mock.patch.object(TransportEndpoint, method, intercept):
        yield
    assert not pending, f"{method} got no response from {url}"


def timeouts_at(url: str, calls: list[Call]) -> list[float | None]:
    return [call.timeout for call in calls if call.url == url]
