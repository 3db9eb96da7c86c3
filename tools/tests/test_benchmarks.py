# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The benchmark `backups` selects its rows, and judges what it has measured."""

from __future__ import annotations

from unittest import mock

import pytest

from tools.benchmarks import backup_rows, backups, growth, restore_baseline, undo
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


def restores(*times, outage=2, is_correct=True):
    return [restore_baseline.Sample(Timing(seconds, 0, [], ""), outage, 40, is_correct) for seconds in times]


def test_a_restore_is_compared_with_the_baseline_by_its_medians():
    targets = restore_baseline.report("row", 0.6, restores(10, 9, 50), restores(7, 1, 99, outage=1, is_correct=False))
    assert [(target.measured, target.is_met) for target in targets] == [
        (0.7, False),
        (1, True),
        (0.5, True),
        (3, False),
    ]


def test_a_restore_on_new_hosts_has_no_outage():
    targets = restore_baseline.report("row", 0.6, restores(10, outage=None), restores(6, outage=None))
    assert [(target.measured, target.is_met) for target in targets] == [(0.6, True), (1, True), (0, True)]
