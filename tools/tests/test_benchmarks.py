# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The benchmarks select their rows, and judge what they have measured."""

from __future__ import annotations

import os
from pathlib import Path
from unittest import mock

import pytest

from tests.support.ansible_playbook import COLLECTIONS, INSTALLED, TaskEnded
from tools.benchmarks import availability, backup_rows, backups, baseline, growth, restore_kinds, undo
from tools.benchmarks.timing import Timing

ROW = undo.Row("row", "the row", undo.Accident.restore_keys, 1.5)
TASK = "A task of the profile"


def outcomes(*times: float, is_correct: bool = True) -> list[undo.Outcome]:
    return [undo.Outcome(Timing(seconds, 0, [(TASK, seconds)], ""), is_correct) for seconds in times]


@pytest.mark.parametrize(("median", "profile", "profiles"), [(15, False, 0), (16, False, 1), (15, True, 2)])
def test_a_missed_ratio_has_a_profile(
    median: int, profile: bool, profiles: int, capsys: pytest.CaptureFixture[str]
) -> None:
    measured = {ROW.label: outcomes(1, 99, median), undo.PLAIN: outcomes(10, 9, 50)}
    ratio, wrong = undo.report(1, [ROW], measured, profile)
    assert (ratio.measured, wrong.measured) == (median / 10, 0)
    assert capsys.readouterr().out.count(TASK) == profiles


def test_growth_compares_the_median_time_and_the_highest_memory() -> None:
    large = [growth.Sample(26, 30, True), growth.Sample(1, 60, False), growth.Sample(99, 30, True)]
    targets = growth.report("name", "keys", [growth.Sample(2, 30, True)], large)
    assert [(target.measured, target.is_met) for target in targets] == [(13, False), (2, False), (1, False)]


def test_a_wrong_result_misses_a_limit_of_zero() -> None:
    measured = {ROW.label: outcomes(1, is_correct=False), undo.PLAIN: outcomes(10)}
    assert [target.limit for target in undo.report(1, [ROW], measured, False) if not target.is_met] == [0]


@pytest.mark.parametrize(
    ("only", "rows"),
    [(backup_rows.UNDO, [row.name for row in undo.ROWS]), (backup_rows.UNDO_KEYS, [backup_rows.UNDO_KEYS])],
)
def test_the_undo_rows_run_alone(only: str, rows: list[str]) -> None:
    with mock.patch.object(undo, "measure", return_value=[]) as measure:
        assert backups.measure(1, (), [only], False) == []
    measure.assert_called_once_with(1, undo.SIZE, rows, False)


def test_wrong_restores_of_both_sides_are_counted() -> None:
    right, wrong = (restore_kinds.Sample(Timing(1, 0, [], ""), None, 40, is_correct) for is_correct in (True, False))
    target = restore_kinds.report("row", {"commit": [wrong, right], baseline.CHECKOUT: [right, wrong]})
    assert (target.measured, target.is_met) == (2, False)


def test_a_baseline_and_the_checkout_take_turns_in_going_first() -> None:
    runs = []
    with mock.patch.object(baseline, "_exported", return_value=Path("exported")):
        baseline.in_turns("commit", 2, lambda side: runs.append((side, os.environ[INSTALLED])))
    old, new = ("commit", "exported"), (baseline.CHECKOUT, str(COLLECTIONS))
    assert runs == [old, new, new, old]


def test_without_a_baseline_only_the_checkout_runs() -> None:
    assert baseline.in_turns(None, 2, lambda _side: 1) == {baseline.CHECKOUT: [1, 1]}


def joins(*start_seconds):
    """One run for each duration of etcd's start, with one more second for the other tasks."""
    return [
        availability.Sample("3.7.5", "join", "any", None, seconds + 1, [TaskEnded("Start etcd", "n2", "ok", seconds)])
        for seconds in start_seconds
    ]


def test_joins_are_compared_only_with_those_in_which_etcd_has_stalled_alike():
    assert availability.comparable_times(joins(1, 2, 3, 8), joins(1, 8, 9)) == ([2, 3, 4], [2])
    assert availability.comparable_times(joins(1, 2, 8), joins(9)) == ([9], [10])
    assert availability.comparable_times(joins(1), joins(9)) == ([2], [10])
