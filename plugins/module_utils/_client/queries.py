# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Queries several endpoints in parallel."""

from __future__ import annotations

import time
import typing as t
from dataclasses import dataclass

from . import errors
from .parallel import in_parallel

if t.TYPE_CHECKING:
    from .endpoint import Endpoint

Value = t.TypeVar("Value")


@dataclass(frozen=True)
class QueryResult(t.Generic[Value]):
    """The result of querying one endpoint: a `value` or an `error`."""

    endpoint: Endpoint
    value: Value | None = None
    error: errors.EtcdError | None = None


def query_each(
    endpoints: t.Sequence[Endpoint], query: t.Callable[[Endpoint], Value], timeout: float
) -> tuple[QueryResult[Value], ...]:
    """Runs `query` on all endpoints in parallel and returns the results in order, within `timeout` seconds.

    All calls that a query makes share that timeout. An EtcdError becomes the `error` of its result. Any other exception
    is a bug in the query and is re-raised.
    """
    if len(endpoints) == 1:
        return (_query_within_timeout(endpoints[0], query, timeout),)
    return _query_in_parallel(endpoints, query, timeout)


def _query_within_timeout(
    endpoint: Endpoint, query: t.Callable[[Endpoint], Value], timeout: float
) -> QueryResult[Value]:
    endpoint.overall_deadline = time.monotonic() + timeout
    try:
        return QueryResult(endpoint, query(endpoint))
    except errors.EtcdError as error:
        return QueryResult(endpoint, error=error)
    finally:
        endpoint.overall_deadline = None


def _query_in_parallel(
    endpoints: t.Sequence[Endpoint], query: t.Callable[[Endpoint], Value], timeout: float
) -> tuple[QueryResult[Value], ...]:
    def run(index: int) -> QueryResult[Value] | BaseException:
        try:
            return _query_within_timeout(endpoints[index], query, timeout)
        except BaseException as error:  # noqa: BLE001  # pylint: disable=broad-exception-caught  # re-raised by the caller
            return error

    outcomes = in_parallel(range(len(endpoints)), run, timeout)
    return tuple(_thread_result(endpoint, outcomes.get(index), timeout) for index, endpoint in enumerate(endpoints))


def _thread_result(
    endpoint: Endpoint, outcome: QueryResult[Value] | BaseException | None, timeout: float
) -> QueryResult[Value]:
    """Returns the result of a query's thread, or a timeout error if it has not finished. Re-raises its exception."""
    if outcome is None:
        message = f"querying {endpoint.url}: no response within {timeout:g} seconds"
        return QueryResult(endpoint, error=errors.EtcdError(errors.TIMEOUT, message, endpoint=endpoint.url))
    if isinstance(outcome, BaseException):
        raise outcome
    return outcome
