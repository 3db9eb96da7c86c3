# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Per-host check results, and their table."""

from __future__ import annotations

import typing as t

# Check outcomes. Modules return these values, so they must not change.
PASSES = "passes"
FIXABLE = "would be put right"
BLOCKING = "stands in the way"


class CheckResult(t.NamedTuple):
    """The result of one check. `host` is empty for a cluster-wide check; `code` is set if the check refuses."""

    host: str
    check: str
    outcome: str = PASSES
    code: str = ""


def checks_text(findings: t.Sequence[CheckResult]) -> str:
    """The table with its heading; empty if nothing was checked."""
    if not findings:
        return ""
    rows = [(one.host or "cluster", one) for one in findings]
    name, check = max(len(host) for host, _one in rows), max(len(one.check) for one in findings)
    lines = (f"    {host:<{name}}  {one.check:<{check}}  {one.outcome}" for host, one in rows)
    return "\n".join(("Checks:", *lines))
