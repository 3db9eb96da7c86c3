# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A key restore from Monday's backup, which has the key `k` with the value `b`. Usually no WAL reaches it."""

import binascii
import shlex
import shutil
import tempfile
from pathlib import Path

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.keys.writes import Write
from ansible_collections.quorum.etcd.plugins.module_utils._formats.wire_format import encode
from ansible_collections.quorum.etcd.plugins.module_utils._operations.backup.catalog import build_listing
from ansible_collections.quorum.etcd.plugins.module_utils._operations.backup.snapshot_input import append_checksum
from ansible_collections.quorum.etcd.plugins.module_utils._operations.backup.snapshot_records import snapshot_data
from ansible_collections.quorum.etcd.plugins.module_utils._operations.backup.verification import read_snapshot
from ansible_collections.quorum.etcd.plugins.module_utils._operations.keys.sources import save_write
from ansible_collections.quorum.etcd.plugins.plugin_utils import _plaintext
from ansible_collections.quorum.etcd.plugins.plugin_utils._steps import key_history, later_puts

from tests.support.accepted_codes import all_codes_but
from tests.support.age_keys import new_key
from tests.support.module_results import EMPTY_HISTORY, error
from tests.support.recorder import Recorder
from tests.support.stored_history import StoredHistory
from tests.unit.plugins.module_utils._core.role.data.test_deletions import DELETION, commands_in
from tests.unit.plugins.module_utils._core.role.data.test_key_restore import outcomes
from tests.unit.plugins.module_utils._core.role.runs import Run
from tests.unit.plugins.module_utils._operations.archive import scripted_host
from tests.unit.plugins.module_utils._operations.archive.scripted_bucket import ScriptedBucket, damage, restored_from
from tests.unit.plugins.module_utils._operations.archive.test_known_states import deny_listing
from tests.unit.plugins.plugin_utils._steps.host_backups import described
from tests.unit.plugins.plugin_utils._steps.states import with_logs, with_state
from tests.unit.plugins.plugin_utils._steps.test_replay import GAP

REFUSED = "later_writes_exist"
FOREIGN = "other_cluster_backup"
WITH_DELETION = {"found": {"has_deletion_after_put": True}}


def put(entry, key="k", value="later", lease=0):
    return Write(entry, "", key.encode(), is_put=True, checksum=binascii.crc32(value.encode()), lease=lease)


def delete(entry, key="k", range_end=""):
    return Write(entry, "", key.encode(), range_end.encode())


class Week:
    """The controller has the files in `bucket`, and h2 those in `on_host`. `live` is the running cluster.

    `wal` has the writes in its WAL, and `origin` the record of its restore.
    """

    def __init__(self, folder, monkeypatch, **settings):
        self.bucket = ScriptedBucket(folder, monkeypatch, **settings)
        self.monday = self.back_up("")
        self.live = StoredHistory()
        self.live.revision = 50
        self.live.put("other")
        self.wal = []
        self.origin = ""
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
        run = Run("restore_keys", **{"restore_from": str(self.monday), "restore_keys": ["k"], **options})
        with_logs(run, cluster_id=cluster_id)
        with_state(run, "h1", "database", 20, 60, cluster_id, origin_text=self.origin)
        answers = {
            "member_replay_search search": list(searches),
            "member_replay_search save_writes": self._save_writes,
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

    def _save_writes(self, call):
        path = self.saved.with_name("writes")
        with path.open("wb") as file:
            for write in self.wal:
                if write.entry > (call.args["start"] or 0):
                    save_write(file, write)
        return {"staged_file": str(path)}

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


def variables_in(command):
    pairs = (word.partition("etcd_cluster_")[2].partition("=") for word in shlex.split(command))
    return {name: value for name, sign, value in pairs if sign}


def all_printed(step):
    """Returns the variables of each command that a refusal has printed."""
    assert (step.outcome, step.result["changed"], step.all("member_keys plan")) == (REFUSED, False, [])
    return list(map(variables_in, commands_in(step.shown[-1])))


def printed(step):
    (variables,) = all_printed(step)
    return variables


@pytest.mark.parametrize("check_mode", [False, True])
def test_the_command_replays_the_wal_up_to_the_deletion(week, check_mode):
    week.wal = [put(5), delete(15)]
    step = week.plan([WITH_DELETION], check_mode=check_mode, accept=["keys_differ"])
    expected = {"restore_from": str(week.monday), "restore_until": "14", "accept": "keys_differ", "restore_keys": "k"}
    assert (printed(step), step.all("member_keys save"), step.all("member_backups")) == (expected, [], [])


@pytest.mark.parametrize(
    ("options", "expected"),
    [
        ({"restore_until": "14", "check_mode": True}, ("ok", 0)),
        ({"restore_revision": "3"}, ("ok", 0)),
        ({"accept": [REFUSED]}, ("ok", 1)),
        ({"accept": all_codes_but(REFUSED)}, (REFUSED, 0)),
    ],
)
def test_only_a_named_state_or_consent_leaves_later_puts_out(week, options, expected):
    week.wal = [put(5), delete(15)]
    step = week.plan([WITH_DELETION], **options)
    assert (step.outcome, len(step.warnings)) == expected


def test_a_put_whose_lease_was_revoked_is_no_refusal(week):
    week.wal = [put(5, lease=7), delete(15, "k", "l"), Write(16, "", b"", lease=7)]
    assert week.plan([WITH_DELETION]).outcome == "ok"


def test_the_puts_that_the_command_lacks_are_named(week):
    week.wal = [put(5, "k/left"), delete(6, "k/left"), put(7), delete(15)]
    step = week.plan([WITH_DELETION], restore_keys=["k*"])
    assert (printed(step)["restore_until"], "k/left" in step.shown[-1]) == ("14", True)


def test_a_second_command_adds_the_keys_that_only_the_backup_has_and_overwrites_none(week):
    week.wal = [delete(5), put(10, "k/job"), delete(15, "k/job")]
    later, rest = all_printed(week.plan([WITH_DELETION], restore_keys=["k*"], accept=["keys_differ"]))
    assert (later["restore_until"], later["accept"]) == ("14", "keys_differ")
    assert rest == {"restore_from": str(week.monday), "restore_revision": "3", "restore_keys": "k*"}


def test_no_second_command_follows_if_the_state_has_another_value_of_the_key(week):
    jobs = [put(5, "k/1"), put(6, "k/2"), put(7, value="first"), delete(8, "k/", "k0")]
    week.wal = [*jobs, put(9, value="second"), delete(10)]
    assert printed(week.plan([WITH_DELETION], restore_keys=["k*"]))["restore_until"] == "7"


def test_the_history_of_the_cluster_precedes_one_that_it_has_abandoned(week):
    week.back_up("c")
    week.live.put("k", value=b"own")
    week.live.delete("k")
    assert printed(week.plan([GAP, GAP, GAP, {"difference": "another term"}])) == {}


def test_the_commands_accept_a_pattern_that_their_state_lacks(week):
    week.wal = [delete(5), put(10, "job"), delete(15, "job")]
    commands = all_printed(week.plan([WITH_DELETION], restore_keys=["k", "job"]))
    assert [variables["accept"] for variables in commands] == ["unmatched_pattern"] * 2


def test_a_mistyped_pattern_is_refused_before_a_command_accepts_it(week):
    week.wal = [put(5), delete(15)]
    step = week.plan([WITH_DELETION], restore_keys=["k", "mistyped"], accept=["keys_differ"])
    assert (step.outcome, commands_in("".join(step.shown))) == ("unmatched_pattern", [])
    assert "etcd_cluster_accept=keys_differ,unmatched_pattern" in step.result["msg"]


def test_a_command_for_kubernetes_objects_says_what_must_precede_it(week):
    week.wal = [put(5), delete(15)]
    found = {**WITH_DELETION["found"], "deletions": [{**DELETION, "namespaces": ["shop"]}]}
    assert "kube-controller-manager" in week.plan([{"found": found}]).shown[-1]


@pytest.mark.parametrize(
    ("origin", "successors"),
    [("", []), (restored_from({"2": 20}, "9"), ["9"]), (restored_from({"2": 1}, "9"), [])],
    ids=["other cluster", "replaced", "copy"],
)
def test_only_the_cluster_that_has_replaced_the_backup_needs_no_consent(week, origin, successors):
    week.origin = origin
    assert week.plan(cluster_id="9").args("member_keys plan")["source"]["successors"] == successors
    week.back_up("c")
    step = week.plan(cluster_id="9")
    assert printed(step).get("accept") == (None if successors else FOREIGN)
    assert f"accept={'' if successors else f'{FOREIGN},'}{REFUSED}" in step.result["msg"]


@pytest.mark.parametrize(("cluster_id", "accept"), [("2", None), ("9", FOREIGN)])
def test_a_listed_deletion_in_a_foreign_backup_has_the_consent(week, monkeypatch, cluster_id, accept):
    monkeypatch.setattr(key_history, "search_history", lambda *_arguments: {**EMPTY_HISTORY, "deletions": [DELETION]})
    (command,) = commands_in("".join(week.plan(cluster_id=cluster_id, check_mode=True).shown))
    assert variables_in(command).get("accept") == accept


def test_a_command_says_that_its_backup_is_of_the_successor(week):
    week.origin = restored_from({"2": 20}, "7")
    later = week.bucket.add_backup("abc", "n1", origin=week.origin)
    step = week.plan(cluster_id="7", name="main")
    assert (printed(step)["restore_from"], "has replaced" in step.shown[-1]) == (str(later), True)


def test_a_backup_of_another_history_with_the_same_id_is_no_source(week):
    week.bucket.add_backup("wxyz", "n1", first_member=1, cluster_id="2")
    assert week.plan().outcome == "ok"


def test_a_command_for_a_history_that_the_cluster_has_abandoned_has_the_consent(week):
    week.back_up("c")
    step = week.plan([GAP, GAP, GAP, {"difference": "another term"}])
    assert (printed(step)["accept"], FOREIGN in step.shown[-1].replace(f"={FOREIGN}", "")) == (FOREIGN, True)


def released(week, searches=(GAP,), **options):
    """Returns the keys that the last plan leaves out, if the first one would create `k` with a lease."""
    answers = {"member_keys plan": {"outcomes": outcomes(create=1), "leased": [b"k".hex()]}}
    step = week.plan(searches, answers=answers, **options)
    assert step.outcome == "ok"
    return [bytes.fromhex(key).decode() for key in step.all("member_keys plan")[-1].args.get("released", ())]


@pytest.mark.parametrize("searches", [[{}], [GAP]], ids=["continues the backup", "begins later"])
@pytest.mark.parametrize("options", [{}, {"restore_until": "14"}, {"restore_revision": "3"}, {"accept": [REFUSED]}])
@pytest.mark.parametrize(("range_end", "expected"), [("", ["k"]), ("l", [])])
def test_the_wal_shows_a_release(week, searches, options, range_end, expected):
    week.wal = [delete(15, "k", range_end)]
    assert released(week, searches, restore_keys=["k*"], **options) == expected


def test_a_key_that_is_named_exactly_returns(week):
    week.wal = [delete(15)]
    assert released(week, [{}]) == []


def test_the_wal_before_the_backup_shows_a_release_after_the_revision(week):
    week.wal = [delete(2)]
    assert released(week, [{}], restore_keys=["k*"], restore_revision="2") == ["k"]


def test_an_increment_shows_a_release(week, monkeypatch):
    request = encode("InternalRaftRequest", {"delete_range": encode("DeleteRangeRequest", {"key": b"k"})})
    monkeypatch.setattr(scripted_host, "request", lambda _value: request)
    week.bucket.save("c", "n1")
    assert released(week, restore_keys=["k*"], restore_revision="3") == ["k"]


def test_the_history_of_the_cluster_shows_a_release(week):
    week.live.put("k", lease=7)
    week.live.delete("k")
    assert released(week, restore_keys=["k*"]) == ["k"]


def test_the_history_of_the_backup_shows_a_release_after_the_revision(week, tmp_path):
    history = StoredHistory()
    history.put("k", lease=7)
    history.delete("k")
    week.monday = history.save(tmp_path / "saved.db")
    append_checksum(week.monday)
    assert released(week, restore_keys=["k*"], restore_revision="2") == ["k"]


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
    week.wal = [put(10), delete(15)]
    variables = printed(week.plan([GAP, GAP, GAP, WITH_DELETION]))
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
