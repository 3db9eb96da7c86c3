# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The steps of a restore from a downloaded directory, and from one of its files."""

from __future__ import annotations

import os
import shlex
import tempfile

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.data import later_states
from ansible_collections.quorum.etcd.plugins.plugin_utils import _plaintext
from ansible_collections.quorum.etcd.plugins.plugin_utils._steps import replay, restore_source

from tests.support.next_steps import step_of
from tests.unit.plugins.module_utils._core.role.data.test_deletions import DELETION
from tests.unit.plugins.module_utils._core.role.runs import HOSTS, Run
from tests.unit.plugins.module_utils._operations.archive.scripted_bucket import ScriptedBucket, damage
from tests.unit.plugins.module_utils._operations.archive.test_bucket import with_early_death
from tests.unit.plugins.plugin_utils._steps.checked import play
from tests.unit.plugins.plugin_utils._steps.host_backups import serving
from tests.unit.plugins.plugin_utils._steps.states import with_logs, with_password, with_state
from tests.unit.plugins.plugin_utils._steps.test_increments import without_data
from tests.unit.plugins.plugin_utils._steps.test_replay import APPLY, from_wals, replaying


@pytest.fixture
def bucket(tmp_path):
    with pytest.MonkeyPatch.context() as monkeypatch:
        return with_early_death(ScriptedBucket(tmp_path, monkeypatch))


@pytest.fixture(autouse=True)
def lasting_files(tmp_path, monkeypatch):
    """The files of one step must outlast it, as in a run."""
    monkeypatch.setattr(_plaintext, "new_directory", lambda: tempfile.mkdtemp(dir=tmp_path))


def verify(source, entry_point="restore", **options):
    run = Run(entry_point, restore_from=str(source), **options)
    return run, play("restore_source.verify", run.context())


def on_new_hosts(run):
    for host in HOSTS:
        run.observed(host)["host"]["data_dir"]["state"] = "absent"
    return without_data(with_logs(run))


def continue_with(name, source, entry_point="restore", version="3.6.16", found=None, **options):
    run, verified = verify(source, entry_point, **options)
    run.shared["snapshot"] = verified.result
    for host in HOSTS:
        run.observed(host)["version"] = version
    return play(name, on_new_hosts(run).context(), **from_wals(found or {}), **serving())


def commands_in(text):
    return [shlex.split(line) for line in text.splitlines() if line.lstrip().startswith("ansible-playbook")]


@pytest.mark.parametrize(
    ("entry_point", "options", "start"),
    [
        ("restore", {}, ["whole.yml"]),
        ("restore_keys", {}, ["quorum.etcd.restore"]),
        ("restore_keys", {"restore_keys": ["/a/*"]}, ["quorum.etcd.restore", "-e", "etcd_cluster_restore_keys=/a/*"]),
    ],
)
def test_without_a_target_the_command_for_the_latest_state_is_printed(bucket, entry_point, options, start):
    _run, step = verify(bucket.root, entry_point, **options)

    target = ["-e", f"etcd_cluster_restore_from={bucket.root}", "-e", "etcd_cluster_restore_until=end"]
    assert (step.outcome, step.calls) == ("invalid_variable", [])
    assert commands_in(step.result["text"]) == [["ansible-playbook", "-i", "hosts.yml", *start, *target]]


def test_a_revision_needs_one_file(bucket):
    _run, step = verify(bucket.root, "restore_keys", restore_revision="2")
    assert (step.outcome, step.shown) == ("invalid_variable", [])


@pytest.mark.parametrize(("until", "advises_file"), [("end", True), ("5", False)])
def test_directory_without_a_backup_points_to_the_other_backups(bucket, until, advises_file):
    for backup in bucket.root.rglob("*.db"):
        backup.unlink()

    _run, step = verify(bucket.root, restore_until=until)

    assert (step.outcome, "restore_from=FILE" in step_of(step.result)) == ("snapshot_missing", advises_file)


def test_each_cluster_gets_its_own_command(bucket):
    bucket.add_backup("xyz")
    line = {"arguments": [], "omitted": ["etcd_cluster_root_password"]}
    _run, step = verify(bucket.root, restore_until="end", whole_command_line=line)

    sources = [command[-3].partition("=")[2] for command in commands_in(step.result["text"])]
    assert (step.outcome, sources) == ("ambiguous_source", [f"{bucket.root}@2", f"{bucket.root}@7"])
    assert all("etcd_cluster_forget=etcd" in command for command in commands_in(step.result["text"]))
    assert "etcd_cluster_root_password" in step.result["text"]
    assert verify(sources[1], restore_until="end")[1].result["raft_index"] == 3


def test_selected_backup_and_increments_are_replayed_without_another_search(bucket):
    damage(bucket.backups("n1")[-1])
    step = continue_with("replay.apply", bucket.root, restore_until="end")

    (call,) = step.all(APPLY)
    assert (call.args["last_index"], call.args["log"]["uses_wal"]) == (8, False)
    assert call.upload == str(bucket.backups("n3")[-1])
    assert step.result["snapshot"]["path"] in step.result["notes"]
    assert len(verify(bucket.root, restore_until="end")[1].warnings) == 1


def test_new_cluster_starts_above_every_revision_in_the_directory(bucket):
    bucket.add_backup("abcdefgh", "n1", is_restored=True)
    run, step = verify(f"{bucket.root}@2", restore_until="4")
    run.shared["snapshot"] = step.result

    assert max(later_states.known_revisions(on_new_hosts(run).context())) == 10**9 + 10


def test_list_of_deletions_keeps_the_directory_in_its_commands(bucket):
    hidden = {"group_count": 1, "key_count": 1, "patterns": ["/x/*"], "has_more_patterns": False}
    found = {"found": {"deletions": [DELETION], "hidden": hidden}}
    step = continue_with("restore_keys.list_deletions", bucket.root, "restore_keys", found=found, restore_until="end")

    sources = [command[5].partition("=")[2] for command in commands_in("\n".join(step.shown))]
    assert (step.warnings, sources) == ([], [str(bucket.root), str(bucket.backups("n1")[-1])])


def test_directory_is_not_looked_for_on_the_hosts(bucket):
    run = Run("restore", restore_from=f"{bucket.root}@2")
    run.of["h1"] = {"options": {"connection_error": "no route"}}
    step = play("controller.check", run.context())

    assert (step.outcome, step.all("member_backups")) == ("host_unreachable", [])


@pytest.mark.parametrize("is_named", [False, True])
def test_full_disk_on_the_controller_is_refused(bucket, monkeypatch, is_named):
    monkeypatch.setattr(restore_source, "Bucket", lambda *_arguments, **_keywords: os.mkdir("/proc/none"))
    _run, step = verify(bucket.backups("n1")[-1] if is_named else bucket.root, restore_until="end")

    assert step.outcome == "path_unusable"


@pytest.mark.parametrize(
    ("host", "options", "outcome", "warnings"),
    [
        ("n1", {"restore_until": "6"}, "ok", 0),
        ("n2", {"restore_until": ""}, "later_writes_exist", 0),
        ("n2", {"restore_until": "", "accept": ["later_writes_exist"]}, "idle", 1),
    ],
)
def test_a_named_backup_is_not_taken_for_the_latest_state(bucket, host, options, outcome, warnings):
    step = continue_with("replay.apply", bucket.backups(host)[-1], **{"restore_until": "end", **options})

    assert (step.outcome, len(step.warnings)) == (outcome, warnings)
    if outcome == "later_writes_exist":
        (command,) = commands_in("\n".join(step.shown))
        assert f"etcd_cluster_restore_from={bucket.root}@2" in command


@pytest.mark.parametrize("host", ["n1", "n2", "n3"])
def test_a_named_backup_is_continued_with_the_increments_of_all_hosts(bucket, host):
    bucket.increments("n2")[1].unlink()
    step = continue_with("replay.apply", bucket.backups(host)[-1], restore_until="end")

    assert step.args(APPLY)["last_index"] == 8


@pytest.mark.parametrize("has_copy", [False, True])
def test_a_gap_leads_to_any_other_machine_with_the_end(bucket, has_copy):
    bucket.increments("n2")[1].unlink()
    for path in bucket.root.glob("n[13]/*"):
        path.unlink()
    run, verified = verify(bucket.backups("n2")[-1], restore_until="end")
    run.shared["snapshot"] = verified.result
    on_new_hosts(run)
    if has_copy:
        with_state(run, "h3", "backup", 8, cluster_id="2", restore_from="/on-h3.db")

    step = play("replay.apply", run.context())

    assert step.outcome == "wal_incomplete"
    assert ("etcd_cluster_restore_from=/on-h3.db" in step_of(step.result)) == has_copy


@pytest.mark.parametrize(("state", "outcome"), [("absent", "ok"), ("incomplete", "wal_incomplete")])
def test_backup_that_nothing_has_followed_is_the_end_unless_a_host_has_data(state, outcome):
    run = on_new_hosts(replaying())
    run.observed("h3")["host"]["data_dir"]["state"] = state
    step = play("replay.apply", run.context(), **serving())

    assert step.outcome == outcome
    if outcome == "ok":
        args = step.args(APPLY)
        assert (args["last_index"], args["log"]["uses_wal"]) == (8, False)
        assert run.shared["snapshot"]["time"] in step.result["notes"]


def test_backup_that_nothing_has_followed_waits_for_the_binary():
    run = on_new_hosts(replaying())
    for host in HOSTS:
        run.observed(host)["version"] = None

    assert play("replay.apply", run.context()).result["bundle"] is None


def test_check_mode_on_new_hosts_takes_the_root_password_from_the_increments(bucket, monkeypatch):
    seen = []
    monkeypatch.setattr(replay, "match_after_writes", lambda _path, writes, *_passwords: seen.append(len(list(writes))))
    run, verified = verify(bucket.root, restore_until="7", check_mode=True)
    run.shared["snapshot"] = verified.result
    for host in HOSTS:
        run.observed(host)["version"] = None
    step = play("replay.apply", with_password(on_new_hosts(run)).context())

    assert (step.result["root_login"], set(seen)) == (None, {3})


@pytest.mark.parametrize("is_deployed", [False, True])
def test_a_refused_directory_asks_for_the_confirmation_only_on_members(bucket, is_deployed):
    run = Run("restore", restore_from=f"{bucket.root}@abc", restore_until="end")
    for host in HOSTS:
        del run.of[host]["observed"]
        run.of[host]["options"]["is_deployed"] = is_deployed
    step = play("restore_source.verify", run.context())
    assert (step.outcome, "etcd_cluster_forget=etcd" in step_of(step.result)) == ("ambiguous_source", is_deployed)
