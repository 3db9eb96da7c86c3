# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Random membership changes that never endanger the quorum, interleaved with list requests.

Learners are added, updated and removed. They never start, and nothing listens on their URLs. A learner that was already
running is promoted.
"""

from __future__ import annotations

import random
import time
from collections.abc import Callable, Mapping, Sequence
from concurrent.futures import ThreadPoolExecutor
from dataclasses import replace
from itertools import zip_longest

from etcd_testbed import Cluster
from etcd_testbed.gateway import Gateway, GatewayError

from .endpoints import Endpoint, live_members
from .member_lists import Kind, Request, member_list_of

REQUEST_SECONDS = 0.5
"""The request timeout. etcd drops a change, without responding, while another one is in progress."""
SHARE_OF_LISTS = 0.5
SHARE_OF_PROMOTIONS = 0.2
REFUSALS = (
    "too many learner",
    "not found",
    "already exist",
    "unhealthy cluster",
    "not enough started",
    "in sync with leader",
    "can only promote a learner",
)
"""Substrings of the etcd errors which guarantee that nothing has changed."""


class MembershipDriver:
    """A client that sends random membership requests.

    ``number``, at most 255, makes its peer URLs unique. ``running`` is the ID of a running learner to promote, or 0.
    """

    def __init__(
        self,
        number: int,
        endpoints: Callable[[], Sequence[Endpoint]],
        connect: Callable[[str], Gateway],
        rng: random.Random,
        running: int = 0,
    ) -> None:
        self._number = number
        self._running = running
        self._endpoints = endpoints
        self._connect = connect
        self._rng = rng
        self._learner: int | None = 0
        """The ID of this driver's learner: 0 if it has none, or None if unknown until the next list request."""
        self._count = 0

    def work(self, requests: int) -> list[Request]:
        """Sends this number of requests, and returns those that were not refused."""
        sent = (self._send(self._next_request()) for _ in range(requests))
        return [request for request in sent if request is not None]

    def _next_request(self) -> Request:
        if self._running and self._rng.random() < SHARE_OF_PROMOTIONS:
            return Request("promote", member_id=self._running)
        if self._learner is None or self._rng.random() < SHARE_OF_LISTS:
            return Request("list")
        if not self._learner:
            return Request("add", peer_urls=self._new_peer_urls(), is_learner=True)
        if self._rng.random() < 0.5:
            return Request("update", member_id=self._learner, peer_urls=self._new_peer_urls())
        return Request("remove", member_id=self._learner)

    def _new_peer_urls(self) -> tuple[str, ...]:
        self._count += 1
        return (f"http://127.{self._number}.{self._count // 250}.{self._count % 250 + 1}:1",)

    def _send(self, request: Request) -> Request | None:
        """Sends the request to a random member. Returns it with its result, or None if it failed without any effect."""
        endpoint = self._rng.choice(self._endpoints())
        intent = replace(request, asked=endpoint.name, called=time.monotonic())
        try:
            done = _REQUESTS[intent.kind](self._connect(endpoint.url), intent)
        except (OSError, GatewayError) as problem:
            self._learner = None
            is_unchanged = intent.kind == "list" or any(part in str(problem) for part in REFUSALS)
            return None if is_unchanged else intent
        if done.kind == "promote":
            self._running = 0
        else:
            self._learner = self._learner_after(done)
        return replace(done, answered=time.monotonic())

    def _learner_after(self, done: Request) -> int:
        if done.kind == "list":
            mine = (member for member in done.found if member.peer_urls[0].startswith(f"http://127.{self._number}."))
            return next((member.member_id for member in mine), 0)
        return 0 if done.kind == "remove" else done.member_id


def _list(gateway: Gateway, request: Request) -> Request:
    return replace(request, found=member_list_of(gateway.member_list(timeout=REQUEST_SECONDS)))


def _add(gateway: Gateway, request: Request) -> Request:
    return replace(request, member_id=gateway.member_add(list(request.peer_urls), True, REQUEST_SECONDS))


def _promote(gateway: Gateway, request: Request) -> Request:
    gateway.member_promote(request.member_id, REQUEST_SECONDS)
    return request


def _update(gateway: Gateway, request: Request) -> Request:
    gateway.member_update(request.member_id, list(request.peer_urls), REQUEST_SECONDS)
    return request


def _remove(gateway: Gateway, request: Request) -> Request:
    gateway.member_remove(request.member_id, REQUEST_SECONDS)
    return request


_REQUESTS: Mapping[Kind, Callable[[Gateway, Request], Request]] = {
    "list": _list,
    "add": _add,
    "promote": _promote,
    "update": _update,
    "remove": _remove,
}


def change_members(
    cluster: Cluster, drivers: int, requests: int, seed: int = 7, halfway: Callable[[], object] = lambda: None
) -> list[Request]:
    """Runs concurrent clients that send ``requests`` requests each, and returns the requests that were not refused.

    etcd's strict reconfiguration check must be off. The first client calls ``halfway`` after half of its requests,
    while the others continue.
    """
    endpoints = live_members(cluster)
    learners = [learner.status()["member_id"] for learner in cluster.learners]
    clients = [
        MembershipDriver(number, endpoints, cluster.gateway_of, random.Random(f"{seed} {number}"), running)
        for number, running in zip_longest(range(1, drivers + 1), learners, fillvalue=0)
    ]

    def work(client: MembershipDriver) -> list[Request]:
        first_half = client.work(requests // 2)
        if client is clients[0]:
            halfway()
        return first_half + client.work(requests - requests // 2)

    with ThreadPoolExecutor(drivers) as pool:
        return [request for sent in pool.map(work, clients) for request in sent]
