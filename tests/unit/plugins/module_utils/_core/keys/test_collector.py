# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which processes of kube-controller-manager may remember the owners of the selected keys as deleted."""

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.keys.kubernetes.collector import Collectors
from ansible_collections.quorum.etcd.plugins.module_utils._core.keys.patterns import Selection
from ansible_collections.quorum.etcd.plugins.module_utils._core.keys.writes import Write

ROOT = b"/registry/"
DELETED = Write(11, "", b"/registry/secrets/shop/deleted")
REMAINING = Write(12, "", b"/registry/secrets/shop/remaining")
AFTER_THE_RESTART = {
    "the deletion continues": ([REMAINING], True),
    "an object is marked": ([REMAINING._replace(is_put=True, is_update=True, is_terminating=True)], True),
    "a range is deleted": ([Write(12, "", ROOT, b"/registry0")], True),
    "a restored object is deleted again": ([DELETED._replace(is_put=True), DELETED], True),
    "an object is updated": ([REMAINING._replace(is_put=True, is_update=True)], False),
    "a new object comes and goes": ([REMAINING._replace(is_put=True), REMAINING], False),
    "a Pod ends": ([Write(12, "", b"/registry/pods/shop/web")], False),
    "another namespace": ([Write(12, "", b"/registry/secrets/ci/token")], False),
}


@pytest.mark.parametrize("case", AFTER_THE_RESTART)
def test_a_new_process_counts_only_if_it_has_seen_part_of_the_loss(case):
    writes, counts = AFTER_THE_RESTART[case]
    collectors = Collectors({ROOT: "first"}, Selection(["/registry/*/shop/*"]), source_entry=10)
    collectors.add(DELETED)
    collectors.holders[ROOT] = "second"
    for write in writes:
        collectors.add(write)
    assert collectors.found == ({"first", "second"} if counts else {"first"})
