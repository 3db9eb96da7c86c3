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
_UNBREAKABLE_SPACE = "\0"
_TABLE_ROW = re.compile(r"    \S.*  \S")


def wrap(text: str, first: str = "", rest: str = "") -> list[str]:
    """Returns the text as lines that fit the terminal. URLs, paths, commands and the rows of a `table` stay whole.

    `first` is the prefix of the first line, and `rest` that of the other lines.
    """
    if _TABLE_ROW.match(text):
        return [first + text]
    glued = _COMMAND.sub(lambda command: command[0].replace(" ", _UNBREAKABLE_SPACE), text.lstrip())
    # textwrap would drop the indentation before a word that does not fit.
    first += indentation_of(text)
    lines = textwrap.wrap(
        glued, WIDTH, initial_indent=first, subsequent_indent=rest, break_long_words=False, break_on_hyphens=False
    )
    return [line.replace(_UNBREAKABLE_SPACE, " ") for line in lines]


def indentation_of(line: str) -> str:
    return line[: len(line) - len(line.lstrip())]


def labeled_lines(sections: t.Mapping[str, t.Sequence[str]]) -> list[str]:
    """Returns lines with each label to the left of its wrapped paragraphs. A label without paragraphs is omitted."""
    labels = [label for label, paragraphs in sections.items() if paragraphs]
    width = max(map(len, labels), default=0) + len(": ")
    indent = " " * width
    lines = []
    for label, paragraphs in sections.items():
        prefix = f"{label}:".ljust(width)
        for paragraph in paragraphs:
            lines += wrap(paragraph, prefix, indent)
            prefix = indent
    return lines


def table(rows: t.Iterable[t.Sequence[str]], indent: str = "    ", right_aligned: t.Container[str] = ()) -> list[str]:
    """Returns the rows as lines with aligned columns. `right_aligned` names columns by their cell in the first row."""
    padded_columns = []
    for column in zip(*rows):
        width = max(map(len, column))
        pad = str.rjust if column[0] in right_aligned else str.ljust
        padded_columns.append([pad(cell, width) for cell in column])
    return [f"{indent}{'  '.join(cells)}".rstrip() for cells in zip(*padded_columns)]
