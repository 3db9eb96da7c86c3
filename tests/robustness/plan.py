# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A test plan: a cluster configuration and a list of steps such as ``add learner`` or ``remove follower 2``."""

from __future__ import annotations

import re
from dataclasses import dataclass, replace
from random import Random

from etcd_testbed.state import Timing


@dataclass(frozen=True)
class Setting:
    """The configuration of a run. `through` selects what makes the changes: ``collection`` or ``etcd``."""

    release: str
    size: int = 3
    through: str = "collection"
    strict: bool = False
    snapshot_count: int | None = None
    checks_corruption: bool = False
    partitionable: bool = False
    drivers: int = 0
    """The number of background clients that write and read during the steps."""
    compares_stored: bool = False
    """Whether the final check compares the members in each database with the member list."""
    upgrades_to: tuple[str, ...] = ()
    """The target versions of successive `upgrade` steps."""
    rules: str = ""
    """The etcd version whose behavior is expected. Defaults to the running version if empty."""
    ignored: tuple[str, ...] = ()
    """The codes of properties whose violations are counted, and do not end the run."""
    timing: Timing = "fast"
    """The heartbeat interval and election timeout. ``fast`` is a third of etcd's ``default``."""
    breaks_links: bool = False
    """Whether members get wrong peer URLs and blocked peer ports. Requires `partitionable`."""
    checks_tolerance: bool = False
    """Whether voters are stopped after each accepted change, to verify the reported fault tolerance."""

    @property
    def minor(self) -> tuple[int, ...]:
        return tuple(int(part) for part in self.release.split(".")[:2])

    @property
    def flags(self) -> dict[str, object]:
        """The etcd flags for every member."""
        member_flags: dict[str, object] = {}
        if self.snapshot_count is not None:
            member_flags["snapshot_count"] = self.snapshot_count
        if self.checks_corruption and self.minor < (3, 6):
            member_flags["experimental_initial_corrupt_check"] = True
        elif self.checks_corruption:
            member_flags["feature_gates"] = "InitialCorruptCheck=true"
        return member_flags


@dataclass(frozen=True)
class Step:
    """An action and its argument. `number` is a count, or selects among the candidate members (1 is the newest)."""

    action: str
    number: int = 1

    def __str__(self) -> str:
        return self.action if self.number == 1 else f"{self.action} {self.number}"

    @classmethod
    def parse(cls, words: str) -> Step:
        """Parses text such as ``put 15``. Raises ValueError if it is malformed."""
        match = re.fullmatch(r"([a-z][a-z -]*?)(?: (\d+))?", words)
        if match is None:
            raise ValueError(f"{words!r} is no step; one reads like 'add learner' or 'put 15'")
        return cls(match[1], int(match[2] or 1))


@dataclass(frozen=True)
class Plan:
    """A cluster configuration and the steps to execute on it."""

    setting: Setting
    steps: tuple[Step, ...]

    def on(self, release: str) -> Plan:
        """Returns a copy of the plan for another etcd version."""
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
    """Returns a random configuration, often with a short log so that members catch up from snapshots.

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
