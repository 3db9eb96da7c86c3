# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Follows every choice in a module's advice, and runs the refused task again, until that succeeds."""

from __future__ import annotations

import typing as t
from collections import Counter

from ansible_collections.quorum.etcd.plugins.module_utils._core.health import advised_tasks
from ansible_collections.quorum.etcd.plugins.module_utils._core.health.concerns import find_concerns
from ansible_collections.quorum.etcd.plugins.module_utils._core.refusals import refusal as codes
from ansible_collections.quorum.etcd.plugins.module_utils._core.refusals import remedy as actions
from ansible_collections.quorum.etcd.plugins.module_utils._core.refusals.advice import (
    MODULE,
    Text,
    commands_of,
    remedies_of,
    wording,
)
from ansible_collections.quorum.etcd.plugins.module_utils._core.refusals.refusal import Refusal
from ansible_collections.quorum.etcd.plugins.module_utils._core.refusals.remedy import Command

from ..etcd import State
from ..situations import ANSWERING
from .states import Site, observed, sites
from .tasks import INFO, Task, run, tasks, verdict_of

REFUSED = "the advised task is refused"
CIRCLE = "the advice leads in a circle"
DEAD_END = "the advice changes nothing"
# An advised task may ask for consent, or name the member whose data differs.
_QUESTIONS = (codes.CORRUPTION_PASSED, codes.MEMBER_CORRUPT, codes.WOULD_STOP_WRITES)
_MOST_SHOWN = 2


class Position(t.NamedTuple):
    """A site, and the task that the user is about to run there."""

    site: Site
    task: Task


class Violation(t.NamedTuple):
    """A broken rule, with the code and the printed next step that break it."""

    rule: str
    code: str
    position: Position
    next_step: str


class Search:
    """A depth-first search through the positions to which the advice leads."""

    def __init__(self) -> None:
        self.violations: list[Violation] = []
        self.followed: Counter[str] = Counter()
        self._visited: set[Position] = set()
        self._path: set[Position] = set()

    def follow(self, position: Position) -> None:
        """Follows each remedy that the task prints, and records the violations."""
        if position in self._visited:
            return
        self._visited.add(position)
        self._path.add(position)
        for code, step in _printed(position):
            for outcome in self._outcomes(position, step):
                if outcome == position and _needs_other_tools(position.site):
                    continue
                if isinstance(outcome, Refusal):
                    rule = f"{REFUSED} ({outcome.code})"
                elif outcome in self._path:
                    rule = DEAD_END if outcome == position else CIRCLE
                else:
                    self.follow(outcome)
                    continue
                self.violations.append(Violation(rule, code, position, wording(step, MODULE)))
        self._path.remove(position)

    def _outcomes(self, position: Position, step: Text) -> t.Iterator[Position | Refusal]:
        """Yields the result of each remedy's first command. Advice without commands is to repair the members."""
        commands = [remedy.commands[0] for remedy in remedies_of(step, MODULE) if remedy.commands]
        if not commands:
            yield position._replace(site=position.site.with_running(*State))
        for command in commands:
            self.followed[command.action] += 1
            yield _after_command(position, command)

    def __str__(self) -> str:
        lines = [f"{len(self._visited):,} tasks, {len(self.violations):,} violations"]
        shown: Counter[tuple[str, ...]] = Counter()
        for rule, code, (site, task), next_step in self.violations:
            shown[rule, code, task.action] += 1
            if shown[rule, code, task.action] <= _MOST_SHOWN:
                lines.append(f"{rule}: {task} in [{site}]\n    {code}: {next_step}")
        return "\n".join(lines)


def _printed(position: Position) -> list[tuple[str, Text]]:
    """Returns the code and the next step of the task's refusal, or of each finding."""
    site, task = position
    cluster = observed(site)
    if task.action == INFO:
        findings = advised_tasks.with_possible_steps(cluster, find_concerns(cluster))
        # A finding without a command may only refer to the others.
        return [(finding.code, finding.next_step) for finding in findings if commands_of(finding.next_step, MODULE)]
    if task.member_id and not cluster.member(task.member_id):
        # The user has chosen to remove the task's own member.
        return []
    verdict = verdict_of(site, task)
    if not isinstance(verdict, Refusal):
        return []
    own_action = actions.DISARM if task.action == actions.DISARM else ""
    return [(verdict.code, advised_tasks.with_possible_advice(cluster, verdict, task.accept, own_action).next_step)]


def _after_command(position: Position, command: Command) -> Position | Refusal:
    """Returns the position after an advised command, or its refusal."""
    site, task = position
    if command.action == actions.RERUN:
        return Position(site, task.with_options(dict(command.variables)))
    if command.action in (actions.START, actions.FIRST_START):
        return Position(site.with_running(State.DOWN, State.UNSTARTED), task)
    member_id = int(command.targets[0], 16) if command.targets else 0
    advised = Task(command.action, member_id, task.accept).with_options(dict(command.variables))
    result = run(site, advised)
    if not isinstance(result, Refusal):
        return Position(result, task)
    all_respond = all(voter.state in ANSWERING for voter in site.cluster.voters)
    has_compared = result.code == codes.CORRUPTION_UNDECIDED and site.wrong_ids and all_respond
    return Position(site, advised) if result.code in _QUESTIONS or has_compared else result


def _needs_other_tools(site: Site) -> bool:
    """Returns whether too few copies exist to decide whose data is right. The advice then is a manual comparison."""
    verdict = verdict_of(site.with_running(*State), Task(actions.DISARM))
    return isinstance(verdict, Refusal) and verdict.code == codes.CORRUPTION_UNDECIDED


def search(size: int) -> Search:
    """Follows the advice of each task in each cluster of so many members."""
    found = Search()
    for site in sites(size):
        for task in tasks(site):
            found.follow(Position(site, task))
    return found
