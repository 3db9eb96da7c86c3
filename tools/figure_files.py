# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Saves the figures of the documentation."""

from __future__ import annotations

from pathlib import Path
from typing import Any

from matplotlib import pyplot as plt
from matplotlib.figure import Figure


def save_figure(figure: Figure, file: Path, **options: Any) -> None:
    """Also closes it. An SVG file is reproducible, and has searchable text instead of glyph outlines."""
    with plt.rc_context({"svg.hashsalt": "quorum.etcd", "svg.fonttype": "none"}):
        figure.savefig(file, metadata={"Date": None} if file.suffix == ".svg" else None, **options)
    plt.close(figure)
