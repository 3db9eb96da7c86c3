# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A key restore from Monday's backup, to which no WAL reaches back. It has the key `k` with the value `b`."""

import shlex
import shutil
import tempfile
from pathlib import Path

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._operations.backup.catalog import build_listing
from ansible_collections.quorum.etcd.plugins.module_utils._operations.backup.snapshot_input import append_checksum
from ansible_collections.quorum.etcd.plugins.module_utils._operations.backup.snapshot_records import snapshot_data
from ansible_collections.quorum.etcd.plugins.module_utils._operations.backup.verification import read_snapshot
from ansible_collections.quorum.etcd.plugins.plugin_utils import _plaintext
from ansible_collections.quorum.etcd.plugins.plugin_utils._steps import later_puts

from tests.support.age_keys import new_key
from tests.support.module_results import error
from tests.support.recorder import Recorder
from tests.support.stored_history import StoredHistory
from tests.unit.plugins.module_utils._core.role.data.test_deletions import commands_in
from tests.unit.plugins.module_utils._core.role.data.test_key_restore import outcomes
from tests.unit.plugins.module_utils._core.role.runs import Run
from tests.unit.plugins.module_utils._operations.archive.scripted_bucket import ScriptedBucket, damage
from tests.unit.plugins.module_utils._operations.archive.test_known_states import deny_listing
from tests.unit.plugins.plugin_utils._steps.host_backups import described
from tests.unit.plugins.plugin_utils._steps.states import with_logs, with_state
from tests.unit.plugins.plugin_utils._steps.test_replay import GAP
from tests.unit.plugins.plugin_utils._steps.test_restore_keys import LOST

REFUSED = "later_writes_exist"


class Week:
    """The controller has the files in `bucket`, and h2 those in `on_host`. `live` is the running cluster."""

    def __init__(self, folder, monkeypatch, **settings):
        self.bucket = ScriptedBucket(folder, monkeypatch, **settings)
        self.monday = self.back_up("")
        self.live = StoredHistory()
        self.live.revision = 50
        self.live.put("other")
        self.saved = folder / "live.db"
        self.on_host = folder / "host"
        self.on_host.mkdir()

    def back_up(self, values):
        """No increment leads to the new backup."""
        self.bucket.write(values)
        self.bucket.hosts["n1"].cut(purge=True)
        self.bucket.write(".")
        self.bucket.back_up("n1")
        return self.bucket.backups()[-1]

    def move_to_host(self, backup):
        backup.unlink()
        for path in self.bucket.hosts["n1"].backups.glob(f"{backup.name}*"):
            shutil.copy(path, self.on_host)
        return self.on_host / backup.name

    def plan(self, searches=(GAP,), cluster_id="2", answers=(), **options):
        run = Run("restore_keys", restore_from=str(self.monday), restore_keys=["k"], **options)
        with_logs(run, cluster_id=cluster_id)
        with_state(run, "h1", "database", 20, 60, cluster_id)
        answers = {
            "member_replay_search search": list(searches),
            "member_backups list_backups": self._list,
            "member_backups describe": lambda call: described(self._file(call)),
            "transfers stage_for_fetch": lambda call: {"staged_file": str(self._file(call))},
            "member_keys save": self._save,
            "member_keys plan": {"outcomes": outcomes(create=1)},
            **dict(answers),
        }

        def step(name):
            return Recorder(run.context()._variables, answers, ignore_errors=True).run(name)

        run.shared["snapshot"] = step("restore_source.verify").result
        return step("restore_keys.plan")

    def _file(self, call):
        return self.on_host / Path(call.args["path"]).name

    def _list(self, call):
        file = str(self._file(call)) if call.args.get("path", "").startswith("/host/") else ""
        listing = build_listing(str(self.on_host), file) if call.host == "h2" else build_listing("")
        backups = [{**backup, "path": f"/host/{Path(backup['path']).name}"} for backup in listing["backups"]]
        return {**listing, "backups": backups}

    def _save(self, _call):
        file = self.live.save(self.saved)
        append_checksum(file)
        return {"snapshot": snapshot_data(read_snapshot(file)), "staged_file": file}


@pytest.fixture
def week(tmp_path):
    with pytest.MonkeyPatch.context() as monkeypatch:
        yield Week(tmp_path, monkeypatch)


@pytest.fixture(autouse=True)
def temporary(tmp_path, monkeypatch):
    """The files of one step must outlast it, as in a run."""
    directory = tmp_path / "temporary"
    directory.mkdir()
    monkeypatch.setattr(_plaintext, "new_directory", lambda: tempfile.mkdtemp(dir=directory))
    return directory


def printed(step):
    """Returns the variables of the command that a refusal has printed."""
    assert (step.outcome, step.result["changed"], step.all("member_keys plan")) == (REFUSED, False, [])
    (command,) = commands_in(step.shown[-1])
    pairs = (word.partition("etcd_cluster_")[2].partition("=") for word in shlex.split(command))
    return {name: value for name, _sign, value in pairs if name}


@pytest.mark.parametrize("check_mode", [False, True])
def test_the_command_restores_the_backup_with_the_last_value(week, check_mode):
    week.back_up("c")
    wednesday = week.back_up("d")
    step = week.plan(check_mode=check_mode, accept=["keys_differ"])
    expected = {"restore_from": str(wednesday), "restore_revision": "5", "accept": "keys_differ", "restore_keys": "k"}
    assert printed(step) == expected
    assert "etcd_cluster_accept=keys_differ,later_writes_exist" in step.result["msg"]
    assert len(week.bucket.backups()) == 3


@pytest.mark.parametrize("values", ["", "b", "cb"])
def test_a_later_backup_with_the_same_value_is_no_refusal(week, values):
    week.back_up(values)
    assert week.plan().outcome == "ok"


def test_a_key_that_the_cluster_has_is_no_refusal(week):
    week.back_up("c")
    week.live.put("k")
    assert week.plan().outcome == "ok"


def test_the_backup_of_another_cluster_is_not_read(week):
    damage(week.bucket.add_backup("wxyz", "n1"))
    assert week.plan().outcome == "ok"


@pytest.mark.parametrize("options", [{"searches": [{}]}, {"accept": [REFUSED]}, {"restore_revision": "3"}])
def test_no_other_source_is_read_with_a_wal_a_named_state_or_consent(week, options):
    week.back_up("c")
    step = week.plan(**options)
    assert (step.outcome, step.all("member_backups"), step.all("member_keys save")) == ("ok", [], [])


@pytest.mark.parametrize("is_named_on_host", [False, True])
def test_a_backup_on_a_host_is_read_and_its_copy_is_deleted(week, temporary, is_named_on_host):
    tuesday = week.move_to_host(week.back_up("c"))
    if is_named_on_host:
        week.monday = f"/host/{week.move_to_host(week.monday).name}"
    assert printed(week.plan())["restore_from"] == f"/host/{tuesday.name}"
    assert tuesday.read_bytes() not in map(Path.read_bytes, temporary.glob("*/*.db"))


def test_a_host_that_fails_to_send_its_backup_is_named(week):
    week.move_to_host(week.back_up("b"))
    step = week.plan(answers={"transfers stage_for_fetch": error("server_error")})
    assert (step.outcome, "on h2" in step.result["msg"]) == (REFUSED, True)


def test_a_damaged_backup_is_evidence_even_if_a_later_one_is_intact(week):
    tuesday = week.back_up("c")
    damage(tuesday)
    week.back_up("b")
    step = week.plan()
    assert (step.outcome, commands_in(step.shown[-1])) == (REFUSED, [])
    assert all(words in step.result["msg"] for words in (str(tuesday), "truncated", f"accept={REFUSED}"))


def test_a_damaged_backup_is_no_evidence_if_another_has_its_revision(week):
    damage(week.back_up("b"))
    week.back_up("")
    assert week.plan().outcome == "ok"


@pytest.mark.parametrize("has_identity", [False, True])
def test_an_encrypted_backup_needs_its_identity(week, tmp_path, monkeypatch, has_identity):
    monkeypatch.setattr(_plaintext, "file_content", lambda _loader, path: Path(path).read_bytes())
    key = new_key(tmp_path / "identity.txt")
    week.bucket.hosts["n1"].settings["recipients"] = [key.recipient]
    tuesday = week.back_up("b")
    step = week.plan(backup_identity=str(key.identity) if has_identity else "")
    assert (step.outcome, tuesday.suffix, tuesday.exists()) == ("ok" if has_identity else REFUSED, ".age", True)
    assert has_identity or "no identity is set" in step.result["msg"]


@pytest.mark.parametrize("cluster_id", ["2", "9"], ids=["gap", "no WAL"])
@pytest.mark.parametrize("is_after_monday", [False, True])
def test_increments_count_although_they_end_before_the_deletion(week, cluster_id, is_after_monday):
    backup = week.monday if is_after_monday else week.back_up("c")
    week.bucket.save("de", "n1")
    week.bucket.write(".")
    week.move_to_host(week.back_up(""))
    variables = printed(week.plan([GAP if cluster_id == "2" else {}], cluster_id))
    assert (variables["restore_from"], variables["restore_until"]) == (str(backup), "5" if is_after_monday else "7")


@pytest.mark.parametrize(("difference", "outcome"), [("", "ok"), ("another term", REFUSED)])
def test_increments_reach_the_present_unless_the_cluster_was_created_again(week, difference, outcome):
    week.bucket.save("c", "n1")
    assert week.plan([{}], answers={"member_replay_search compare": {"difference": difference}}).outcome == outcome


def test_a_directory_that_cannot_be_listed_is_evidence(week, monkeypatch):
    directory = week.monday.parent / "private"
    directory.mkdir()
    deny_listing(monkeypatch, directory)
    step = week.plan()
    assert (step.outcome, str(directory) in step.result["msg"]) == (REFUSED, True)


def test_a_damaged_increment_is_evidence(week):
    week.bucket.save("c", "n1")
    damage(*week.bucket.increments())
    step = week.plan()
    assert (step.outcome, ".increment" in step.result["msg"]) == (REFUSED, True)


def test_the_wal_is_searched_from_a_later_backup(week):
    tuesday = week.back_up("b")
    variables = printed(week.plan([GAP, GAP, GAP, {"found": {"lost_puts": LOST}}]))
    assert (variables["restore_from"], variables["restore_until"]) == (str(tuesday), "14")


def test_that_wal_has_the_writes_of_all_later_files(week):
    week.back_up("b")
    damage(week.back_up("b"))
    assert week.plan([GAP, GAP, GAP, {}]).outcome == "ok"


def test_a_put_in_the_history_of_the_cluster_needs_that_history_to_be_saved(week):
    week.live.put("k")
    week.live.delete("k")
    assert printed(week.plan()) == {}


def test_the_history_of_another_cluster_does_not_count(week):
    week.back_up("b")
    week.live.put("k")
    week.live.delete("k")
    assert week.plan(cluster_id="9").outcome == "ok"


def test_a_file_error_on_the_controller_is_refused(week, monkeypatch):
    monkeypatch.setattr(later_puts, "read_leases", lambda _file: Path("/proc/none").read_bytes())
    assert week.plan().outcome == "path_unusable"
