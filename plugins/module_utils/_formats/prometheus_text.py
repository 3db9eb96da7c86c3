# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Parses the Prometheus text format (prometheus.io/docs/instrumenting/exposition_formats)."""

from __future__ import annotations

import re
import typing as t
from dataclasses import dataclass

_SAMPLE = re.compile(r"(?P<name>[A-Za-z_:][\w:]*)(?:\{(?P<labels>.*)\})? +(?P<value>\S+)")
_LABEL = re.compile(r'\b(\w+)="((?:[^"\\]|\\.)*)"')

# Bounds memory use. etcd's lines are less than a tenth as long.
_MAX_LINE_LENGTH = 4096


@dataclass(frozen=True)
class Sample:
    """One metric with its labels, and its value."""

    name: str
    labels: tuple[tuple[str, str], ...]
    value: float

    def label(self, name: str) -> str:
        """Returns the label's raw value; empty if the label is missing."""
        return dict(self.labels).get(name, "")


def parse_samples(content: bytes, names: t.Collection[str]) -> list[Sample]:
    """Returns the samples of the named metrics in a /metrics page. Other lines are skipped."""
    prefixes = tuple(names)
    lines = content.decode("utf-8", "replace").splitlines()
    parsed = (_parse_sample(line) for line in lines if line.startswith(prefixes) and len(line) <= _MAX_LINE_LENGTH)
    return [sample for sample in parsed if sample is not None and sample.name in names]


def _parse_sample(line: str) -> Sample | None:
    """Parses a line of a /metrics page. Returns None unless it is a valid sample."""
    match = _SAMPLE.match(line)
    if match is None:
        return None
    try:
        value = float(match["value"])
    except ValueError:
        return None
    return Sample(match["name"], tuple(_LABEL.findall(match["labels"] or "")), value)
