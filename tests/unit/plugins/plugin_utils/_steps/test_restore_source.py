# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finding, fetching and decrypting the snapshot of a restore, with controller.py."""

from __future__ import annotations

import gzip
import os
import shutil
from pathlib import Path

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.backup.snapshot_refusals import damaged
from ansible_collections.quorum.etcd.plugins.module_utils._functions import member_backups
from ansible_collections.quorum.etcd.plugins.module_utils._operations.backup import age
from ansible_collections.quorum.etcd.plugins.module_utils._operations.cluster.exceptions import Refused
from ansible_collections.quorum.etcd.plugins.plugin_utils import _plaintext
from ansible_collections.quorum.etcd.plugins.plugin_utils._steps import controller, restore_source

from tests.support.accepted_codes import all_codes_but
from tests.support.module_results import refused
from tests.support.next_steps import arguments_in, step_of
from tests.unit.plugins.module_utils._core.role.runs import Run
from tests.unit.plugins.plugin_utils._steps.checked import play
from tests.unit.plugins.plugin_utils._steps.host_backups import described, serving
from tests.unit.plugins.plugin_utils._steps.states import ON_HOST, SNAPSHOT, with_password

RECORD = Path(f"{SNAPSHOT}.json").read_text()


def listed(path=ON_HOST, **fields):
    backup = {"path": path, "taken_at": "2099-01-01T00:00:00Z", "revision": 7, "key_count": None, "members": []}
    return {"is_encrypted": False, "replay": None, **backup, **fields}


def holding(record=RECORD, replayed=(), is_plain=True, **modified):
    """The answers of hosts that have the sample snapshot, with these times. They describe only a plain file."""

    def listing(call):
        time = modified.get(call.host)
        return {"file": time and {"size": 1, "modified": time, "record": record, "is_replayed": call.host in replayed}}

    description = described() if is_plain else {"snapshot": None}
    return {**serving(), "member_backups list_backups": listing, "member_backups describe": description}


def verify(path, answers=None, **options):
    return play("restore_source.verify", Run("restore", restore_from=str(path), **options).context(), **(answers or {}))


def test_a_file_on_the_controller_wins_and_is_compared_with_its_record(tmp_path):
    snapshot = shutil.copy(SNAPSHOT, tmp_path / "monday.db")
    Path(f"{snapshot}.json").write_text("{")
    step = verify(snapshot, holding(h1=1))
    assert (step.result["snapshot"]["revision"], step.result["key_count"], len(step.warnings)) == (4, 3, 1)
    assert (step.calls, step.result["file"]) == ([], str(snapshot))
    snapshot.write_bytes(snapshot.read_bytes()[:-1] + b"?")
    assert verify(snapshot).outcome == "snapshot_damaged"


@pytest.mark.parametrize(("times", "host", "warnings"), [({"h2": 5}, "h2", 0), ({"h1": 5, "h3": 9}, "h3", 1)])
@pytest.mark.parametrize("is_plain", [True, False])
def test_the_newest_file_on_a_host_is_verified_with_its_record(times, host, warnings, is_plain):
    step = verify(ON_HOST, holding(is_plain=is_plain, **times))
    assert (step.result["host"], len(step.warnings), step.result["key_count"]) == (host, warnings, 3)
    assert [call.host for call in step.all("transfers stage_for_fetch")] == ([] if is_plain else [host])
    assert step.result["on_host"] == ({"host": host, "path": ON_HOST, "is_temporary": False} if is_plain else None)
    assert (step.result["snapshot"]["path"], bool(step.result["snapshot"]["cluster_id"])) == (ON_HOST, True)


@pytest.mark.parametrize(("times", "host", "warnings"), [({"h1": 9, "h2": 5}, "h2", 1), ({"h1": 9}, "h1", 0)])
def test_a_backup_wins_over_a_newer_replay_result_of_the_same_name(times, host, warnings):
    step = verify(ON_HOST, holding(replayed=["h1"], **times))
    assert (step.result["host"], len(step.warnings)) == (host, warnings)
    assert {call.args["path"] for call in step.calls} == {ON_HOST}


@pytest.mark.parametrize(("times", "host"), [({"h1": 9, "h2": 5}, "h2"), ({"h1": 9}, ""), ({}, "")])
def test_a_replay_result_on_the_controller_yields_only_to_a_backup(times, host):
    (result,) = SNAPSHOT.parents[2].glob("b45af43b/n1/*.db")
    assert verify(result, holding(replayed=["h1"], **times)).result["host"] == host


def test_the_list_has_the_directory_of_each_host():
    step = verify("/mistyped.db", backup_host_dir="/saved")
    assert step.calls[-1].args == {"directory": "/saved", "path": "/mistyped.db", "count_keys": True}


def test_a_fetched_file_without_a_record_keeps_its_time():
    assert verify(ON_HOST, holding("", is_plain=False, h1=86400)).result["time"].startswith("1970-01-02")


def test_a_controller_without_a_temporary_directory_is_refused(monkeypatch):
    monkeypatch.setattr(_plaintext, "new_directory", lambda: os.mkdir("/proc/none"))
    assert verify(ON_HOST, holding(is_plain=False, h1=1)).outcome == "path_unusable"


@pytest.mark.parametrize(("path", "code"), [("", "invalid_variable"), ("/mistyped.db", "snapshot_missing")])
def test_without_a_file_the_backups_are_listed_and_none_is_recommended(path, code):
    many = [listed(f"/old/{number}.db", taken_at="2001") for number in range(40)]
    backups = {
        "h1": many,
        "h2": [listed(is_encrypted=True)],
        "h3": [listed("/replayed.db", taken_at="2100", replay={"until": "9"})],
    }
    answers = {"member_backups": lambda call: {"backups": backups[call.host]}}
    step = verify(path, answers, backup_dir=str(SNAPSHOT.parent))
    assert (step.outcome, arguments_in(step_of(step.result))) == (code, ["-e", "etcd_cluster_restore_from=FILE"])
    row = next(line.split() for line in step.result["msg"].splitlines() if str(SNAPSHOT) in line)
    assert (row[2:5], step.result["msg"].count("/old/")) == (["4", "3", "controller"], 27)


@pytest.mark.parametrize(("neighbors", "is_listed"), [([], True), ([{"name": "events"}], False)])
def test_the_backups_of_a_second_cluster_on_the_hosts_are_not_listed(neighbors, is_listed):
    other = listed(members=[{"id": "e1", "peer_urls": ["https://10.0.0.1:2480"]}])
    step = verify("", {"member_backups": {"backups": [other]}}, neighbors=neighbors)
    assert (ON_HOST in step.result["msg"]) == is_listed


def test_the_list_precedes_the_refusal_for_an_unreachable_host_and_says_what_it_lacks():
    run = Run("restore")
    run.of["h1"] = {"options": {"connection_error": "no route"}}
    step = play("controller.check", run.context(), member_backups={"problem": "/var/backups cannot be read"})
    assert (step.outcome, [call.host for call in step.calls]) == ("invalid_variable", ["h2", "h3"])
    assert all(words in step.result["msg"] for words in ("h1 is unreachable", "/var/backups cannot be read on h2"))


@pytest.mark.parametrize(("identity", "outcome"), [("/key", "ok"), ("", "identity_unusable")])
def test_an_encrypted_file_is_decrypted_into_the_temporary_directory(identity, outcome, tmp_path, monkeypatch):
    (tmp_path / "monday.db.age").write_text("age-encryption.org/v1")
    monkeypatch.setattr(_plaintext, "identity", lambda path, _action: _plaintext.Identity(path, str))
    monkeypatch.setattr(age, "decrypt", lambda _source, target, _key: shutil.copy(SNAPSHOT, target))
    step = verify(tmp_path / "monday.db.age", backup_identity=identity)
    assert (step.outcome, "/plaintext/" in step.result.get("file", "/plaintext/")) == (outcome, True)
    assert step.result.get("is_encrypted", False) == (outcome == "ok")


def test_a_damaged_encrypted_file_is_refused_as_such(tmp_path, monkeypatch):
    (tmp_path / "monday.db.age").write_text("age-encryption.org/v1")

    def decrypt(*_arguments):
        raise Refused(damaged("monday.db.age", "it is truncated"))

    monkeypatch.setattr(restore_source, "decrypt_into", decrypt)
    assert verify(tmp_path / "monday.db.age").outcome == "snapshot_damaged"


@pytest.fixture
def other_tool(tmp_path):
    """A directory as Kubespray leaves it, with a later snapshot that is truncated. Returns the usable file."""
    content = SNAPSHOT.read_bytes()
    files = {"etcd-1/snapshot.db": content, "etcd-2/snapshot.db": content[:-32], "etcd-1/member/snap/01.snap": b"x"}
    for name, data in files.items():
        (tmp_path / name).parent.mkdir(parents=True, exist_ok=True)
        (tmp_path / name).write_bytes(data)
    return tmp_path / "etcd-1/snapshot.db"


@pytest.mark.parametrize("until", ["", "end"])
@pytest.mark.parametrize("is_packed", [False, True])
def test_another_tools_directory_is_refused_with_its_usable_snapshot(tmp_path, other_tool, until, is_packed):
    if is_packed:
        other_tool = other_tool.rename(f"{other_tool}.gz")
        other_tool.write_bytes(gzip.compress(other_tool.read_bytes()))
    step = verify(tmp_path, restore_until=until)
    arguments = ["-e", f"etcd_cluster_restore_from={other_tool}"]
    assert (step.outcome, step_of(step.result).replace(",", "").split()[1:3]) == ("snapshot_missing", arguments)
    assert verify(other_tool).outcome == "ok"


def test_a_directory_on_a_host_is_refused_with_the_latest_usable_snapshot(tmp_path, other_tool):
    def listing(call):
        if call.host == "h1":
            return {"usable": {"path": "/older.db", "revision": 3}}
        return member_backups.list_backups(path=str(tmp_path), count_keys=call.args["count_keys"])

    step = verify("/only/on/hosts", {"member_backups": listing})
    arguments = ["-e", f"etcd_cluster_restore_from={other_tool}"]
    assert (step.outcome, step_of(step.result).replace(",", "").split()[1:3]) == ("snapshot_missing", arguments)


def test_the_temporary_directory_is_deleted(monkeypatch):
    calls = []
    monkeypatch.setattr(_plaintext, "remove", lambda: calls.append("remove"))
    assert (play("snapshot_files.clean_up", Run("restore").context()).outcome, bool(calls)) == ("ok", True)


@pytest.mark.parametrize(
    ("entry_point", "options", "is_checked"),
    [
        *((name, {}, True) for name in ("backup", "restore", "recover", "upgrade", "adopt", "uninstall")),
        ("rotate_certificates", {"rotate_ca": True}, True),
        ("rotate_certificates", {}, False),
        ("upgrade", {"backup_before_change": False}, False),
        ("backup", {"rehearse_from": "/old.db"}, False),
        ("status", {}, False),
        ("restore_keys", {}, True),
        ("restore_keys", {"restore_from": "/a.db"}, False),
        ("restore_keys", {"restore_from": "/a.db", "accept": all_codes_but("keys_differ")}, False),
        ("restore_keys", {"restore_from": "/a.db", "accept": ["keys_differ"]}, True),
        ("restore_keys", {"restore_from": "/a.db", "accept": ["keys_differ"], "backup_before_change": False}, False),
    ],
)
def test_a_run_that_will_encrypt_tries_the_recipients_first(entry_point, options, is_checked, monkeypatch):
    checked = []
    monkeypatch.setattr(controller, "check_recipients", checked.append)
    play("controller.check", Run(entry_point, backup_recipients=["age1"], **options).context())
    assert (["age1"] in checked) == is_checked


def test_a_damaged_file_on_a_host_is_refused_and_not_fetched():
    answers = {**holding(h2=1), "member_backups describe": refused("snapshot_damaged")}
    step = play("restore_source.verify", Run("restore", restore_from=ON_HOST).context(), **answers)
    assert (step.outcome, step.all("transfers stage_for_fetch")) == ("snapshot_damaged", [])


def test_the_hash_of_the_root_password_is_not_returned():
    root_hash = b"$2a$04$hash".hex()
    answers = holding(h2=1)
    answers["member_backups describe"]["contents"]["root_hash"] = root_hash
    step = play("restore_source.verify", with_password(Run("restore", restore_from=ON_HOST)).context(), **answers)
    assert step.args("member_backups describe") == {"path": ON_HOST}
    assert root_hash not in str(step.result)
    assert step.result["root_login"] != "unused"


@pytest.mark.parametrize(("times", "outcome"), [({"h3": 1}, "ok"), ({}, "snapshot_missing")])
def test_a_key_restore_searches_only_the_reachable_hosts(times, outcome):
    run = Run("restore_keys", restore_from=ON_HOST)
    run.of["h1"]["observed"] = {"unreachable": True}
    step = play("restore_source.verify", run.context(), **holding(**times))
    assert (step.outcome, {call.host for call in step.calls}) == (outcome, {"h2", "h3"})


@pytest.mark.parametrize("host", ["h1", "h3"])
@pytest.mark.parametrize(
    ("entry_point", "options", "outcome"),
    [
        ("restore_keys", {"restore_keys": ["/a/*"]}, "ok"),
        ("restore_keys", {"restore_keys": ["/b/*"]}, "invalid_variable"),
        ("restore", {}, "invalid_variable"),
    ],
)
def test_all_hosts_must_select_the_same_keys(host, entry_point, options, outcome):
    run = Run("restore_keys", restore_keys=["/a/*"])
    run.of[host] = Run(entry_point, **options).of[host]
    assert play("controller.check", run.context()).outcome == outcome


def test_other_playbooks_ignore_a_selection():
    run = Run("status")
    run.of["h2"]["options"]["restore_keys"] = ["/a/*"]
    assert play("controller.check", run.context()).outcome == "ok"


def test_a_whole_restore_is_refused_if_the_host_of_the_task_is_unreachable():
    run = Run("restore", restore_from=str(SNAPSHOT))
    run.of["h1"] = {"options": {"connection_error": "no route"}}
    assert play("controller.check", run.context()).outcome == "host_unreachable"
