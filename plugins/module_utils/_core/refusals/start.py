# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The refusal to stop a member that may be unable to start again."""

from __future__ import annotations

import typing as t

from ..state.finding import FAILURE, Finding
from .advice import join_advice
from .refusal import WOULD_NOT_START, Refusal

UNABLE_TO_START = "etcd may be unable to start"
# A full database rejects puts and new leases, but not this.
_WRITE = (
    "Keep etcd running, and make it write to its database (etcdctl role add snapshot-gap && etcdctl role delete "
    "snapshot-gap). That changes no key, and works during a NOSPACE alarm."
)


def gap_findings(name: str, gap: str | None) -> t.Iterator[Finding]:
    """Yields a finding if the database of a running member ends before its Raft snapshot, as `gap` describes."""
    if gap:
        yield Finding(WOULD_NOT_START, f"{name} would panic at its next start: {gap}.", _WRITE, name)


def refuse_failures(
    findings: t.Iterable[Finding], accept: t.Container[str], effect: str = UNABLE_TO_START
) -> Refusal | None:
    """Returns one refusal for all failures among the findings that the user has not accepted, or None."""
    failures = [finding for finding in findings if finding.severity == FAILURE and finding.code not in accept]
    if not failures:
        return None
    causes = " ".join(finding.message for finding in failures).rstrip(".")
    steps = join_advice(" ", [*dict.fromkeys(finding.next_step for finding in failures), "Then run this again."])
    return Refusal(failures[0].code, f"{effect}. {causes}", steps)
