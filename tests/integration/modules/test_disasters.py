# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A short run of `make disasters`."""

from __future__ import annotations

from tests.robustness.disasters.plan import generate
from tests.robustness.disasters.search import play
from tests.robustness.disasters.trial import COMPLETE, FOLLOWED


def verdicts_of(seed, faults):
    assert set(generate(seed).faults) == faults, "the generator has changed, so choose another seed"
    counts, report = play(seed)
    assert not report, report
    return counts


def test_every_entry_point_keeps_the_writes_that_a_stale_survivor_lacks():
    assert verdicts_of(445, {"stale member"})["recover", FOLLOWED] == 1


def test_the_files_of_a_trial_with_the_same_id_do_not_stop_a_recovery():
    assert verdicts_of(29, {"rebuilt"})["recover", COMPLETE] == 1


def test_a_restore_to_the_end_keeps_the_writes_until_the_stop():
    assert verdicts_of(224, {"restore under writes"})["installed, under writes", COMPLETE] == 1


def test_a_backup_shows_that_a_user_was_deleted_after_the_last_increment():
    assert verdicts_of(42, set())["restore, directory", FOLLOWED] == 1
