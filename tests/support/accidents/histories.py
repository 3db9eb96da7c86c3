# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Mixes a recorded accident with generated routine traffic, and knows which keys exist at each entry."""

import itertools
import random
from collections import deque

from tests.support.accidents import recordings
from tests.support.accidents.recordings import Request

MANAGER_LEASE = "/registry/leases/kube-system/kube-controller-manager"
FIRST_ENTRY = 100


def queue(template, backlog):
    """Yields the endless (action, key) writes of a queue that keeps `backlog` keys."""
    for number in itertools.count():
        yield "create", template.format(number)
        if number >= backlog:
            yield "delete", template.format(number - backlog)


def heartbeat(key):
    return itertools.repeat(("update", key))


def plain_clients(rng):
    return [
        queue("/jobs/{}", rng.choice([0, 3, 15])),
        queue("/shop/carts/{}/items", rng.choice([0, 2])),
        queue("/locks/worker", 0),
        heartbeat("/status"),
    ]


def kubernetes_clients(rng):
    return [
        queue("/registry/pods/ci/build-{}", rng.choice([0, 3, 15])),
        queue("/registry/secrets/ci/token-{}", rng.choice([0, 2])),
        queue("/registry/jobs/ci/build-{}", 3),
        heartbeat("/registry/leases/kube-node-lease/node1"),
    ]


class History:
    """The writes since a backup: the recorded accident `name`, surrounded by routine traffic.

    `load` is the mean number of routine writes between two transactions of the accident. `others` is the number of
    unrelated bulk deletions that follow it.
    """

    def __init__(self, name, seed, load, others=0):
        self._draw = random.Random(f"{name} {seed}")
        self._load = load
        self._is_kubernetes = name.startswith("kubectl")
        self._clients = (kubernetes_clients if self._is_kubernetes else plain_clients)(self._draw)
        self._old_keys = deque(self._key_in("sessions", number) for number in range(200))
        self.requests = []
        recorded = recordings.load(name)
        existing = _existing_before(recorded)
        # Some keys are newer than the backup.
        newer = self._draw.sample(existing, len(existing) // 3)
        self.backup = {*existing, *self._old_keys} - set(newer)

        self._pause()
        for key in newer:
            self._add("create", key)
        self._pause()
        self.accident = self._replay(recorded)
        for number in range(others):
            self._pause()
            self._delete_unrelated(f"unrelated{number}")
        self._pause()

    def keys_at(self, entry):
        """Returns the keys that exist after this entry, and are not marked for deletion."""
        keys = set(self.backup)
        for request in itertools.takewhile(lambda request: request.entry <= entry, self.requests):
            if request.action == "create":
                keys.add(request.key)
            elif request.action != "update":
                keys -= keys_in(request, keys)
        return keys

    def lost_keys(self):
        """Returns the keys from before the accident that it has deleted or marked."""
        before = self.keys_at(self.accident[0].entry - 1)
        return {key for request in self.accident for key in keys_in(request, before)}

    def _key_in(self, place, number):
        return f"/registry/configmaps/{place}/{number}" if self._is_kubernetes else f"/{place}/{number}"

    def _next_entry(self):
        return self.requests[-1].entry + 1 if self.requests else FIRST_ENTRY

    def _add(self, action, key):
        self.requests.append(Request(self._next_entry(), action, key))

    def _add_routine_writes(self):
        for _write in range(self._draw.randint(0, 2 * self._load)):
            self._add(*next(self._draw.choice(self._clients)))

    def _pause(self):
        """Lets time pass. In a busy cluster, a slow job also expires an old key."""
        for step in range(80):
            self._add("update", MANAGER_LEASE if self._is_kubernetes else "/status")
            self._add_routine_writes()
            if self._load and step % 40 == 20:
                self._add("delete", self._old_keys.popleft())

    def _replay(self, recorded):
        """Appends the recorded writes, mixed with routine writes. Returns the requests that delete or mark a key."""
        accident = []
        writes = [request for request in recorded if request.action != "exists"]
        for _entry, transaction in itertools.groupby(writes, key=lambda request: request.entry):
            requests = [request._replace(entry=self._next_entry()) for request in transaction]
            self.requests += requests
            accident += [request for request in requests if request.action in ("delete", "mark")]
            self._add_routine_writes()
        return accident

    def _delete_unrelated(self, place):
        for number in range(150):
            self.backup.add(self._key_in(place, number))
            self._add("delete", self._key_in(place, number))


def keys_in(request, keys):
    """Returns the subset of `keys` that the request's key or range covers."""
    if request.range_end:
        return {key for key in keys if request.key <= key < request.range_end}
    return {request.key} & keys


def _existing_before(recorded):
    """Returns the keys that existed before a recording: those whose first action is not `create`."""
    first_actions = {request.key: request.action for request in reversed(recorded) if not request.range_end}
    return sorted(key for key, action in first_actions.items() if action != "create")
