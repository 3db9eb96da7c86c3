# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The test template runs on real clusters without its platform."""

from __future__ import annotations

from itertools import chain

import pytest

from tests.robustness.composer.compose import MEMBERSHIP
from tests.robustness.composer.judgement import judge
from tests.robustness.composer.play import play
from tests.robustness.composer.template import Kind, read_template
from tests.robustness.composer.timeline import batches


@pytest.mark.timeout(1800)
def test_clients_come_and_go_under_faults_and_every_assertion_that_is_met_holds(tmp_path):
    """One timeline in which drivers run side by side, and one in which they are killed."""
    template = read_template(MEMBERSHIP)
    endings = template.of(Kind.EVENTUALLY)
    singletons = template.of(Kind.SINGLETON)
    batch = next(batches(template, seed=7))
    chosen = [one for one in batch if (one.rounds[0][0] in singletons) == (one.ending in endings)]
    outcomes = [play(timeline, tmp_path / str(number)) for number, timeline in enumerate(chosen)]
    assert [outcome.problems for outcome in outcomes] == [[], []]
    assert all(outcome.faults for outcome in outcomes)
    verdicts = judge(MEMBERSHIP.parent, chain.from_iterable(outcome.assertions for outcome in outcomes))
    assert [verdict.message for verdict in verdicts if verdict.failed and verdict.kind.value == "Always"] == []
    held = {verdict.message for verdict in verdicts if verdict.held}
    assert {"what clients were told fits the data of every voter", "after all faults every member serves"} <= held
