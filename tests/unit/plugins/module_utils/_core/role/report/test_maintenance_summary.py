# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the summary of `maintain` claims."""

import re

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.output.report import step_data
from ansible_collections.quorum.etcd.plugins.module_utils._core.state.steps import Step

from ..runs import Run, summarized


def result(*actions, revision=None, defragmented=()):
    """A result of etcd_alarm or etcd_defrag, whose steps are in the modules' own format."""
    steps = [step_data(Step(action, 2, "n2")) for action in actions]
    members = [
        {"name": "n2", "before": before, "after": after, "freed": before - after} for before, after in defragmented
    ]
    return {
        "changed": bool(steps),
        "plan": steps,
        "done": steps,
        "compacted_revision": revision,
        "defragmented": members,
    }


def summary_of(alarms, defrag, check_mode=False):
    run = Run("maintain", check_mode=check_mode)
    run.shared.update(alarms=alarms, defrag=defrag)
    return summarized(run.context())


def facts(lines):
    """The numbers, member names and alarms in each line."""
    return [re.findall(r"n?\d+|NOSPACE|CORRUPT", line) for line in lines]


@pytest.mark.parametrize(
    ("alarms", "defrag", "expected"),
    [
        (result(), result(), []),
        (result("disarm_corrupt"), result(), [["CORRUPT"]]),
        (result(), result("defragment", defragmented=[(500, 600)]), [["n2", "500", "600", "0"]]),
        (
            result("compact", "defragment", "disarm_nospace", "disarm_nospace", revision=42, defragmented=[(900, 200)]),
            result(),
            [["42"], ["n2", "900", "200", "700"], ["NOSPACE"]],
        ),
        # The revision was already compacted.
        (result("compact", "disarm_nospace"), result(), [["NOSPACE"]]),
    ],
)
def test_only_the_steps_that_were_taken_are_reported(alarms, defrag, expected):
    assert facts(summary_of(alarms, defrag)["changes"]) == expected


@pytest.mark.parametrize(
    ("alarms", "defrag", "expected"),
    [
        (result(), result(), [[]]),
        (result(), result("move_leader", "defragment"), [["n2"]]),
        # Check mode skips etcd_defrag if etcd_alarm has work.
        (result("compact", "defragment", "disarm_nospace"), {"changed": False}, [[], ["n2"], ["NOSPACE"]]),
    ],
)
def test_check_mode_reports_the_plan(alarms, defrag, expected):
    summary = summary_of(alarms, defrag, check_mode=True)
    assert "changes" not in summary
    assert facts(summary["next_steps"]) == expected
