# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""When the comparison of the members' snapshots makes one stale, or causes a warning."""

from __future__ import annotations

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.backup.agreement import (
    Verdict,
    agreement_warnings,
    check_current,
)
from ansible_collections.quorum.etcd.plugins.module_utils._core.backup.snapshot_refusals import (
    without_majority,
    without_quorum,
)
from ansible_collections.quorum.etcd.plugins.module_utils._core.state.model import Member

N1, N2, N3 = (Member(number, f"n{number}", (), ()) for number in (1, 2, 3))
UNCOMPARED = Verdict([], [], is_confirmed=False)
EQUAL = Verdict([N1, N2], [], is_confirmed=True)
OUTVOTED = Verdict([N1, N2], [N3], is_confirmed=True)
TIE = Verdict([N1], [N2], is_confirmed=False)


@pytest.mark.parametrize(
    ("member", "verdict", "is_stale"),
    [(N1, UNCOMPARED, False), (N3, EQUAL, False), (N1, OUTVOTED, False), (N3, OUTVOTED, True), (N1, TIE, True)],
)
def test_after_a_difference_only_the_majority_has_current_data(member, verdict, is_stale):
    refusal = check_current(member, verdict, has_quorum=True)

    assert (refusal and refusal.code) == (without_majority("").code if is_stale else None)


def test_no_snapshot_is_current_without_quorum():
    assert check_current(N1, EQUAL, has_quorum=False).code == without_quorum().code


@pytest.mark.parametrize(
    ("member", "verdict", "voters", "named"),
    [
        (N1, EQUAL, 3, []),
        (N1, UNCOMPARED, 1, []),
        (N1, UNCOMPARED, 2, ["the problem"]),
        (N3, EQUAL, 3, ["the problem"]),
        (N1, OUTVOTED, 3, ["n3"]),
    ],
)
def test_warning_names_the_differing_member_or_why_nothing_was_compared(member, verdict, voters, named):
    warnings = agreement_warnings(member, verdict, voters, ["the problem"])

    assert all(name in warning for name, warning in zip(named, warnings, strict=True))
