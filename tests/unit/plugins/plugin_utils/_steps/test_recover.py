# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The steps of `recover`."""

import shutil

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.install.files import recovery_marker
from ansible_collections.quorum.etcd.plugins.plugin_utils._steps import recover

from tests.support.module_results import FREE, default_result, error
from tests.unit.plugins.module_utils._core.role.runs import HOSTS
from tests.unit.plugins.plugin_utils._steps.checked import play
from tests.unit.plugins.plugin_utils._steps.states import DATA, SNAPSHOT, restoring, with_password
from tests.unit.plugins.plugin_utils._steps.test_restore import STAGED, STOP


@pytest.fixture
def snapshot(tmp_path):
    return shutil.copy(SNAPSHOT, tmp_path / "monday.db")


def recovering(**options):
    run = restoring("recover", recover_from="n2", **options)
    run.shared["recovery"] = {"action": "recover", "survivor": "n2", "database_only": False}
    for host in HOSTS:
        run.of[host]["data_dir"] = default_result("etcd_data_dir_info", "")
    return run


def interrupted(action):
    run = recovering()
    run.shared["recovery"]["action"] = action
    run.observed()["files"][recovery_marker(run.context())] = "checksum"
    run.observed()["set_aside"] = [f"{DATA}/member-before-restore"]
    return run


def test_a_recovery_is_marked_even_if_the_controller_cannot_record_the_revision(snapshot):
    state = recovering(backup_dir=f"{snapshot}/below").context(staged_data=STAGED)
    step = play("restore.record_revision", state)
    assert (step.args("host_files")["files"][-1]["path"], len(step.warnings)) == (recovery_marker(state), 1)
    assert play("recover.end_recovery", state).args("host_cleanup")["paths"] == [recovery_marker(state)]


def test_every_page_of_a_survivor_is_read_again_after_its_stop():
    assert play("recover.read_data_dir", recovering().context()).args("etcd_data_dir_info")["count_keys"]
    step = play("recover.stop_and_read", recovering().context())
    assert (step.labels, step.args(STOP)["kill"]) == ([STOP, "etcd_data_dir_info"], False)


@pytest.mark.parametrize(
    ("after_stop", "action", "outcome", "reads"),
    [
        (False, "recover", "ok", 3),
        (True, "recover", "ok", 0),
        (True, "start", "quorum_alive", 0),
        (False, "none", "ok", 0),
    ],
)
def test_a_recovery_assesses_the_data_first_and_ends_if_quorum_returns(after_stop, action, outcome, reads):
    answer = {"action": action, "changed": action != "none"}
    step = play("recover.plan_recovery", recovering().context(), {"after_stop": after_stop}, recovery_plan=answer)
    assert (step.outcome, len(step.all("member_data"))) == (outcome, reads)
    assert (step.calls[0].args["survivor"], step.calls[0].args["database_only"]) == ("n2", False)


def test_the_survivor_may_be_named_by_its_host():
    run = recovering()
    run.of["h1"]["options"]["recover_from"] = "h2"
    step = play("recover.plan_recovery", run.context(), recovery_plan={"action": "recover", "survivor": "n2"})
    assert step.calls[0].args["survivor"] == "n2"


@pytest.mark.parametrize("is_enabled", [False, True])
def test_check_mode_shows_that_authentication_is_enabled(is_enabled):
    run = with_password(recovering(check_mode=True))
    run.of["h2"]["data_dir"]["directory"]["auth_enabled"] = is_enabled
    answer = {"action": "recover", "survivor": "n2", "changed": True}
    text = play("recover.plan_recovery", run.context(), recovery_plan=answer).result["text"]
    assert ("etcd_cluster_root_password" in text) is not is_enabled


def test_the_plan_names_the_rest_of_an_interrupted_recovery():
    answer = {"action": "start", "changed": True, "text": "", "diff": {"prepared": ""}}
    result = play("recover.plan_recovery", interrupted("start").context(), recovery_plan=answer).result
    assert result["diff"]["prepared"] == result["text"] != ""


@pytest.mark.parametrize(("action", "outcome"), [("start", "ok"), ("none", "timeout"), ("recover", "idle")])
def test_a_recovery_resumes_without_a_response_only_if_it_starts_the_members(action, outcome):
    step = play("recover.resume_recovery", interrupted(action).context(), etcd_cluster_info=error("timeout"))
    assert step.outcome == outcome


def test_the_trial_rehearses_the_survivors_data(snapshot):
    answer = {"snapshot": {"path": str(snapshot)}}
    step = play("recover.save_survivor", recovering(backup_dir="/b").context(), {"is_trial": True}, etcd_backup=answer)
    (call,) = step.all("etcd_backup")
    assert (call.host, call.args["rehearse_with"], step.result["key_count"]) == ("h2", "/usr/bin/etcd", 3)
    assert play("recover.save_survivor", recovering().context()).outcome == "invalid_variable"


def test_with_recipients_only_an_encrypted_copy_reaches_the_backup_directory(snapshot, monkeypatch, tmp_path):
    def store(plain, directory, recipients):
        if directory.endswith("/full"):
            raise OSError(28, "No space left on device")
        return plain._replace(path=f"{directory}/{recipients[0]}.age")

    def save(directory):
        state = recovering(backup_dir=directory, backup_recipients=["age1"]).context()
        return play("recover.save_survivor", state, etcd_backup={"snapshot": {"path": str(snapshot)}})

    monkeypatch.setattr(recover, "store_encrypted", store)
    step = save(f"{tmp_path}/b")
    assert "/plaintext/" in step.args("etcd_backup")["controller"]["dest"]
    assert (step.result["snapshot"]["path"], step.result["file"]) == (f"{tmp_path}/b/age1.age", str(snapshot))
    assert (tmp_path / "b/.gitignore").exists()
    assert save(f"{tmp_path}/full").outcome == "path_unusable"


@pytest.mark.parametrize("check_mode", [False, True])
def test_the_final_snapshot_of_a_real_run_replaces_that_of_the_trial(snapshot, check_mode):
    run = recovering(backup_dir="/b", check_mode=check_mode)
    run.shared["snapshot"]["snapshot"]["path"] = str(snapshot)
    step = play("recover.save_survivor", run.context())
    assert (step.labels, snapshot.exists()) == (["etcd_backup stage_backup"], check_mode)


@pytest.mark.parametrize(
    ("running", "free", "outcome"), [(["h3"], 0, "too_little_room"), (["h3"], FREE, "ok"), ([], 0, "idle")]
)
def test_a_recovery_checks_the_space_while_a_member_still_runs(running, free, outcome):
    run = recovering()
    for host in HOSTS:
        run.host(host)["running"] = host in running
    assert play("recover.require_recovery_space", run.context(), probes={"free": free}).outcome == outcome
