# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The demo's steps, and the expected cluster state after each."""

from __future__ import annotations

import time
from collections.abc import Callable, Mapping
from pathlib import Path
from typing import Any

from etcd_testbed import Cluster, Member
from etcd_testbed.gateway import GatewayError
from etcd_testbed.writer import Report, Writer
from tests.support.ansible_playbook import ROOT, PlaybookRun, TaskEnded, TaskStarted

from .picture import LEADER, LEARNER, ClusterState, MemberState, arithmetic, read_state
from .screen import BOLD, CYAN, DIM, GREEN, RED, WIDTH, YELLOW, Screen

FOLDER = Path(__file__).resolve().parents[2] / "examples"
JOIN = "join.yml"
REMOVE = "remove.yml"
DONE = {
    "add_learner": "added {} as a learner (non-voting)",
    "promote": "promoted {} to a voting member",
    "move_leader": "moved leadership to {}",
    "remove": "removed {}",
}
OUTCOMES = {"failed": RED, "unreachable": RED, "skipped": DIM}
STATE_TIMEOUT = 10.0
POLL_INTERVAL = 0.1


class Unexpected(Exception):
    """A demo step had an unexpected result."""


class Script:
    """Runs the demo steps on a cluster and prints their progress."""

    def __init__(self, cluster: Cluster, hosts: list[Member], inventory: Path, writer: Writer, screen: Screen) -> None:
        self._cluster = cluster
        self._hosts = {host.name: host for host in hosts}
        self._inventory = inventory
        self._writer = writer
        self._screen = screen
        self._began = time.monotonic()
        self._steps: list[tuple[float, str]] = []

    def play(self) -> None:
        """Runs all steps. Raises :class:`Unexpected`."""
        first, second, third, fourth = self._hosts
        self._begin(first)
        self._grow(
            second,
            "A second voting member would block all writes from when it is added until it starts. "
            "So it joins as a learner (non-voting), and is promoted once it has caught up.",
        )
        self._grow(
            third,
            "etcd rejects a new member until the others have been connected for five seconds. The module waits.",
        )
        dead = self._kill_follower()
        self._attempt_unsafe_join(fourth)
        self._remove_failed_member(dead)
        self._grow(fourth, f"The playbook that was refused earlier now adds the replacement for {dead}.")
        leadership_moved = self._remove_the_leader()
        self._remove_one_more(a_follower=leadership_moved)

    def step_at(self, seconds: float) -> str:
        """The heading of the step that was running `seconds` after the start."""
        return next((heading for began, heading in reversed(self._steps) if began <= seconds), "the start")

    # -- the steps -----------------------------------------------------------------------------------------------------

    def _begin(self, name: str) -> None:
        self._step("One member")
        self._screen.paragraph(
            f"A new etcd {self._cluster.version} cluster with default timeouts. Throughout the demo, a client writes "
            "100 keys per second."
        )
        self._expect_voters({name})

    def _grow(self, name: str, why: str) -> None:
        before = self._read_state().names
        self._step(f"{name} joins")
        self._screen.paragraph(why)
        self._play(JOIN, "--limit", name)
        self._expect_voters(before | {name})

    def _kill_follower(self) -> str:
        leader = self._read_state().leader
        dead = next(name for name in sorted(self._read_state().names, reverse=True) if name != leader)
        self._step(f"{dead} fails")
        self._screen.paragraph(
            f"Its process is killed. {leader} is still the leader and writes continue, but one more failure would "
            "lose quorum."
        )
        self._hosts[dead].kill()
        current = self._show(lambda current: current.healthy == 2)
        self._expect(
            (current.voters, current.healthy, current.tolerance) == (3, 2, 0),
            "three voters, two of them healthy",
            current.arithmetic,
        )
        return dead

    def _attempt_unsafe_join(self, name: str) -> None:
        before = self._read_state().names
        self._step(f"Adding {name} is refused")
        self._screen.paragraph(
            "A common mistake is to add the replacement before removing the failed member. With four voting "
            "members the quorum is three, and only two are running."
        )
        failed = self._play(JOIN, "--limit", name, refused=True)
        refusal = failed.result.get("refusal") or {}
        self._expect(
            refusal.get("code") == "would_lose_quorum",
            "the refusal would_lose_quorum",
            str(refusal or failed.result.get("msg")),
        )
        self._print_refusal(refusal)
        self._expect(
            self._read_state().names == before, f"the members {sorted(before)}", str(sorted(self._read_state().names))
        )

    def _remove_failed_member(self, name: str) -> None:
        before = self._read_state().names
        self._step(f"{name} is removed")
        self._screen.paragraph("This is the refusal's next step. It works from any host, without the failed member.")
        self._play(REMOVE, "-e", f"member={name}")
        self._expect_voters(before - {name})

    def _remove_the_leader(self) -> bool:
        """Returns whether leadership was transferred. On a busy machine, an election may precede the playbook."""
        before = self._read_state()
        self._step(f"The leader, {before.leader}, is removed")
        self._screen.paragraph(
            "Removing the leader directly would block writes for one or two seconds during the election. "
            "The module transfers leadership first."
        )
        removal = self._play(REMOVE, "-e", f"member={before.leader}")
        self._expect_voters(before.names - {before.leader})
        return "move_leader" in [step["action"] for step in removal.result["done"]]

    def _remove_one_more(self, *, a_follower: bool) -> None:
        before = self._read_state()
        leaver = next(name for name in sorted(before.names) if (name != before.leader) is a_follower)
        self._step(f"{leaver} is removed")
        self._screen.paragraph("The cluster shrinks to one member while writes continue.")
        removal = self._play(REMOVE, "-e", f"member={leaver}")
        done = [step["action"] for step in removal.result["done"]]
        self._expect(
            a_follower or done == ["move_leader", "remove"], "leadership to move, and then the removal", str(done)
        )
        self._expect_voters(before.names - {leaver})

    def _step(self, heading: str) -> None:
        self._steps.append((time.monotonic() - self._began, heading))
        self._screen.heading(heading)

    # -- playbooks -----------------------------------------------------------------------------------------------------

    def _play(self, playbook: str, *arguments: str, refused: bool = False) -> TaskEnded:
        """Runs a playbook, prints its tasks and returns the first result. With ``refused``, it must fail."""
        command = " ".join(["$ ansible-playbook -i hosts.yml", str((FOLDER / playbook).relative_to(ROOT)), *arguments])
        self._screen.line()
        self._screen.line(f"  {self._screen.paint(command, BOLD)}")
        run = PlaybookRun(["-i", str(self._inventory), str(FOLDER / playbook), *arguments], self._inventory.parent)
        results = self._follow(run)
        if not results:
            raise Unexpected(f"{playbook} ran no tasks: no host of {arguments} is in the inventory")
        last = results[-1]
        expected = "a failure" if refused else "success"
        self._expect(
            (run.exit_code != 0) == refused,
            f"{expected} of {playbook}",
            f"exit code {run.exit_code}: {last.result.get('msg', last.outcome)}",
        )
        return results[0]

    def _follow(self, run: PlaybookRun) -> list[TaskEnded]:
        results = []
        events = iter(run)
        started = next((event for event in events if isinstance(event, TaskStarted)), None)
        while started is not None:
            with self._screen.waiting(started.name) as set_status:
                ended = next((event for event in events if isinstance(event, TaskEnded)), None)
                if ended is not None:
                    results.append(ended)
                    set_status(*_outcome(ended))
            if ended is not None:
                self._print_task_details(ended)
            started = next((event for event in events if isinstance(event, TaskStarted)), None)
        return results

    def _print_task_details(self, ended: TaskEnded) -> None:
        for wait in ended.result.get("waits", ()):
            if wait["seconds"] >= 1:
                self._screen.paragraph(
                    f"waited {wait['seconds']:.1f} s ({wait['code']}): {wait['message']}",
                    DIM,
                    first="    ",
                    rest="    ",
                )
        for step in ended.result.get("done", ()):
            self._screen.paragraph(DONE[step["action"]].format(step["member"]["name"]), CYAN, first="    ", rest="    ")
        for warning in ended.result.get("warnings", ()):
            self._screen.paragraph(warning, YELLOW, first="    ", rest="    ")

    def _print_refusal(self, refusal: Mapping[str, Any]) -> None:
        before, after = (_describe_quorum(refusal["arithmetic"][when]) for when in ("before", "after"))
        rows = (
            ("refusal", refusal["code"]),
            ("message", refusal["message"]),
            ("before", before),
            ("after", after),
            ("next step", refusal["next_step"]),
        )
        self._screen.line()
        for label, text in rows:
            self._screen.paragraph(text, RED if label == "refusal" else "", first=f"    {label:10} ", rest=" " * 15)

    # -- cluster state -------------------------------------------------------------------------------------------------

    def _read_state(
        self, condition: Callable[[ClusterState], bool] = lambda current: bool(current.leader)
    ) -> ClusterState:
        """Polls until the cluster state satisfies the condition. On timeout, returns the last state."""
        end = time.monotonic() + STATE_TIMEOUT
        while True:
            try:
                current = read_state(self._cluster)
            except (OSError, GatewayError) as problem:  # for example, during an election
                if time.monotonic() > end:
                    raise Unexpected(
                        f"expected the cluster to respond within {STATE_TIMEOUT:g} s; got: {problem}"
                    ) from problem
            else:
                if condition(current) or time.monotonic() > end:
                    return current
            time.sleep(POLL_INTERVAL)

    def _show(self, condition: Callable[[ClusterState], bool]) -> ClusterState:
        current = self._read_state(condition)
        self._screen.line()
        for member in current.members:
            self._screen.line(self._member(member))
        writes = f"{self._writer.acknowledged} writes so far"
        self._screen.line(
            f"  {self._screen.paint(f'{current.arithmetic:{WIDTH - 2 - len(writes)}}', BOLD)}"
            f"{self._screen.paint(writes, DIM)}"
        )
        return current

    def _member(self, member: MemberState) -> str:
        marks = ("●", "○") if self._screen.has_unicode else ("*", "-")
        colour = RED if not member.is_up else YELLOW if member.role == LEARNER else GREEN
        state = f"up, etcd {member.version}" if member.is_up else "down"
        role = self._screen.paint(f"{member.role:8}", *((BOLD,) if member.role == LEADER else ()))
        return (
            f"  {self._screen.paint(marks[0 if member.is_up else 1], colour)} {member.name:8} {role} "
            f"{self._screen.paint(state, colour)}"
        )

    def _expect_voters(self, names: set[str]) -> None:
        """Verifies that the cluster consists of exactly these healthy voting members."""
        current = self._show(lambda current: current.names == names and current.healthy == len(names))
        self._expect(current.names == names, f"the members {sorted(names)}", str(sorted(current.names)))
        self._expect(current.healthy == len(names), f"{len(names)} healthy voters", current.arithmetic)

    @staticmethod
    def _expect(holds: bool, expected: str, actual: str) -> None:
        if not holds:
            raise Unexpected(f"expected {expected}; got: {actual}")


def _outcome(ended: TaskEnded) -> tuple[str, str]:
    if ended.outcome in OUTCOMES:
        return ("refused" if "refusal" in ended.result else ended.outcome), OUTCOMES[ended.outcome]
    return ("changed", YELLOW) if ended.changed else ("ok", GREEN)


def _describe_quorum(quorum: Mapping[str, int] | None) -> str:
    return arithmetic(quorum["voters"], quorum["size"], quorum["healthy"], quorum["fault_tolerance"]) if quorum else ""


def check_writes(report: Report) -> None:
    """Raises :class:`Unexpected` if any write failed or was lost."""
    if report.lost:
        raise Unexpected(f"expected no acknowledged write to be lost; lost: {report.lost}")
    if report.failed:
        raise Unexpected(f"expected no write to fail; failed: {report.failed}")
