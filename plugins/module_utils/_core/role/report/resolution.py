# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Filters out the health findings that a run is about to resolve, because their advice would be wrong."""

from __future__ import annotations

import typing as t

from ...diagnosis.observation import Result
from ...health.concerns import QUOTA_LIMIT_PERCENT
from ...health.defragmentation import Threshold
from ...state.finding import Finding, finding_of
from ...state.model import NOSPACE
from ...state.quorum import Quorum
from ..run.state import Run

# These concern processes that are no members of the group's cluster.
_OUTSIDE_CLUSTER = ("cluster_id_mismatch", "split_brain", "removed_member_answers")
_OF_QUORUM = ("too_few_healthy", "no_fault_tolerance")


def concerns_in(status: Result) -> list[Finding]:
    """Returns the findings that a result of etcd_cluster_info, even a failed one, lists under `concerns`."""
    codes = {concern["code"] for concern in status.get("concerns", ())}
    return [finding_of(finding) for finding in status.get("findings", ()) if finding["code"] in codes]


def unresolved_findings(run: Run, status: Result, findings: t.Sequence[Finding]) -> list[Finding]:
    """Returns the health findings that will still apply after this run has made its change."""
    lasting = [finding for finding in findings if not _resolves(run, status, finding)]
    # A symptom ends with the last of its causes.
    return [finding for finding in lasting if _has_cause(finding, lasting) or not _has_cause(finding, findings)]


def _has_cause(finding: Finding, findings: t.Iterable[Finding]) -> bool:
    return any(candidate.is_cause_of(finding) for candidate in findings)


def _resolves(run: Run, status: Result, finding: Finding) -> bool:
    """Returns whether the run's operation ends the problem that a finding reports."""
    operation = run.operation
    if operation.removes_cluster:
        return finding.code not in _OUTSIDE_CLUSTER
    # Every other change needs quorum.
    if not status["has_quorum"]:
        return False
    if operation.removes_member:
        return _removal_resolves(run.options["member"], status, finding)
    if operation.maintains:
        return _maintenance_resolves(run, status["members"], finding)
    return operation.downgrades and run.options["downgrade_cancel"] and finding.code == "downgrade"


def _removal_resolves(selector: str, status: Result, finding: Finding) -> bool:
    """Returns whether removing a member ends the problem that a finding reports. `selector` is its name or ID."""
    members = status["members"]
    matches = [member for member in members if selector == member["name"] or selector.lower() == f"0x{member['id']}"]
    if len(matches) != 1:
        return False
    leaving = matches[0]
    staying = [member for member in members if member is not leaving]
    staying_names = [member["name"] for member in staying if member["name"]]
    if finding.code == "even_size":
        return not leaving["is_learner"]
    if finding.code == "no_fault_tolerance":
        return _ends_lack_of_tolerance(leaving, staying, status)
    if finding.code == "duplicate_name":
        return len(set(staying_names)) == len(staying_names)
    if finding.code == "version_skew":
        return len({member["version"] for member in staying if member["version"]}) == 1
    # etcd keeps the alarms of a removed member.
    if finding.code == "alarm" or not finding.member or finding.member in staying_names:
        return False
    return finding.member in (leaving["name"], leaving["id"])


def _ends_lack_of_tolerance(leaving: Result, staying: t.Sequence[Result], status: Result) -> bool:
    """Returns whether removing the `leaving` member makes the finding `no_fault_tolerance` obsolete."""
    broken_links = [finding for finding in status["findings"] if finding["code"] == "peer_url_unreachable"]
    if leaving["healthy"] or any(finding["member"] != leaving["name"] for finding in broken_links):
        return False
    voters = [member for member in staying if not member["is_learner"]]
    after = Quorum(len(voters), sum(voter["healthy"] for voter in voters))
    # If only two voting members stay, the removal itself warns that they tolerate no failure.
    return after.fault_tolerance > 0 or after.healthy == after.voters


def _maintenance_resolves(run: Run, members: t.Sequence[Result], finding: Finding) -> bool:
    """Returns whether `maintain` is expected to end the problem that a finding reports.

    The space that a compaction frees is unknown, so `maintain` reports at its end what has remained.
    """
    if finding.code == "alarm":
        return True
    if finding.code in _OF_QUORUM:
        unhealthy = [member for member in members if not member["healthy"]]
        return bool(unhealthy) and all(member["alarms"] and member["reachable"] for member in unhealthy)
    if finding.code not in ("quota", "fragmented"):
        return False
    if any(NOSPACE in member["alarms"] for member in members):
        return True
    if finding.code == "quota" and run.options["compact"]:
        return True
    threshold = Threshold(run.options["defrag_threshold"], run.options["defrag_min_size"])
    concerned = [member for member in members if finding.member in (member["name"], member["id"])]
    return all(_defragmentation_resolves(threshold, member, finding.code) for member in concerned)


def _defragmentation_resolves(threshold: Threshold, member: Result, code: str) -> bool:
    """Returns whether the member will be defragmented, and that ends its `fragmented` or `quota` finding."""
    in_use = member["db_size_in_use"] or 0
    if not threshold.is_exceeded(member["db_size"] or 0, in_use):
        return False
    return code == "fragmented" or 100 * in_use < QUOTA_LIMIT_PERCENT * (member["db_size_quota"] or 0)
