# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Verifies a reported fault tolerance on the cluster: stops that many voters, writes, and restarts them.

Only the write decides. The model selects the voters, and nothing here uses the collection's code.
"""

from __future__ import annotations

from itertools import combinations
from random import Random
from typing import TYPE_CHECKING

from etcd_testbed import waiting
from etcd_testbed.gateway import GatewayError

from .checks import REQUEST_SECONDS
from .model import Model, Node

if TYPE_CHECKING:
    from .run import Run

MOST_TRIALS = 3
WRITE_SECONDS = 30.0
"""The time allowed for a write: at least 15 elections at etcd's default timing. Only a violation takes this long."""
KEY = "tolerance"


def trials(model: Model, tolerance: int, rng: Random) -> list[tuple[Node, ...]]:
    """Returns the sets of voters to stop: those whose loss the model may not survive, or else one random set."""
    running = model.healthy_voters
    sets = list(combinations(running, min(tolerance, len(running))))
    rng.shuffle(sets)
    return [stopped for stopped in sets if not model.survives(stopped)][:MOST_TRIALS] or sets[:1]


def verify(run: Run, tolerance: int, rng: Random) -> None:
    """Checks that a write succeeds with `tolerance` voters stopped. With 0, the cluster must be writable as it is."""
    model = run.model
    if tolerance and run.setting.checks_corruption and model.hanging:
        # A restarted member would wait for the hash of the one that hangs.
        _require_write(run, tolerance, ())
        return
    serving = set(model.serving)
    for stopped in trials(model, tolerance, rng):
        for node in stopped:
            run.kill(node)
        _require_write(run, tolerance, stopped)
        for node in stopped:
            run.start_again(node)
        run.checks.after_a_step()
        if not serving <= set(model.serving):
            # This is no longer the cluster for which the tolerance was reported.
            return


def _require_write(run: Run, tolerance: int, stopped: tuple[Node, ...]) -> None:
    def poll() -> str | None:
        problems = []
        for node in run.model.healthy_voters:
            try:
                if node.member.status()["leader"] == node.member_id:
                    node.member.gateway.put(KEY, "", REQUEST_SECONDS)
                    return None
                problems.append(f"{node.name} does not lead")
            except (OSError, GatewayError) as problem:
                problems.append(f"{node.name}: {problem}")
        return "; ".join(problems) or "no voter runs"

    names = " and ".join(node.name for node in stopped) or "no voter"
    try:
        waiting.until(f"a write with fault_tolerance {tolerance} and {names} stopped", poll, WRITE_SECONDS)
    except waiting.NotInTime as unwritable:
        run.properties.always("P40", False, str(unwritable))
    else:
        run.properties.always("P40", True)
