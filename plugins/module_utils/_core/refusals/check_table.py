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
    """Formats check results as an aligned table with a heading; empty if nothing was checked."""
    if not findings:
        return ""
    hosts = [finding.host or "cluster" for finding in findings]
    host_width = max(len(host) for host in hosts)
    check_width = max(len(finding.check) for finding in findings)
    lines = ["Checks:"]
    for host, finding in zip(hosts, findings):
        lines.append(f"    {host:<{host_width}}  {finding.check:<{check_width}}  {finding.outcome}")
    return "\n".join(lines)
