# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Chooses a few patterns that select many deleted keys."""

from __future__ import annotations

import typing as t
from collections import defaultdict

from .patterns import covering_prefix, exact_pattern
from .writes import Deletion

# A prefix replaces more patterns than these: for its own keys, for all keys below it, and if it has no wider prefix.
_MAX_KEYS = 3
_MAX_BELOW_PREFIX = 8
_MAX_BELOW_WIDEST = 50


class Target(t.NamedTuple):
    """A pattern for deleted keys, and the wider key prefixes that may replace it in a summary, the longest first."""

    pattern: str
    prefixes: tuple[bytes, ...] = ()


def prefix_pattern(prefix: bytes) -> str:
    return f"{exact_pattern(prefix)}*"


def target_of(deletion: Deletion) -> Target:
    """Returns the pattern that selects a deleted key, or covers a deleted range."""
    if deletion.range_end:
        return Target(prefix_pattern(covering_prefix(deletion.key, deletion.range_end)), deletion.prefixes)
    return Target(exact_pattern(deletion.key), deletion.prefixes)


def covering_targets(targets: t.Iterable[Target]) -> tuple[Target, ...]:
    """Returns few patterns that cover all targets, by using a shared prefix wherever there are too many to list."""
    chosen = {target.pattern: target for target in targets}
    targets_by_prefix: dict[bytes, list[Target]] = defaultdict(list)
    for target in chosen.values():
        for prefix in target.prefixes:
            targets_by_prefix[prefix].append(target)

    for prefix in sorted(targets_by_prefix, key=len, reverse=True):
        remaining = [target for target in targets_by_prefix[prefix] if target.pattern in chosen]
        pattern = prefix_pattern(prefix)
        parents = tuple(parent for parent in targets_by_prefix[prefix][0].prefixes if len(parent) < len(prefix))
        if pattern not in chosen and not _are_too_many(remaining, prefix, is_widest=not parents):
            continue
        for target in remaining:
            chosen.pop(target.pattern, None)
        chosen[pattern] = Target(pattern, parents)
        for parent in parents:
            targets_by_prefix[parent].append(chosen[pattern])
    return tuple(chosen.values())


def _are_too_many(targets: list[Target], prefix: bytes, is_widest: bool) -> bool:
    """Returns whether the patterns below a prefix should be replaced by it. A widest prefix has no parent."""
    own_keys = [target for target in targets if target.prefixes[0] == prefix and not target.pattern.endswith("*")]
    if prefix and len(own_keys) > _MAX_KEYS:
        return True
    limit = _MAX_BELOW_WIDEST if is_widest else _MAX_BELOW_PREFIX
    return len(targets) > limit
