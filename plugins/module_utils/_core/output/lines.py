# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Wraps text for a terminal of 80 columns."""

from __future__ import annotations

import re
import textwrap
import typing as t

WIDTH = 79
_COMMAND = re.compile(r"(quorum\.etcd\.\w+ )?-e etcd_cluster_\S+( -e etcd_cluster_\S+)*")
_GLUE = "\0"
_TABLE_ROW = re.compile(r"    \S.*  \S")


def wrap(text: str, first: str = "", rest: str = "") -> list[str]:
    """`first` and `rest` precede the lines. URLs, paths, commands and the rows of a `table` stay whole."""
    if _TABLE_ROW.match(text):
        return [first + text]
    glued = _COMMAND.sub(lambda command: command[0].replace(" ", _GLUE), text)
    lines = textwrap.wrap(
        glued, WIDTH, initial_indent=first, subsequent_indent=rest, break_long_words=False, break_on_hyphens=False
    )
    return [line.replace(_GLUE, " ") for line in lines]


def labeled(sections: t.Mapping[str, t.Sequence[str]]) -> list[str]:
    """Each label beside its paragraphs. A label without paragraphs is omitted."""
    width = max((len(label) for label, paragraphs in sections.items() if paragraphs), default=0) + len(": ")
    return [
        line
        for label, paragraphs in sections.items()
        for index, paragraph in enumerate(paragraphs)
        for line in wrap(paragraph, ("" if index else f"{label}:").ljust(width), " " * width)
    ]


def table(rows: t.Iterable[t.Sequence[str]]) -> list[str]:
    """Indented lines with aligned columns."""
    columns = ([cell.ljust(max(map(len, column))) for cell in column] for column in zip(*rows))
    return [f"    {'  '.join(cells)}".rstrip() for cells in zip(*columns)]
