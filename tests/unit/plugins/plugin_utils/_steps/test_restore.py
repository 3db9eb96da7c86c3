# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The steps of `restore`, with restore_plan.py."""

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.clients.clients import client_targets

from tests.support.module_results import default_result
from tests.support.recorder import HELD
from tests.unit.plugins.module_utils._core.role.clients.test_clients import CURRENT, with_clients
from tests.unit.plugins.module_utils._core.role.instances import POD
from tests.unit.plugins.plugin_utils._steps.checked import play
from tests.unit.plugins.plugin_utils._steps.states import DATA, SHA256, SNAPSHOT, foreign, restoring, with_password

STAGED = {**default_result("etcd_snapshot_restore", "staged"), "was_in_place": False}
COPY = f"{DATA}/restore.snapshot"
DESCRIBE, PLACE = "transfers describe_copy", "transfers place"
STAGE, STOP, ACTIVATE = "etcd_snapshot_restore staged", "member_service stop", "member_service activate_restored"


@pytest.mark.parametrize(("image", "labels"), [("etcd:3.6", ["member_image_binary"]), ("", [])])
def test_a_rehearsal_gets_the_binary_of_a_static_pod(image, labels):
    assert play("restore.copy_binary", foreign("restore", supervisor=POD, image=image).context()).labels == labels


def test_the_new_data_is_staged_and_rehearsed():
    step = play("restore.stage", restoring().context())
    copy, staging = step.calls[1:]
    assert (copy.label, copy.args["target"], copy.start) == (PLACE, COPY, staging.start)
    assert (staging.label, staging.args["rehearse_with"]) == ("etcd_snapshot_restore staged", "/usr/bin/etcd")
    assert staging.args["min_revision"] > 10**9


def back_up_or_copy(host, run=None, **answers):
    return play("restore.back_up_or_copy", (run or restoring(backup_dir="/b")).context(host), **answers)


def test_one_host_takes_the_backup():
    step = back_up_or_copy("h1")
    assert step.labels == ["etcd_backup stage_backup"]
    assert (step.result["backup_taker"], "snapshot" in step.result) == ("h1", True)


def test_the_other_hosts_get_the_snapshot_during_the_backup():
    step = back_up_or_copy("h2")
    assert (step.labels, step.args(DESCRIBE)["checksum"], step.result["backup_taker"]) == (
        [DESCRIBE, PLACE],
        False,
        "h1",
    )
    assert step.leases["h2"].unused_snapshot == COPY


def test_the_copy_of_an_interrupted_run_outlasts_a_failed_backup():
    step = back_up_or_copy("h2", **{DESCRIBE: {"size": 1}})
    assert (step.labels, step.leases["h2"].unused_snapshot, step.result["backup_taker"]) == ([DESCRIBE], "", "h1")


def test_a_new_host_gets_the_snapshot_only_after_its_installation():
    run = restoring(backup_dir="/b")
    run.of["h2"]["observed"]["host"]["data_dir"]["state"] = "absent"
    step = back_up_or_copy("h2", run)
    assert (step.labels, step.result["backup_taker"]) == ([], "h1")


def test_the_first_host_has_its_own_options_for_a_backup_on_another_host():
    run = restoring(backup_dir="/b")
    run.of["h1"]["options"]["backup_dir"] = "/first"
    run.of["h1"]["observed"]["host"]["running"] = False
    step = back_up_or_copy("h1", run)
    (call,) = step.calls
    assert (call.host, call.args["controller"]["dest"], step.result["ran_on"]) == ("h2", "/first", "h2")
    assert [bool(back_up_or_copy(host, run).calls) for host in ("h2", "h3")] == [False, True]


@pytest.mark.parametrize(("check_mode", "planned"), [(True, ["n2"]), (False, [])])
def test_no_snapshot_is_copied_unless_it_is_restored(check_mode, planned):
    run = restoring(backup_dir="/b", check_mode=check_mode)
    run.plan["restore"] = planned
    step = back_up_or_copy("h2", run)
    assert (step.calls, step.result["backup_taker"]) == ([], "h1")


@pytest.mark.parametrize(("size", "copy_count"), [(1, 0), (None, 1)])
def test_a_snapshot_is_copied_again_only_if_it_is_gone(size, copy_count):
    leases = {"h1": HELD._replace(unused_snapshot=COPY)}
    step = play("restore.stage", restoring().context(), leases=leases, **{DESCRIBE: {"size": size}})
    assert (len(step.all(PLACE)), step.labels[-1], step.leases["h1"].unused_snapshot) == (copy_count, STAGE, "")
    assert not step.args(DESCRIBE)["checksum"]


def test_an_unused_snapshot_is_deleted_when_the_run_fails():
    state = restoring().context(leased_host="h2")
    step = play("lease.release", state, leases={"h2": HELD._replace(unused_snapshot=COPY)})
    assert [(call.host, call.args["paths"]) for call in step.all("host_cleanup")] == [("h2", [COPY])]


@pytest.mark.parametrize(("host", "last"), [("h1", STAGE), ("h2", "member_backups store_replay")])
def test_the_host_that_has_replayed_saves_the_staged_result(host, last):
    run, origin = restoring(backup_host_dir="/saved"), {"sha256": "ab", "until": "end"}
    run.shared["snapshot"].update(
        file="/temporary", replay={"host": "h2", "origin": origin, "last_index": 9, "replaces": ""}
    )
    step = play("restore.stage", run.context(host))
    assert (step.all(PLACE)[0].upload, step.labels[-1]) == ("/temporary", last)
    assert [(one.args["path"], one.args["record"]["replay"]) for one in step.all("member_backups")] in (
        [],
        [(COPY, origin)],
    )


@pytest.mark.parametrize(("sha256", "labels"), [(SHA256, [DESCRIBE, STAGE]), ("other", [DESCRIBE, PLACE, STAGE])])
def test_the_copy_of_an_interrupted_run_is_reused_only_if_it_is_the_same_file(sha256, labels):
    run = restoring()
    run.shared["snapshot"]["file"] = str(SNAPSHOT)
    step = play("restore.stage", run.context(), **{DESCRIBE: {"size": 1, "sha256": sha256}})
    assert (step.args(DESCRIBE)["checksum"], step.labels, len(step.stagings)) == (True, labels, labels.count(PLACE))
    assert (step.outcome, step.result["cluster_id"]) == ("ok", STAGED["cluster_id"])


def test_a_snapshot_that_has_vanished_from_the_controller_is_refused(tmp_path):
    run = restoring()
    run.shared["snapshot"]["file"] = str(tmp_path / "gone.db")
    step = play("restore.stage", run.context(), **{DESCRIBE: {"size": 1, "sha256": SHA256}})
    assert (step.outcome, step.labels) == ("path_unusable", [DESCRIBE])


@pytest.mark.parametrize("name", ["restore.stage", "restore.back_up_or_copy"])
def test_no_snapshot_is_copied_to_a_disk_that_it_would_fill(name):
    step = play(name, restoring().context("h2"), **{DESCRIBE: {"free": 0}})
    assert (step.outcome, step.all(PLACE)) == ("too_little_room", [])


@pytest.mark.parametrize(
    ("host", "check_mode", "texts"), [("h1", False, ["77\n"]), ("h2", False, []), ("h1", True, [])]
)
def test_the_first_host_of_a_real_run_records_the_revision_on_the_controller(tmp_path, host, check_mode, texts):
    run = restoring(backup_dir=str(tmp_path / "new"), check_mode=check_mode)
    step = play("restore.record_revision", run.context(host, staged_data={**STAGED, "revision": 77}))
    assert step.args("host_files")["files"][0]["content"] == "77\n"
    assert [path.read_text() for path in tmp_path.glob("new/.restored*")] == texts


def test_a_client_is_asked_to_reload():
    run = with_clients("restore")
    (call,) = play("restore.request_reload", run.context(client=client_targets(run.context())[0])).calls
    assert (call.host, call.label) == ("cp1", "client_files request_reload")


def test_api_servers_are_stopped_and_started_with_another_tools_cluster():
    state = foreign("restore", api_servers=["/manifests/api.yaml"]).context()
    assert play("restore.stop_api_servers", state).args(STOP)["manifest"] == "/manifests/api.yaml"
    assert play("restore.finish_foreign", state).labels == ["member_service start", "host_cleanup"]


@pytest.mark.parametrize(("was_in_place", "kills"), [(False, [(STOP, True)]), (True, [])])
def test_a_member_is_killed_unless_it_has_the_new_data(was_in_place, kills):
    state = restoring().context(staged_data={**STAGED, "was_in_place": was_in_place})
    assert [(call.label, call.args["kill"]) for call in play("restore.stop", state).calls] == kills


def test_only_the_staged_data_is_activated():
    state = restoring().context(staged_data={**STAGED, "cluster_id": "c2", "member": {"id": "b1"}})
    step = play("restore.activate", state, member_service={"kept": ["/old"]})
    args = step.args(ACTIVATE)
    assert (args["cluster_id"], args["member_id"], step.result["kept"]) == ("0xc2", "0xb1", ["/old"])


@pytest.mark.parametrize(
    ("was_in_place", "cluster_id", "removes", "outcome"),
    [(True, "c2", 1, "ok"), (False, "c1", 0, "verification_failed")],
)
def test_the_started_member_must_have_the_restored_data(was_in_place, cluster_id, removes, outcome):
    staged = {**STAGED, "was_in_place": was_in_place, "cluster_id": "c2", "members": [], "revision": 0}
    found = {"directory": {"cluster_id": cluster_id, "stored_members": [], "stored_removed": []}}
    step = play("restore.verify", restoring().context(staged_data=staged, restored=staged), etcd_data_dir_info=found)
    assert (len(step.all("host_cleanup")), step.outcome) == (removes, outcome)


@pytest.mark.parametrize(
    ("restores", "actions", "outcome"),
    [(["n1"], ["enable"], "ok"), ([], [], "ok"), ([], ["enable"], "verification_failed")],
)
def test_data_that_an_earlier_run_has_restored_must_have_authentication(restores, actions, outcome):
    run = with_password(restoring())
    run.plan["restore"] = restores
    answer = {"plan": [{"action": action} for action in actions]}
    assert play("restore.verify_access", run.context(), etcd_authentication=answer).outcome == outcome


@pytest.mark.parametrize(("is_enabled", "file"), [(True, "/etc/password"), (False, None)])
def test_a_password_file_on_the_host_never_enables_authentication(is_enabled, file):
    run = restoring()
    run.shared["snapshot"]["snapshot"]["authentication"] = is_enabled
    state = run.context()
    state.desired["credentials"]["root_password_file"] = "/etc/password"
    assert play("restore.stage", state).args(STAGE).get("root_password_file") == file


def test_a_client_must_be_able_to_read_the_restored_data():
    run = with_clients("restore", {**CURRENT, "access_problem": "permission denied"})
    assert play("restore.verify_access", run.context()).outcome == "client_failed"
