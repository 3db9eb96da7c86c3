# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Random histories with a fixed seed, each on a cluster of its own: through the collection, and through etcd's plain
interface, which holds the model itself against etcd. `make robustness` draws new ones for as long as asked.
"""

from __future__ import annotations

import os
import shlex
import subprocess
import sys
from itertools import cycle, islice
from pathlib import Path

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.state.quorum import Quorum

from etcd_testbed import releases, waiting
from tests.robustness import clients, operator, refusals
from tests.robustness.again import load_report, shorten
from tests.robustness.carry_out import carry_out, steps_of
from tests.robustness.compare import compare
from tests.robustness.plan import Plan, Setting, Step
from tests.robustness.properties import ALWAYS
from tests.robustness.report.history import read
from tests.robustness.report.page import replay_command
from tests.robustness.search import Order, search
from tests.support.ansible_playbook import COLLECTIONS
from tests.support.differences import default_release
from tests.support.timing import NEVER, print_measurement
from tools.environment import ROOT

SEED = 2
HISTORIES, STEPS = 8, 15
OF_SPEED = {"P34", "P38"}
"""Properties that a slow machine can violate: the rate of writes, and the deadline of a step."""


@pytest.mark.timeout(1800)
def test_the_collection_is_safe_in_a_few_random_histories(capsys):
    """Every other one is made through the collection. The rest search etcd itself, and their findings do not gate."""
    ways = islice(cycle(["etcd", "collection"]), HISTORIES)
    drawn = (Order(SEED, number, default_release(), way, False, most_steps=STEPS) for number, way in enumerate(ways))
    total = search(drawn, seconds=NEVER, workers=4)
    unchecked = sorted(ALWAYS.keys() - total.counts.keys())
    print_measurement(capsys, f"random histories: {len(total.findings)} findings; properties not checked: {unchecked}")
    for order, report in total.findings:
        print_measurement(capsys, f"{order.name}: {report.violation}")
        assert order.through == "etcd" or report.violation.code in OF_SPEED, f"{order.name}: {report.violation}"
    assert total.runs == HISTORIES
    assert total.findings or total.steps.total() == HISTORIES * STEPS
    assert {"P1", "P2", "P10", "P20", "P31", "P32"} <= total.counts.keys()


def plan(release: str, *words: str, through: str = "etcd", **setting: object) -> Plan:
    return Plan(Setting(release, through=through, **setting), tuple(map(Step.parse, words)))  # type: ignore[arg-type]


def test_a_finding_is_recorded_and_its_shortest_history_beside_it(tmp_path: Path):
    """etcd issue 21694: an update of a learner turns it into a voter."""
    record = tmp_path / "record.jsonl"
    wrong = plan("3.5.16", "put 2", "add learner", "start", "update", "put", size=1)
    found = carry_out(wrong.setting, steps_of(wrong), "1", record)
    assert found.violation
    assert found.violation.code == "P4"

    shortest = shorten(found, "1", record, times=1, seconds=NEVER)
    assert shortest
    again, seed = load_report(shortest)
    assert (shortest.name, seed) == ("record.shortest.jsonl", "1")
    assert [str(step) for step in again.plan.steps] == ["add learner", "start", "update"]
    assert again.violation
    assert again.violation.code == "P4"

    command = ["/usr/bin/env", *shlex.split(replay_command(shortest))]
    replayed = subprocess.run(command, cwd=ROOT, capture_output=True, text=True, check=False)
    assert (replayed.returncode, replayed.stdout[:5]) == (1, "1: P4"), replayed


def test_what_is_harmless_may_not_be_refused(monkeypatch):
    """By this planted mistake the collection wants every voter to agree, and so lets nobody join."""
    monkeypatch.setattr(Quorum, "size", property(lambda quorum: quorum.voters))
    monkeypatch.setattr(operator, "SECONDS_TO_ANSWER", 60)
    monkeypatch.setattr(refusals, "SETTLE_SECONDS", 1)
    growing = plan(default_release(), "add learner", through="collection")
    violation = carry_out(growing.setting, steps_of(growing), "1").violation
    assert violation
    assert (violation.code, violation.details.rpartition(" ")[2]) == ("P37", "would_lose_quorum")


def test_a_cluster_that_has_lost_its_quorum_gets_it_back_and_is_checked_as_a_whole():
    """Two of four voters never started. Etcd 3.4 does not wait for a quorum when one more does."""
    lost = plan("3.4.23", "put 3", "add voter", "add voter", size=2)
    report = carry_out(lost.setting, steps_of(lost), "1")
    assert report.violation is None
    assert [member["state"] for member in report.members[-1].values()] == ["up", "up", "unstarted", "unstarted"]
    assert {"P1", "P20", "P28"} <= report.properties.counts.keys()


@pytest.mark.slow
def test_a_voter_whose_disk_was_wiped_is_replaced_by_the_rules_of_the_collection(monkeypatch):
    monkeypatch.setattr(operator, "SECONDS_TO_CATCH_UP", 60)
    monkeypatch.setitem(operator.IMPATIENT, "request_timeout", 15)
    monkeypatch.setitem(operator.IMPATIENT, "stall_timeout", 60)
    wiped = plan(default_release(), "put 3", "wipe disk", through="collection", timing="default")
    report = carry_out(wiped.setting, steps_of(wiped), "1")
    assert report.violation is None
    assert report.properties.counts["S4"].met == 1


def test_bad_links_and_a_wrong_clock_are_recorded_until_they_end(tmp_path):
    disturbed = plan(
        default_release(), "slow links", "set clock", "restart", "steady links", size=1, partitionable=True
    )
    carry_out(disturbed.setting, steps_of(disturbed), "1", tmp_path / "record.jsonl")
    steps = read(tmp_path / "record.jsonl").plan
    assert [step.links for step in steps] == ["slow", "slow", "slow", "steady"]
    assert [step.after["etcd1"].is_clock_ahead for step in steps] == [False, True, False, False]


def test_clients_that_hardly_write_prove_nothing(monkeypatch):
    monkeypatch.setattr(clients, "OPERATIONS_A_SECOND", 0.01)
    monkeypatch.setattr(clients, "SECONDS_OF_PROOF", 1)
    idle = plan(default_release(), "compact", drivers=1)
    report = carry_out(idle.setting, steps_of(idle), "1")
    assert report.violation
    assert report.violation.code == "P34"
    assert not {"P1", "P20", "P30", "P33"} & report.properties.counts.keys()


def test_releases_differ_where_the_collections_own_table_says_so():
    """With one of four not started, 3.5.16 lets nobody join. No step is about a follower: who that is, is chance."""
    old = plan("3.5.16", "add voter", "add learner", strict=True)
    new = old.on(releases.find("3.6").version)
    difference = compare(*(carry_out(each.setting, steps_of(each), "1") for each in (old, new))).difference
    assert difference
    assert difference.rule
    assert difference.rule.summary == "no member can be added while any voting member is down"


def test_a_search_that_is_killed_leaves_no_workers(tmp_path):
    search = [sys.executable, "-m", "tests.robustness", "run", "--workers", "2"]
    with (tmp_path / "log").open("w") as log:
        running = subprocess.Popen(search, env={**os.environ, "PYTHONPATH": str(COLLECTIONS)}, stdout=log, stderr=log)

    def children() -> list[str]:
        tasks = Path(f"/proc/{running.pid}/task").iterdir()
        return [pid for task in tasks for pid in (task / "children").read_text().split()]

    # Two workers, and the process in which Python keeps track of what they share.
    waiting.until("the workers", lambda: None if len(children()) == 3 else f"{len(children())} processes")
    workers = children()
    running.kill()
    running.wait()
    waiting.until("their end", lambda: " ".join(pid for pid in workers if Path("/proc", pid).exists()) or None)
