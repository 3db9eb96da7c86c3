# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A pytest plugin that runs a seeded sample of the tests with the mark `sampled`.

Such tests cross cases with variants, such as playbooks with layouts. In the sample, every case and every variant
appears at least once.
"""

from __future__ import annotations

import itertools
import os
from collections import defaultdict
from collections.abc import Collection
from random import Random

import pytest

SEED = "QUORUM_ETCD_SEED"
FULL = "QUORUM_ETCD_FULL"
Cell = tuple[str, str]


def covering_sample(cells: Collection[Cell], random: Random) -> set[Cell]:
    """Returns a random subset of the (case, variant) pairs that has every case and every variant."""
    shuffled = random.sample(sorted(cells), len(cells))
    cases, variants, sample = set(), set(), set()
    # First take the pairs that add both a case and a variant, then those that add either.
    for adds_enough, (case, variant) in itertools.product((all, any), shuffled):
        if adds_enough((case not in cases, variant not in variants)):
            cases.add(case)
            variants.add(variant)
            sample.add((case, variant))
    return sample


def _case_and_variant(item: pytest.Function, parameter: str) -> Cell:
    """Returns a test's case and its variant, which is the value of `parameter`.

    Without that parameter, the file is the variant, and tests of one name in several files are one case.
    """
    callspec = getattr(item, "callspec", None)
    if callspec is None or parameter not in callspec.params:
        return item.name, item.path.name
    variant = str(callspec.params[parameter])
    return item.originalname + callspec.id.replace(variant, ""), variant


def pytest_terminal_summary(terminalreporter: pytest.TerminalReporter) -> None:
    if not os.environ.get(FULL):
        terminalreporter.write_line(
            f"Sampled with {SEED}={os.environ.get(SEED, '0')}. {FULL}=1 runs every combination."
        )


@pytest.hookimpl(trylast=True)
def pytest_collection_modifyitems(config: pytest.Config, items: list[pytest.Item]) -> None:
    groups: dict[str, dict[pytest.Item, Cell]] = defaultdict(dict)
    for item in () if os.environ.get(FULL) else items:
        if mark := item.get_closest_marker("sampled"):
            groups[mark.args[0]][item] = _case_and_variant(item, mark.args[0])
    omitted = set()
    for parameter, cells in groups.items():
        sample = covering_sample(set(cells.values()), Random(f"{os.environ.get(SEED, '0')} {parameter}"))
        omitted.update(item for item, cell in cells.items() if cell not in sample)
    config.hook.pytest_deselected(items=[item for item in items if item in omitted])
    items[:] = [item for item in items if item not in omitted]
