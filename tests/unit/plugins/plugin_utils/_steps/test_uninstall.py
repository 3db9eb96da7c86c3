# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The steps of `uninstall`."""

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.data import disposal

from tests.support.module_results import default_result, output
from tests.unit.plugins.module_utils._core.role.data.test_uninstall import stopped
from tests.unit.plugins.module_utils._core.role.runs import HOSTS
from tests.unit.plugins.plugin_utils._steps.checked import play
from tests.unit.plugins.plugin_utils._steps.states import DATA, planned_disposal

STATUS = default_result("etcd_cluster_info", {})
NOT_PACKAGED = {"dpkg --search": output(rc=1)}


def deleted(step):
    return [path for call in step.all("host_cleanup") for path in call.args["paths"]]


@pytest.mark.parametrize(("forget", "outcome"), [("etcd", "ok"), ("other", "uninstall_unconfirmed")])
def test_the_user_must_name_the_cluster(forget, outcome):
    assert play("uninstall.query", stopped(forget=forget).context()).outcome == outcome


@pytest.mark.parametrize(("status", "labels"), [(STATUS, []), ({}, ["etcd_data_dir_info"])])
def test_without_quorum_the_members_are_read_from_the_data(status, labels):
    assert play("uninstall.read_data", stopped().context(status=status)).labels == labels


def test_data_is_deleted_only_after_a_backup():
    run = stopped(wipe_stale_data=True)
    result = play("uninstall.check", run.context(status=STATUS)).result
    assert (result["fates"], result["takes_backup"]) == (dict.fromkeys(HOSTS, disposal.BACKED_UP), True)
    assert play("uninstall.check", run.context()).outcome == "no_quorum"


@pytest.mark.parametrize(("record", "undoes"), [(None, []), ("checksum", ["member_change resolve"])])
def test_the_marker_is_written_last(record, undoes):
    run = stopped()
    run.observed()["files"]["/etc/etcd/change.json"], run.observed()["history"]["record"] = record, None
    step = play("uninstall.begin", run.context())
    assert step.labels == [*undoes, "host_files", "host_files"]
    assert step.calls[-1].args["files"][0]["path"].endswith(".uninstalled")


def test_the_timers_are_removed_before_the_member_is_disabled():
    step = play("uninstall.stop", stopped().context())
    assert (step.labels, step.calls[-1].args["disable"]) == (["host_cleanup"] * 4 + ["member_service stop"], True)


@pytest.mark.parametrize(("fate", "labels"), [(disposal.SET_ASIDE, ["member_data keep"]), (disposal.BACKED_UP, [])])
def test_data_without_a_backup_is_set_aside(fate, labels):
    assert play("uninstall.set_aside", stopped().context(disposal=planned_disposal(fate))).labels == labels


@pytest.mark.parametrize("wipes", [False, True])
def test_the_data_is_deleted_only_on_request_and_after_its_marker(wipes):
    step = play("uninstall.delete", stopped(wipe_stale_data=wipes, install_from="present").context())
    assert step.labels == ["host_files", "host_cleanup"] * wipes + ["host_cleanup"]
    assert (f"{DATA}/member" in deleted(step)) == wipes


@pytest.mark.parametrize("name", ["begin", "stop", "delete"])
def test_a_host_without_the_roles_member_is_left_alone(name):
    assert play(f"uninstall.{name}", stopped(is_deployed=False, wipe_stale_data=True).context()).calls == []


@pytest.mark.parametrize(
    ("options", "answers", "removes", "deletes"),
    [
        ({}, {}, True, False),
        ({}, {"dpkg --dry-run": output(rc=1, stderr="another package depends on it")}, False, False),
        ({}, {"host_packages": {"requested": []}}, False, False),
        ({"hold_packages": False}, NOT_PACKAGED, False, False),
        ({"install_from": "archive"}, {}, True, False),
        ({"install_from": "archive"}, NOT_PACKAGED, False, True),
    ],
)
def test_binaries_are_removed_in_the_way_that_they_were_installed(options, answers, removes, deletes):
    step = play("uninstall.delete", stopped(**options).context(), **answers)
    assert (bool(step.all("dpkg --remove")), bool(step.result["packages"])) == (removes, removes)
    assert ("/usr/bin/etcd" in deleted(step)) == deletes
