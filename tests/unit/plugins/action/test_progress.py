# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Progress messages during long steps."""

from __future__ import annotations

import threading
from types import SimpleNamespace

import pytest
from ansible_collections.quorum.etcd.plugins.action import etcd_member
from ansible_collections.quorum.etcd.plugins.plugin_utils import _progress

IN_ROLE = {"ansible_role_name": etcd_member.ROLE, "inventory_hostname": "n1"}


def test_a_step_is_described_at_intervals_and_a_short_one_not_at_all(monkeypatch):
    seen, twice = [], threading.Event()
    monkeypatch.setattr(_progress, "report", lambda text, _seconds: (seen.append(text), len(seen) > 1 and twice.set()))
    with _progress.progress(lambda: "short"):
        pass
    monkeypatch.setattr(_progress, "INTERVAL_SECONDS", 0.001)
    with _progress.progress(lambda: f"step {len(seen)}"):
        assert twice.wait(60)
    assert seen[:2] == ["step 0", "step 1"]


def behind(index):
    progress = {"raft_index": index, "leader_raft_index": 900, "percent": index // 9}
    return {"failed": True, "refusal": {"code": "learner_not_ready", "progress": progress}}


@pytest.mark.parametrize(
    ("variables", "results", "timeouts"),
    [
        (IN_ROLE, [{"changed": True}], [10]),
        (IN_ROLE, [behind(100), behind(500), {"changed": True}], [10, 10, 10]),
        (IN_ROLE, [behind(100), behind(100), behind(100)], [10, 10, 40]),
        (IN_ROLE, [behind(index) for index in range(5)], [10, 10, 10, 10, 20]),
        ({}, [behind(100)], [60]),
    ],
    ids=["ready", "catches up", "stalls", "too slow", "outside the role"],
)
def test_a_catch_up_is_reported_and_takes_no_longer_than_the_task_allows(monkeypatch, variables, results, timeouts):
    waited, reports, arguments = [], [], {"state": "promoted", "wait_timeout": 60}

    def execute(module_args=arguments, **_options):
        waited.append(module_args["wait_timeout"])
        return results[len(waited) - 1]

    monkeypatch.setattr(etcd_member, "time", SimpleNamespace(monotonic=lambda: sum(waited)))
    monkeypatch.setattr(etcd_member, "report", lambda text, _seconds: reports.append(text))
    action = object.__new__(etcd_member.ActionModule)
    action._task, action._execute_module = SimpleNamespace(args=arguments, async_val=0), execute
    assert action.execute(variables).items() >= results[-1].items()
    assert waited == timeouts
    assert ["of 900" in text for text in reports] == [True] * (len(results) - 1)
