# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Parses a record written by tests.robustness.record into steps and the member states after each."""

from __future__ import annotations

import json
from collections.abc import Iterator, Mapping
from dataclasses import dataclass, field
from enum import Enum
from pathlib import Path
from typing import Any

from ..plan import Setting, Step
from ..properties import Count

LAST_CHECK = "last check"
"""The name of the final step, which ends all faults and checks that the cluster is intact."""


STEADY = "steady"


class RecordUnreadable(Exception):
    """A file is not a readable record. The message names the file and the reason."""


class Verdict(Enum):
    """The result of a step. REFUSED includes requests that got no response."""

    DONE = "done"
    REFUSED = "refused"
    PASSED_OVER = "passed over"
    VIOLATED = "violated"
    BROKEN_OFF = "broken off"


@dataclass(frozen=True)
class Host:
    """The recorded state of a host. `role` is empty if the host is not a member."""

    role: str = ""
    state: str = "unstarted"
    leads: bool = False
    is_clock_ahead: bool = False
    peer_fault: str = ""

    @property
    def label(self) -> str:
        """The role of a running member, the state of any other member, or an empty string for a non-member."""
        if not self.role or self.state == "up":
            return "leader" if self.leads else self.role
        return "not started" if self.state == "unstarted" else self.state

    def __str__(self) -> str:
        words = self.label if self.label in ("", "leader", self.role) else f"{self.role} {self.label}"
        return f"{words}, {self.peer_fault}" if self.peer_fault else words


@dataclass(frozen=True, order=True)
class ClusterState:
    """The member counts of a cluster. `up` counts only voters."""

    voters: int
    up: int
    learners: int = 0

    @classmethod
    def of(cls, hosts: Mapping[str, Host]) -> ClusterState:
        voters = [host for host in hosts.values() if host.role == "voter"]
        learners = [host for host in hosts.values() if host.role == "learner"]
        return cls(len(voters), sum(voter.state == "up" for voter in voters), len(learners))

    @property
    def has_quorum(self) -> bool:
        return 2 * self.up > self.voters

    def __str__(self) -> str:
        learners = {0: "", 1: ", 1 learner"}.get(self.learners, f", {self.learners} learners")
        return f"{self.up} of {self.voters} up{learners}"


@dataclass(frozen=True)
class ExecutedStep:
    """An executed step. Times are in seconds since the start of the run."""

    words: str
    began: float
    ended: float
    verdict: Verdict
    outcome: str
    before: Mapping[str, Host]
    after: Mapping[str, Host]
    links: str = STEADY
    """The condition of the peer links after the step, as a key of `model.LINKS`."""

    @property
    def action(self) -> str:
        return Step.parse(self.words).action


@dataclass(frozen=True)
class Write:
    """A client write. `at` is its recorded time, in seconds since the start of the run."""

    at: float
    latency_ms: float
    is_acknowledged: bool


@dataclass(frozen=True)
class History:
    """A parsed record. `violation` is None if every property held or the run was interrupted."""

    record: Path
    setting: Setting
    seed: str
    steps: tuple[ExecutedStep, ...]
    writes: tuple[Write, ...] = ()
    violation: str | None = None
    counts: Mapping[str, Count] = field(default_factory=dict)
    is_finished: bool = True

    @property
    def plan(self) -> tuple[ExecutedStep, ...]:
        """The steps without the last check."""
        return tuple(step for step in self.steps if step.words != LAST_CHECK)

    @property
    def violated(self) -> str:
        """The code of the violated property, or an empty string."""
        return (self.violation or "").partition(",")[0]

    @property
    def is_finding(self) -> bool:
        return self.violation is not None or not self.is_finished

    @property
    def found(self) -> str:
        """The violated property, `broken off` for an interrupted run, or an empty string for a run that passed."""
        return "broken off" if not self.is_finished else (self.violation or "").partition(": ")[0]

    @property
    def seconds(self) -> float:
        return self.steps[-1].ended if self.steps else 0.0


def read(record: Path) -> History:
    """Parses a record file. Raises RecordUnreadable if it is missing or malformed."""
    first, *rest = entries_of(record)
    try:
        setting, seed = Setting(**first["setting"]), str(first["seed"])
        last = next((entry for entry in rest if "violation" in entry), None)
        return History(
            record,
            setting,
            seed,
            tuple(_steps(rest, setting.size, last)),
            tuple(sorted(_writes(rest), key=lambda write: write.at)),
            last["violation"] if last else None,
            {code: Count(**count) for code, count in last["counts"].items()} if last else {},
            last is not None,
        )
    except (KeyError, TypeError, ValueError, AttributeError) as problem:
        raise RecordUnreadable(
            f"{record} is no record of this version ({type(problem).__name__}: {problem}); make it again by its seed"
        ) from problem


def entries_of(record: Path) -> list[dict[str, Any]]:
    """Returns the parsed lines of a record, ignoring a partial last line from an interrupted run.

    Raises RecordUnreadable.
    """
    try:
        lines = record.read_text(encoding="utf-8", errors="replace").splitlines()
    except OSError as problem:
        raise RecordUnreadable(f"{record} cannot be read: {problem.strerror}") from problem
    entries = []
    for number, line in enumerate(lines, 1):
        try:
            entries.append(json.loads(line))
        except ValueError as problem:
            if number < len(lines) or number == 1:
                raise RecordUnreadable(f"{record} is no record: line {number} is no JSON: {line[:60]!r}") from problem
    if not entries or not isinstance(entries[0], dict) or "setting" not in entries[0]:
        raise RecordUnreadable(f"{record} is no record: its first line names no setting; `run` writes records")
    return entries


def _steps(entries: list[dict[str, Any]], size: int, last: dict[str, Any] | None) -> Iterator[ExecutedStep]:
    """Yields each step with its outcome. A step without a recorded outcome is the one at which the run ended."""
    hosts = _first_hosts(entries, size)
    begun: dict[str, Any] | None = None
    ended = 0.0
    for entry in entries:
        if "step" in entry:
            begun = entry
        elif "outcome" in entry and begun:
            after = _hosts(entry)
            outcome = entry["outcome"]
            links = entry.get("links", STEADY)
            yield ExecutedStep(begun["step"], begun["at"], entry["at"], _verdict(outcome), outcome, hosts, after, links)
            hosts, begun, ended = after, None, entry["at"]
    if last is None and begun:
        yield ExecutedStep(
            begun["step"], begun["at"], entries[-1]["at"], Verdict.BROKEN_OFF, "no outcome", hosts, hosts
        )
    if last is not None:
        verdict = Verdict.VIOLATED if last["violation"] else Verdict.DONE
        words, began, after = (begun["step"], begun["at"], hosts) if begun else (LAST_CHECK, ended, _all_up(hosts))
        yield ExecutedStep(words, began, last["at"], verdict, last["violation"] or "done", hosts, after)


def _first_hosts(entries: list[dict[str, Any]], size: int) -> dict[str, Host]:
    """Returns the initial members, which are the first `size` hosts in the outcome of the first step."""
    names = next((list(entry["members"]) for entry in entries if "members" in entry), [])
    names = names[:size] or [f"member {number + 1}" for number in range(size)]
    return {name: Host("voter", "up") for name in names}


def _all_up(hosts: Mapping[str, Host]) -> dict[str, Host]:
    """Returns the hosts with every started member up, as they are for the final check."""
    return {
        name: Host(host.role, "up", host.leads) if host.role and host.state != "unstarted" else host
        for name, host in hosts.items()
    }


def _hosts(entry: dict[str, Any]) -> dict[str, Host]:
    leader = entry.get("leader")
    return {
        name: Host(
            host["role"], host["state"], name == leader and host["state"] == "up", "clock" in host, host.get("peer", "")
        )
        for name, host in entry["members"].items()
    }


def _verdict(outcome: str) -> Verdict:
    if outcome == "done":
        return Verdict.DONE
    return Verdict.PASSED_OVER if outcome.startswith("passed over") else Verdict.REFUSED


def _writes(entries: list[dict[str, Any]]) -> Iterator[Write]:
    for entry in entries:
        if "write" in entry:
            yield Write(entry["at"], entry["write"]["latency_ms"], entry["write"]["ok"])
