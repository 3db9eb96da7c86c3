# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Draws the next step. Pairs of steps that have not been tried are preferred."""

from __future__ import annotations

import itertools
from collections.abc import Collection
from random import Random

from .kinds import KINDS, Kind
from .life import Life
from .steps import Step

UNTRIED_WEIGHT = 4
MODE_WEIGHTS = {"": 8, "kill": 4, "copy": 3, "check": 2, "limit": 2}
NAMES = [name for name, kind in KINDS.items() if kind.weight]


class Coverage:
    """The kinds of steps that were tried, and their pairs: `adjacent`, or `ordered` at any distance in a life cycle."""

    def __init__(self) -> None:
        self.adjacent: set[tuple[str, str]] = set()
        self.ordered: set[tuple[str, str]] = set()
        self.names: set[str] = set()

    def add(self, steps: Collection[Step]) -> None:
        names = [step.name for step in steps if step.name in NAMES]
        self.adjacent.update(itertools.pairwise(names))
        self.ordered.update(itertools.combinations(names, 2))
        self.names.update(names)

    def __str__(self) -> str:
        pairs = len(NAMES) ** 2
        return (
            f"{len(self.names)} of {len(NAMES)} kinds of steps; of {pairs} pairs, {len(self.adjacent)} adjacent and "
            f"{len(self.ordered)} in one life cycle\nNot tried: {', '.join(sorted({*NAMES} - self.names)) or 'no kind'}"
        )


def _draw_mode(life: Life, kind: Kind, random: Random) -> dict[str, object]:
    """Returns a random option for how to run a playbook (check, limit, copy or kill), or {} for a normal run."""
    values = {
        "check": ["true"],
        "limit": life.site.group,
        # Without data on the hosts, an old copy rightly creates a cluster with its own credentials.
        "copy": range(life.site.copies - 1 if life.is_installed else 0),
        "kill": range(1, kind.changes + 1),
    }
    modes = ["", *(mode for mode in (*kind.modes, "kill") if values[mode])]
    (mode,) = random.choices(modes, [MODE_WEIGHTS[candidate] for candidate in modes])
    return {mode: random.choice(values[mode])} if mode else {}


def draw_step(life: Life, previous: Step, coverage: Coverage, names: Collection[str], random: Random) -> Step:
    """Returns a random step, with its options, from the kinds in `names` that are possible now."""
    choices = {name: {key: list(values) for key, values in KINDS[name].choices(life).items()} for name in names}
    possible = [name for name, options in choices.items() if all(options.values())]
    weights = [
        KINDS[name].weight * (1 if (previous.name, name) in coverage.adjacent else UNTRIED_WEIGHT) for name in possible
    ]
    (name,) = random.choices(possible, weights)
    options = {
        **{key: random.choice(values) for key, values in choices[name].items()},
        **_draw_mode(life, KINDS[name], random),
    }
    return Step(name, {key: str(value) for key, value in options.items()})
