# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""`make test-all` and its workflow omit no test, and hide no failure."""

from __future__ import annotations

import threading
from pathlib import Path

import pytest
import yaml

from tests.support.sampling import FULL, SEED
from tools import run_all
from tools.benchmarks import suite
from tools.scenarios.catalogue import CHAINS, ON_REQUEST, load, sampled
from tools.tiers import TIERS, Step, select

ROOT = Path(__file__).resolve().parents[2]


def values_of(variable):
    words = [word for step in TIERS["test-all"] for word in step.command if word.startswith(f"{variable}=")]
    return [value for word in words for value in word.partition("=")[2].split()]


def test_every_integration_test_is_in_exactly_one_part():
    paths = [ROOT / path for path in values_of("TESTS")]
    in_parts = [file for path in paths for file in (path.rglob("test_*.py") if path.is_dir() else [path])]
    assert sorted(in_parts) == sorted((ROOT / "tests" / "integration").rglob("test_*.py"))


def test_make_test_and_its_rest_run_every_step_once_and_a_part_runs_whole():
    steps = TIERS["test"]
    assert [*select(steps, []), *select(steps, ["rest"])] == list(steps)
    assert [step.name for step in select(steps, [])] == ["lint", "molecule", "unit", "modules"]
    assert [step.deferred for step in select(steps, ["modules", "origins"])] == [False, True, True]
    assert "make test PART=rest" in (ROOT / ".ci" / "run").read_text()


@pytest.mark.parametrize(
    ("tier", "parts", "background"),
    [
        ("test", [], ["molecule"]),
        ("test", ["molecule", "modules"], []),
        ("test-all", [], ["clients"]),
        ("test-all", ["lint", "clients", "oldest-core", "properties"], ["clients"]),
        ("test-all", ["clients", "molecule"], []),
    ],
)
def test_a_background_step_runs_only_beside_its_successors_in_the_tier(tier, parts, background):
    assert [step.name for step in select(TIERS[tier], parts) if step.background] == background


def test_an_unknown_part_runs_nothing():
    assert run_all.main("test-all", "lint", "rest") == 2


def test_the_scenarios_that_run_only_on_request_are_requested():
    assert set(ON_REQUEST) <= set(values_of("SCENARIO"))


@pytest.mark.parametrize("seed", [0, 7])
def test_three_consecutive_samples_have_every_scenario_and_split_no_chain(monkeypatch, seed):
    def names(variable, value):
        monkeypatch.setenv(variable, str(value))
        return {scenario.name for scenario in sampled(load())}

    monkeypatch.delenv(FULL, raising=False)
    first, second, third = (names(SEED, seed + later) for later in range(3))
    everything = {scenario.name for scenario in load()}
    assert first != everything == first | second | third == names(FULL, 1)
    assert {name for name in everything if not name.startswith("role_")} <= first & second & third
    assert all(first >= set(chain) or first.isdisjoint(chain) for chain in CHAINS)


def test_the_scheduled_workflow_runs_every_part():
    workflow = yaml.safe_load((ROOT / ".github" / "workflows" / "test-all.yml").read_text())
    assert "schedule" in workflow["on"]
    assert set(workflow["jobs"]["parts"]["strategy"]["matrix"]["part"]) == {step.name for step in TIERS["test-all"]}


@pytest.mark.parametrize(("exit_code", "passed", "expected"), [(0, 1, 0), (2, 1, 1), (0, 0, 1)])
def test_a_step_that_fails_or_runs_no_test_fails_the_run(monkeypatch, tmp_path, exit_code, passed, expected):
    monkeypatch.setattr(run_all, "run_step", lambda step: run_all.Outcome(step, exit_code, run_all.Tally(passed), 1.0))
    monkeypatch.setattr(suite, "RECORD", tmp_path / "suite.json")
    assert run_all.main("test", "unit") == expected


def test_a_background_step_runs_beside_the_later_ones_and_its_failure_counts(monkeypatch, tmp_path, capsys):
    both_run = threading.Barrier(2, timeout=60)

    def run_step(step, output=None):
        if step.name != "first":
            both_run.wait()
        print(f"output of {step.name}", file=output)
        return run_all.Outcome(step, int(step.background), run_all.Tally(1), 5.0 if step.background else 2.0)

    monkeypatch.setattr(run_all, "run_step", run_step)
    monkeypatch.setattr(suite, "RECORD", tmp_path / "suite.json")
    monkeypatch.setitem(TIERS, "test", (Step("first"), Step("slow", background=True), Step("last")))
    assert run_all.main("test") == 1
    assert [(one.step, one.seconds) for one in suite.load()[1]] == [("first", 2), ("slow", 3), ("last", 2)]
    output = [line.split()[-1] for line in capsys.readouterr().out.splitlines() if line.startswith("output of")]
    assert output == ["first", "last", "slow"]
