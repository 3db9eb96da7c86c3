# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Why a member's configuration would make its next start fail or do harm.

The playbooks refuse to restart such a member, and `status` and `check` report it, by these same rules.
"""

from __future__ import annotations

import typing as t

from ...config.environment import is_on
from ...records.discovery import InstanceData
from ...refusals import refusal as codes
from ...refusals.refusal import Refusal
from ..run.pending import changed_parts
from ..run.state import Run

_RELOAD = "After a change to a unit, run systemctl daemon-reload."


class StartProblem(t.NamedTuple):
    """A reason not to start a member again. `files` are those to correct; empty if they are unknown."""

    cause: str
    next_step: str
    files: tuple[str, ...] = ()


def start_problems(instance: InstanceData) -> t.Iterator[StartProblem]:
    """Yields each reason why the next start of an etcd would fail, or would harm its cluster."""
    current = instance.get("settings", {})
    at_next_start = instance.get("next_settings") or current
    if is_on(at_next_start.get("force-new-cluster", "")):
        files = tuple(instance.get("forcing_files", ()))
        place = " and ".join(files) or "its configuration"
        cause = f"with force-new-cluster in {place}, it would drop the other members"
        yield StartProblem(cause, f"Remove that flag from {place}. {_RELOAD}", files)
    if instance.get("start_problem"):
        step = f"Correct that in its configuration, and keep only one manifest of a static pod. {_RELOAD}"
        yield StartProblem(instance["start_problem"], step)
    if instance.get("lacks_kubelet"):
        yield StartProblem("no kubelet is running", "Start the kubelet first.")
    for name in ("data-dir", "wal-dir"):
        if current and current.get(name) != at_next_start.get(name):
            step = f"Restore the previous {name}, or move the data first."
            yield StartProblem(f"its configuration now has another {name}", step)


def own_start_refusals(run: Run, rewritten: t.Collection[str] = ()) -> t.Iterator[Refusal]:
    """Yields the refusals to start the role's own member, unless the run repairs the cause in the `rewritten` files."""
    for problem in start_problems(run.options["own"]):
        if rewritten and set(problem.files) <= set(rewritten):
            continue
        # The diagnosis of a stopped member has the cause of a failed start, and the attempt does no harm.
        if problem.files or run.observed["host"]["running"]:
            message = f"cannot safely start {run.member_name} on {run.host} again: {problem.cause}"
            step = f"{problem.next_step} quorum.etcd.deploy undoes any change to the files that the role writes."
            yield Refusal(codes.WOULD_NOT_START, message, step)


def check_own_starts(run: Run) -> t.Iterator[Refusal]:
    """Refuses a plan that starts a member of the role with a configuration that would fail or do harm."""
    plan = run.plan
    started = {*plan["start"], *plan["restart"], *plan.get("upgrade", ()), *plan.get("downgrade", ())}
    started.update(move["member"]["name"] for move in plan["plan"] if move["action"] not in ("remove", "move_leader"))
    for host in run.everywhere:
        if host.member_name in started:
            paths = {"settings": host.desired["settings_file"], "unit": host.desired["unit_file"]}
            yield from own_start_refusals(host, [path for part, path in paths.items() if part in changed_parts(host)])


def check_unit_file(run: Run) -> t.Iterator[Refusal]:
    """Refuses a running member whose unit has no file.

    systemd keeps the process of a unit whose file is gone, for example because a mask has replaced it.
    """
    service = run.observed["service"]
    if run.desired["unit"] and run.observed["host"]["running"] and not (service["known"] or service["masked"]):
        message = f"the unit {run.desired['unit']} on {run.host} has no file, so etcd could not start again"
        if run.desired["is_foreign"]:
            yield Refusal(codes.MANAGED_ELSEWHERE, message, "Restore the file, and run systemctl daemon-reload.")
        else:
            yield Refusal(codes.INVENTORY_DIFFERS, message, "Run quorum.etcd.deploy first.")
