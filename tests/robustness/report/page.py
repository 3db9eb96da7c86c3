# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Writes reports as self-contained HTML pages and PNG images."""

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

PNG_SCALE = 2
"""The number of PNG pixels per layout pixel."""
FONTS = Path(str(distribution("matplotlib").locate_file("matplotlib/mpl-data/fonts/ttf")))
"""The fonts bundled with matplotlib, which make the image independent of system fonts."""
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
    """Writes the page and image of a record to `folder`, or next to the record, and returns their paths.

    For a directory of records, writes a summary page and the reports of selected histories. Raises RecordUnreadable.
    """
    if not record.is_dir():
        return write_history(read(record), folder or record.parent)
    # Shrunk histories, such as 7.shortest.jsonl, do not count as separate runs.
    run_records = (path for path in record.glob("*.jsonl") if path.suffixes == [".jsonl"])
    records = sorted(run_records, key=lambda path: (len(path.name), path.name))
    if not records:
        raise RecordUnreadable(f"{record} has no records, which end in .jsonl; `run` writes them")
    return write_summary(Summary.of(map(read, records)), folder or record)


def write_history(history: History, folder: Path) -> list[Path]:
    """Writes the page and image of a history, named after its record, and returns their paths."""
    layout = Layout(history)
    variables = {
        "headline": headline(history),
        "subtitle": _subtitle(history),
        "violation": _violation(history),
        "layout": layout,
        "latency": Latency(history.writes, layout) if history.writes and layout.columns else None,
        "left": LEFT,
    }
    page = TEMPLATES.get_template("history.html.j2").render(
        **variables, history=history, command=replay_command(history.record), summary=Summary.of([history])
    )
    folder.mkdir(parents=True, exist_ok=True)
    files = [folder / f"{history.record.stem}.html", folder / f"{history.record.stem}.png"]
    files[0].write_text(page, encoding="utf-8")
    files[1].write_bytes(_png(TEMPLATES.get_template("picture.svg.j2").render(**variables)))
    return files


def write_summary(summary: Summary, folder: Path) -> list[Path]:
    """Writes `index.html` and the reports that it links to, and returns their paths."""
    files = [file for history in summary.shown for file in write_history(history, folder)]
    findings = len(summary.findings)
    page = TEMPLATES.get_template("summary.html.j2").render(
        summary=summary,
        headline=f"{summary.runs} random histories: {findings or 'no'} finding{'' if findings == 1 else 's'}",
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
    """Returns the failing step and the details of its violation, or an empty string if every property held."""
    if not history.violation:
        return ""
    return f"Step {len(history.steps)}, {history.steps[-1].words}: {history.violation.partition(': ')[2]}"


def replay_command(record: Path) -> str:
    """Returns the shell command that replays the record from the root of the repository."""
    record = record.resolve()
    path = record.relative_to(ROOT) if record.is_relative_to(ROOT) else record
    return f"PYTHONPATH=.cache/collections .venv/bin/python -m tests.robustness replay {shlex.quote(str(path))}"


def _png(picture: str) -> bytes:
    """Renders an SVG as PNG. Always uses the light palette, because images are mostly embedded in other documents."""
    svg = re.sub(r"var\(--([\w-]+)\)", lambda name: LIGHT[name[1]], picture)
    return bytes(
        resvg_py.svg_to_bytes(
            svg_string=svg,
            background=LIGHT["page"],
            zoom=PNG_SCALE,
            font_files=[str(FONTS / "DejaVuSans.ttf"), str(FONTS / "DejaVuSans-Bold.ttf")],
            skip_system_fonts=True,
            sans_serif_family="DejaVu Sans",
            font_family="DejaVu Sans",
        )
    )
