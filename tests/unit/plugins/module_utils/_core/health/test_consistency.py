# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What `check` concludes from hashes and versions."""

import re

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.health import consistency
from ansible_collections.quorum.etcd.plugins.module_utils._core.health.concerns import known_faults
from ansible_collections.quorum.etcd.plugins.module_utils._core.health.findings import HealthInputs, findings_of


@pytest.mark.parametrize(
    ("hashes", "voters", "named"),
    [("111", 3, []), ("121", 3, [["n2"]]), ("21131", 5, [["n1"], ["n4"]]), ("123", 3, [[]]), ("112", 5, [[]])],
)
def test_only_a_majority_of_the_voters_names_a_member(hashes, voters, named):
    found = consistency.differences([(f"n{number}", int(one)) for number, one in enumerate(hashes, 1)], 9, voters)
    assert [re.findall(r"member=(\w+)", one.text("playbook")) for one in found] == named


def test_hashing_needs_a_member_to_spare():
    statuses = ({"has_quorum": True, "quorum": {"healthy": healthy, "size": 2}} for healthy in (2, 3))
    assert [bool(consistency.reason_not_to_hash(one)) for one in statuses] == [True, False]


def test_a_crash_is_a_failure_and_a_known_fault_is_a_warning():
    crash, warnings = consistency.hash_failed("n1", "EOF"), [consistency.not_compared("busy"), *known_faults(["3.7.0"])]
    found = findings_of(HealthInputs((crash, *warnings)))
    assert (found.failures, len(found.warnings)) == ((crash.text("playbook"),), 2)
    assert list(known_faults(["3.7.3", ""])) == []
