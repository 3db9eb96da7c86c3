# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Progress messages while a learner catches up."""

from __future__ import annotations

from types import SimpleNamespace

import pytest
from ansible_collections.quorum.etcd.plugins.plugin_utils._steps import members


def behind(index):
    progress = {"raft_index": index, "leader_raft_index": 900, "percent": index // 9}
    return {"failed": True, "refusal": {"code": "learner_not_ready", "progress": progress}}


@pytest.mark.parametrize(
    ("results", "timeouts"),
    [
        ([{"changed": True}], [10]),
        ([behind(100), behind(500), {"changed": True}], [10, 10, 10]),
        ([behind(100), behind(100), behind(100)], [10, 10, 40]),
        ([behind(index) for index in range(5)], [10, 10, 10, 10, 20]),
    ],
    ids=["ready", "catches up", "stalls", "too slow"],
)
def test_a_catch_up_is_reported_and_takes_no_longer_than_the_task_allows(monkeypatch, results, timeouts):
    waited, reports = [], []

    def call(one):
        waited.append(one.args["wait_timeout"])
        return results[len(waited) - 1]

    monkeypatch.setattr(members, "time", SimpleNamespace(monotonic=lambda: sum(waited)))
    monkeypatch.setattr(members, "report", reports.append)
    options = {"wait_timeout": 60, "stall_timeout": 30, "accept": []}
    run = SimpleNamespace(options=options, move={"name": "n4", "peer_urls": []})
    step = SimpleNamespace(run=run, call=call, connection={})
    assert members.promote(step) == results[-1]
    assert waited == timeouts
    assert ["of 900" in text for text in reports] == [True] * (len(results) - 1)
