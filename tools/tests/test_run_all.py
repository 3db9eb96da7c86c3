# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""`make test` adds up its steps' results, and fails if a step failed or ran no tests."""

from __future__ import annotations

import pytest

from tools import run_all
from tools.benchmarks import suite
from tools.benchmarks.suite import CpuTime, Part, StepRecord
from tools.run_all import Outcome, Step, Tally, parse_duration, parse_summary


@pytest.mark.parametrize(
    ("line", "expected"),
    [
        ("12 passed in 0.53s\n", Tally(passed=12)),
        ("1 failed, 2 passed, 3 skipped in 61.20s (0:01:01)\n", Tally(passed=2, failed=1, skipped=3)),
        ("======= 1 failed, 2 errors in 3.00s =======\n", Tally(failed=3)),
        ("1 error in 0.10s\n", Tally(failed=1)),
        ("10 passed, 0 failed\n", Tally(passed=10)),
        ("no tests ran in 0.01s\n", None),
        ("3 members are voters\n", None),
        ("the quorum is 2 of 3\n", None),
        ("\n", None),
    ],
)
def test_summary_lines_are_parsed(line, expected):
    assert parse_summary(line) == expected


def test_step_collects_counts_and_durations_of_all_runners(monkeypatch, tmp_path, capsys):
    said = [
        "== slowest 10 durations ==",
        "12.50s call     tests/a.py::test_a",
        "7 passed in 3.10s",
        "FAILED tests/a.py::test_b - assert 1 == 2",
        "failed: role_rotate: fatal: [a]: refused",
        "ok     dead_member     27.6 s",
        "1 passed in 2.00s",
    ]
    lines = "\n".join(f"\t@echo '{line}'" for line in said)
    (tmp_path / "Makefile").write_text(f"integration:\n{lines}\n")
    monkeypatch.setattr(run_all, "ROOT", tmp_path)
    outcome = run_all.run_step(Step("modules", ("integration",)))
    assert outcome.tally == Tally(passed=8)
    assert outcome.failures == ("FAILED tests/a.py::test_b - assert 1 == 2", "failed: role_rotate: fatal: [a]: refused")
    assert outcome.parts == (Part("tests/a.py::test_a", 12.5), Part("dead_member", 27.6))
    assert 0 <= outcome.busy <= 1
    assert "test_a" not in capsys.readouterr().out


@pytest.mark.parametrize(
    ("line", "expected"),
    [
        ("0.50s setup    tests/a.py::test_b[3.4]\n", Part("tests/a.py::test_b[3.4]", 0.5)),
        ("ok     types            9.8 s\n", Part("types", 9.8)),
        ("FAILED role_rotate       90.0 s on the hosts of role_secure\n", Part("role_rotate", 90.0)),
        ("7 passed in 3.10s\n", None),
    ],
)
def test_duration_lines_are_parsed(line, expected):
    assert parse_duration(line) == expected


def test_the_table_of_a_run_fits_80_columns_and_names_the_slowest_parts(tmp_path, monkeypatch):
    monkeypatch.setattr(suite, "RECORD", tmp_path / "output" / "suite.json")
    steps = [
        StepRecord("lint", 60.0, 11, 0, 0, 0.9, (Part("sanity", 59.0),)),
        StepRecord(
            "integration", 300.0, 2000, 1, 3, 0.5, (Part(f"tests/x.py::test_{'y' * 80}", 40.0), Part("test_z", 2.0))
        ),
    ]
    suite.save("test", steps)
    assert suite.load() == ("test", steps)
    lines = suite.table(steps)
    assert max(map(len, lines)) <= 80
    assert lines[3].split() == ["all", "360", "2012", "57%"]
    assert [line.split()[0] for line in lines[6:]] == ["59", "40", "2"]


def test_cpu_usage():
    assert CpuTime(60, 200).busy_since(CpuTime(10, 100)) == 0.5


@pytest.mark.parametrize(
    ("outcomes", "exit_code", "closing"),
    [
        (
            [Outcome(Step("lint"), 0, Tally(10), 1.0), Outcome(Step("unit"), 0, Tally(5, skipped=1), 1.0)],
            0,
            "15 passed, 0 failed, 1 skipped",
        ),
        (
            [Outcome(Step("lint"), 2, Tally(9, 1), 1.0), Outcome(Step("unit"), 0, Tally(5), 1.0)],
            1,
            "14 passed, 1 failed",
        ),
        ([Outcome(Step("lint"), 0, Tally(10), 1.0), Outcome(Step("unit"), 2, Tally(), 1.0)], 1, "10 passed, 1 failed"),
        ([Outcome(Step("lint"), 0, Tally(10), 1.0), Outcome(Step("unit"), 0, Tally(), 1.0)], 1, "10 passed, 1 failed"),
        (
            [Outcome(Step("lint"), 0, Tally(10), 1.0), Outcome(Step("molecule", optional=True), 0, Tally(), 1.0)],
            0,
            "10 passed, 0 failed",
        ),
        (
            [Outcome(Step("lint"), 0, Tally(10), 1.0), Outcome(Step("molecule", optional=True), 1, Tally(), 1.0)],
            1,
            "10 passed, 1 failed",
        ),
    ],
    ids=[
        "all well",
        "a failed test",
        "a crash",
        "nothing tested",
        "no engine for containers",
        "a broken engine",
    ],
)
def test_the_run_is_green_only_when_every_step_tested_and_passed(
    outcomes, exit_code, closing, monkeypatch, tmp_path, capsys
):
    waiting = {outcome.step: outcome for outcome in outcomes}
    monkeypatch.setattr(run_all, "TIERS", {"test": tuple(waiting)})
    monkeypatch.setattr(run_all, "run_step", waiting.pop)
    monkeypatch.setattr(suite, "RECORD", tmp_path / "suite.json")
    assert run_all.main() == exit_code
    assert capsys.readouterr().out.splitlines()[-1] == closing


@pytest.mark.parametrize(
    ("parts", "exit_code", "ran"), [(["docs", "unit"], 0, ["docs", "unit"]), (["unit", "x"], 2, [])]
)
def test_named_parts_run_alone(parts, exit_code, ran, monkeypatch, tmp_path):
    taken = []
    monkeypatch.setattr(run_all, "run_step", lambda step: taken.append(step.name) or Outcome(step, 0, Tally(1), 1.0))
    monkeypatch.setattr(suite, "RECORD", tmp_path / "suite.json")
    assert run_all.main("test-all", *parts) == exit_code
    assert taken == ran


def test_summary_repeats_failures(monkeypatch, tmp_path, capsys):
    outcomes = [
        Outcome(Step("unit"), 0, Tally(5), 1.0, failures=("FAILED test_a",)),
        Outcome(Step("molecule"), 1, Tally(1, 1), 1.0, failures=("failed: role_rotate: fatal: [a]: refused",)),
    ]
    waiting = {outcome.step: outcome for outcome in outcomes}
    monkeypatch.setattr(run_all, "TIERS", {"test": tuple(waiting)})
    monkeypatch.setattr(run_all, "run_step", waiting.pop)
    monkeypatch.setattr(suite, "RECORD", tmp_path / "suite.json")
    run_all.main()
    lines = [line.strip() for line in capsys.readouterr().out.splitlines()]
    assert lines[-2:] == ["failed: role_rotate: fatal: [a]: refused", "6 passed, 1 failed"]
    assert "FAILED test_a" not in lines
