# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The tables of etcd's membership bugs, from track_record.toml."""

from __future__ import annotations

from tools.docs.sections import DOCS, table

from .track_record import Bug, NotReplayed, bugs, not_replayed

PAGE = DOCS / "reference/etcd-versions.md"
ISSUES = "https://github.com/etcd-io/etcd/issues"


def sections() -> dict[str, str]:
    return {
        "bugs": table(
            ("Bug", "Versions", "Workaround"),
            ((_title(bug), _spans(bug.affected), bug.advice) for bug in bugs().values()),
        ),
        "other-bugs": table(
            ("Bug", "Versions"),
            ((_title(bug), _spans(bug.affected) or "unknown") for bug in not_replayed()),
        ),
    }


def _title(bug: Bug | NotReplayed) -> str:
    links = ", ".join(f"[etcd#{issue}]({ISSUES}/{issue})" for issue in bug.issues)
    return f"{bug.title} ({links})" if links else bug.title


def _spans(affected: tuple[str, ...]) -> str:
    """Formats versions as `all 3.4, 3.5.0 to 3.5.6`, or as `3.4 to 3.7` for three or more consecutive minors."""
    if len(affected) > 2 and not any("-" in span for span in affected):
        minors = [int(span.split(".")[1]) for span in affected]
        if minors == list(range(minors[0], minors[-1] + 1)):
            return f"{affected[0]} to {affected[-1]}"
    return ", ".join(map(_span, affected))


def _span(affected: str) -> str:
    first, _to, last = affected.partition("-")
    if not last:
        return f"all {first}"
    return first if first == last else f"{first} to {last}"
