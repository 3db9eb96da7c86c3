# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A problem of a cluster, with its evidence and its next step."""

from __future__ import annotations

import typing as t

from ..records.cluster import FindingData
from ..refusals.advice import MODULE, Text, next_step_in, wording

FAILURE = "failure"
WARNING = "warning"
# The code of a message that a user has passed to a filter.
OTHER = "other"
_EXPLAINS = "_explains"

# These are transient or may be intended. Any other code is a failure, so that monitoring does not miss a new one.
WARNINGS = frozenset(
    (
        *("learner_waiting", "even_size", "duplicate_name", "member_unlisted", "version_skew", "downgrade"),
        *("version_bug", "fragmented", "lag", "data_not_compared", "job_skipped", "drift", "drift_unknown"),
        *("slow_disk", "slow_peer", "leader_changes", "clock_skew", "disk_low", "member_restarted"),
        *("host_not_inspected", "receiving_snapshot", "links_unverified", "writes_unverified"),
    )
)


class Symptom(t.NamedTuple):
    """A selector for the findings that have this code. An empty `member` selects the findings of all members."""

    code: str
    member: str = ""


class Finding(t.NamedTuple):
    """A problem that a health check or the diagnosis has found.

    message, next_step: the problem and its solution, as whole sentences.
    member: the affected member; empty unless the finding concerns exactly one member.
    explains: the other findings that end when this problem is resolved.
    """

    code: str
    message: str
    next_step: Text = ""
    member: str = ""
    evidence: tuple[str, ...] = ()
    explains: tuple[Symptom, ...] = ()

    @property
    def severity(self) -> str:
        return WARNING if self.code in WARNINGS else FAILURE

    def is_cause_of(self, finding: Finding) -> bool:
        return Symptom(finding.code) in self.explains or Symptom(finding.code, finding.member) in self.explains

    def text(self, context: str) -> str:
        """Returns the message and the next step, worded for the user of a module or a playbook as `context` says."""
        return f"{self.message} {wording(self.next_step, context)}".rstrip()

    def data(self, context: str) -> FindingData:
        """Returns the finding as JSON data, with the next step worded for `context`."""
        return {
            "code": self.code,
            "severity": self.severity,
            "member": self.member or None,
            "message": self.message,
            "evidence": list(self.evidence),
            "next_step": wording(self.next_step, context),
        }

    def module_data(self, context: str) -> dict[str, t.Any]:
        """Returns the finding as an item of a module's result.

        If the role has called the module, the item keeps the structured next step and the symptoms that it explains.
        """
        if context == MODULE:
            return dict(self.data(context))
        return {**self.data(context), "next_step": self.next_step, _EXPLAINS: list(map(list, self.explains))}


def finding_of(data: t.Mapping[str, t.Any]) -> Finding:
    """Parses an item of `findings` or `concerns` in a module's result."""
    evidence = tuple(data.get("evidence", ()))
    explains = tuple(Symptom(*symptom) for symptom in data.get(_EXPLAINS, ()))
    return Finding(data["code"], data["message"], next_step_in(data), data.get("member") or "", evidence, explains)
