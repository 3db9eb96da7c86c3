# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The decision tree in docs/guides/disaster-recovery.md, for light and dark pages."""

from __future__ import annotations

from pathlib import Path
from typing import NamedTuple

import matplotlib

matplotlib.use("agg")
from matplotlib import pyplot as plt  # must follow matplotlib.use
from matplotlib.patches import FancyBboxPatch

from ..figure_files import save_figure

WIDTH, HEIGHT = 8.0, 5.9
INK, LINE = "#1f2328", "#7d8590"
"""LINE is legible on white and on black. INK is used only inside boxes."""
QUESTIONS, ANSWERS = 0.05, 4.25
QUESTION_WIDTH, ANSWER_WIDTH = 3.35, 3.7
BOX_HEIGHT = 0.92


class Row(NamedTuple):
    """A question or situation, the playbook to run, and its effect."""

    text: str
    playbook: str
    effect: str
    colour: str

    @property
    def is_question(self) -> bool:
        return self.text.endswith("?")


BLUE, GREEN, YELLOW, RED = "#dcebff", "#d2f4d9", "#fff1bd", "#ffd9d6"
ROWS = (
    Row("Writes fail", "status", "shows the members, even without quorum", BLUE),
    Row(
        "Does the cluster have quorum?",
        "maintain or replace",
        "as the status output recommends\nNo data loss",
        GREEN,
    ),
    Row(
        "Do most voting members\nstill have their data?",
        "deploy",
        "starts the stopped members\nNo data loss",
        GREEN,
    ),
    Row(
        "Does any member have its data?",
        "recover",
        "creates a new cluster from the best survivor\nLoses writes that it had not received",
        YELLOW,
    ),
    Row(
        "All data directories are lost",
        "restore",
        "creates a new cluster from a backup\nLoses writes since that backup",
        RED,
    ),
)


def draw(file: Path) -> None:
    figure = plt.figure(figsize=(WIDTH, HEIGHT))
    axis = figure.add_axes((0, 0, 1, 1))
    axis.set_xlim(0, WIDTH)
    axis.set_ylim(0, HEIGHT)
    axis.axis("off")
    step = (HEIGHT - BOX_HEIGHT - 0.1) / (len(ROWS) - 1)
    for number, row in enumerate(ROWS):
        bottom = HEIGHT - BOX_HEIGHT - 0.05 - number * step
        middle = bottom + BOX_HEIGHT / 2
        _question(axis, bottom, row)
        _answer(axis, bottom, row)
        _arrow(axis, (QUESTIONS + QUESTION_WIDTH, middle), (ANSWERS, middle), "yes" if row.is_question else "")
        if number < len(ROWS) - 1:
            start = (QUESTIONS + QUESTION_WIDTH / 2, bottom)
            _arrow(axis, start, (start[0], bottom - step + BOX_HEIGHT), "no" if row.is_question else "")
    save_figure(figure, file, transparent=True)


def _question(axis: plt.Axes, bottom: float, row: Row) -> None:
    _box(axis, QUESTIONS, bottom, QUESTION_WIDTH, "#f6f8fa", LINE)
    weight = "normal" if row.is_question else "bold"
    axis.text(
        QUESTIONS + QUESTION_WIDTH / 2, bottom + BOX_HEIGHT / 2, row.text,
        ha="center", va="center", fontsize=11.5, color=INK, weight=weight, linespacing=1.35,
    )  # fmt: skip


def _answer(axis: plt.Axes, bottom: float, row: Row) -> None:
    _box(axis, ANSWERS, bottom, ANSWER_WIDTH, row.colour, row.colour)
    left = ANSWERS + 0.18
    top = bottom + BOX_HEIGHT - (0.14 if "\n" in row.effect else 0.24)
    axis.text(left, top, row.playbook, va="top", fontsize=12.5, color=INK, weight="bold")
    axis.text(left, top - 0.28, row.effect, va="top", fontsize=9.5, color=INK, linespacing=1.35)


def _box(axis: plt.Axes, left: float, bottom: float, width: float, colour: str, edge: str) -> None:
    shape = "round,pad=0,rounding_size=0.09"
    axis.add_patch(FancyBboxPatch((left, bottom), width, BOX_HEIGHT, shape, facecolor=colour, edgecolor=edge, lw=1))


def _arrow(axis: plt.Axes, start: tuple[float, float], end: tuple[float, float], word: str) -> None:
    axis.annotate(
        "", end, start, arrowprops={"arrowstyle": "-|>", "color": LINE, "lw": 1.4, "shrinkA": 0, "shrinkB": 1}
    )
    x, y = (start[0] + end[0]) / 2, (start[1] + end[1]) / 2
    if start[1] == end[1]:
        axis.text(x - 0.03, y + 0.05, word, ha="center", va="bottom", fontsize=10.5, color=LINE, weight="bold")
    else:
        axis.text(x + 0.1, y, word, va="center", fontsize=10.5, color=LINE, weight="bold")
