# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which files a restore moves between the machines, and that it leaves no temporary one."""

import contextlib
import gzip
import os
import shutil
from pathlib import Path
from unittest import mock

import pytest
from ansible.errors import AnsibleConnectionFailure, AnsibleError
from ansible_collections.quorum.etcd.plugins.module_utils._operations.backup import age
from ansible_collections.quorum.etcd.plugins.module_utils._operations.keys.outline import load_outline
from ansible_collections.quorum.etcd.plugins.module_utils._operations.keys.spool import read_records
from ansible_collections.quorum.etcd.plugins.plugin_utils import _plaintext
from ansible_collections.quorum.etcd.plugins.plugin_utils._steps import snapshot_files

from tests.support.module_results import PLANNED_WRITES, REPLAYED, STAGING, error, refused
from tests.support.recorder import FakeStaging, Recorder
from tests.unit.plugins.module_utils._core.role.data.test_key_restore import outcomes
from tests.unit.plugins.module_utils._core.role.runs import HOSTS, Run
from tests.unit.plugins.plugin_utils._steps.checked import play
from tests.unit.plugins.plugin_utils._steps.host_backups import described, serving
from tests.unit.plugins.plugin_utils._steps.states import (
    ON_HOST,
    SNAPSHOT,
    restoring,
    with_backup,
    with_logs,
    with_state,
)
from tests.unit.plugins.plugin_utils._steps.test_replay import APPLY, SEARCH, WAL_READERS, replaying
from tests.unit.plugins.plugin_utils._steps.test_restore_keys import selecting

FORMS = {
    "snapshot": SNAPSHOT.read_bytes(),
    "archive": gzip.compress(SNAPSHOT.read_bytes()),
    "encrypted": b"age-encryption.org/v1",
}
SAMPLE_MEMBER = "c64747aca5c8b040"
PLACES = [(form, holder) for form in FORMS for holder in ("", "h2")]


class SharingRecorder(Recorder):
    """Keeps the controller's temporary directory for the next step."""

    @contextlib.contextmanager
    def _environment(self):
        shared = _plaintext._own
        with super()._environment(), mock.patch.object(_plaintext, "_own", shared):
            yield


class Restore:
    """Runs the steps of a restore that handle files, each with the results of the earlier ones.

    The backup is on the host `holder`, or else on the controller. From the call number `failing` on, all but the
    cleanup end with `failure`.
    """

    def __init__(self, directory, form, holder, entry_point, failing=None, failure=None, **options):
        self.backup, self.holder, self.failing, self.failure = directory / "backup", holder, failing, failure
        self.backup.write_bytes(FORMS[form])
        self.calls, self.transfers, self.kept, self.outcome = [], [], [], "ok"
        path = ON_HOST if holder else str(self.backup)
        if entry_point == "restore_keys":
            options["restore_keys"] = ["/sample/b"]
        self.run = restoring(entry_point, restore_from=path, backup_identity="/key", **options)
        with_logs(self.run, member_id=SAMPLE_MEMBER)
        for host in HOSTS:
            with_state(self.run, host, "database", 8)
        with contextlib.suppress(AnsibleConnectionFailure):
            self._run_steps()
        cleanup = SharingRecorder(self.run.context()._variables).run("snapshot_files.clean_up")
        self.discarded = [(call.host, call.args["path"]) for call in cleanup.all("transfers discard")]

    def _steps(self):
        """Yields the name, the host and the registered variable of each."""
        state = self.run.context()
        yield "restore_source.verify", "h1", "snapshot"
        if state.operation.copies_keys:
            yield "restore_keys.plan", "h1", "key_plan"
            yield "restore_keys.write", "h1", "written_keys"
            return
        if state.check_mode or state.options["restore_until"]:
            yield "replay.apply", "h1", "snapshot"
        yield "snapshot_files.fetch", "h1", "snapshot"
        if not state.check_mode:
            yield from (("restore.stage", host, "staged_data") for host in HOSTS)

    def _run_steps(self):
        files = (*WAL_READERS, "member_backups", "member_keys", "transfers place", "transfers stage_for_fetch")
        answers = dict.fromkeys(files, self._answer)
        for name, host, variable in self._steps():
            step = SharingRecorder(self.run.context(host)._variables, answers, ignore_errors=True)
            try:
                step.run(name)
            finally:
                self.kept += [(staging.host, staging.path) for staging in step.stagings if staging.is_kept]
            self.run.shared[variable] = step.result
            if step.result.get("failed"):
                self.outcome = step.outcome
                return

    def _answer(self, call):
        self.calls.append(call)
        if self.failing is not None and len(self.calls) > self.failing:
            if isinstance(self.failure, Exception):
                raise self.failure
            return self.failure
        if call.upload:
            self.transfers.append(f"{content_of(call.upload)} to {call.host}")
        if call.function == "list_backups":
            file = {"size": 1, "modified": 1, "record": "", "is_replayed": False}
            return {"file": file if call.host == self.holder else None}
        is_result = call.args.get("path") == REPLAYED
        file = SNAPSHOT if is_result else self.backup
        if call.function == "describe":
            return described(file)
        if call.function == "stage_for_fetch":
            self.transfers.append(f"{'result' if is_result else content_of(file)} from {call.host}")
            return {"staged_file": str(file)}
        return {"outcomes": outcomes(create=1)} if call.module == "member_keys" else {}


def content_of(path):
    content = Path(path).read_bytes()
    for form, known in FORMS.items():
        if content == known:
            return form
    if content.startswith(b"{"):
        assert load_outline(path).ending.revision == 4
        return "outline"
    with open(path, "rb") as file:
        return " ".join(record.key.decode() for record in read_records(file))


@pytest.fixture(autouse=True)
def _controller(tmp_path, monkeypatch):
    fetch = FakeStaging.fetch

    def fetch_privately(staging, path, size):
        assert os.stat(path).st_mode & 0o777 == 0o600
        fetch(staging, path, size)

    monkeypatch.setattr(FakeStaging, "fetch", fetch_privately)
    monkeypatch.setattr(_plaintext, "_own", lambda: tmp_path / "plaintext")
    monkeypatch.setattr(_plaintext, "identity", lambda path, _action: _plaintext.Identity(path, str))
    monkeypatch.setattr(age, "decrypt", lambda _source, target, _key: shutil.copy(SNAPSHOT, target))


@pytest.mark.parametrize(
    ("entry_point", "check_mode", "until", "transfers"),
    [
        ("restore", False, "", ["snapshot from h2", "snapshot to h1", "snapshot to h3"]),
        ("restore", False, "14", ["result from h2", "snapshot to h1", "snapshot to h3"]),
        *(("restore", True, until, []) for until in ("", "14")),
        *(("restore_keys", check_mode, until, []) for check_mode in (False, True) for until in ("", "14")),
    ],
)
def test_a_plain_backup_leaves_its_host_only_to_restore_the_others(tmp_path, entry_point, check_mode, until, transfers):
    restore = Restore(tmp_path, "snapshot", "h2", entry_point, check_mode=check_mode, restore_until=until)
    assert (restore.outcome, restore.transfers) == ("ok", transfers)


@pytest.mark.parametrize(("form", "holder"), [place for place in PLACES if place != ("snapshot", "h2")])
@pytest.mark.parametrize(
    ("entry_point", "check_mode", "until", "transfers"),
    [
        ("restore", True, "", ["outline to {wal}"]),
        ("restore", True, "14", ["outline to {wal}", "snapshot to {wal}"]),
        ("restore", False, "", ["{file} to h1", "{file} to h2", "{file} to h3"]),
        ("restore", False, "14", ["snapshot to {wal}", "result from {wal}", "snapshot to {other}", "snapshot to h3"]),
        ("restore_keys", True, "", ["outline to {wal}", "/sample/b to h1"]),
        ("restore_keys", True, "14", ["outline to {wal}", "snapshot to {wal}"]),
        ("restore_keys", False, "", ["outline to {wal}", "/sample/b to h1"]),
        ("restore_keys", False, "14", ["snapshot to {wal}"]),
    ],
)
def test_any_other_backup_is_read_on_the_controller_and_uploaded_only_to_replay_or_restore_it(
    tmp_path, form, holder, entry_point, check_mode, until, transfers
):
    restore = Restore(tmp_path, form, holder, entry_point, check_mode=check_mode, restore_until=until)
    wal, other = ("h2", "h1") if holder else ("h1", "h2")
    file = "snapshot" if form == "encrypted" else form
    expected = [f"{form} from {holder}"] if holder else []
    expected += [text.format(wal=wal, other=other, file=file) for text in transfers]
    assert (restore.outcome, restore.transfers) == ("ok", expected)


@pytest.mark.slow
@pytest.mark.parametrize(("form", "holder"), [("snapshot", ""), ("snapshot", "h2"), ("encrypted", "h2")])
@pytest.mark.parametrize(("entry_point", "file_count"), [("restore", 1), ("restore_keys", 2)])
@pytest.mark.parametrize("check_mode", [False, True])
@pytest.mark.parametrize("failure", [error("server_error"), AnsibleConnectionFailure("lost")], ids=["error", "lost"])
def test_only_the_backup_remains_after_a_success_and_after_any_failure(
    tmp_path, form, holder, entry_point, file_count, check_mode, failure
):
    def run(failing):
        restore = Restore(
            tmp_path, form, holder, entry_point, failing, failure, check_mode=check_mode, restore_until="14"
        )
        assert (sorted(restore.discarded), os.listdir(tmp_path)) == (sorted(restore.kept), ["backup"])
        return restore

    complete = run(None)
    assert len(complete.discarded) == file_count
    for failing in range(len(complete.calls)):
        run(failing)


@pytest.mark.parametrize(
    "failure", [error("server_error"), {"failed": True}, AnsibleConnectionFailure("lost"), AnsibleError("no sudo")]
)
def test_a_file_that_cannot_be_discarded_is_named_and_the_cleanup_continues(failure, monkeypatch):
    monkeypatch.setattr(_plaintext, "host_files", lambda: [["h2", REPLAYED], ["h3", PLANNED_WRITES]])
    step = play("snapshot_files.clean_up", Run("restore").context(), transfers=[failure, {}])
    assert [(call.host, call.args) for call in step.calls] == [
        ("h2", {"path": REPLAYED}),
        ("h3", {"path": PLANNED_WRITES}),
    ]
    (warning,) = step.warnings
    assert (step.outcome, f"{os.path.dirname(REPLAYED)} on h2" in warning) == ("ok", True)


@pytest.mark.parametrize(("until", "path"), [("", PLANNED_WRITES), ("14", REPLAYED)])
def test_a_file_that_cannot_be_noted_is_discarded_at_once(until, path, monkeypatch):
    monkeypatch.setattr(_plaintext, "new_directory", lambda: os.mkdir("/proc/none"))
    step = play("restore_keys.plan", selecting("h2", restore_until=until).context())
    stagings = [(staging.host, staging.path, staging.is_open, staging.is_kept) for staging in step.stagings]
    assert (step.outcome, stagings) == ("path_unusable", [("h2", path, False, False)])


@pytest.mark.parametrize(("excess", "labels"), [(0, [APPLY]), (1, ["transfers make_room", APPLY])])
def test_only_a_large_upload_needs_a_check_of_the_disk_space(excess, labels, monkeypatch):
    monkeypatch.setattr(snapshot_files, "_UNCHECKED_BYTES", SNAPSHOT.stat().st_size - excess)
    step = Recorder(replaying().context()._variables).run("replay.apply")
    assert (step.outcome, step.labels) == ("ok", labels)


@pytest.mark.parametrize(("check_mode", "label"), [(False, APPLY), (True, SEARCH)])
def test_a_host_without_room_for_the_upload_is_passed_over(check_mode, label, monkeypatch):
    monkeypatch.setattr(snapshot_files, "_UNCHECKED_BYTES", 0)
    answers = {"transfers make_room": lambda call: refused("too_little_room") if call.host == "h1" else {}}
    step = Recorder(replaying(check_mode=check_mode).context()._variables, answers).run("replay.apply")
    assert (step.outcome, [call.host for call in step.all(label)]) == ("ok", ["h2"])
    assert {staging.uploaded for staging in step.stagings if staging.host == "h1"} == {""}


def test_the_selected_keys_need_room_for_their_plan_too(monkeypatch):
    monkeypatch.setattr(snapshot_files, "_UNCHECKED_BYTES", 0)
    state = selecting(logs={"cluster_id": "c2"}, restore_revision="4").context()
    step = SharingRecorder(state._variables).run("restore_keys.plan")
    size = os.path.getsize(step.stagings[0].uploaded)
    assert step.args("transfers make_room") == {"staging": STAGING, "size": 2 * size}


@pytest.mark.parametrize(("hosts", "planned"), [(["h1"], ["n1"]), (HOSTS, [])], ids=["one host", "already restored"])
def test_a_snapshot_that_no_other_host_needs_is_not_fetched(hosts, planned):
    run = with_backup(restoring(), "h1")
    run.variables["groups"]["etcd"], run.plan["restore"] = hosts, planned
    step = play("snapshot_files.fetch", run.context())
    assert (step.calls, run.shared["snapshot"].items() <= step.result.items()) == ([], True)


@pytest.mark.parametrize(("suffix", "outcome"), [(b"", "ok"), (b"?", "snapshot_damaged")])
def test_a_fetched_snapshot_must_be_the_verified_one(suffix, outcome, tmp_path):
    (tmp_path / "backup").write_bytes(FORMS["snapshot"] + suffix)
    state = with_backup(restoring(), "h2").context()
    assert play("snapshot_files.fetch", state, **serving(tmp_path / "backup")).outcome == outcome
