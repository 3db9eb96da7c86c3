# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Makes the writes of a disaster, and remembers each acknowledged one with the state that it has followed."""

from __future__ import annotations

import contextlib
from dataclasses import dataclass

from etcd_testbed import waiting
from etcd_testbed.gateway import GatewayError, encoded

from .contents import MARK

KEYS = "/app/"
_KEY_COUNT = 7


@dataclass(frozen=True)
class Write:
    """A write to the cluster `cluster_id`, which had the writes `before`. It puts one key, or deletes all `KEYS`."""

    cluster_id: int
    before: frozenset[int]
    deletes: bool


class Ledger:
    """The acknowledged `writes` by number.

    `given_up` are those whose loss an earlier restore has confirmed, and `abandoned` those that a revert has undone.
    """

    def __init__(self):
        self.writes = {}
        self.given_up = set()
        self.abandoned = set()

    def write(self, members, cluster_id, before, deletes=False):
        """Repeats a write until one of these members acknowledges it, and returns its number."""
        number = len(self.writes) + 1
        mark = encoded(MARK.format(number))
        change = {"request_put": {"key": encoded(_key_of(number)), "value": encoded(str(number))}}
        if deletes:
            change = {"request_delete_range": {"key": encoded(KEYS), "range_end": encoded(KEYS[:-1] + "0")}}
        transaction = {
            "compare": [{"key": mark, "target": "VERSION", "version": 0}],
            "success": [{"request_put": {"key": mark}}, change],
        }

        def attempt():
            for member in members:
                with contextlib.suppress(OSError, GatewayError):
                    status = member.status()
                    # A follower could forward it much later.
                    if status["leader"] == status["member_id"]:
                        member.gateway.call("/kv/txn", transaction, timeout=15)
                        return None
            return "no member has acknowledged it"

        waiting.until(f"write {number}", attempt)
        self.writes[number] = Write(cluster_id, frozenset(before), deletes)
        return number

    def values_after(self, writes):
        """Returns the `KEYS` that these writes leave."""
        values = {}
        for number in sorted(writes):
            values = {} if self.writes[number].deletes else {**values, _key_of(number): str(number)}
        return values


def _key_of(number):
    return f"{KEYS}{number * number % 11 % _KEY_COUNT}"
