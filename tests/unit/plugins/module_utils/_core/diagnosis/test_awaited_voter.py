# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The first start of a voter is offered as the end of an outage only if exactly half of the voters are available."""

from types import SimpleNamespace

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.diagnosis.outage import _awaited_voter
from ansible_collections.quorum.etcd.plugins.module_utils._core.state.quorum import Quorum

JOINER = {"name": "", "is_learner": False}


@pytest.mark.parametrize(
    ("voters", "available", "awaited"), [(2, 1, JOINER), (3, 1, None), (4, 1, None), (4, 2, JOINER), (5, 2, None)]
)
def test_first_start_needs_exactly_half_of_the_voters(voters, available, awaited):
    roster = SimpleNamespace(available_quorum=Quorum(voters, available), joining=[JOINER])
    assert _awaited_voter(roster) == awaited
