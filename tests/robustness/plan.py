# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A history as a list of steps in words, such as ``add learner`` or ``remove follower 2``, and on what cluster."""

from __future__ import annotations

import re
from dataclasses import dataclass, replace
from random import Random

from etcd_testbed.state import Timing


@dataclass(frozen=True)
class Setting:
    """What a run is made on. `through` says who carries the changes out: ``collection`` or ``etcd``."""

    release: str
    size: int = 3
    through: str = "collection"
    strict: bool = False
    snapshot_count: int | None = None
    checks_corruption: bool = False
    partitionable: bool = False
    drivers: int = 0
    """So many clients write and read beside the steps."""
    compares_stored: bool = False
    """In the end, the members that each database has have to be those of the list."""
    upgrades_to: tuple[str, ...] = ()
    """The releases that the steps `upgrade` go to, in this order."""
    rules: str = ""
    """The release as whose rules demand changes have to be answered; the one that runs where empty."""
    ignored: tuple[str, ...] = ()
    """The codes of properties whose violations are counted, and do not end the run."""
    timing: Timing = "fast"
    """The members' heartbeat and election time-out: a third of etcd's own, or ``default``."""
    breaks_links: bool = False
    """Whether members get wrong peer URLs and blocked peer ports. Requires `partitionable`."""
    checks_tolerance: bool = False
    """Whether voters are stopped after each accepted change, to verify the reported fault tolerance."""

    @property
    def minor(self) -> tuple[int, ...]:
        return tuple(int(part) for part in self.release.split(".")[:2])

    @property
    def flags(self) -> dict[str, object]:
        """The settings of each member."""
        chosen: dict[str, object] = {}
        if self.snapshot_count is not None:
            chosen["snapshot_count"] = self.snapshot_count
        if self.checks_corruption and self.minor < (3, 6):
            chosen["experimental_initial_corrupt_check"] = True
        elif self.checks_corruption:
            chosen["feature_gates"] = "InitialCorruptCheck=true"
        return chosen


@dataclass(frozen=True)
class Step:
    """An action by its name. `number` counts keys, or says which member of those that it can be about, 1 the newest."""

    action: str
    number: int = 1

    def __str__(self) -> str:
        return self.action if self.number == 1 else f"{self.action} {self.number}"

    @classmethod
    def parse(cls, words: str) -> Step:
        """Raises ValueError where that is no step."""
        found = re.fullmatch(r"([a-z][a-z -]*?)(?: (\d+))?", words)
        if found is None:
            raise ValueError(f"{words!r} is no step; one reads like 'add learner' or 'put 15'")
        return cls(found[1], int(found[2] or 1))


@dataclass(frozen=True)
class Plan:
    """What was, or will be, done to a cluster."""

    setting: Setting
    steps: tuple[Step, ...]

    def on(self, release: str) -> Plan:
        """The same on another release."""
        return replace(self, setting=replace(self.setting, release=release))

    def with_steps(self, steps: tuple[Step, ...]) -> Plan:
        return replace(self, steps=steps)


def random_setting(
    rng: Random,
    release: str,
    through: str,
    strict: bool | None = None,
    upgrades_to: tuple[str, ...] = (),
    breaks_links: bool = False,
) -> Setting:
    """Short logs, so that members catch up by snapshots, are as likely as etcd's own.

    Some histories do not check the fault tolerance, because its restarts would hide faults that need a long uptime.
    """
    setting = Setting(
        release,
        size=rng.choice((1, 2, 3, 3, 3, 4, 5)),
        through=through,
        strict=rng.random() < 0.2 if strict is None else strict,
        snapshot_count=rng.choice((None, 5, 10)),
        checks_corruption=rng.random() < 0.3,
        partitionable=rng.random() < 0.3,
        drivers=rng.choice((0, 0, 1, 3)),
        compares_stored=True,
        upgrades_to=upgrades_to,
        timing=rng.choice(("fast", "fast", "default")),
    )
    if through == "etcd":
        return setting
    if rng.random() < 0.4 or breaks_links:
        # With a short log, a joiner that nobody can connect to never gets its snapshot.
        snapshot_count = rng.choice((None, None, setting.snapshot_count))
        return replace(
            setting, breaks_links=True, partitionable=True, checks_tolerance=True, snapshot_count=snapshot_count
        )
    return replace(setting, checks_tolerance=rng.random() < 0.5)
