# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The arguments and calls that the steps share."""

from types import SimpleNamespace

from ansible_collections.quorum.etcd.plugins.plugin_utils._steps import cluster

CONNECTION = {"endpoints": ["https://10.0.0.1:2379"]}


def test_a_code_that_one_call_accepts_is_not_accepted_by_the_next():
    run = SimpleNamespace(options={"accept": ["v2_keys"], "wait_timeout": 7})
    step = SimpleNamespace(run=run, connection=CONNECTION)
    assert cluster.waiting(step, "ambiguous_name")["accept"] == ["v2_keys", "ambiguous_name"]
    assert cluster.waiting(step) == {"connection": CONNECTION, "accept": ["v2_keys"], "wait_timeout": 7}


def test_a_status_neither_hashes_nor_counts_the_keys_unless_requested():
    plain = cluster.status_call(CONNECTION).args
    assert (plain["hash"], plain["count_keys"], plain["expires_within_days"]) == (False, False, 0)
    assert cluster.status_call(CONNECTION, hashes=True).args == {**plain, "hash": True}
    assert cluster.status_call(CONNECTION, count_keys=True).args == {**plain, "count_keys": True}
