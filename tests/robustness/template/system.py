# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Helpers that the commands share: access to the cluster, its members, and random choices."""

from __future__ import annotations

import contextlib
import json
import os
import random
from collections.abc import Callable, Iterator
from typing import Any, TypeVar

from antithesis.assertions import always
from antithesis.random import AntithesisRandom

from etcd_testbed import waiting
from etcd_testbed.gateway import Gateway, GatewayError
from etcd_testbed.remote import RemoteCluster
from tests.robustness.traffic.__main__ import connection_of

T = TypeVar("T")

SEED = "COMPOSER_SEED"
ORIGINAL_MEMBERS = "composer/original members"
"""The key with the peer URLs that the cluster has before any driver."""
REQUEST_SECONDS = 1.0
RECOVERY_SECONDS = 30.0
"""The time allowed for the cluster to become healthy after all faults have ended, on a busy machine."""


def cluster_of_environment() -> RemoteCluster:
    return RemoteCluster(connection_of(os.environ))


@contextlib.contextmanager
def cluster_among_faults() -> Iterator[RemoteCluster]:
    """Yields the cluster to a driver, and ends the block without an error on a timeout, which is inconclusive."""
    try:
        yield cluster_of_environment()
    except waiting.NotInTime as error:
        print(f"given up: {error}", flush=True)


def choices() -> random.Random:
    """Returns a random generator seeded from COMPOSER_SEED, or the Antithesis generator if that is not set."""
    return random.Random(os.environ[SEED]) if SEED in os.environ else AntithesisRandom()


def unhealthy_reason(cluster: RemoteCluster) -> str | None:
    """Returns why the cluster is unhealthy, or None if all endpoints serve linearizable reads under one leader."""
    leaders = set()
    for url in cluster.endpoints:
        try:
            cluster.gateway_of(url).range("\0", timeout=REQUEST_SECONDS)
            leaders.add(cluster.gateway_of(url).status(REQUEST_SECONDS)["leader"])
        except (OSError, GatewayError) as problem:
            return f"{url}: {type(problem).__name__}: {problem}"
    return None if len(leaders) == 1 and 0 not in leaders else f"the members follow {leaders}"


def wait_healthy(cluster: RemoteCluster) -> str | None:
    """Waits for the cluster to become healthy. Returns None on success, or the last problem on timeout."""
    try:
        waiting.until("every member to serve", lambda: unhealthy_reason(cluster), RECOVERY_SECONDS)
    except waiting.NotInTime as timeout:
        return str(timeout)
    return None


def recovers(cluster: RemoteCluster) -> bool:
    """Asserts that the cluster becomes healthy, and returns whether it did. All faults must have ended."""
    problem = wait_healthy(cluster)
    always(problem is None, "after all faults every member serves", {"seen": problem})
    return problem is None


def ask(cluster: RemoteCluster, request: Callable[[Gateway], T]) -> T:
    """Returns the first successful response from any member, retrying during faults. Raises NotInTime on timeout."""
    answers: list[T] = []

    def poll() -> str | None:
        problem: Exception | None = None
        for url in cluster.endpoints:
            try:
                answers.append(request(cluster.gateway_of(url)))
                return None
            except (OSError, GatewayError) as failed:
                problem = failed
        return f"{type(problem).__name__}: {problem}"

    waiting.until("a member to answer", poll, RECOVERY_SECONDS)
    return answers[0]


def members(cluster: RemoteCluster) -> dict[str, dict[str, Any]]:
    """Returns the linearizable member list by peer URL, with etcd's field names."""
    return {record["peerURLs"][0]: record for record in ask(cluster, _list_members)}


def _list_members(gateway: Gateway) -> list[dict[str, Any]]:
    return gateway.member_list(timeout=REQUEST_SECONDS)


def note_original_members(cluster: RemoteCluster) -> None:
    """Stores the current peer URLs in etcd, so that members added by drivers can be recognized later."""
    urls = json.dumps(sorted(members(cluster)))
    ask(cluster, lambda gateway: gateway.put(ORIGINAL_MEMBERS, urls, REQUEST_SECONDS))


def original_members(cluster: RemoteCluster) -> set[str]:
    """Returns the peer URLs that the cluster had before any driver ran."""
    _revision, entries = ask(cluster, lambda gateway: gateway.range(ORIGINAL_MEMBERS, timeout=REQUEST_SECONDS))
    return set(json.loads(entries[ORIGINAL_MEMBERS][0]))
