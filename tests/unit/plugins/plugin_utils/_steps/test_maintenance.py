# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The steps of `maintain`."""

import pytest

from tests.support.module_results import error
from tests.support.recorder import RUN_ID
from tests.unit.plugins.module_utils._core.role.runs import Run
from tests.unit.plugins.plugin_utils._steps.checked import play

REMOVAL = "member_data remove_leftovers"


def maintaining(leftovers=(), **options):
    run = Run("maintain", **options)
    disk = {"path": "/data", "free": 5, "free_inodes": 9, "database_size": 3, "leftovers": dict(leftovers)}
    run.observed()["disks"] = [disk]
    return run


def test_the_sizes_are_shown():
    assert "n3" in play("maintenance.show_sizes", maintaining().context()).result["text"]


@pytest.mark.parametrize(("leftovers", "free"), [({"/data/db.tmp.1": 3}, 8), ({}, 5)])
def test_the_space_of_a_failed_defragmentation_is_freed(leftovers, free):
    answer = {"changed": True, "disks": [{"free": 8}]}
    step = play("maintenance.remove_leftovers", maintaining(leftovers).context(), member_data=answer)
    assert step.result["disks"][0]["free"] == free


@pytest.mark.parametrize(("answer", "warnings"), [({}, 0), (error("server_error"), 1)])
def test_the_cleanup_never_replaces_the_cause_of_a_failure(answer, warnings):
    step = play("maintenance.clean_up", maintaining().context(leased_host="h2"), member_data=answer)
    assert (step.outcome, step.labels, step.calls[0].host, len(step.warnings)) == ("ok", [REMOVAL], "h2", warnings)


@pytest.mark.parametrize("name", ["disarm_alarms", "defragment"])
def test_the_modules_get_the_lease_and_the_free_space(name):
    (call,) = play(f"maintenance.{name}", maintaining().context()).calls
    assert (call.args["lease"]["run_id"], call.args["disks"]) == (RUN_ID, [{"name": "n1", "path": "/data", "free": 5}])
