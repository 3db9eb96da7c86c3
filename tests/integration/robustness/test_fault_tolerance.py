# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Short histories with broken links, in which the reported fault tolerance has to be real."""

from __future__ import annotations

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.state.quorum import Quorum

from tests.robustness import operator, tolerance
from tests.robustness.carry_out import Report, carry_out, steps_of
from tests.robustness.plan import Plan, Setting, Step
from tests.support.differences import default_release

JOIN = ("add learner", "start", "promote")


@pytest.fixture(autouse=True)
def patient_module(monkeypatch):
    """Every member responds here, so a slow machine must not make one count as dead."""
    monkeypatch.setitem(operator.IMPATIENT, "request_timeout", 15)
    monkeypatch.setitem(operator.IMPATIENT, "stall_timeout", 15)
    monkeypatch.setattr(operator, "SECONDS_TO_CATCH_UP", 15)


def replay(size: int, *words: str) -> Report:
    setting = Setting(
        default_release(), size, partitionable=True, timing="default", breaks_links=True, checks_tolerance=True
    )
    return carry_out(setting, steps_of(Plan(setting, tuple(map(Step.parse, words)))), "1")


@pytest.mark.parametrize("port", ["client port", "closed port", "blocked port"])
def test_unreachable_learners_do_not_raise_the_reported_tolerance(port):
    """As voters, the two could not reach each other, and writes would stop with the first member."""
    report = replay(1, f"join at {port}", f"join at {port}")
    assert report.violation is None
    assert report.outcomes[0] == "peer_url_unreachable"
    assert report.properties.counts["P40"].met


def test_peer_ports_that_are_blocked_after_the_join_lower_the_reported_tolerance():
    """The first member leads, so both blocked members still follow it when it is updated."""
    report = replay(1, *JOIN, *JOIN, "block peer port", "block peer port", "update 3")
    assert (report.violation, report.outcomes[-1]) == (None, "done")
    assert report.properties.counts["P40"].met


def test_one_of_two_voters_that_cannot_reach_each_other_can_be_removed():
    report = replay(1, *JOIN, *JOIN, "block peer port", "block peer port", "remove follower")
    assert (report.violation, report.outcomes[-1]) == (None, "done")


def test_a_wrong_peer_url_of_a_voter_can_be_corrected():
    report = replay(2, "join as voter at client port", "correct peer url")
    assert (report.violation, report.outcomes) == (None, ["done", "done"])
    assert report.members[-1]["etcd3"] == {"role": "voter", "state": "up"}


def test_an_overstated_tolerance_is_a_violation(monkeypatch):
    """By this planted mistake, two voters tolerate the loss of one."""
    monkeypatch.setattr(Quorum, "fault_tolerance", property(lambda _quorum: 1))
    monkeypatch.setattr(tolerance, "WRITE_SECONDS", 1)
    violation = replay(2, "add learner").violation
    assert violation
    assert violation.code == "P40"
