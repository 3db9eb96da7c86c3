# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Compares the databases of the members by their digests."""

from __future__ import annotations

import typing as t

from ..health.consistency import DIFFERS, not_compared, sides_text, undecided_difference
from ..health.sides import founding_member_ids, group_into_sides, wrong_copies
from ..refusals.advice import Text
from ..state.finding import Finding
from ..state.hosts import DATA
from . import exits
from .observation import Copy, MemberHost, Observation


class Disagreement(t.NamedTuple):
    """A difference between the members' databases.

    sides: the member names, grouped by equal data.
    wrong: the members whose data is wrong; empty unless the evidence shows which side is right.
    """

    sides: list[list[str]]
    wrong: list[str]
    evidence: tuple[str, ...]

    def findings(self, repair: t.Callable[[str], Text]) -> t.Iterator[Finding]:
        """Yields a finding for each member with wrong data, or a single finding if the right side is unknown.

        `repair` returns the next step for a member's name.
        """
        if not self.wrong:
            yield undecided_difference("The members' databases differ", self.sides, self.evidence)
        for name in self.wrong:
            message = f"The members' databases differ: {sides_text(self.sides)}. That of {name} is wrong."
            yield Finding(DIFFERS, message, repair(name), name, self.evidence)


def hosts_to_compare(observation: Observation) -> list[MemberHost]:
    """Returns the hosts whose databases should be compared. Stopped members count only after a sign of a difference."""
    hosts = [host for host in observation.hosts if host.data["state"] == DATA and observation.member_of(host)]
    if _has_sign_of_difference(observation):
        return hosts
    responding = [host for host in hosts if observation.responds(host)]
    return responding if observation.compares_data and len(responding) > 1 else []


def uncompared_members(observation: Observation) -> t.Iterator[Finding]:
    """Yields a finding if a requested comparison has left out a member that responds. The others have their own."""
    responding = [member["id"] for member in observation.cluster.get("members", ()) if member.get("reachable")]
    if not observation.compares_data or len(responding) < 2 or "hash" in observation.cluster:
        return
    hosts = {host.data["member_id"]: host.name for host in observation.hosts}
    reasons = []
    for member in observation.members:
        copy = observation.copies.get(hosts.get(member["id"], ""))
        if member["id"] in responding and member["id"] not in hosts:
            reasons.append(f"{member['name']}: the run has not found its data on a host")
        elif copy and not (copy.digests or copy.damage):
            reasons.append(f"{member['name']}: {copy.problem}")
    if reasons:
        step = "Run this again as root (become) on the whole group, with the host of every member in it."
        finding = not_compared("a database was not read", step)
        yield finding._replace(evidence=tuple(reasons))


def _has_sign_of_difference(observation: Observation) -> bool:
    """Returns whether a comparison, a CORRUPT alarm or a member's exit suggests that the databases differ."""
    reported = [concern["code"] for concern in observation.cluster.get("concerns", ())]
    if DIFFERS in reported or "hash_failed" in reported or observation.is_corrupt:
        return True
    return any(exits.classify_exit(host.evidence["exit_reason"]) is exits.CHECK_FAILED for host in observation.hosts)


def find_disagreement(observation: Observation) -> Disagreement | None:
    """Returns how the members' databases differ and which are wrong, or None if all compared databases match."""
    copies = {name: copy for name, copy in observation.copies.items() if copy.digests}
    newest_first = sorted(copies, key=lambda name: -max(copies[name].digests))
    sides = group_into_sides(newest_first, lambda first, second: digests_match(copies[first], copies[second]))
    if len(sides) < 2:
        return None
    voters = _voter_names(observation)
    compared_hosts = [host for host in observation.hosts if host.name in copies]
    founder_names = _founder_names(compared_hosts[0].data["cluster_id"], voters)
    independent = [name for name, copy in copies.items() if _is_independent(copy, is_founder=name in founder_names)]
    evidence = tuple(
        _describe_copy(name, observation.copies.get(name), is_independent=name in independent)
        for name in sorted({*voters.values(), *copies})
    )
    wrong = wrong_copies(sides, list(voters.values()), independent)
    return Disagreement(sides, sorted(wrong), evidence)


def _voter_names(observation: Observation) -> dict[str, str]:
    """Returns the name of each voting member by its ID. A member without an inspected host is named by its ID."""
    names = {}
    for host in observation.hosts:
        member = observation.member_of(host)
        if member:
            names[member["id"]] = host.name
    voter_ids = [member["id"] for member in observation.members if not member["is_learner"]]
    return {member_id: names.get(member_id, member_id) for member_id in voter_ids}


def _founder_names(cluster_id: str | None, names_by_id: t.Mapping[str, str]) -> set[str]:
    """Returns the names of the members that are known to have bootstrapped the cluster. IDs are hexadecimal."""
    member_ids = (int(member_id, 16) for member_id in names_by_id)
    founder_ids = founding_member_ids(int(cluster_id or "0", 16), member_ids)
    return {names_by_id[f"{member_id:x}"] for member_id in founder_ids}


def digests_match(first: Copy, second: Copy) -> bool:
    """Returns whether two databases have the same digest at every revision for which both have one."""
    return all(second.digests.get(revision, digest) == digest for revision, digest in first.digests.items())


def _is_independent(copy: Copy, is_founder: bool) -> bool:
    """Returns whether a member has built its database itself, rather than received it from a leader."""
    if copy.was_copied is None:
        # A member that has joined later usually gets a snapshot, and a founder only after a long absence.
        return is_founder
    return not copy.was_copied


def _describe_copy(name: str, copy: Copy | None, is_independent: bool) -> str:
    """Returns a line of evidence with the digests and the origin of a member's database."""
    if not (copy and copy.digests):
        return f"{name}: not compared"
    digests = ", ".join(f"{digest[:8]} at revision {revision}" for revision, digest in sorted(copy.digests.items()))
    if is_independent:
        return f"{name}: digest {digests}"
    verb = "was" if copy.was_copied else "may have been"
    return f"{name}: digest {digests}; it {verb} copied from a leader"
