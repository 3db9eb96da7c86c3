# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Stores the latest results per etcd version, and renders the compatibility page."""

from __future__ import annotations

import json
from collections import Counter
from collections.abc import Iterable, Mapping
from dataclasses import asdict, dataclass
from pathlib import Path

from etcd_testbed.releases import numbers

from . import pythons, subjects

RECORD = Path(__file__).with_name("results.json")
PAGE = subjects.ROOT / "docs/reference/compatibility.md"
PARTS = {"integration": "integration tests", "molecule": "Molecule scenarios"}
NOT_RUN = "–"
ORIGINS = """
## Distributions

The role is tested on Debian 11, 12 and 13, on amd64. [Deployment](../guides/deploy.md#distributions) lists the
untested ones.

## Clusters of other tools

[Existing clusters](../guides/adopt.md#supported-playbooks) lists the tested playbooks for each tool. kubeadm is tested
with a real kubelet and containerd, and k3s with a stand-in.
"""
HEAD = """# Compatibility

This generated page lists the tested versions of etcd, ansible-core and Python, with the latest results for each.

## etcd

`make compatibility RELEASE=3.6.16` runs the integration tests and scenarios on that etcd version, adds the result to
`tools/compatibility/results.json`, and regenerates this page. Tests that need other versions, such as an upgrade from
3.4, are not counted. "–" means that the run dated in the last two rows counted no test; `make test-all` tests every
module and playbook.
"""


@dataclass(frozen=True)
class Tally:
    """Test counts by outcome. `left_out` counts tests that were skipped for a missing prerequisite."""

    passed: int = 0
    failed: int = 0
    left_out: int = 0

    def __add__(self, other: Tally) -> Tally:
        return Tally(self.passed + other.passed, self.failed + other.failed, self.left_out + other.left_out)

    def __str__(self) -> str:
        data = ((self.passed, "passed"), (self.failed, "**failed**"), (self.left_out, "skipped"))
        return ", ".join(f"{number} {what}" for number, what in data if number) or NOT_RUN


@dataclass(frozen=True)
class PartResult:
    """The result of one part on one etcd version: its date, total counts and counts per subject."""

    date: str
    all: Tally
    subjects: Mapping[str, Tally]


Results = Mapping[str, Mapping[str, PartResult]]
"""By release and part."""


def count_by_subject(outcomes: Iterable[tuple[str, Iterable[str]]]) -> dict[str, Tally]:
    """Counts (outcome, subjects) pairs by subject."""
    counted: dict[str, Counter[str]] = {}
    for outcome, names in outcomes:
        for name in names:
            counted.setdefault(name, Counter())[outcome] += 1
    return {name: Tally(**counts) for name, counts in sorted(counted.items())}


def read(record: Path = RECORD) -> dict[str, dict[str, PartResult]]:
    data = json.loads(record.read_text()) if record.exists() else {}
    return {
        release: {
            part: PartResult(
                result["date"],
                Tally(**result["all"]),
                {name: Tally(**tally) for name, tally in result["subjects"].items()},
            )
            for part, result in parts.items()
        }
        for release, parts in data.items()
    }


def write(results: Results, record: Path = RECORD, page: Path = PAGE) -> None:
    data = {release: {part: asdict(result) for part, result in parts.items()} for release, parts in results.items()}
    record.write_text(json.dumps(data, indent=1, sort_keys=True) + "\n")
    page.write_text(render_page(results))


def render_page(results: Results) -> str:
    releases = sorted(results, key=numbers)
    rows = [["tested", *releases], ["---"] * (1 + len(releases))]
    rows += [[name, *(str(_of_subject(results[release], name)) for release in releases)] for name in subjects.order()]
    rows += [
        [f"**{title}**", *(_of_part(results[release].get(part)) for release in releases)]
        for part, title in PARTS.items()
    ]
    return HEAD + "\n" + "".join(f"| {' | '.join(row)} |\n" for row in rows) + ORIGINS + pythons.section()


def _of_subject(parts: Mapping[str, PartResult], name: str) -> Tally:
    return sum((result.subjects.get(name, Tally()) for result in parts.values()), Tally())


def _of_part(result: PartResult | None) -> str:
    return f"{result.all} ({result.date})" if result else NOT_RUN
