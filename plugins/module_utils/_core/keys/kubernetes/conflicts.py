# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds the Kubernetes objects of a restore whose allocated values other objects have got since."""

from __future__ import annotations

import functools
import ipaddress
import typing as t
from collections import defaultdict

from ...records.keys import ConflictData
from ...refusals import refusal as codes
from ...refusals import terms
from ...refusals.advice import advise
from ...refusals.refusal import Refusal
from ..patterns import exact_pattern, printable
from .allocations import CLAIM, POD_RANGE, Allocation
from .claims import ClaimUsers
from .layout import Layout

_NAMED_CONFLICTS = 10


class Conflicts:
    """The allocations of the objects to restore in one Kubernetes cluster, compared with those of its live objects."""

    def __init__(self, layout: Layout) -> None:
        self._layout = layout
        # The claims to restore that the cluster lacks, and the objects that are left out with them.
        self.missing_claims: set[bytes] = set()
        self.claim_users = ClaimUsers()
        self._restored: set[bytes] = set()
        # For each kind and value, the holder in the source and the restored keys that record it.
        self._wanted: dict[str, dict[str, list[tuple[bytes, bytes]]]] = defaultdict(lambda: defaultdict(list))
        self._keys_by_holder: dict[bytes, set[bytes]] = defaultdict(set)
        self._found: dict[tuple[Allocation, bytes], set[bytes]] = defaultdict(set)

    def add_restored(self, key: bytes, allocations: t.Iterable[Allocation], is_write: bool) -> None:
        """Notes a selected object. All of them must precede the live objects."""
        if is_write:
            self._restored.add(key)
        for kind, value, holder in allocations:
            self._wanted[kind][value].append((holder, key))
            self._keys_by_holder[holder].add(key)

    def add_live(self, allocations: t.Iterable[Allocation]) -> None:
        """Compares the allocations that an object in the cluster records."""
        for live in allocations:
            # A holder that is restored itself gets its earlier values back.
            if live.holder in self._restored:
                continue
            for value in self._overlapping_values(live):
                for holder, key in self._wanted[live.kind][value]:
                    if holder != live.holder:
                        self._found[Allocation(live.kind, value, holder), live.holder].add(key)

    def has_omitted_claims(self) -> bool:
        """Returns whether `found` needs the objects to restore in `claim_users`."""
        return any(self.missing_claims & self._keys_of(wanted, keys) for (wanted, _holder), keys in self._found.items())

    def found(self) -> list[ConflictData]:
        """Returns the conflicts. Each has the keys that take the value, or record another value of the same holder."""
        return [
            {
                "value": f"{wanted.kind} {printable(wanted.value.encode())}",
                "restored": printable(wanted.holder),
                "holder": printable(live_holder),
                "patterns": self._patterns(self._with_claim_users(self._keys_of(wanted, keys))),
            }
            for (wanted, live_holder), keys in sorted(self._found.items())
        ]

    def _keys_of(self, wanted: Allocation, keys: set[bytes]) -> set[bytes]:
        return keys | self._keys_by_holder[wanted.holder]

    def _with_claim_users(self, keys: set[bytes]) -> set[bytes]:
        users = self.claim_users.left_out_with(keys & self.missing_claims)
        # Kubernetes would release the volume of a claim that is left out, and perhaps delete it.
        return keys.union(users, *(self._keys_by_holder[key] for key in users))

    def _patterns(self, keys: set[bytes]) -> list[str]:
        """Returns the patterns for restored objects. Those for a CRD include its custom resources."""
        patterns = []
        for key in sorted(keys):
            parts = self._layout.parts(key)
            patterns += self._layout.patterns(parts) if parts.is_container else [exact_pattern(key)]
        return patterns

    def _overlapping_values(self, live: Allocation) -> list[str]:
        wanted = self._wanted[live.kind]
        if live.kind == POD_RANGE:
            first, last = _bounds(live.value)
            return [value for value in wanted if first <= _bounds(value)[1] and _bounds(value)[0] <= last]
        return [live.value] if live.value in wanted else []


@functools.lru_cache(maxsize=None)
def _bounds(cidr: str) -> tuple[tuple[int, int], tuple[int, int]]:
    """Returns the first and the last address of a network, each with its IP version."""
    network = ipaddress.ip_network(cidr)
    return (network.version, int(network[0])), (network.version, int(network[-1]))


def is_reassigned(restored: t.Iterable[Allocation], live: t.Iterable[Allocation]) -> bool:
    """Returns whether an object, such as an IPAddress or a volume, now records its value for another holder."""
    holders = {(kind, value): holder for kind, value, holder in restored if kind != CLAIM}
    return any(holders.get((kind, value), holder) != holder for kind, value, holder in live)


def conflicts_text(conflicts: t.Sequence[ConflictData]) -> str:
    """Names the value and both objects of the first conflicts."""
    texts = ["the {value} of {restored} now belongs to {holder}".format(**conflict) for conflict in conflicts]
    if len(texts) > _NAMED_CONFLICTS:
        texts[_NAMED_CONFLICTS:] = [f"and {len(texts) - _NAMED_CONFLICTS} more"]
    return "; ".join(texts)


def conflict_refusal(conflicts: t.Sequence[ConflictData], accept: t.Sequence[str], has_rest: bool) -> Refusal:
    """Returns the refusal for conflicts. `has_rest` means that a command for the other keys was printed."""
    return Refusal(
        codes.ALLOCATION_CONFLICT,
        f"{conflicts_text(conflicts)}. Kubernetes would not resolve such a duplicate",
        advise(
            "{}To restore such an object, first make the newer one give up the value, and run this again. A Service "
            "gets other values if you delete and create it. Only to let both objects have the value, use {}.",
            "To restore the rest, run the command above. " if has_rest else "",
            terms.accept(",".join([*accept, codes.ALLOCATION_CONFLICT])),
        ),
    )
