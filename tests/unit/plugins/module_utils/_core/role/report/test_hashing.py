# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""When `check` hashes."""

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.options.converters import (
    ConversionError,
    boolean_or_auto,
)
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.report.hashing import (
    MAX_HASHED_BYTES,
    reason_not_to_hash,
)


@pytest.mark.parametrize(
    ("tolerance", "excess", "is_required", "hashes"),
    [(1, 0, False, True), (1, 1, False, False), (1, 1, True, True), (0, 0, True, False)],
)
def test_hashing_needs_a_member_to_spare_and_a_small_database(tolerance, excess, is_required, hashes):
    found = {"has_quorum": True, "quorum": {"fault_tolerance": tolerance}}
    assert (reason_not_to_hash(found, MAX_HASHED_BYTES + excess, is_required) is None) == hashes


def test_the_variable_is_a_boolean_or_auto():
    assert [boolean_or_auto(one) for one in ("Auto", True, "yes", "false")] == [None, True, True, False]
    with pytest.raises(ConversionError):
        boolean_or_auto("maybe")
