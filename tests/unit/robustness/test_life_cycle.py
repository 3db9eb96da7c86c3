# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The oracle of the life cycles reports what it should, and the steps cover the collection."""

import json
import subprocess
import sys
from collections import defaultdict
from unittest import mock

import pytest

from tests.robustness.life_cycle import oracle, probe, steps
from tests.robustness.life_cycle.contested import WRITTEN, Put, lost_puts, wrong_keys
from tests.robustness.life_cycle.copies import Encryption
from tests.robustness.life_cycle.generator import Coverage
from tests.robustness.life_cycle.ledger import Ledger
from tests.robustness.life_cycle.operator import commands_in
from tests.robustness.life_cycle.site import Command, Outcome
from tests.robustness.life_cycle.state import State
from tests.robustness.life_cycle.steps import Step
from tests.support.ansible_playbook import ROOT, TaskEnded

OLD, NEW = 1, 2
WRITES = [f"{key} {json.dumps({'header': {'cluster_id': OLD, 'revision': 5}})}" for key in "ab"]


def state(**members):
    """Each member is its cluster ID, its keys and its revision."""
    hosts = {name: {"member": dict(zip(("cluster_id", "keys", "revision"), one))} for name, one in members.items()}
    return State({**hosts, "c1": {"member": None, "client": {"acknowledged": WRITES}}})


def violations_after(consent, **members):
    ledger = Ledger()
    assert list(ledger.record(state(n1=(OLD, "ab", 5)), ["n1"])) == []
    ledger.consent(consent)
    return len(list(ledger.record(state(**members), list(members))))


@pytest.mark.parametrize(
    ("consent", "member", "violations"),
    [
        (None, (OLD, "ab", 5), 0),
        (None, (OLD, "a", 5), 1),
        ({"a"}, (OLD, "a", 5), 1),
        (None, (NEW, "a", 9), 1),
        ({"a"}, (NEW, "a", 9), 0),
        ({"a"}, (NEW, "", 9), 1),
        ({"a"}, (NEW, "a", 4), 1),
    ],
)
def test_a_write_is_lost_only_with_consent_and_the_revision_never_falls(consent, member, violations):
    assert violations_after(consent, n1=member) == violations


def test_a_predecessor_that_returns_is_not_the_cluster():
    ledger = Ledger()
    for members in ({"n1": (OLD, "ab", 5)}, {"n1": (NEW, "ab", 9)}, {"n2": (OLD, "", 1)}):
        assert list(ledger.record(state(**members), list(members))) == []
    assert ledger.cluster_id == NEW


def effect(command, result, change):
    def host(invocation="first", data="first", file="first"):
        unit = {"ActiveState": "active", "NRestarts": "0", "InvocationID": invocation}
        found = {"units": {"etcd.service": unit}, "data": data, "files": {"/etc/etcd/etcd.env": file}}
        return State({"n1": defaultdict(bool, found)})

    is_refused = "refusal" in result
    outcome = Outcome(
        command, 2 * is_refused, [TaskEnded("Plan", "n1", "failed" if is_refused else "ok", 0, result)], ""
    )
    return oracle.Effect(outcome, host(), host(**{change: "second"}), [])


@pytest.mark.parametrize("change", ["invocation", "data", "file"])
@pytest.mark.parametrize(
    ("command", "result", "is_violation"),
    [
        (Command("deploy"), {"changed": True}, False),
        (Command("deploy"), {}, True),
        (Command("deploy", check=True), {"changed": True}, True),
        (Command("deploy"), {"changed": True, "refusal": {}}, True),
        (Command("status"), {"changed": True}, True),
    ],
)
def test_a_change_needs_a_run_that_may_make_it(command, result, change, is_violation):
    assert bool(list(oracle.nothing_changes(effect(command, result, change)))) is is_violation


@pytest.mark.parametrize(
    ("plan", "limit", "is_violation"),
    [
        ("    ~ n1  restart", "", False),
        ("    n1: voter\n    ~ n2  restart", "", True),
        ("    ~ n1  restart", "n2", True),
    ],
)
def test_a_restart_needs_a_move_within_the_limit(plan, limit, is_violation):
    restarted = effect(Command("deploy", limit=limit), {"text": plan}, "invocation")
    assert bool(list(oracle.members_are_planned(restarted, mock.Mock()))) is is_violation


@pytest.mark.parametrize(
    ("path", "is_violation"),
    [
        ("/etc/etcd/change.json", False),
        ("/etc/etcd/pki/.client.crt.staged", False),
        ("/etc/etcd/pki/client.crt", False),
        ("/etc/etcd/.etcd.env.rejected", False),
        ("/etc/etcd/pki/peer.crt", True),
        ("/etc/etcd/pki/.peer.crt.staged", True),
    ],
)
def test_an_interrupted_change_covers_only_its_own_files(path, is_violation):
    left = dict.fromkeys(["/etc/etcd/pki/.client.crt.staged", "/etc/etcd/.etcd.env.previous"], "old")
    before, after = (State({"n1": {"files": files}}) for files in (left, {**left, path: "new"}))
    deployed = oracle.Effect(mock.Mock(), before, after, [])
    plan = "    ~ finish or roll back an interrupted change  (n1)"
    assert bool(list(oracle.files_are_planned(deployed, plan))) is is_violation


@pytest.mark.parametrize("source", ["controller", "n1"])
@pytest.mark.parametrize(
    ("earlier", "is_ended", "has_recipients", "violations"),
    [
        (probe.PLAIN, False, False, 0),
        (probe.PLAIN, False, True, 1),
        (probe.ENCRYPTED, False, False, 1),
        (probe.ENCRYPTED, True, False, 0),
    ],
)
def test_a_new_plain_copy_is_a_violation_until_encryption_ends(source, earlier, is_ended, has_recipients, violations):
    encryption = Encryption()
    before = {"controller": {}, "n1": {"old": earlier}}
    assert list(encryption.record({"controller": {}, "n1": {}}, before, False)) == []
    if is_ended:
        encryption.end()
    after = {**before, source: {**before[source], "new": probe.PLAIN}}
    assert len(list(encryption.record(before, after, has_recipients))) == violations


def test_a_copy_is_recognized_by_its_content(tmp_path):
    (tmp_path / ".a.db.age").write_bytes(bytes(16) + probe.BBOLT_MAGIC + bytes(8))
    (tmp_path / "b.db").write_text("age-encryption.org/v1")
    (tmp_path / "b.db.json").write_text("{}")
    assert probe.copies_in(tmp_path) == {f"{tmp_path}/.a.db.age": probe.PLAIN, f"{tmp_path}/b.db": probe.ENCRYPTED}


@pytest.mark.parametrize(
    ("playbook", "error", "violations"),
    [("restore", "", 0), ("restore", "NOSPACE", 1), ("recover", "NOSPACE", 1), ("deploy", "NOSPACE", 0)],
)
@pytest.mark.parametrize("result", [{"changed": True}, {"refusal": {}}])
def test_a_restored_cluster_must_accept_a_write(result, playbook, error, violations):
    restored = effect(Command(playbook), result, "data")
    assert len(list(oracle.restored_cluster_is_writable(restored, ["n1"], lambda: error))) == violations


@pytest.mark.parametrize(
    ("puts", "values", "lost"),
    [
        ([Put("a", 6)], {"a": WRITTEN}, []),
        ([Put("a", 6)], {"a": "original"}, ["a"]),
        ([Put("a", 6)], {}, ["a"]),
        ([Put("a")], {"a": "original"}, []),
        ([Put("a", 5)], {"a": "original"}, []),
        ([Put("a", 5), Put("a", 8, "original")], {"a": WRITTEN}, []),
        ([Put("a", 6), Put("a", 8, "original")], {"a": WRITTEN}, ["a"]),
        ([Put("a", 6), Put("a"), Put("a", 8, WRITTEN)], {"a": WRITTEN}, []),
    ],
)
def test_a_key_restore_must_keep_each_acknowledged_put_after_its_consent(puts, values, lost):
    assert lost_puts(puts, values, after_revision=5) == lost


@pytest.mark.parametrize(
    ("puts", "values", "wrong"),
    [
        ([], {"a": "original"}, []),
        ([], {}, ["a"]),
        ([], {"a": WRITTEN}, ["a"]),
        ([], {"a": "original", "b": "original"}, ["b"]),
        ([Put("a")], {"a": WRITTEN}, []),
        ([Put("a")], {}, ["a"]),
    ],
)
def test_a_key_has_the_expected_value_unless_the_writer_has_put_it(puts, values, wrong):
    assert wrong_keys(puts, values, {"a": "original"}) == wrong


def test_the_log_of_the_writer_has_attempts_and_responses():
    lines = ["a", 'a {"header": {"revision": 6}}', 'a {"header": {"revision": 7}, "prev_kv": {"value": "b2xk"}}']
    assert [Put.parse(line) for line in lines] == [Put("a"), Put("a", 6), Put("a", 7, "old")]


@pytest.mark.parametrize(("change", "violations"), [("file", 0), ("invocation", 1), ("data", 1)])
def test_a_key_restore_may_not_touch_a_member(change, violations):
    run = effect(Command("restore", {"restore_keys": "/a/*"}), {}, change)
    assert len(list(oracle.key_restore_leaves_members(run))) == violations


def test_every_playbook_has_a_step(monkeypatch):
    monkeypatch.setattr(steps, "source_of_present_keys", lambda _life, _backup: {})
    monkeypatch.setattr(steps, "ContestedKeys", mock.MagicMock())
    life = mock.MagicMock(is_calm=False)
    life.run.return_value.plan = ""
    options = defaultdict(lambda: "0", by="itself")
    playbooks = {path.stem for path in (ROOT / "playbooks").glob("*.yml")}
    for kind in (steps.KINDS[playbook] for playbook in playbooks):
        names = kind.act.__code__.co_varnames[1 : kind.act.__code__.co_argcount]
        kind.act(life, **{name: options[name] for name in names})
    played = {call.args[0].playbook for call in life.run.call_args_list}
    assert played == playbooks


def test_a_printed_step_can_be_replayed():
    step = Step("restore", {"backup": "0", "kill": "7"})
    assert Step.parse(f" {step}") == step
    with pytest.raises(ValueError):
        Step.parse("unknown")


def test_pairs_are_counted_in_their_order():
    coverage = Coverage()
    coverage.add([Step(name) for name in ("start", "backup", "lose_ca", "restore")])
    assert coverage.adjacent == {("backup", "lose_ca"), ("lose_ca", "restore")}
    assert coverage.ordered - coverage.adjacent == {("backup", "restore")}


def test_commands_are_taken_as_printed():
    step = (
        "Rebuild it (quorum.etcd.replace -e etcd_cluster_member=n1 -e etcd_cluster_accept=a,b). Run quorum.etcd.check."
    )
    assert commands_in(step) == [Command("replace", {"member": "n1", "accept": "a,b"})]


def test_the_oracle_imports_no_code_of_the_collection():
    code = "import sys, tests.robustness.life_cycle.search; sys.exit('ansible_collections' in sys.modules)"
    assert subprocess.run([sys.executable, "-c", code], cwd=ROOT, check=False).returncode == 0
