# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Generates timelines of commands and faults from a seed. Antithesis explores many; here, each runs once."""

from __future__ import annotations

import itertools
from collections import Counter
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path
from random import Random
from typing import Literal

from .template import Kind, Template

MOST_PARALLEL = 4
Action = Literal["kill", "pause", "cut off"]
Role = Literal["leader", "follower"]


@dataclass(frozen=True)
class Fault:
    """A failure of one member that starts `after` seconds after the previous one has ended, and lasts `seconds`."""

    after: float
    action: Action
    role: Role
    seconds: float

    def __str__(self) -> str:
        return f"{self.action} {self.role}"


@dataclass(frozen=True)
class Timeline:
    """The commands and faults to run against one cluster."""

    name: str
    """The seed and a sequence number. The name also seeds the random choices of the commands."""
    first: Path | None
    rounds: tuple[tuple[Path, ...], ...]
    """One or more groups of drivers. The groups run in sequence, and the drivers of a group in parallel."""
    anytime: tuple[Path, ...]
    """Commands that run in sequence, concurrently with the drivers and faults."""
    faults: tuple[Fault, ...]
    ending: Path | None
    killed_after: float | None
    """The number of seconds after which the last round is killed, or None to let it finish."""

    def __str__(self) -> str:
        drivers = Counter(driver.stem for drivers in self.rounds for driver in drivers)
        named = ", ".join(f"{count} {name}" for name, count in drivers.items())
        return f"{self.name} {named}"


def batches(template: Template, seed: int) -> Iterator[tuple[Timeline, ...]]:
    """Yields batches of timelines endlessly.

    Each batch combines every kind of driver with every kind of ending, in random order. An event that never occurs in a
    whole batch is therefore worth investigating.
    """
    singletons = template.of(Kind.SINGLETON)
    others = template.of(Kind.PARALLEL) + template.of(Kind.SERIAL)
    singleton_choices = [
        is_singleton for is_singleton, commands in ((True, singletons), (False, others)) if commands
    ] or [False]
    endings: list[Kind | None] = [kind for kind in (Kind.FINALLY, Kind.EVENTUALLY) if template.of(kind)]
    rng = Random(seed)
    names = (f"{seed}/{number}" for number in itertools.count(1))
    while True:
        kinds = list(itertools.product(singleton_choices, endings or [None]))
        rng.shuffle(kinds)
        yield tuple(_random_timeline(template, next(names), *kind) for kind in kinds)


def _random_timeline(template: Template, name: str, is_singleton: bool, ending: Kind | None) -> Timeline:
    rng = Random(name)
    firsts = template.of(Kind.FIRST)
    return Timeline(
        name,
        first=rng.choice(firsts) if firsts else None,
        rounds=((rng.choice(template.of(Kind.SINGLETON)),),) if is_singleton else _rounds(template, rng),
        anytime=tuple(rng.sample(template.of(Kind.ANYTIME), len(template.of(Kind.ANYTIME)))),
        faults=tuple(_faults(rng)),
        ending=rng.choice(template.of(ending)) if ending else None,
        killed_after=rng.uniform(0.3, 2.0) if ending is Kind.EVENTUALLY else None,
    )


def _rounds(template: Template, rng: Random) -> tuple[tuple[Path, ...], ...]:
    """Returns a round for each serial driver and one round of parallel drivers, in random order."""
    rounds: list[tuple[Path, ...]] = [(command,) for command in template.of(Kind.SERIAL)]
    if parallel := template.of(Kind.PARALLEL):
        rounds.append(tuple(rng.choices(parallel, k=rng.randint(1, MOST_PARALLEL))))
    rng.shuffle(rounds)
    return tuple(rounds)


def _faults(rng: Random) -> Iterator[Fault]:
    """Yields more faults than any timeline has time for. They never overlap, so three members keep their quorum."""
    for _ in range(50):
        action: Action = rng.choice(("kill", "pause", "cut off"))
        role: Role = rng.choice(("leader", "follower"))
        yield Fault(rng.uniform(0.5, 2.0), action, role, rng.uniform(0.1, 0.8))
