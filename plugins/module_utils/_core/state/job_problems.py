# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The problems of the hosts' scheduled jobs. Hosts run the same jobs, so one cause shows on several of them."""

from __future__ import annotations

import re
import typing as t

from ..refusals.advice import Text
from .finding import Finding

# The same for a backup and an increment, which one command copies.
OFFSITE_FAILED = ("offsite_failed", "The last off-site copy failed")
# Times, file names and IDs, which differ between the errors of one cause. Exit and status codes are shorter.
_VARYING_WORD = re.compile(r"(?<!\S)(?=\S*\d)\S{5,}")


class JobProblem(t.NamedTuple):
    """A problem of one job on one host.

    summary: the start of a sentence, which the hosts complete.
    unit: the service that repeats the job. Starting it is the next step, unless there is a `next_step`.
    """

    code: str
    summary: str
    host: str
    member: str
    unit: str
    evidence: str = ""
    next_step: Text = ""


def merged_findings(problems: t.Iterable[JobProblem]) -> t.Iterator[Finding]:
    """Yields one finding for each kind of problem, with all its hosts, and with each error once."""
    kinds: dict[tuple[str, str, Text], list[JobProblem]] = {}
    for problem in problems:
        kinds.setdefault((problem.code, problem.summary, problem.next_step), []).append(problem)
    for (code, summary, next_step), alike in kinds.items():
        members = {problem.member for problem in alike}
        member = members.pop() if len(members) == 1 else ""
        message = f"{summary} on {_hosts(alike)}."
        yield Finding(code, message, next_step or _repeat_step(alike), member, tuple(_evidence(alike)))


def _evidence(problems: t.Iterable[JobProblem]) -> t.Iterator[str]:
    """Yields the first of each set of similar errors, after the hosts that have one of them."""
    errors: dict[str, list[JobProblem]] = {}
    for problem in problems:
        if problem.evidence:
            errors.setdefault(_VARYING_WORD.sub("", problem.evidence), []).append(problem)
    for first, *similar in errors.values():
        others = _hosts(problem for problem in similar if problem.host != first.host)
        label = f"{first.host} (similar on {others})" if others else first.host
        yield f"{label}: {first.evidence}"


def _repeat_step(problems: t.Sequence[JobProblem]) -> str:
    commands = []
    for unit in dict.fromkeys(problem.unit for problem in problems):
        hosts = _hosts(problem for problem in problems if problem.unit == unit)
        commands.append(f"systemctl start {unit} on {hosts}")
    return f"Read the job's log with journalctl --unit, and repair what it names. Then run {', and '.join(commands)}."


def _hosts(problems: t.Iterable[JobProblem]) -> str:
    return ", ".join(dict.fromkeys(problem.host for problem in problems))
