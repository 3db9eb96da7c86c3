# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Orders findings so that the first next step is the one to take."""

from __future__ import annotations

import typing as t

from ..state.finding import FAILURE, Finding

FOLLOWS = "Resolve the findings above."


def causes_first(findings: t.Sequence[Finding]) -> list[Finding]:
    """Sorts findings so that failures precede warnings and, within each, causes precede their symptoms.

    A warning that causes a failure ranks as a failure. A symptom loses its own next step. The sort is stable.
    """
    ordered = sorted(findings, key=lambda finding: (not _is_urgent(finding, findings), is_explained(finding, findings)))
    return [_without_competing_step(finding, findings) for finding in ordered]


def is_explained(finding: Finding, findings: t.Iterable[Finding]) -> bool:
    """Returns whether one of the findings is a cause of `finding`."""
    return any(candidate.is_cause_of(finding) for candidate in findings)


def _is_urgent(finding: Finding, findings: t.Iterable[Finding]) -> bool:
    """Returns whether a finding is a failure, or a warning that causes a failure."""
    if finding.severity == FAILURE:
        return True
    return any(effect.severity == FAILURE for effect in findings if finding.is_cause_of(effect))


def _without_competing_step(finding: Finding, findings: t.Iterable[Finding]) -> Finding:
    """Returns the finding, with its next step replaced by a pointer to its cause if another finding explains it."""
    if is_explained(finding, findings):
        return finding._replace(next_step=FOLLOWS)
    return finding
