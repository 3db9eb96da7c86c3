# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Stores the latest results per etcd version, and renders the compatibility page."""

from __future__ import annotations

import json
from pathlib import Path
from typing import TypedDict

from etcd_testbed.catalogue import minor, numbers
from tools.docs.sections import DOCS, table

from . import pythons

RECORD = Path(__file__).with_name("results.json")
PAGE = DOCS / "reference/compatibility.md"
PARTS = {"integration": "Integration tests", "molecule": "Molecule scenarios"}
ORIGINS = """
## Distributions and other tools

The guides list the tested [distributions](../guides/deploy.md#distributions), all on amd64, and the playbooks that
are tested on [other tools' clusters](../guides/adopt.md#supported-playbooks).
"""
HEAD = """# Compatibility

This page is generated from the latest test results.

## etcd

`make compatibility RELEASE=3.6` runs the integration tests of the modules and the inventory plugin, and the scenarios
of the modules and the role. It omits tests that need other versions, such as an upgrade from 3.4.

A result covers only that patch release of etcd, and the collection's code of that day.
"""


class Result(TypedDict):
    collection: str
    date: str
    passed: bool


Results = dict[str, dict[str, Result]]
"""By etcd version and part."""


def read() -> Results:
    results: Results = json.loads(RECORD.read_text())
    return results


def write(results: Results) -> None:
    RECORD.write_text(json.dumps(results, indent=1, sort_keys=True) + "\n")
    PAGE.write_text(render_page(results))


def render_page(results: Results) -> str:
    header = ("etcd", *(f"{title}, last run" for title in PARTS.values()))
    return f"{HEAD}\n{table(header, rows(results))}\n{ORIGINS}{pythons.section()}"


def rows(results: Results) -> list[tuple[str, ...]]:
    """One row for each minor version, with the latest run of each part."""
    series = sorted({minor(release) for release in results}, key=numbers)
    return [(one, *(_last_run(results, one, part) for part in PARTS)) for one in series]


def _last_run(results: Results, series: str, part: str) -> str:
    tested = [release for release in results if minor(release) == series and part in results[release]]
    if not tested:
        return "never"
    release = max(tested, key=lambda one: (results[one][part]["date"], numbers(one)))
    result = results[release][part]
    outcome = "passed" if result["passed"] else "**failed**"
    return f"{release} {outcome} on {result['date']} (collection {result['collection']})"
