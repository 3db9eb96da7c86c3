# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The track record refers only to existing steps, properties and refusal codes."""

from __future__ import annotations

import re
from pathlib import Path

import pytest

from tests.robustness import track_record_page
from tests.robustness.actions import ACTIONS
from tests.robustness.properties import sentence
from tests.robustness.track_record import Bug, bugs, not_replayed

REFUSALS = (Path(track_record_page.PAGE).parent / "refusals.md").read_text(encoding="utf-8")


@pytest.mark.parametrize("bug", bugs().values(), ids=lambda bug: bug.name)
def test_references_exist(bug: Bug):
    plan = bug.plan("3.6.12")
    assert {step.action for step in plan.steps} <= ACTIONS.keys()
    assert all(map(sentence, bug.violates))
    for name in re.findall(r"\(`(\w+)`\)", bug.advice):
        assert f"`{name}`" in REFUSALS


@pytest.mark.parametrize("bug", [bug for bug in bugs().values() if not bug.is_replayed_by_ci], ids=lambda bug: bug.name)
def test_bugs_outside_ci_have_a_reproduction_rate(bug: Bug):
    assert any(bug.is_in(release) for release in bug.measured)
    for runs in bug.measured.values():
        hits, _of, tries = runs.partition(" of ")
        assert int(hits) <= int(tries)


def test_bugs_without_a_history_have_a_reason():
    assert not_replayed()
    for bug in not_replayed():
        assert bug.issues
        assert bug.reason


@pytest.mark.parametrize(
    ("affected", "has_it", "is_without"),
    [
        ("3.4", ("3.4.0", "3.4.47"), ("3.3.25", "3.5.0")),
        ("3.5.1-3.5.19", ("3.5.1", "3.5.19"), ("3.5.0", "3.5.20", "3.4.5", "3.6.5")),
    ],
)
def test_affected_accepts_a_minor_version_or_a_range(affected, has_it, is_without):
    bug = Bug("name", "title", (), (affected,), (), (), "")
    assert [bug.is_in(release) for release in has_it] == [True] * len(has_it)
    assert [bug.is_in(release) for release in is_without] == [False] * len(is_without)
