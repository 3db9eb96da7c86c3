# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The findings about a vote that some members do not count, although it is not shown to be lost."""

from __future__ import annotations

import typing as t

from ..state.finding import Finding
from ..state.stored_votes import VoteEvidence, vote_evidence
from ..state.votes import DATABASE_VERSIONS
from . import repairs
from .observation import MemberHost, Observation
from .roster import Roster

VOTES_DIFFER = "votes_differ"
_UNDECIDED = (
    "Rebuild no member yet. Run this again on the whole group while all members run. If the result is the same, see "
    "docs/reference/safety-model.md#lost-votes."
)
_UNVERIFIED = "Rebuild no member for this: a database alone can be outdated. Check that those files are readable."


def disputed_votes(roster: Roster) -> t.Iterator[Finding]:
    seen = roster.seen
    voters = {member["id"]: member["name"] for member in seen.members if not member.get("is_learner")}
    reported = [finding["member"] for finding in seen.cluster.get("findings", ()) if finding["code"] == "vote_lost"]
    for evidence in vote_evidence([host.observed for host in seen.hosts]):
        if evidence.member_id in voters and not evidence.is_lost and voters[evidence.member_id] not in reported:
            yield from _findings_about(roster, evidence, voters)


def _findings_about(roster: Roster, evidence: VoteEvidence, voters: t.Mapping[str, str]) -> t.Iterator[Finding]:
    seen = roster.seen
    name = voters[evidence.member_id]
    keeping = ", ".join(host.name for host in _hosts_of(seen, evidence.kept_on))
    for host in _affected_hosts(seen, evidence.lost_on):
        message = f"Raft on {host.name} treats {name} as a learner, but it is a voting member on {keeping}."
        step = repairs.restore_vote(roster, host) if evidence.is_kept_by_majority(voters) else _UNDECIDED
        yield Finding(VOTES_DIFFER, message, step, host.name)
    for host in _affected_hosts(seen, evidence.unverified_on):
        message = (
            f"The database of {host.name} lists {name} as a learner, and could not be compared with its Raft snapshot "
            "and WAL."
        )
        yield Finding("data_not_compared", message, _UNVERIFIED, host.name)


def _hosts_of(seen: Observation, member_ids: t.Container[str]) -> list[MemberHost]:
    return [host for host in seen.hosts if host.data["member_id"] in member_ids]


def _affected_hosts(seen: Observation, member_ids: t.Container[str]) -> list[MemberHost]:
    """Returns the hosts of those members that run a version in which a vote can stay lost."""
    versions = {member["id"]: member.get("version") or "" for member in seen.cluster.get("members", ())}
    hosts = _hosts_of(seen, member_ids)
    return [host for host in hosts if versions.get(host.data["member_id"], "").startswith(DATABASE_VERSIONS)]
