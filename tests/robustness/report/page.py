# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The files: a page that needs nothing else, and a picture."""

from __future__ import annotations

import re
import shlex
from importlib.metadata import distribution
from pathlib import Path

import jinja2
import resvg_py

from tools.environment import ROOT

from .history import History, RecordUnreadable, read
from .latency import Latency
from .layout import LEFT, Layout, fits
from .palette import DARK, LIGHT
from .summary import Summary

SHARPNESS = 2
"""Pixels of the file for one of the picture."""
FONTS = Path(str(distribution("matplotlib").locate_file("matplotlib/mpl-data/fonts/ttf")))
"""So the picture is the same on a machine without fonts."""
THROUGH = {"collection": "changed by the collection", "etcd": "changed by plain requests"}
TEMPLATES = jinja2.Environment(
    loader=jinja2.FileSystemLoader(Path(__file__).parent),
    autoescape=True,
    undefined=jinja2.StrictUndefined,
    trim_blocks=True,
    lstrip_blocks=True,
)
TEMPLATES.globals |= {"light": LIGHT, "dark": DARK}
TEMPLATES.tests["fits"] = fits


def write(record: Path, folder: Path | None = None) -> list[Path]:
    """The page and the picture of a record, into `folder` or beside it; of a folder of records a page about all, and
    those of the most telling ones. Raises RecordUnreadable.
    """
    if not record.is_dir():
        return write_history(read(record), folder or record.parent)
    # Shorter histories of these are no runs of their own: 7.shortest.jsonl.
    whole = (path for path in record.glob("*.jsonl") if path.suffixes == [".jsonl"])
    records = sorted(whole, key=lambda path: (len(path.name), path.name))
    if not records:
        raise RecordUnreadable(f"{record} has no records, which end in .jsonl; `run` writes them")
    return write_summary(Summary.of(map(read, records)), folder or record)


def write_history(history: History, folder: Path) -> list[Path]:
    """Named as the record."""
    layout = Layout(history)
    drawn = {
        "headline": headline(history),
        "subtitle": _subtitle(history),
        "violation": _violation(history),
        "layout": layout,
        "latency": Latency(history.writes, layout) if history.writes and layout.columns else None,
        "left": LEFT,
    }
    page = TEMPLATES.get_template("history.html.j2").render(
        **drawn, history=history, command=replay_command(history.record), summary=Summary.of([history])
    )
    folder.mkdir(parents=True, exist_ok=True)
    files = [folder / f"{history.record.stem}.html", folder / f"{history.record.stem}.png"]
    files[0].write_text(page, encoding="utf-8")
    files[1].write_bytes(_png(TEMPLATES.get_template("picture.svg.j2").render(**drawn)))
    return files


def write_summary(summary: Summary, folder: Path) -> list[Path]:
    """`index.html`, and the pages that it leads to."""
    files = [file for history in summary.shown for file in write_history(history, folder)]
    found = len(summary.findings)
    page = TEMPLATES.get_template("summary.html.j2").render(
        summary=summary,
        headline=f"{summary.runs} random histories: {found or 'no'} finding{'' if found == 1 else 's'}",
        subtitle=f"{summary.steps} steps in {summary.seconds:.0f} s of clusters",
        pages={history.record: f"{history.record.stem}.html" for history in summary.shown},
    )
    index = folder / "index.html"
    index.write_text(page, encoding="utf-8")
    return [index, *files]


def headline(history: History) -> str:
    if history.violation:
        return f"History {history.seed} violated {history.found}"
    return f"History {history.seed}: {history.found or 'every property held'}"


def _subtitle(history: History) -> str:
    setting = history.setting
    size = f"{setting.size} member{'' if setting.size == 1 else 's'} at first"
    strict = ", strict check on" if setting.strict else ""
    through = THROUGH.get(setting.through, setting.through)
    return f"etcd {setting.release}, {size}, {through}{strict}; {len(history.plan)} steps in {history.seconds:.1f} s"


def _violation(history: History) -> str:
    """The step and what was seen after it; empty where every property held."""
    if not history.violation:
        return ""
    return f"Step {len(history.steps)}, {history.steps[-1].words}: {history.violation.partition(': ')[2]}"


def replay_command(record: Path) -> str:
    """As it is typed in the top folder of the checkout."""
    record = record.resolve()
    near = record.relative_to(ROOT) if record.is_relative_to(ROOT) else record
    return f"PYTHONPATH=.cache/collections .venv/bin/python -m tests.robustness replay {shlex.quote(str(near))}"


def _png(picture: str) -> bytes:
    """Always on light: a picture is mostly shown beside text that others wrote."""
    drawn = re.sub(r"var\(--([\w-]+)\)", lambda name: LIGHT[name[1]], picture)
    return bytes(
        resvg_py.svg_to_bytes(
            svg_string=drawn,
            background=LIGHT["page"],
            zoom=SHARPNESS,
            font_files=[str(FONTS / "DejaVuSans.ttf"), str(FONTS / "DejaVuSans-Bold.ttf")],
            skip_system_fonts=True,
            sans_serif_family="DejaVu Sans",
            font_family="DejaVu Sans",
        )
    )
