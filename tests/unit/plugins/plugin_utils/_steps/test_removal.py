# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The steps of `remove`."""

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.data import disposal

from tests.unit.plugins.module_utils._core.role.existing.test_startable import BROKEN
from tests.unit.plugins.module_utils._core.role.runs import SCRIPT, Run, member
from tests.unit.plugins.plugin_utils._steps.checked import play
from tests.unit.plugins.plugin_utils._steps.states import planned_disposal

STOP = "member_service stop"


def removing(name="n3", healthy=True, **options):
    run = Run("remove", member=name, **options)
    run.shared["status"] = {"members": [member(1), member(2), member(3, healthy=healthy)]}
    return run


@pytest.mark.parametrize(("healthy", "labels"), [(True, ["etcd_member absent"]), (False, [])])
def test_the_removal_of_a_healthy_member_is_tried_before_its_clients_are_moved(healthy, labels):
    run = removing(healthy=healthy)
    run.observed("h3")["service"]["dependents"] = ["app.service"]
    step = play("removal.check", run.context(), etcd_member={"changed": True})
    assert (step.labels, step.result["changed"], len(step.shown)) == (labels, False, 1)


@pytest.mark.parametrize(
    ("host", "healthy", "labels"), [("h3", True, ["etcd_gate stoppable", STOP]), ("h3", False, []), ("h1", True, [])]
)
def test_only_the_leaving_member_of_a_healthy_cluster_stops_first(host, healthy, labels):
    step = play("removal.stop_first", removing(healthy=healthy).context(host))
    assert step.labels == labels
    assert all(call.args["disable"] for call in step.all(STOP))


@pytest.mark.parametrize(("name", "option"), [("n1", "name"), ("0xa3", "member_id")])
def test_a_member_is_removed_by_name_or_id(name, option):
    step = play("removal.remove", removing(name).context(), etcd_member={"members": [member(2)]})
    assert (step.outcome, step.args("etcd_member absent")[option]) == ("ok", name)


@pytest.mark.parametrize(
    ("name", "third", "outcome"),
    [("h3", "n3", "member_may_remain"), ("h2", "h2", "ambiguous_name"), ("n3", "other", "ambiguous_identity")],
)
def test_a_doubtful_name_is_refused_before_anything_is_stopped(name, third, outcome):
    run = removing(name)
    run.shared["status"]["members"][2]["name"] = third
    assert play("removal.check", run.context()).outcome == outcome


def test_a_host_whose_member_remains_under_another_name_is_not_stopped():
    step = play("removal.remove", removing().context(), etcd_member={"members": [member(3, name="other")]})
    assert step.outcome == "ambiguous_identity"


@pytest.mark.parametrize(
    ("host", "wipes", "labels"),
    [
        ("h3", False, [STOP]),
        ("h3", True, [STOP, "host_files", "member_data keep", "host_cleanup"]),
        ("h1", True, []),
    ],
)
def test_only_the_leaving_host_is_wiped_and_only_on_request(host, wipes, labels):
    state = removing(wipe_stale_data=wipes).context(host, disposal=planned_disposal(disposal.UNVERIFIED))
    step = play("removal.decommission", state)
    assert step.labels == labels
    assert all(call.args["disable"] for call in step.all(STOP))


def test_the_remaining_hosts_get_the_remaining_endpoints():
    run = removing()
    run.observed()["files"][SCRIPT] = "checksum"
    run.shared["removal"] = {"members": [member(1), member(2)]}
    (file,) = play("removal.update_script", run.context()).args("host_files")["files"]
    assert (file["path"], "10.0.0.3" in file["content"]) == (SCRIPT, False)
    assert play("removal.update_script", run.context("h3")).outcome == "idle"


@pytest.mark.parametrize(("name", "outcome"), [("n1", "disk_error"), ("0xa1", "disk_error"), ("n3", "ok")])
def test_no_removal_leaves_the_quorum_to_a_failed_disk(name, outcome):
    run = removing(name)
    run.observed("h3")["disks"] = [BROKEN]
    assert play("removal.check", run.context()).outcome == outcome
