# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Generated sections of Markdown pages, between `<!-- BEGIN GENERATED name -->` and `<!-- END GENERATED name -->`."""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from pathlib import Path

DOCS = Path(__file__).resolve().parents[2] / "docs"


def render(page: Path, sections: Mapping[str, str]) -> str:
    """Returns the page's text with the named sections replaced."""
    text = page.read_text(encoding="utf-8")
    for name, content in sections.items():
        before, begin, rest = text.partition(f"<!-- BEGIN GENERATED {name} -->")
        _old, end, after = rest.partition(f"<!-- END GENERATED {name} -->")
        if not end:
            raise ValueError(f"{page} lacks a marker for the generated section {name!r}")
        text = f"{before}{begin}\n\n{content}\n\n{end}{after}"
    return text


def table(header: Sequence[str], rows: Iterable[Sequence[str]]) -> str:
    return "\n".join(f"| {' | '.join(row)} |" for row in (header, ["---"] * len(header), *rows))
