# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Findings for a voting member that some members store as a learner, when it is not proven to have lost its vote."""

from __future__ import annotations

import typing as t

from ..refusals.advice import Text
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
    """Yields findings for voting members that some hosts store as learners, unless the vote is known to be lost."""
    observation = roster.seen
    voters = {member["id"]: member["name"] for member in observation.members if not member.get("is_learner")}
    reported = [
        finding["member"] for finding in observation.cluster.get("findings", ()) if finding["code"] == "vote_lost"
    ]
    for evidence in vote_evidence([host.observed for host in observation.hosts]):
        if evidence.member_id in voters and not evidence.is_lost and voters[evidence.member_id] not in reported:
            yield from _vote_findings(roster, evidence, voters)


def _vote_findings(roster: Roster, evidence: VoteEvidence, voters: t.Mapping[str, str]) -> t.Iterator[Finding]:
    """Yields a finding for each host that stores a certain voting member as a learner. `voters` has names by ID."""
    observation = roster.seen
    name = voters[evidence.member_id]
    keeping = ", ".join(host.name for host in _hosts_of(observation, evidence.kept_on))
    for host in _affected_hosts(observation, evidence.lost_on):
        message = f"Raft on {host.name} treats {name} as a learner, but it is a voting member on {keeping}."
        step: Text = _UNDECIDED
        if evidence.is_kept_by_majority(voters):
            step = repairs.restore_vote_step(roster, host)
        yield Finding(VOTES_DIFFER, message, step, host.name)
    for host in _affected_hosts(observation, evidence.unverified_on):
        message = (
            f"The database of {host.name} lists {name} as a learner, and could not be compared with its Raft snapshot "
            "and WAL."
        )
        yield Finding("data_not_compared", message, _UNVERIFIED, host.name)


def _hosts_of(observation: Observation, member_ids: t.Container[str]) -> list[MemberHost]:
    return [host for host in observation.hosts if host.data["member_id"] in member_ids]


def _affected_hosts(observation: Observation, member_ids: t.Container[str]) -> list[MemberHost]:
    """Returns the hosts of these members, if they run an etcd version in which a voter can remain a learner."""
    versions = {member["id"]: member.get("version") or "" for member in observation.cluster.get("members", ())}
    hosts = _hosts_of(observation, member_ids)
    return [host for host in hosts if versions.get(host.data["member_id"], "").startswith(DATABASE_VERSIONS)]
