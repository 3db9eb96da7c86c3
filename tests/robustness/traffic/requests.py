# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Builds a driver's requests for etcd's JSON gateway, and parses the responses."""

from __future__ import annotations

import time
from collections.abc import Callable, Mapping
from dataclasses import replace
from typing import Any

from etcd_testbed.gateway import Gateway, GatewayError, decoded, encoded

from .history import Kind, Operation, Outcome

REQUEST_SECONDS = 0.5
WRITES = frozenset[Kind](("put", "cas", "delete", "grant", "revoke"))
"""The operations that may have been applied even if no response arrived."""
REFUSALS = (
    "not supported for learner", "lease not found", "lease already exists", "too many requests", "space exceeded",
    "permission denied", "user name is empty", "invalid auth token", "auth: revision", "not capable",
)  # fmt: skip
"""Substrings of the etcd errors (api/v3rpc/rpctypes/error.go) which guarantee that a request was not applied."""


def carry_out(intent: Operation, gateway: Gateway) -> Operation:
    """Sends the request once, and returns it with its outcome."""
    path, body = _REQUESTS[intent.kind](intent)
    try:
        answer = gateway.call(path, body, REQUEST_SECONDS)
    except (OSError, GatewayError) as problem:
        words = problem.message if isinstance(problem, GatewayError) else type(problem).__name__
        return replace(intent, answered=time.monotonic(), outcome=_outcome(intent, problem), problem=words)
    answered = time.monotonic()
    answer = answer.get("result", answer)
    return replace(
        intent,
        answered=answered,
        outcome="acknowledged",
        revision=int(answer["header"]["revision"]),
        **_RESPONSE_PARSERS[intent.kind](answer),
    )


def _outcome(intent: Operation, problem: Exception) -> Outcome:
    if intent.kind not in WRITES or isinstance(problem, ConnectionRefusedError):
        return "failed"
    refused = isinstance(problem, GatewayError) and any(part in problem.message for part in REFUSALS)
    return "failed" if refused else "unknown"


def _put_body(intent: Operation) -> dict[str, Any]:
    return {"key": encoded(intent.key), "value": encoded(intent.wrote), "lease": intent.lease}


def _cas_body(intent: Operation) -> dict[str, Any]:
    key = encoded(intent.key)
    return {
        "compare": [{"key": key, "target": "MOD", "result": "EQUAL", "mod_revision": intent.expected}],
        "success": [{"request_put": _put_body(intent)}],
        "failure": [{"request_range": {"key": key}}],
    }


_REQUESTS: Mapping[Kind, Callable[[Operation], tuple[str, dict[str, Any]]]] = {
    "put": lambda intent: ("/kv/put", _put_body(intent)),
    "cas": lambda intent: ("/kv/txn", _cas_body(intent)),
    "delete": lambda intent: ("/kv/deleterange", {"key": encoded(intent.key)}),
    "read": lambda intent: ("/kv/range", {"key": encoded(intent.key)}),
    "serializable read": lambda intent: ("/kv/range", {"key": encoded(intent.key), "serializable": True}),
    "grant": lambda intent: ("/lease/grant", {"ID": intent.lease, "TTL": intent.ttl}),
    "revoke": lambda intent: ("/kv/lease/revoke", {"ID": intent.lease}),
    "keep alive": lambda intent: ("/lease/keepalive", {"ID": intent.lease}),
}


def _parse_range(answer: Mapping[str, Any]) -> dict[str, Any]:
    for record in answer.get("kvs", []):
        return {"found": decoded(record.get("value", "")), "found_at": int(record["mod_revision"])}
    return {}


def _parse_cas(answer: Mapping[str, Any]) -> dict[str, Any]:
    return {"changed": True} if answer.get("succeeded") else _parse_range(answer["responses"][0]["response_range"])


_RESPONSE_PARSERS: Mapping[Kind, Callable[[Mapping[str, Any]], dict[str, Any]]] = {
    "put": lambda answer: {"changed": True},
    "cas": _parse_cas,
    "delete": lambda answer: {"changed": int(answer.get("deleted", 0)) > 0},
    "read": _parse_range,
    "serializable read": _parse_range,
    "grant": lambda answer: {"ttl": int(answer["TTL"])},
    "revoke": lambda answer: {},
    "keep alive": lambda answer: {"ttl": int(answer.get("TTL", 0))},
}
