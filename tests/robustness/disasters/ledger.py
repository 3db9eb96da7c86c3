# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Makes the writes of a disaster, and remembers each acknowledged one with the state that it has followed."""

from __future__ import annotations

from dataclasses import dataclass, replace

from etcd_testbed import waiting
from etcd_testbed.gateway import GatewayError, encoded

from .contents import LEASE_IDS, LEASED, MARK

KEYS = "/app/"
# The kinds of writes. DELETE_KEYS deletes all `KEYS`, and a change of users leaves the revision as it is.
PUT, DELETE_KEYS, LEASE, ADD_USER, DELETE_USER = "put", "delete keys", "lease", "add user", "delete user"
# Stands for the ID of a wiped cluster, whose real ID another one has now.
TRIAL = -1
_KEY_COUNT = 7


@dataclass(frozen=True)
class Write:
    """A write to the cluster `cluster_id`, which had the writes `before`. DELETE_USER has a `user`, LEASE a `ttl`."""

    cluster_id: int
    before: frozenset[int]
    time: float
    kind: str = PUT
    user: str = ""
    ttl: int = 0


class Ledger:
    """The acknowledged `writes` by number.

    `given_up` are those whose loss an earlier restore has confirmed, and `abandoned` those that a revert has undone.
    `revoked_ttls` are those of the leases that an earlier restore has revoked. `current_until` has the last time at
    which a cluster with quorum had a state.
    """

    def __init__(self):
        self.writes = {}
        self.given_up = set()
        self.abandoned = set()
        self.revoked_ttls = set()
        self.current_until = {}

    def make(self, write, members):
        """Repeats a write until one of these members acknowledges it, and returns its number."""
        number = len(self.writes) + 1
        for path, body in _requests(number, write):
            send(members, path, body)
        self.writes[number] = write
        return number

    def end_trial(self):
        """Assigns all writes so far to a cluster that no run may restore."""
        self.writes = {number: replace(write, cluster_id=TRIAL) for number, write in self.writes.items()}

    def values_after(self, writes):
        """Returns the `KEYS` that these writes leave."""
        values = {}
        for number in sorted(writes):
            if self.writes[number].kind == PUT:
                values[_key_of(number)] = str(number)
            elif self.writes[number].kind == DELETE_KEYS:
                values.clear()
        return values

    def users_after(self, writes):
        """Returns the users that these writes leave."""
        added = {_user_of(number) for number in writes if self.writes[number].kind == ADD_USER}
        return added - {self.writes[number].user for number in writes}


def send(members, path, body):
    """Repeats a request until the leader among these members has applied it."""
    already_applied = "not found" if path.endswith(("/delete", "/remove")) else "already exists"

    def attempt():
        for member in members:
            try:
                status = member.status()
                # A follower could forward it much later.
                if status["leader"] == status["member_id"]:
                    member.gateway.call(path, body, timeout=15)
                    return None
            except (OSError, GatewayError) as problem:
                if already_applied in str(problem):
                    return None
        return "no member has acknowledged it"

    waiting.until(f"{path} {body}", attempt)


def _requests(number, write):
    """Returns the requests of a write, each of which is safe to repeat."""
    mark = MARK.format(number)
    if write.kind == ADD_USER:
        user = {"name": _user_of(number), "options": {"no_password": True}}
        return [("/auth/role/add", {"name": mark}), ("/auth/user/add", user)]
    if write.kind == DELETE_USER:
        return [("/auth/role/add", {"name": mark}), ("/auth/user/delete", {"name": write.user})]
    change = {"request_put": {"key": encoded(_key_of(number)), "value": encoded(str(number))}}
    if write.kind == DELETE_KEYS:
        change = {"request_delete_range": {"key": encoded(KEYS), "range_end": encoded(KEYS[:-1] + "0")}}
    grants = []
    if write.kind == LEASE:
        lease_id = str(LEASE_IDS + write.ttl)
        grants = [("/lease/grant", {"ID": lease_id, "TTL": write.ttl})]
        change = {"request_put": {"key": encoded(LEASED.format(write.ttl)), "lease": lease_id}}
    transaction = {
        "compare": [{"key": encoded(mark), "target": "VERSION", "version": 0}],
        "success": [{"request_put": {"key": encoded(mark)}}, change],
    }
    return [*grants, ("/kv/txn", transaction)]


def _key_of(number):
    return f"{KEYS}{number * number % 11 % _KEY_COUNT}"


def _user_of(number):
    return f"user-{number}"
