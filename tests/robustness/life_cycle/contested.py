# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A prefix that the client damages by mistake, and keeps writing while it is restored."""

from __future__ import annotations

import base64
import json
from collections.abc import Iterable, Iterator, Mapping, Sequence
from contextlib import contextmanager
from typing import NamedTuple

from .site import CLIENT, LifeSite

DELETED = "deleted"
CHANGED = "changed"
WRITTEN = "written"
IDLE_KEYS = 150
"""The number of deleted keys, and of changed keys, that the writer ignores. Restoring them takes several
transactions.
"""
CONTESTED_KEYS = 300
"""The number of deleted keys, and of changed keys, that the writer puts.

For a minute or more, every put goes to a key that the writer has not touched yet.
"""
PUTS_PER_TRANSACTION = 100
LOG = "/contested"
# The writer logs each attempt first, because a put without a response may still be applied.
WRITER = f"""
while true; do
  for key; do
    echo $key >> {LOG}
    response=$(client put $key {WRITTEN} --prev-kv --write-out json) && echo $key $response >> {LOG}
    sleep 0.1
  done
done
"""


class Put(NamedTuple):
    """A line of the writer's log. `revision` is 0 for an attempt. `previous` is None if the key was missing."""

    key: str
    revision: int = 0
    previous: str | None = None

    @classmethod
    def parse(cls, line: str) -> Put:
        key, _, text = line.partition(" ")
        if not text:
            return cls(key)
        response = json.loads(text)
        previous = _decode_base64(response["prev_kv"]["value"]) if "prev_kv" in response else None
        return cls(key, response["header"]["revision"], previous)


class ContestedKeys:
    """The keys under one prefix, with their `original` values and their `damaged` values after the mistake."""

    def __init__(self, site: LifeSite, prefix: str) -> None:
        self._site = site
        self.prefix = prefix
        numbers = range(CONTESTED_KEYS + IDLE_KEYS)
        self.original = {
            f"{prefix}{kind}/{number}": f"original-{kind}-{number}" for number in numbers for kind in (DELETED, CHANGED)
        }
        self.damaged = {f"{prefix}{CHANGED}/{number}": CHANGED for number in numbers}
        self.damaged[f"{prefix}added"] = CHANGED

    def create(self) -> None:
        self._put(self.original)

    def damage(self) -> None:
        """Deletes half of the keys, overwrites the other half, and adds one key."""
        self._site.shell(CLIENT, f"client del --prefix {self.prefix}{DELETED}/")
        self._put(self.damaged)

    @contextmanager
    def being_written(self) -> Iterator[None]:
        """Runs a writer on the client's host that keeps putting the contested keys during the block."""
        keys = list(self.original)[: 2 * CONTESTED_KEYS]
        start = f': > {LOG}; echo "$1" > {LOG}.sh; shift; systemd-run --collect --unit contender sh {LOG}.sh "$@"'
        self._site.shell(CLIENT, start, WRITER, *keys)
        try:
            yield
        finally:
            self._site.shell(CLIENT, "systemctl stop contender")

    def puts(self) -> list[Put]:
        """Returns the writer's attempted and acknowledged puts, in order."""
        return [Put.parse(line) for line in self._site.shell(CLIENT, f"cat {LOG}").splitlines()]

    def values(self) -> dict[str, str]:
        response = json.loads(self._site.shell(CLIENT, f"client get --prefix {self.prefix} --write-out json"))
        return {_decode_base64(entry["key"]): _decode_base64(entry["value"]) for entry in response.get("kvs", ())}

    def _put(self, values: Mapping[str, str]) -> None:
        lines = [f"put {key} {value}" for key, value in values.items()]
        for first in range(0, len(lines), PUTS_PER_TRANSACTION):
            requests = "\n".join(lines[first : first + PUTS_PER_TRANSACTION])
            self._site.shell(CLIENT, r"""printf '\n%s\n\n\n' "$1" | client txn""", requests)


def lost_puts(puts: Iterable[Put], values: Mapping[str, str], after_revision: int) -> list[str]:
    """Returns the keys that lost a put made after `after_revision`, even if the writer has put them again since."""
    protected = set()
    lost = set()
    for put in puts:
        if put.revision > after_revision:
            if put.key in protected and put.previous != WRITTEN:
                lost.add(put.key)
            protected.add(put.key)
    return sorted(lost | {key for key in protected if values.get(key) != WRITTEN})


def wrong_keys(puts: Sequence[Put], values: Mapping[str, str], expected: Mapping[str, str]) -> list[str]:
    """Returns the keys whose value, or absence, is neither as expected nor explained by the writer."""
    written = {put.key for put in puts if values.get(put.key) == WRITTEN}
    return sorted(key for key in {*values, *expected} - written if values.get(key) != expected.get(key))


def _decode_base64(text: str) -> str:
    return base64.b64decode(text).decode()
