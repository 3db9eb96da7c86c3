# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Divides the deletions of keys with no known layout into commands, by their users, prefixes and entries."""

from __future__ import annotations

import re
from collections import defaultdict

from . import bursts, commands
from .bursts import NEAR, SERIES, Burst
from .patterns import covering_prefix
from .writes import Deletion

# The longest pause within a burst, in Raft entries. A script may pause between its batches.
_MAX_PAUSE = 1000
_MAX_DEPTH = 8
_SEPARATOR = re.compile(rb"(?<=[^/:])[/:]")
_FIRST_WORD = re.compile(rb"/?(?:[A-Za-z]+[-_.]?(?=[-_.0-9])|)")


def prefixes_of(key: bytes, range_end: bytes) -> tuple[bytes, ...]:
    """Returns the prefixes under which a deleted key or range may be grouped, from the longest to the empty prefix.

    They end with a separator. A key without separators has its first word as a prefix.
    """
    if range_end:
        # Without the last byte, the prefix of the range itself is left out.
        key = covering_prefix(key, range_end)[:-1]
    matches = list(_SEPARATOR.finditer(key))[:_MAX_DEPTH]
    if not matches:
        matches = [next(_FIRST_WORD.finditer(key))]
    prefixes = [key[: match.end()] for match in reversed(matches)]
    return (*(prefix for prefix in prefixes if prefix.strip(b"/")), b"")


def divide(deletions: list[Deletion]) -> list[Burst]:
    """Divides the deletions into bursts: first the routine ones, then one for each other command of a user."""
    routine = []
    by_user = defaultdict(list)
    for similar in _similar_deletions(deletions):
        for burst in bursts.divide(similar, _MAX_PAUSE):
            if burst.is_routine or _is_temporary(burst):
                routine.append(burst)
            else:
                by_user[similar[0].user].append(burst)
    joined = []
    for user_bursts in by_user.values():
        joined += commands.join(user_bursts)
    return routine + joined


def _is_temporary(burst: Burst) -> bool:
    """Returns whether the burst deletes only one key that was just created, such as a lock."""
    return burst.key_count == 1 and burst.longest_lifetime <= NEAR and not burst.deletions[0].is_bulk


def _similar_deletions(deletions: list[Deletion]) -> list[list[Deletion]]:
    """Groups each user's deletions by the longest prefix that many of them share, or else by their own prefix."""
    by_prefix = defaultdict(list)
    for deletion in deletions:
        for prefix in deletion.prefixes[:-1]:
            by_prefix[prefix, deletion.user, bool(deletion.range_end)].append(deletion)

    series_prefix: dict[Deletion, bytes] = {}
    longest_prefix_first = sorted(by_prefix.items(), key=lambda pair: -len(pair[0][0]))
    for (prefix, _user, _is_range), below in longest_prefix_first:
        unassigned = [deletion for deletion in below if deletion not in series_prefix]
        if len(unassigned) >= SERIES:
            series_prefix.update(dict.fromkeys(unassigned, prefix))

    similar = defaultdict(list)
    for deletion in deletions:
        prefix = series_prefix.get(deletion, deletion.prefixes[0])
        if deletion.range_end and not prefix:
            # Ranges without a common prefix are no series, not even with the ranges within them.
            prefix = deletion.key + deletion.range_end
        similar[prefix, deletion.user, bool(deletion.range_end)].append(deletion)
    return list(similar.values())
