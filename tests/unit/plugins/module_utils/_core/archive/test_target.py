# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.archive.target import (
    archive_sentences,
    fork_refusal,
    gap_refusal,
)

from tests.support.module_results import ARCHIVE
from tests.support.next_steps import playbook_step


@pytest.mark.parametrize("is_ambiguous", [False, True])
def test_refusal_advises_an_entry_unless_it_may_be_abandoned(is_ambiguous):
    archive = {**ARCHIVE, "gap": "the cause", "is_ambiguous": is_ambiguous}

    refusal = gap_refusal(archive, 15)

    assert (refusal.code, "the cause" in refusal.message) == ("wal_incomplete", True)
    assert ("until=15" in playbook_step(refusal)) is not is_ambiguous


def test_plan_names_the_abandoned_history():
    assert any("both histories" in line for line in archive_sentences("end", {**ARCHIVE, "fork": "both histories"}, ""))


def test_abandoned_history_is_a_loss_to_confirm():
    refusal = fork_refusal({**ARCHIVE, "fork": "both histories"}, ["replay_differs"])

    assert (refusal.code, "replay_differs,later_writes_exist" in playbook_step(refusal)) == ("later_writes_exist", True)
    assert (fork_refusal(ARCHIVE, []), fork_refusal(None, [])) == (None, None)


def test_plan_without_an_archive_has_the_time_of_the_backup():
    assert ["monday" in line for line in archive_sentences("end", None, "monday")] == [True]
