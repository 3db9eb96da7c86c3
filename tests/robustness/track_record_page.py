# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""`python -m tests.robustness.track_record_page` writes docs/reference/etcd-versions.md from the track record."""

from __future__ import annotations

from collections.abc import Iterator
from pathlib import Path

from .track_record import Bug, NotReplayed, bugs, not_replayed

PAGE = Path(__file__).resolve().parents[2] / "docs/reference/etcd-versions.md"
ISSUE = "https://github.com/etcd-io/etcd/issues"
HEAD = """\
# What etcd gets wrong when members come and go

`make track-record` finds these bugs again on your machine: it replays the steps that stand here on real clusters, and
prints which release has which bug. CI does the same with most of them. A bug that shows in some runs only may need more
of them (`ARGS="--times 50"`), and a few need a release that the other tests do without; the command says which.

This page is generated from `tests/robustness/track_record.toml`. [What each release of etcd does to you](releases.md)
has the rules that the collection draws from it.

For some bugs we know of no issue at etcd. The [random histories](guide-random-histories.md) of this repository found
four of them.
"""


HEAD_OF_OTHERS = """\
## Bugs that we know of, and cannot bring about
"""


def page() -> str:
    """In the order of the file."""
    sections = (line for bug in bugs().values() for line in _section(bug))
    return "\n".join((HEAD, *sections, HEAD_OF_OTHERS, *map(_item, not_replayed()), ""))


def _section(bug: Bug) -> Iterator[str]:
    yield f"## {bug.title}\n"
    yield f"- Releases: {_spans(bug.affected)}" + (", in some runs" if bug.is_race else "")
    yield f"- Issues: {_links(bug.issues) or 'none that we know of'}"
    yield f"- Steps: {', '.join(bug.history)} (`{bug.name}`)"
    if bug.measured:
        yield f"- Found: {', '.join(f'on {release} in {runs} runs' for release, runs in bug.measured.items())}"
    yield f"- What to do: {bug.advice}\n"


def _item(bug: NotReplayed) -> str:
    releases = f" ({_spans(bug.affected)})" if bug.affected else ""
    return f"- {bug.title}{releases}, {_links(bug.issues)}. {bug.reason}"


def _links(issues: tuple[int, ...]) -> str:
    return ", ".join(f"[#{issue}]({ISSUE}/{issue})" for issue in issues)


def _spans(affected: tuple[str, ...]) -> str:
    return ", ".join(map(_span, affected))


def _span(affected: str) -> str:
    first, _to, last = affected.partition("-")
    if not last:
        return f"all {first}"
    return first if first == last else f"{first} to {last}"


if __name__ == "__main__":
    PAGE.write_text(page(), encoding="utf-8")
