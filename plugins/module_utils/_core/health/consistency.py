# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Note that this module util is **PRIVATE** to the collection. It can have breaking changes at any time.
# Do not use this from other collections or standalone plugins/modules!
"""Evaluates the members' key-value hashes."""

from __future__ import annotations

import typing as t
from collections import Counter

from ..diagnosis.finding import Finding
from ..records.cluster import Status
from ..refusals import terms
from ..refusals.advice import Text, advise


def reason_not_to_hash(status: Status) -> str:
    """Hashing crashes a member whose database is damaged, so the cluster must be able to lose one."""
    quorum = status["quorum"]
    if not (quorum and status["has_quorum"]) or quorum["healthy"] <= quorum["size"]:
        return "the cluster cannot spare a member, and hashing crashes one whose database is damaged"
    return ""


def not_compared(reason: str, next_step: Text = "Run this again when all members are healthy.") -> Finding:
    return Finding("data_not_compared", f"The members' data was not compared: {reason}.", next_step)


def hash_failed(name: str, error: str) -> Finding:
    return Finding(
        "hash_failed",
        f"{name} failed while it hashed its database, so no further member was asked: {error}.",
        advise("Check its log. If it has crashed, its database is damaged: rebuild it ({}).", terms.rebuild(name)),
        name,
    )


def differences(hashes: t.Sequence[tuple[str, int]], revision: int, voters: int) -> t.Iterator[Finding]:
    """`hashes` are pairs of a member and its hash, over the same range of revisions."""
    counts = Counter(value for _name, value in hashes)
    if len(counts) < 2:
        return
    common, count = counts.most_common(1)[0]
    evidence = tuple(f"{name} has the hash {value}" for name, value in sorted(hashes))
    if 2 * count <= voters:
        message = f"The members' data differs at revision {revision}, and no hash has a majority."
        yield Finding("data_differs", message, "Compare their keys, or restore a backup.", evidence=evidence)
        return
    for name in sorted(name for name, value in hashes if value != common):
        message = f"The data of {name} differs from that of the majority at revision {revision}."
        yield Finding("data_differs", message, advise("Rebuild it ({}).", terms.rebuild(name)), name, evidence)
