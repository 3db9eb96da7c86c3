# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""etcd_backup with its action plugin, from the options to the backups. See also action/test_stored_backups.py."""

import functools
import gzip
import hashlib
import os
import shutil
import sys
import tarfile
import time
from dataclasses import replace
from types import SimpleNamespace

import pytest
from ansible.parsing.dataloader import DataLoader
from ansible_collections.quorum.etcd.plugins.action import etcd_backup as action
from ansible_collections.quorum.etcd.plugins.module_utils._core.config.architecture import go_architecture
from ansible_collections.quorum.etcd.plugins.module_utils._operations.backup import encrypted, offsite
from ansible_collections.quorum.etcd.plugins.module_utils._operations.backup.catalog import all_backups
from ansible_collections.quorum.etcd.plugins.module_utils._operations.backup.verification import read_snapshot
from ansible_collections.quorum.etcd.plugins.module_utils._operations.host.job_status import read_last_run
from ansible_collections.quorum.etcd.plugins.module_utils._operations.restore import drill
from ansible_collections.quorum.etcd.plugins.module_utils._operations.restore.compared_replay import Replayed
from ansible_collections.quorum.etcd.plugins.plugin_utils import _backup

from tests.support.checkouts import make_checkout, staged_files
from tests.support.trees import read_tree, write_tree
from tests.unit.plugins.module_utils._module import test_etcd_data_dir_snapshot as stopped
from tests.unit.plugins.module_utils._module.host_tasks import (
    BROKEN_ETCD,
    ENDPOINTS,
    HUGE,
    abandoned_in,
    as_root,
    fake_action,
    fake_function,
    fake_rehearsals,
    in_both_modes,
    run_task,
    staging_in,
)
from tests.unit.plugins.module_utils._module.test_etcd_snapshot import (
    DATABASE,
    LIVE_REVISION,
    list_v2_keys,
    serve_snapshots,
)
from tests.unit.plugins.module_utils._module.test_scheduled_uploads import encrypt
from tests.unit.plugins.module_utils._operations.archive.scripted_bucket import ScriptedBucket, damage
from tests.unit.plugins.module_utils._operations.archive.scripted_host import START
from tests.unit.plugins.module_utils._operations.archive.test_bucket import with_early_death
from tests.unit.plugins.module_utils._operations.backup.test_retention import store
from tests.unit.plugins.plugin_utils._steps.states import SNAPSHOT

RECIPIENT = "age1ql3z7hjy54pw3hyww5ayyfg7zqgvc7w3j2elw8zmrj2kg5sfn9aqmcac8p"

run_on_host = functools.partial(run_task, "etcd_backup", endpoints=ENDPOINTS)


@pytest.fixture(autouse=True)
def streams(monkeypatch, tmp_path):
    (tmp_path / "backups").mkdir()
    monkeypatch.setattr(action._plaintext, "_own", lambda: tmp_path / "plaintext")
    monkeypatch.setattr(action._plaintext, "remove_leftovers", lambda: None)
    return serve_snapshots(monkeypatch)


@pytest.fixture(autouse=True)
def rehearsals(monkeypatch, tmp_path):
    return fake_rehearsals(monkeypatch, tmp_path)


def back_up(root, check_mode=False, run_module=run_on_host, **options):
    given = {"dest": root / "backups", **options}
    plugin = fake_action(action.ActionModule, run_module, given, check_mode, staging_in(root).parent)
    return plugin.execute({"inventory_hostname": "h1"})


def revisions_in(root):
    return [backup.record.revision for backup in all_backups(str(root / "backups"))]


@pytest.mark.option("dest", "staging", "stall_timeout")
def test_snapshot_ends_up_only_on_the_controller(tmp_path, streams, rehearsals):
    result = back_up(tmp_path, stall_timeout=7)
    assert (result["changed"], result["rehearsed"], rehearsals) == (True, False, [])
    assert (revisions_in(tmp_path), streams, os.listdir(tmp_path)) == ([LIVE_REVISION], [7, 7], ["backups"])


@pytest.mark.option("check_mode")
@pytest.mark.parametrize("options", [{}, {"src": SNAPSHOT}])
def test_check_mode_neither_writes_nor_rehearses(tmp_path, streams, rehearsals, options):
    result = back_up(tmp_path, check_mode=True, rehearse_with="/opt/etcd", **options)
    assert (result["changed"], result["rehearsed"], result.get("refusal")) == (not options, False, None)
    assert (read_tree(tmp_path), streams, rehearsals) == ({}, [], [])


@in_both_modes
def test_only_what_killed_runs_have_left_is_removed(tmp_path, check_mode):
    """Ansible may have its temporary files in /tmp, beside those of everybody."""
    of_somebody_else = abandoned_in(tmp_path).parent.rename(tmp_path / "backups-of-orders")
    abandoned = abandoned_in(tmp_path)
    running = staging_in(tmp_path, "ansible-tmp-3")
    running.touch()
    back_up(tmp_path, check_mode)
    assert (abandoned.exists(), of_somebody_else.exists(), running.exists()) == (check_mode, True, True)


@pytest.mark.option("keep", "keep_days")
@pytest.mark.parametrize(("retention", "kept"), [({}, 3), ({"keep": 2}, 1), ({"keep_days": 2}, 2)])
def test_retention_applies_on_the_controller(tmp_path, retention, kept):
    paths = [store(tmp_path / "backups", age).path for age in (0.5, 1, 5)]
    back_up(tmp_path, **retention)
    assert list(filter(os.path.exists, paths)) == paths[:kept]


@pytest.mark.option("rehearse_with")
@pytest.mark.parametrize(
    ("program", "passes", "revisions"), [("/opt/etcd", True, [LIVE_REVISION]), (BROKEN_ETCD, False, [LIVE_REVISION, 4])]
)
def test_failed_rehearsal_keeps_the_new_and_the_old_backups(tmp_path, rehearsals, program, passes, revisions):
    store(tmp_path / "backups", 5)
    result = back_up(tmp_path, rehearse_with=program, keep=1)
    assert (result["rehearsed"], result.get("failed", False)) == (passes, not passes)
    assert (rehearsals, revisions_in(tmp_path)) == ([(program, LIVE_REVISION)], revisions)


@pytest.mark.parametrize("rehearse_with", [None, "/opt/etcd"])
def test_a_backup_without_quorum_is_saved_and_marked_but_prunes_nothing_and_fails(tmp_path, monkeypatch, rehearse_with):
    store(tmp_path / "backups", 5)
    serve_snapshots(monkeypatch, has_quorum=False)
    assert back_up(tmp_path, check_mode=True)["failed"]

    result = back_up(tmp_path, keep=1, rehearse_with=rehearse_with)

    assert (result["failed"], result["refusal"]["code"], revisions_in(tmp_path)) == (True, "no_quorum", [5, 4])
    assert result["snapshot"]["path"].endswith(".stale.db")
    assert "rehearsal_error" not in read_last_run(str(tmp_path / "backups"))


@pytest.mark.option("data_dir", "wal_dir", "program", "wait_timeout")
def test_data_directory_replaces_the_cluster_as_the_source(tmp_path, monkeypatch, streams, rehearsals):
    replays = stopped.stopped_member(monkeypatch, tmp_path)
    wal = (tmp_path / "data/member/wal").rename(tmp_path / "wal")
    options = {"program": "/old/etcd", "wait_timeout": 9, "rehearse_with": "/opt/etcd"}
    assert back_up(tmp_path, data_dir=tmp_path / "data", wal_dir=wal, **options)["rehearsed"]
    assert [(replay.binary, replay.seconds) for replay in replays] == [("/old/etcd", 9)]
    assert (revisions_in(tmp_path), rehearsals, streams) == ([stopped.REVISION], [("/opt/etcd", stopped.REVISION)], [])


@pytest.mark.option("database_only")
@pytest.mark.parametrize(("database_only", "revisions"), [(None, []), (True, [stopped.REVISION])])
def test_data_without_a_wal_is_saved_only_on_request(tmp_path, monkeypatch, database_only, revisions):
    stopped.stopped_member(monkeypatch, tmp_path)
    shutil.rmtree(tmp_path / "data/member/wal")
    back_up(tmp_path, data_dir=tmp_path / "data", program="/opt/etcd", database_only=database_only)
    assert revisions_in(tmp_path) == revisions


@pytest.mark.option("src", "skip_hash_check", "max_size")
@pytest.mark.parametrize(
    ("content", "options", "revisions"),
    [
        pytest.param(SNAPSHOT.read_bytes(), {}, [4], id="snapshot"),
        pytest.param(DATABASE, {}, [], id="no checksum"),
        pytest.param(DATABASE, {"skip_hash_check": True}, [LIVE_REVISION], id="checksum skipped"),
        pytest.param(gzip.compress(SNAPSHOT.read_bytes()), {"max_size": "1KiB"}, [], id="archive too large"),
        pytest.param(gzip.compress(SNAPSHOT.read_bytes()), {"max_size": "1MiB"}, [4], id="archive"),
    ],
)
def test_existing_file_is_only_rehearsed(tmp_path, rehearsals, content, options, revisions):
    write_tree(tmp_path, {"input": content})
    result = back_up(tmp_path, src=tmp_path / "input", rehearse_with="/opt/etcd", **options)
    assert result["failed"] is not bool(revisions)
    assert not result.get("changed")
    assert ([revision for _program, revision in rehearsals], revisions_in(tmp_path)) == (revisions, [])


def test_failed_rehearsal_of_an_existing_file_fails_the_task(tmp_path):
    result = back_up(tmp_path, src=SNAPSHOT, rehearse_with=BROKEN_ETCD)
    assert (result["failed"], result["refusal"]["code"]) == (True, "rehearsal_failed")


def test_root_gives_the_snapshot_to_the_user_who_fetches_it(tmp_path, monkeypatch):
    owners = as_root(monkeypatch)
    run_on_host(dest=tmp_path, staging=staging_in(tmp_path))
    assert owners == {staging_in(tmp_path): os.getuid()}


@pytest.mark.option("staging_size")
def test_existing_file_needs_disk_space_on_the_host(tmp_path):
    options = {"dest": tmp_path, "src": SNAPSHOT, "rehearse_with": "/opt/etcd", "staging": staging_in(tmp_path)}
    assert run_on_host(staging_size=HUGE, **options).refusal == "too_little_room"


def test_v2_keys_are_left_out_only_with_consent(tmp_path, monkeypatch):
    list_v2_keys(monkeypatch)
    assert (back_up(tmp_path)["refusal"]["code"], revisions_in(tmp_path)) == ("v2_keys", [])
    back_up(tmp_path, accept="v2_keys")
    assert revisions_in(tmp_path) == [LIVE_REVISION]


@pytest.mark.option("offsite_command", "offsite_timeout", "allow_plaintext")
@pytest.mark.parametrize("problem", [None, "it has failed"])
def test_stored_backup_is_copied_off_site(tmp_path, monkeypatch, problem):
    commands = fake_function(monkeypatch, offsite, "run_user_command", problem)
    result = back_up(tmp_path, offsite_command=["upload", "{path}"], offsite_timeout=9, allow_plaintext=True)
    assert [(call.arguments, call.seconds) for call in commands] == [(["upload", result["snapshot"]["path"]], 9)]
    assert (result.get("failed", False), revisions_in(tmp_path)) == (bool(problem), [LIVE_REVISION])


@pytest.mark.parametrize("check_mode", [False, True])
@pytest.mark.parametrize("options", [{}, {"recipients": None}, {"recipients": ""}, {"recipients": []}])
def test_upload_needs_recipients_or_the_choice_of_plaintext(tmp_path, options, check_mode):
    result = back_up(tmp_path, check_mode, offsite_command=["cp", "{path}", tmp_path / "backups/up"], **options)
    assert (result["refusal"]["code"], read_tree(tmp_path / "backups")) == ("recipients_missing", {})


@pytest.mark.parametrize("source", ["{directory}", "/srv/backups"])
def test_command_for_a_directory_is_refused(tmp_path, source):
    result = back_up(tmp_path, offsite_command=["rclone", "sync", source, "offsite:"], allow_plaintext=True)
    assert (result["failed"], '"copy", "{path}"' in result["msg"], read_tree(tmp_path / "backups")) == (True, True, {})


@pytest.mark.option("recipients", "identity")
def test_encrypted_backup_is_rehearsed_with_the_identity(tmp_path, monkeypatch):
    write_tree(tmp_path, {"key.txt": b"AGE-SECRET-KEY-1"})
    monkeypatch.setattr(encrypted, "_encrypt", encrypt)
    monkeypatch.setattr(_backup, "check_recipients", lambda _recipients: None)
    decryptions = fake_function(monkeypatch, _backup, "decrypt")
    back_up(tmp_path, recipients=[RECIPIENT], identity=tmp_path / "key.txt", rehearse_with="/opt/etcd")
    (backup,) = all_backups(str(tmp_path / "backups"))
    assert list(backup.record.recipients) == [RECIPIENT]
    assert [(call.path, call.identity.path) for call in decryptions] == [(backup.path, str(tmp_path / "key.txt"))]


def masked(value, password):
    """Returns a module's result as ansible-core before 2.22 passes it to an action."""
    if isinstance(value, dict):
        return {name: masked(element, password) for name, element in value.items()}
    if isinstance(value, list):
        return [masked(element, password) for element in value]
    if value is None or isinstance(value, bool) or password not in str(value):
        return value
    if isinstance(value, str) and value != password:
        return value.replace(password, "********")
    return "VALUE_SPECIFIED_IN_NO_LOG_PARAMETER"


def back_up_with_password(root, password, **fields):
    """Takes a backup whose result on the host has these fields, and is masked."""

    def run_module(**options):
        run = run_on_host(**options)
        return replace(run, json=masked({**run.json, **fields}, password))

    return back_up(root, run_module=run_module, keep=1)


@pytest.mark.parametrize("field", ["size", "revision", "cluster_id", "member", "taken_at"])
def test_password_in_the_description_of_the_snapshot_stores_and_deletes_nothing(tmp_path, field):
    password = str(back_up(tmp_path)["snapshot"][field])[:4]
    before = read_tree(tmp_path)

    result = back_up_with_password(tmp_path, password)

    assert (result["failed"], code_of(result), read_tree(tmp_path)) == (True, "masked_result", before)


def test_password_in_the_name_of_a_damaged_member_stores_nothing(tmp_path):
    result = back_up_with_password(tmp_path, "kestrel", damaged_members=["kestrel-3"])
    assert (code_of(result), read_tree(tmp_path)) == ("masked_result", {})


@pytest.mark.parametrize("place", ["temporary path", "transfer rate", "checksum"])
def test_password_in_another_value_changes_no_name_and_no_record(tmp_path, monkeypatch, place):
    monkeypatch.setattr(time, "time", lambda: START)
    checksum = back_up(tmp_path, keep=1)["snapshot"]["sha256"]
    password = {"temporary path": "ansible-tmp", "transfer rate": "86427531", "checksum": checksum[20:30]}[place]
    expected = read_tree(tmp_path)
    shutil.rmtree(tmp_path / "backups")

    result = back_up_with_password(tmp_path, password, bytes_per_second=86427531)

    assert (result.get("failed"), read_tree(tmp_path)) == (None, expected)


@pytest.fixture
def drilling(tmp_path, monkeypatch):
    """Runs a drill on a bucket whose last increment is 100 s old. The replay is only recorded, in `replays`."""
    bucket = with_early_death(ScriptedBucket(tmp_path, monkeypatch))
    program = tmp_path / "etcd"
    program.write_text("#!/bin/sh\necho etcd Version: 3.6.1\n")
    program.chmod(0o755)
    monkeypatch.setattr(drill, "rehearse", lambda *_arguments: None)

    def replay_backup(path, request):
        run.replays.append(request)
        return Replayed(8, [], read_snapshot(path, counts_keys=True))

    monkeypatch.setattr(drill, "replay_backup", replay_backup)

    def run(check_mode=False, now=START + 210, variables=(), **options):
        monkeypatch.setattr(time, "time", lambda: now)
        given = {"src": bucket.root, "replay_with": program, **options}
        task = fake_action(action.ActionModule, None, given, check_mode, staging_in(tmp_path).parent)
        task._loader = DataLoader()
        task._templar = SimpleNamespace(available_variables={})
        return task.execute(dict(variables))

    run.bucket = bucket
    run.replays = []
    return run


def code_of(result):
    return result.get("refusal", {}).get("code")


@pytest.mark.option("replay_with", "until", "accept")
@pytest.mark.parametrize(
    ("until", "last_index", "age"), [(None, 8, 100), (5, 5, 130), ("2027-01-15T08-01-25Z", 6, 130)]
)
def test_drill_replays_up_to_the_target(tmp_path, drilling, until, last_index, age):
    result = drilling(until=until, accept="replay_differs")

    ((program, index, accept),) = [(one.program, one.last_index, one.accept) for one in drilling.replays]
    assert (program, index, accept) == (str(tmp_path / "etcd"), last_index, ["replay_differs"])
    assert (result["changed"], result["drill"]["last_index"], result["drill"]["age"]) == (False, last_index, age)


@pytest.mark.option("max_age")
@pytest.mark.parametrize(("now", "code"), [(210, None), (211, "data_too_old"), (50, None), (9, "data_too_old")])
def test_drill_fails_for_old_data_and_for_a_time_far_ahead(tmp_path, drilling, now, code):
    result = drilling(now=START + now, max_age=100, output=tmp_path / "latest.db")

    assert (code_of(result), (tmp_path / "latest.db").exists(), "drill" in result) == (code, code is None, True)


def test_git_stages_no_backup(tmp_path):
    checkout = make_checkout(tmp_path / "checkout")
    back_up(tmp_path, check_mode=True, dest=checkout / "backups")
    assert not (checkout / "backups").exists()
    assert back_up(tmp_path, dest=checkout / "backups")["changed"]
    assert staged_files(checkout) == []


@pytest.mark.parametrize("name", ["latest.db", "#a [b]*.db"])
def test_git_does_not_stage_the_output_of_a_drill(tmp_path, drilling, name):
    checkout = make_checkout(tmp_path / "checkout")
    (checkout / "other.db").touch()
    assert drilling(output=checkout / name)["changed"]
    assert staged_files(checkout) == [".gitignore", "other.db"]


@pytest.mark.option("output")
def test_drill_replaces_only_its_own_output(tmp_path, drilling):
    output = drilling.bucket.root / "latest.db"
    assert (drilling(check_mode=True, output=output)["changed"], output.exists()) == (True, False)
    assert [drilling(output=output)["snapshot"]["path"] for _run in range(2)] == [str(output)] * 2
    assert output.stat().st_mode & 0o777 == 0o600

    before = read_tree(drilling.bucket.root)
    for path in (drilling.bucket.backups()[0], tmp_path / "absent/latest.db"):
        assert code_of(drilling(output=path)) == "path_unusable"
    assert read_tree(drilling.bucket.root) == before


def test_drill_does_not_replace_a_backup_that_has_a_record(tmp_path, drilling):
    backup = back_up(tmp_path, dest=tmp_path / "kept")["snapshot"]["path"]
    before = read_tree(tmp_path / "kept")

    assert code_of(drilling(output=backup)) == "path_unusable"
    assert read_tree(tmp_path / "kept") == before


@pytest.mark.parametrize(
    ("options", "code"),
    [
        ({"replay_with": "no-such-program"}, "binary_unavailable"),
        ({"replay_with": "true"}, "binary_unavailable"),
        ({"src": SNAPSHOT}, "path_unusable"),
        ({"until": 9}, "entry_not_committed"),
        ({"until": "2027-01-15T09:00:00Z"}, "wal_incomplete"),
        ({"until": "yesterday"}, None),
        ({"max_age": "2h"}, None),
        ({"max_age": ""}, None),
        ({"max_age": 0}, None),
        ({"keep": 1}, None),
        ({"replay_with": None}, None),
    ],
)
def test_drill_rejects_bad_input(drilling, options, code):
    result = drilling(**options)

    assert (result["failed"], code_of(result), drilling.replays) == (True, code, [])


@pytest.fixture
def mirror(tmp_path, drilling):
    """A directory with the release that has written the increments."""
    archive = tmp_path / "mirror" / f"etcd-v3.6.1-linux-{go_architecture(os.uname().machine)}.tar.gz"
    archive.parent.mkdir()
    with tarfile.open(archive, "w:gz") as packed:
        packed.add(tmp_path / "etcd", "release/etcd")
    archive.with_name("SHA256SUMS").write_text(f"{hashlib.sha256(archive.read_bytes()).hexdigest()}  {archive.name}\n")
    return {"etcd_cluster_mirror": str(archive.parent)}


@pytest.mark.parametrize("check_mode", [False, True])
def test_drill_names_the_recorded_release_and_fetches_it(drilling, mirror, check_mode):
    refused = drilling(replay_with="no-such-program")
    assert {"3.6.1,", "download,"} <= set(refused["refusal"]["next_step"].split())

    result = drilling(check_mode, replay_with="download", variables=mirror)
    (replay,) = drilling.replays
    assert (result["drill"]["etcd_version"], os.path.exists(replay.program)) == ("3.6.1", False)


@pytest.mark.parametrize(
    ("variables", "code"),
    [
        ({"etcd_cluster_archive_checksum": f"sha256:{'0' * 64}"}, "binary_unavailable"),
        ({"etcd_cluster_mirror": "/nonexistent"}, "binary_unavailable"),
        ({"etcd_cluster_archive_checksum": "none:0"}, None),
    ],
)
def test_drill_runs_no_unverified_download(drilling, mirror, variables, code):
    result = drilling(replay_with="download", variables={**mirror, **variables})

    assert (result["failed"], code_of(result), drilling.replays) == (True, code, [])


def test_drill_needs_linux(drilling, monkeypatch):
    monkeypatch.setattr(sys, "platform", "darwin")

    assert code_of(drilling()) == "binary_unavailable"


def test_drill_refuses_a_gap_before_the_end(drilling):
    damage(*(drilling.bucket.increments(name)[-1] for name in ("n2", "n3")))

    assert code_of(drilling()) == "wal_incomplete"


@pytest.mark.parametrize(
    ("options", "code"), [({}, "later_writes_exist"), ({"accept": "later_writes_exist"}, None), ({"until": 8}, None)]
)
def test_drill_refuses_an_end_before_a_truncated_backup(drilling, options, code):
    drilling.bucket.write("ij")
    drilling.bucket.back_up("n1")
    os.truncate(drilling.bucket.backups("n1")[-1], 5000)

    assert code_of(drilling(**options)) == code


@pytest.mark.parametrize(
    ("name", "options", "code"),
    [
        pytest.param({}, {"max_age": 7200}, None, id="turned off"),
        pytest.param({"is_unarchived": True}, {}, "data_too_old", id="stopped"),
        pytest.param({"is_unarchived": True}, {"until": 8}, None, id="earlier state"),
        pytest.param({"is_unarchived": True}, {"output": "latest.db"}, None, id="recovery"),
        pytest.param({"is_stale": True}, {"max_age": 7200}, "data_too_old", id="no quorum"),
        pytest.param({"taker": "c00000001"}, {"max_age": 7200}, "data_too_old", id="only the controller uploads"),
        pytest.param({"taker": "c00000001"}, {"max_age": 90000}, None, id="recent increments"),
    ],
)
def test_drill_fails_if_only_backups_have_followed_the_archive(tmp_path, monkeypatch, drilling, name, options, code):
    monkeypatch.chdir(tmp_path)
    bucket = drilling.bucket
    bucket.now += 86400
    bucket.add_backup("abcdefghij", "n1", first_member=1, cluster_id="2", **name)

    assert code_of(drilling(now=bucket.now + 60, **options)) == code


def test_source_needs_a_binary(tmp_path):
    assert back_up(tmp_path, src=SNAPSHOT)["failed"]


@pytest.mark.parametrize("options", [{"until": "end"}, {"max_age": 60}, {"output": "/latest.db"}], ids=str)
def test_option_of_a_drill_takes_no_backup(tmp_path, options):
    assert back_up(tmp_path, dest=tmp_path / "kept", **options)["failed"]
    assert not (tmp_path / "kept").exists()


def test_directory_is_not_rehearsed_as_a_backup(tmp_path):
    assert code_of(back_up(tmp_path, src=tmp_path, rehearse_with="etcd")) == "path_unusable"
