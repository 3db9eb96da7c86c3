# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Executes a plan on a real cluster until the steps run out or a property is violated."""

from __future__ import annotations

import time
from collections.abc import Callable
from dataclasses import asdict, dataclass, field
from pathlib import Path
from random import Random
from typing import Any

from etcd_testbed import Cluster, waiting
from etcd_testbed.gateway import GatewayError
from etcd_testbed.member import MemberExited

from . import (  # noqa: F401  they register steps
    broken_links,
    careless,
    disturbances,
    hanging,
    inspections,
    lagging,
    races,
    recovery,
)
from .actions import ACTIONS, StepSkipped
from .model import Model
from .plan import Plan, Setting, Step
from .properties import STEP_ENDS, Properties, Violated, Violation
from .record import Record
from .run import Run

PASSED_OVER = "passed over"
"""The prefix of a skipped step's outcome."""
Source = Callable[[Model], Step | None]
"""A function that returns the next step for the current model, or None to end the plan."""


@dataclass
class Report:
    """The result of executing a plan."""

    plan: Plan
    violation: Violation | None
    properties: Properties
    seconds: float
    outcomes: list[str] = field(default_factory=list)
    members: list[dict[str, dict[str, Any]]] = field(default_factory=list)
    """The role and state of each host after each step, in the format of the record."""


def carry_out(setting: Setting, source: Source, seed: str, record_at: Path | None = None) -> Report:
    """Creates a cluster and executes steps from `source` until they run out or a property is violated."""
    record = Record(record_at, setting, seed)
    began = time.monotonic()
    taken: list[Step] = []
    outcomes: list[str] = []
    members: list[dict[str, dict[str, Any]]] = []
    cluster = Cluster(
        setting.size,
        version=setting.release,
        strict=setting.strict,
        flags=setting.flags,
        partitionable=setting.partitionable,
        timing=setting.timing,
    )
    violation = None
    with cluster:
        run = Run(cluster, setting, Random(seed))
        try:
            run.clients.begin()
            while (step := source(run.model)) is not None:
                taken.append(step)
                record.write(step=str(step))
                run.outcome, run.fault_tolerance = "done", None
                _execute_step(run, step)
                outcomes.append(run.outcome)
                members.append(dict(run.members()))
                record.write(
                    outcome=run.outcome,
                    members=members[-1],
                    leader=run.leader_name,
                    links=run.model.links,
                    fault_tolerance=run.fault_tolerance,
                )
                run.properties.always(STEP_ENDS, True)
            run.finish()
        except Violated as error:
            violation = error.violation
        except MemberExited as error:
            violation = Violation("P25", str(error))
        except (waiting.NotInTime, OSError, GatewayError) as error:
            violation = Violation(STEP_ENDS, f"{type(error).__name__}: {error}")
        finally:
            record.write_traffic(run.clients.end())
    record.write(
        violation=violation and str(violation),
        counts={code: asdict(count) for code, count in run.properties.counts.items()},
    )
    record.close()
    return Report(Plan(setting, tuple(taken)), violation, run.properties, time.monotonic() - began, outcomes, members)


def _execute_step(run: Run, step: Step) -> None:
    """Executes a step and its checks. Skips a step that does not apply, so that shrunk plans remain valid."""
    action = ACTIONS[step.action]
    if not action.is_possible(run.model):
        run.outcome = PASSED_OVER
        return
    began, had_quorum = time.monotonic(), run.model.has_quorum
    try:
        if action.candidates is None:
            action.act(run, step.number)
        else:
            candidates = action.candidates(run.model)
            action.act(run, candidates[min(step.number, len(candidates)) - 1])
    except StepSkipped as reason:
        run.outcome = f"{PASSED_OVER}: {reason}"
    run.checks.after_a_step()
    if had_quorum and run.model.has_quorum:
        run.clients.count_seconds(time.monotonic() - began)
    run.verify_tolerance()


def steps_of(plan: Plan) -> Source:
    """Returns a source that replays the plan's steps."""
    steps = iter(plan.steps)
    return lambda _model: next(steps, None)


def random_steps(rng: Random, most: int) -> Source:
    """Returns a source of up to `most` random applicable steps. The weights vary between runs (swarm testing)."""
    weights = {name: action.weight * rng.choice((0.25, 1, 4)) for name, action in ACTIONS.items() if action.weight}
    remaining = iter(range(most))

    def draw(model: Model) -> Step | None:
        if next(remaining, None) is None:
            return None
        possible = [name for name in weights if ACTIONS[name].is_possible(model)]
        if not possible:
            return None
        name = rng.choices(possible, [weights[name] for name in possible])[0]
        return Step(name, rng.randint(1, ACTIONS[name].most))

    return draw
