# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Note that this module util is **PRIVATE** to the collection. It can have breaking changes at any time.
# Do not use this from other collections or standalone plugins/modules!
"""Queries several endpoints in parallel."""

from __future__ import annotations

import threading
import time
import typing as t
from dataclasses import dataclass

from . import errors

if t.TYPE_CHECKING:
    from .endpoint import Endpoint

# Seconds past the deadline in which a query can still report its own, more specific timeout error.
_GRACE = 0.25

Value = t.TypeVar("Value")


@dataclass(frozen=True)
class Answer(t.Generic[Value]):
    """The result of querying one endpoint: a `value` or an `error`."""

    endpoint: Endpoint
    value: Value | None = None
    error: errors.EtcdError | None = None


def ask_each(
    endpoints: t.Sequence[Endpoint], query: t.Callable[[Endpoint], Value], timeout: float
) -> tuple[Answer[Value], ...]:
    """Runs `query` on all endpoints in parallel and returns the results in order, within `timeout` seconds.

    All calls that a query makes share that timeout. An EtcdError becomes the `error` of its result. Any other exception
    is a bug in the query and is re-raised.
    """
    if len(endpoints) == 1:
        return (_query(endpoints[0], query, timeout),)
    return _query_in_parallel(endpoints, query, timeout)


def _query(endpoint: Endpoint, query: t.Callable[[Endpoint], Value], timeout: float) -> Answer[Value]:
    endpoint.overall_deadline = time.monotonic() + timeout
    try:
        return Answer(endpoint, query(endpoint))
    except errors.EtcdError as error:
        return Answer(endpoint, error=error)
    finally:
        endpoint.overall_deadline = None


def _query_in_parallel(
    endpoints: t.Sequence[Endpoint], query: t.Callable[[Endpoint], Value], timeout: float
) -> tuple[Answer[Value], ...]:
    outcomes: dict[int, Answer[Value] | BaseException] = {}

    def run(index: int) -> None:
        try:
            outcomes[index] = _query(endpoints[index], query, timeout)
        except BaseException as error:  # noqa: BLE001  # pylint: disable=broad-exception-caught  # re-raised by the caller
            outcomes[index] = error

    threads = [threading.Thread(target=run, args=(index,), daemon=True) for index in range(len(endpoints))]
    deadline = time.monotonic() + timeout + _GRACE
    for thread in threads:
        thread.start()
    for thread in threads:
        thread.join(max(0.0, deadline - time.monotonic()))
    return tuple(_outcome(endpoint, outcomes.get(index), timeout) for index, endpoint in enumerate(endpoints))


def _outcome(endpoint: Endpoint, outcome: Answer[Value] | BaseException | None, timeout: float) -> Answer[Value]:
    if outcome is None:
        message = f"querying {endpoint.url}: no response within {timeout:g} seconds"
        return Answer(endpoint, error=errors.EtcdError(errors.TIMEOUT, message, endpoint=endpoint.url))
    if isinstance(outcome, BaseException):
        raise outcome
    return outcome
