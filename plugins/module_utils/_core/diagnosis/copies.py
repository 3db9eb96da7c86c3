# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Compares the databases of all members, running or stopped, after etcd has reported a difference."""

from __future__ import annotations

import typing as t

from ..health.consistency import DIFFERS, sides_text, undecided
from ..health.sides import founders, sides_of, wrong_copies
from ..refusals.advice import Text
from ..state.finding import Finding
from ..state.hosts import DATA
from . import exits
from .observation import Copy, MemberHost, Observation


class Disagreement(t.NamedTuple):
    """Members by name. `wrong` is empty unless the evidence shows the right side."""

    sides: list[list[str]]
    wrong: list[str]
    evidence: tuple[str, ...]

    def findings(self, repair: t.Callable[[str], Text]) -> t.Iterator[Finding]:
        if not self.wrong:
            yield undecided("The members' databases differ", self.sides, self.evidence)
        for name in self.wrong:
            message = f"The members' databases differ: {sides_text(self.sides)}. That of {name} is wrong."
            yield Finding(DIFFERS, message, repair(name), name, self.evidence)


def hosts_to_compare(seen: Observation) -> list[MemberHost]:
    """None unless there is a sign of a difference, because the comparison reads every database."""
    reported = [one["code"] for one in seen.cluster.get("concerns", ())]
    has_sign = DIFFERS in reported or "hash_failed" in reported or seen.is_corrupt
    if has_sign or any(exits.exit_of(one.evidence["exit_reason"]) is exits.CHECK_FAILED for one in seen.hosts):
        return [one for one in seen.hosts if one.data["state"] == DATA and seen.member_of(one)]
    return []


def disagreement(seen: Observation) -> Disagreement | None:
    copies = {name: copy for name, copy in seen.copies.items() if copy.digests}
    newest_first = sorted(copies, key=lambda name: -max(copies[name].digests))
    sides = sides_of(newest_first, lambda one, other: agree(copies[one], copies[other]))
    if len(sides) < 2:
        return None
    names = {member["id"]: host.name for host in seen.hosts for member in [seen.member_of(host)] if member}
    voters = {one["id"]: names.get(one["id"], one["id"]) for one in seen.members if not one["is_learner"]}
    cluster_id = next(one.data["cluster_id"] for one in seen.hosts if one.name in copies)
    first = {voters[f"{one:x}"] for one in founders(int(cluster_id or "0", 16), (int(one, 16) for one in voters))}
    independent = [name for name, copy in copies.items() if _is_independent(copy, name in first)]
    evidence = tuple(
        _describe(name, seen.copies.get(name), name in independent) for name in sorted({*voters.values(), *copies})
    )
    return Disagreement(sides, sorted(wrong_copies(sides, list(voters.values()), independent)), evidence)


def agree(one: Copy, other: Copy) -> bool:
    return all(other.digests.get(revision, digest) == digest for revision, digest in one.digests.items())


def _is_independent(copy: Copy, is_founder: bool) -> bool:
    """A member that has joined later usually gets a snapshot, and the others only after a long absence."""
    return is_founder if copy.was_copied is None else not copy.was_copied


def _describe(name: str, copy: Copy | None, is_independent: bool) -> str:
    if not (copy and copy.digests):
        return f"{name}: not compared"
    digests = ", ".join(f"{digest[:8]} at revision {revision}" for revision, digest in sorted(copy.digests.items()))
    origin = "" if is_independent else f"; it {'was' if copy.was_copied else 'may have been'} copied from a leader"
    return f"{name}: digest {digests}{origin}"
