# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What each caller does with a file that is damaged or has a newer format."""

from __future__ import annotations

import json
import shutil
from pathlib import Path
from unittest import mock

import pytest
from ansible_collections.quorum.etcd.plugins.action import etcd_backup
from ansible_collections.quorum.etcd.plugins.module_utils._core.backup.backups import backup_problems, backups_on
from ansible_collections.quorum.etcd.plugins.module_utils._functions import host_lease
from ansible_collections.quorum.etcd.plugins.module_utils._operations.backup.backups import STAGING_NAME
from ansible_collections.quorum.etcd.plugins.module_utils._operations.backup.snapshot_records import (
    read_record,
    record_warnings,
)
from ansible_collections.quorum.etcd.plugins.module_utils._operations.host.job_status import (
    find_schedule,
    read_last_run,
)

from tests.integration.modules.driver import call_function, run_main
from tests.unit.plugins.module_utils._module.host_tasks import fake_action, staging_in
from tests.unit.plugins.plugin_utils._steps.arguments import cluster as steps

NEWER, UNREADABLE = "format_too_new", "record_unreadable"
# The `connections` fixture replaces the connection.
ENDPOINTS = {"endpoints": ["http://etcd.invalid:2379"]}
both_codes = pytest.mark.parametrize("code", [NEWER, UNREADABLE])


def update(path, **fields):
    path.write_text(json.dumps({**json.loads(path.read_text()), **fields}))


def spoil(path, code):
    if code == NEWER:
        update(path, format_version=2)
    else:
        path.write_bytes(path.read_bytes()[:40])
    return path.read_bytes()


def assert_reported(text, code, path):
    assert text.count(code + ":") == 1
    assert str(path) in text


@pytest.mark.parametrize("content", [b"", b"[]", b"null", b"{}", b"\xff\x80", pytest.param(b"[" * 200_000, id="deep")])
def test_invalid_content_is_reported(snapshot, record, content):
    record.write_bytes(content)
    assert_reported(*record_warnings(str(snapshot)), UNREADABLE, record)


@pytest.mark.parametrize(
    "fields",
    [
        *({"format_version": version} for version in (0, "2", True, None, 1.5)),
        {"revision": "4"},
        {"size": None},
        {"taken_at": 5},
        {"taken_at": "yesterday"},
        {"members": [1]},
    ],
    ids=str,
)
def test_invalid_field_is_reported(snapshot, record, fields):
    update(record, **fields)
    assert_reported(*record_warnings(str(snapshot)), UNREADABLE, record)


def test_missing_record_is_normal_but_a_read_error_is_reported(snapshot, record):
    record.unlink()
    assert record_warnings(str(snapshot)) == []
    record.mkdir()
    assert_reported(*record_warnings(str(snapshot)), UNREADABLE, record)


def test_version_is_checked_before_the_fields(snapshot, record):
    record.write_text('{"format_version": 2}')
    assert_reported(*record_warnings(str(snapshot)), NEWER, record)


def test_unknown_fields_are_ignored(snapshot, record):
    update(record, format_version=1, added_later=True)
    assert read_record(str(snapshot)).member == "n1"


@both_codes
def test_existing_snapshot_is_verified_with_a_warning(snapshot, record, code):
    spoil(record, code)
    run = run_main("etcd_snapshot", {"dest": str(snapshot), "state": "verified"})
    assert (run.changed, run["snapshot"]["revision"], run["snapshot"]["cluster_id"]) == (False, 4, None)
    assert_reported(run.warnings, code, record)


@both_codes
def test_snapshot_is_restored_with_a_warning(snapshot, record, tmp_path, code):
    spoil(record, code)
    member = {"name": "n1", "initial_cluster": {"n1": ["http://192.0.2.1:2380"]}, "initial_cluster_token": "t"}
    run = run_main("etcd_snapshot_restore", {"snapshot": str(snapshot), "data_dir": str(tmp_path / "data"), **member})
    assert run.changed
    assert (tmp_path / "data/member/snap/db").is_file()
    assert_reported(run.warnings, code, record)


@pytest.mark.parametrize("force", [False, True])
@pytest.mark.parametrize("check_mode", [False, True])
@pytest.mark.parametrize("module", ["etcd_snapshot", "etcd_data_dir_snapshot"])
def test_a_newer_record_is_never_replaced(snapshot, record, tmp_path, connections, module, check_mode, force):
    before = spoil(record, NEWER), snapshot.stat().st_ino
    source = ENDPOINTS if module == "etcd_snapshot" else {"data_dir": str(tmp_path)}
    assert run_main(module, {"dest": str(snapshot), "force": force, **source}, check_mode).refusal == NEWER
    assert (record.read_bytes(), snapshot.stat().st_ino) == before


def test_force_replaces_a_damaged_record(snapshot, record, connections):
    spoil(record, UNREADABLE)
    run = run_main("etcd_snapshot", {"dest": str(snapshot), "force": True, **ENDPOINTS})
    assert json.loads(record.read_text()) == {**run["snapshot"], "format_version": 1}


@both_codes
def test_retention_skips_and_reports_only_the_unusable_record(snapshot, record, code):
    old, skipped = snapshot.with_name("old.db"), snapshot.with_name("skipped.db")
    for path in (old, skipped):
        shutil.copy(snapshot, path)
        update(Path(shutil.copy(record, f"{path}.json")), taken_at="2020-01-01T00:00:00Z")
    before = spoil(Path(f"{skipped}.json"), code)
    run = run_main("etcd_snapshot", {"dest": str(snapshot), "state": "verified", "keep": 1})
    assert run["removed"] == [str(old)]
    assert (skipped.exists(), Path(f"{skipped}.json").read_bytes()) == (True, before)
    assert_reported(run.warnings, code, skipped)


@both_codes
def test_backup_to_the_controller_continues_with_a_warning(snapshot, record, tmp_path, code):
    metadata = {**json.loads(record.read_text()), "is_stale": False}
    spoil(record, code)
    staging = shutil.copy(snapshot, staging_in(tmp_path))
    staged = mock.Mock(json={"snapshot": metadata, "rehearsed": False, "damaged_members": []})
    options = {"dest": snapshot.parent, "keep": 1}
    action = fake_action(etcd_backup.ActionModule, lambda **_given: staged, options, tmpdir=staging.parent)
    with mock.patch.object(etcd_backup, "Display") as display:
        result = action.execute({})
    assert set(snapshot.parent.glob("*.db")) - {Path(result["snapshot"]["path"])} == {snapshot}
    assert_reported(*display().warning.call_args.args, code, record)


@both_codes
@pytest.mark.parametrize("pattern", ["*.db.json", "last_run.json"])
def test_scheduled_backup_continues_and_logs(snapshot, run_backup, capsys, pattern, code):
    (path,) = snapshot.parent.glob(pattern)
    before = spoil(path, code)
    assert run_backup() == 0
    assert len(list(snapshot.parent.glob("*.db"))) == 2
    assert_reported(capsys.readouterr().err, code, path)
    if (pattern, code) == ("last_run.json", UNREADABLE):
        assert Path(read_last_run(str(snapshot.parent))["newest"]["path"]).is_file()
    else:
        assert path.read_bytes() == before


def test_interrupted_run_of_a_newer_release_does_not_stop_backups(record, run_backup):
    leftover = shutil.copy(record, record.with_name(f"{STAGING_NAME}.json"))
    before = spoil(leftover, NEWER)
    assert run_backup() == 0
    assert leftover.read_bytes() == before


@pytest.mark.parametrize(
    ("fields", "code"),
    [
        ({"format_version": 2}, NEWER),
        ({"newest": {"size": 1}}, UNREADABLE),
        ({"error": 1}, UNREADABLE),
        ({"rehearsed": {"at": 1}}, UNREADABLE),
    ],
)
def test_check_reports_an_unusable_last_run(snapshot, tmp_path, fields, code):
    path = snapshot.with_name("last_run.json")
    update(path, **fields)
    found = find_schedule(lambda _: (1, "", ""), "etcd-backup.timer", str(path.parent), f"{tmp_path}/stamp-{{}}")
    (problem,) = backup_problems(*backups_on({"backups": found, "host": {"name": "n1", "running": True}}))
    assert_reported(problem.evidence, code, path)


@both_codes
@pytest.mark.parametrize("check_mode", [False, True])
@pytest.mark.parametrize("function", [host_lease.take, host_lease.renew, host_lease.release])
@pytest.mark.parametrize("name", ["held", "released"])
def test_unusable_lease_is_never_changed(stored, name, function, check_mode, code):
    path = stored / f"cc66e10/leases/{name}.lease"
    holder = json.loads(path.read_text())["holder"]
    before = spoil(path, code)
    run = call_function(function, check_mode, name=name, directory=path.parent, holder=holder)
    assert path.read_bytes() == before
    if function is host_lease.release:
        assert run.ok
        assert_reported(run.warnings, code, path)
    else:
        assert run.refusal == code
        assert str(path) in run.message


@both_codes
@pytest.mark.parametrize("name", ["lease.take", "lease.warn"])
def test_step_neither_waits_for_an_unusable_lease_nor_only_warns(stored, name, code):
    path = stored / "cc66e10/leases/held.lease"
    holder = json.loads(path.read_text())["holder"]
    spoil(path, code)
    refused = call_function(host_lease.take, name="held", directory=path.parent, holder=holder)
    step = steps.record(name, steps.cluster(wait_for_run=44).context(), leases={}, host_lease=refused.json)
    assert (step.result["refusal"]["code"], step.labels, step.leases) == (code, ["host_lease take"], {})


def test_record_of_another_file_is_reported(snapshot, record):
    update(record, sha256="0" * 64)
    run = run_main("etcd_snapshot", {"dest": str(snapshot), "state": "verified", "keep": 1})
    assert run["snapshot"]["cluster_id"] is None
    assert_reported(run.warnings, UNREADABLE, record)


@pytest.mark.parametrize(
    "change", [lambda data: data[:-1], lambda data: data[:-1] + b"?", lambda data: bytes(len(data))]
)
def test_retention_keeps_a_file_that_differs_from_its_record(snapshot, record, change):
    old, changed = snapshot.with_name("2020.db"), snapshot.with_name("2021.db")
    for path in (old, changed):
        shutil.copy(snapshot, path)
        update(Path(shutil.copy(record, f"{path}.json")), taken_at=f"{path.stem}-01-01T00:00:00Z")
    changed.write_bytes(change(changed.read_bytes()))
    run = run_main("etcd_snapshot", {"dest": str(snapshot), "state": "verified", "keep": 1})
    assert run["removed"] == [str(old)]
    assert_reported(run.warnings, UNREADABLE, changed)
