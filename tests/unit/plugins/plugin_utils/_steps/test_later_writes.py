# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Which later writes a restore may lose. The backup ends with entry 8 and revision 4 of the cluster c1."""

from __future__ import annotations

import shutil

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.backup.later_writes.rule import RESTORE_MARGIN
from ansible_collections.quorum.etcd.plugins.module_utils._core.backup.later_writes.state import KnownState
from ansible_collections.quorum.etcd.plugins.module_utils._core.backup.origin import Origin
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.data import later_states
from ansible_collections.quorum.etcd.plugins.module_utils._operations.archive import known_states

from tests.support.module_results import refused
from tests.support.next_steps import step_of
from tests.unit.plugins.module_utils._core.backup.test_point_in_time import log
from tests.unit.plugins.module_utils._core.role.runs import HOSTS
from tests.unit.plugins.plugin_utils._steps.checked import play
from tests.unit.plugins.plugin_utils._steps.states import SNAPSHOT, restoring, with_backup, with_logs, with_state
from tests.unit.plugins.plugin_utils._steps.test_recover import recovering
from tests.unit.plugins.plugin_utils._steps.test_replay import apply
from tests.unit.plugins.plugin_utils._steps.test_restore_directory import commands_in
from tests.unit.plugins.plugin_utils._steps.test_restore_keys import selecting

REFUSED = "later_writes_exist"
SUCCESSOR = Origin("c2", "etcd", "c1", {"c1": 30}).text


def on_empty_hosts(until="", **options):
    run = with_backup(restoring(restore_from="/backups/monday.db", restore_until=until, **options))
    for host in HOSTS:
        run.host(host)["data_dir"]["state"] = "absent"
    return run


def with_member(run, host, wal, database=None, cluster_id="c1", **fields):
    """The host has a WAL and maybe a database that end with these entries."""
    run.host(host)["data_dir"]["state"] = "data"
    members = {} if cluster_id == "c1" else {"member_id": "f1", "voters": ["f1"]}
    run.of[host]["logs"]["logs"] = [log(host[1], wal, wal, cluster_id=cluster_id, **members)]
    return with_state(run, host, "database", database, database, cluster_id, **fields) if database else run


def outcome(run):
    return apply(run).outcome.replace("idle", "ok")


@pytest.mark.parametrize("host", ["", "h2"])
@pytest.mark.parametrize("kind", ["backup", "increment"])
@pytest.mark.parametrize("until", ["", "end"])
def test_a_later_file_on_any_machine_is_refused_with_the_command_for_it(host, kind, until):
    step = apply(with_state(on_empty_hosts(until, forget="etcd"), host, kind, 20, 9, restore_from="/later"))

    (command,) = commands_in("\n".join(step.shown))
    variables = ["forget=etcd", "restore_from=/later", "restore_until=end"]
    assert (step.outcome, step.calls) == (REFUSED, [])
    assert command[-5::2] == [f"etcd_cluster_{variable}" for variable in variables]


def test_a_file_to_which_nothing_leads_is_refused_without_a_command():
    step = apply(with_state(on_empty_hosts(), "", "backup", 20, 9))
    assert (step.outcome, step.shown) == (REFUSED, [])
    assert f"-e etcd_cluster_accept={REFUSED}" in step_of(step.result)


def test_an_entry_is_an_earlier_state_by_choice():
    run = with_state(on_empty_hosts("12"), "", "backup", 20, 9)
    assert outcome(with_member(run, "h1", 15, 15)) == "ok"


@pytest.mark.parametrize(("member", "expected"), [(20, "ok"), (19, REFUSED)])
@pytest.mark.parametrize("until", ["", "end"])
def test_a_file_counts_only_if_it_is_ahead_of_the_members(until, member, expected):
    run = with_state(on_empty_hosts(until), "", "backup", 20, 20)
    assert outcome(with_member(run, "h2", member, 10)) == expected


@pytest.mark.parametrize(("until", "expected"), [("", REFUSED), ("end", "ok")])
def test_a_wal_without_a_database_is_lost_only_by_choice(until, expected):
    assert outcome(with_member(on_empty_hosts(until), "h3", 20)) == expected


def test_the_end_of_a_wal_does_not_stand_in_for_a_later_database():
    run = with_member(with_member(on_empty_hosts("end"), "h1", 12, 12), "h2", 0, 20)
    assert outcome(run) == REFUSED


@pytest.mark.parametrize(("index", "expected"), [(30, "ok"), (31, REFUSED)])
@pytest.mark.parametrize("identity", [{}, {"cluster_id": None, "member_ids": ("a1",)}])
def test_a_loss_that_an_earlier_restore_has_confirmed_is_not_refused_again(index, expected, identity):
    origin = Origin("c2", "etcd", "c1", {"c1": 30, "a1": 30}).text
    run = with_member(on_empty_hosts(), "h1", 10**9, 10**9, "c2", origin_text=origin)
    assert outcome(with_state(run, "", "backup", index, index, **identity)) == expected


@pytest.mark.parametrize(("label", "expected"), [("", REFUSED), ("c1", "ok")])
def test_a_cluster_that_has_replaced_this_one_counts_unless_the_user_names_this_one(label, expected):
    run = with_state(on_empty_hosts("end"), "", "backup", 10**9, 10**9, "c2", origin_text=SUCCESSOR)
    run.shared["snapshot"]["selection"] = {"bundle": None, "reason": "", "label": label, "states": [], "others": []}
    assert outcome(run) == expected


def test_the_hosts_and_the_controller_are_searched(tmp_path):
    for file in SNAPSHOT.parent.glob(f"{SNAPSHOT.name}*"):
        shutil.copy(file, tmp_path)
    run = with_backup(restoring(backup_dir=str(tmp_path), backup_host_dir="/saved"), "h1")
    states = [KnownState(kind, "/path")._asdict() for kind in ("backup", "database")]

    first, second = (
        play("replay.read_logs", run.context(host), member_logs={"logs": [log(1, 20)], "states": states})
        for host in ("h1", "h2")
    )

    assert [step.args("member_logs")["backup_dirs"] for step in (first, second)] == [
        ["/saved", "/backups"],
        ["/saved"],
    ]
    assert [(state["host"], state["cluster_id"]) for state in second.result["states"]] == [("h2", None), ("h2", "c1")]
    assert {state["path"] for state in first.result["states"] if not state["host"]} == {str(tmp_path / SNAPSHOT.name)}


@pytest.mark.parametrize(("after_stop", "count"), [(False, 1), (True, 0)])
def test_a_recovery_gets_the_states_until_it_has_stopped_the_members(after_stop, count):
    run = with_state(recovering(), "", "backup", 20)
    step = play("recover.plan_recovery", run.context(), {"after_stop": after_stop}, recovery_plan={"action": "recover"})
    args = step.args("recovery_plan")
    assert (len(args["known_states"]), args["cluster_name"]) == (count, "etcd")


def test_a_recovery_reads_no_records_of_restores():
    assert "restores" not in play("replay.read_logs", recovering().context()).args("member_logs")


def test_the_new_cluster_replaces_its_source_and_what_the_hosts_had():
    run = with_state(on_empty_hosts(), "", "increment", 40)
    with_state(run, "", "backup", 10**9, 10**9, "c2", origin_text=Origin("c2", "etcd", "c1", {"c1": 30, "c0": 5}).text)
    with_state(run, "", "backup", 10**9, 10**9, "c3", origin_text=Origin("c3", "copy", "c1", {"c1": 30}).text)
    with_state(run, "", "backup", 50, 50, "c4")
    with_member(run, "h1", 70, 60, "c5")
    with_state(run, "h2", "database", 80, cluster_id=None, member_ids=("b2", "b1"))

    assert later_states.replaced_clusters(run.context()) == {"b1": 80, "c0": 5, "c1": 40, "c2": 10**9, "c5": 70}


@pytest.mark.parametrize(("running", "index"), [(1, 20), (2, 20 + RESTORE_MARGIN)])
def test_the_new_cluster_replaces_all_that_a_running_quorum_writes(running, index):
    run = with_logs(on_empty_hosts())
    for host in HOSTS[:running]:
        run.of[host]["logs"]["logs"][0]["in_use"] = True
    assert later_states.replaced_clusters(run.context()) == {"c1": index}


def test_a_recovery_replaces_the_entries_that_arrived_until_the_stop():
    run = with_logs(with_backup(recovering()))
    for host in HOSTS:
        run.of[host]["data_dir"] = {"directory": {"cluster_id": "c1", "last_index": 22}}
    assert later_states.replaced_clusters(run.context()) == {"c1": 22}


def test_a_backup_that_the_selection_has_found_damaged_is_not_offered():
    run = with_state(on_empty_hosts("end"), "", "backup", 20, 9, restore_from="/backups")
    damaged = {**run.of["h1"]["logs"]["states"][0], "restore_from": ""}
    run.shared["snapshot"]["selection"] = {"bundle": None, "reason": "", "label": "", "states": [damaged]}
    step = apply(run)
    assert (step.outcome, step.shown) == (REFUSED, [])


def test_a_key_restore_to_the_end_is_refused_with_a_command_for_the_same_keys():
    run = with_state(selecting(restore_until="end"), "", "backup", 30, 30, restore_from="/later")
    step = play("restore_keys.plan", run.context())
    (command,) = commands_in("\n".join(step.shown))
    names = [argument.partition("=")[0] for argument in command[-5::2]]
    assert (step.outcome, names) == (REFUSED, [f"etcd_cluster_restore_{name}" for name in ("keys", "from", "until")])


def printed_variables(run):
    (command,) = commands_in("\n".join(apply(run).shown))
    return dict(argument.removeprefix("etcd_cluster_").split("=") for argument in command if "=" in argument)


def with_later_backup(run):
    return with_state(run, "", "backup", 40, 30, restore_from="/later")


def test_the_printed_command_confirms_nothing_on_new_hosts():
    run = with_later_backup(on_empty_hosts())
    for host in HOSTS:
        run.host(host)["past"]["files"] = []
    assert printed_variables(run) == {"restore_from": "/later", "restore_until": "end"}


def test_the_printed_command_confirms_that_it_replaces_the_members():
    run = with_later_backup(with_member(on_empty_hosts(accept=["v2_keys"]), "h1", 20, 20))
    expected = {"accept": "v2_keys", "forget": "etcd", "restore_from": "/later", "restore_until": "end"}
    assert printed_variables(run) == expected


def test_the_printed_command_may_use_the_wals_that_a_restore_has_set_aside():
    run = with_later_backup(with_member(on_empty_hosts(), "h1", 10**9, 10**9, "c2", origin_text=SUCCESSOR))
    run.host("h1")["data_dir"]["cluster_id"] = "c2"
    run.observed("h1")["set_aside"] = ["/data/member-before-restore-1"]
    assert printed_variables(run)["restore_again"] == "after-c2"


@pytest.mark.parametrize(("forget", "count"), [("", 2), ("etcd", 1)])
def test_each_advised_repetition_has_the_confirmation_that_the_run_lacked(forget, count):
    step = apply(with_later_backup(with_member(on_empty_hosts(forget=forget), "h1", 20, 20)))
    assert step_of(step.result).count("-e etcd_cluster_forget=etcd") == count


@pytest.mark.parametrize(("digests", "expected"), [([], "ok"), ([(2, 7)], REFUSED)])
def test_a_label_leaves_out_the_other_histories_of_the_directory_unless_they_have_the_same_puts(digests, expected):
    run = with_state(on_empty_hosts("end"), "", "increment", 30, put_digests=digests)
    run.shared["snapshot"]["put_digests"] = [(2, 7)]
    selection = {"bundle": None, "reason": "", "label": "c1-monday", "states": [], "others": ["/increment-30"]}
    run.shared["snapshot"]["selection"] = selection
    assert outcome(run) == expected


@pytest.mark.parametrize("is_recovery", [False, True])
@pytest.mark.parametrize("identity", ["", "/identity.txt"])
def test_an_encrypted_backup_is_decrypted_only_before_a_refusal(monkeypatch, is_recovery, identity):
    trial = KnownState("backup", "", raft_index=30, put_digests=((2, 1), (3, 2)))
    monkeypatch.setattr(known_states, "read_backup_state", lambda *_arguments: trial)
    run = recovering(backup_identity=identity) if is_recovery else on_empty_hosts(backup_identity=identity)
    with_state(run, "", "backup", 30, 30, backup="/trial.db.age", time=1)

    def plan(call):
        is_compared = call.args["known_states"][0]["put_digests"]
        return {"action": "recover"} if is_compared else refused(REFUSED)

    if is_recovery:
        step = play("recover.plan_recovery", run.context(), recovery_plan=plan)
    else:
        run.shared["snapshot"]["put_digests"] = [(2, 8), (3, 9)]
        step = apply(run)

    assert (step.outcome == REFUSED) == (not identity)


@pytest.mark.parametrize(("replaced", "expected"), [("c0", "ok"), ("c9", "wal_mismatch")])
def test_a_backup_is_the_end_on_hosts_that_have_returned_to_the_cluster_before_it(replaced, expected):
    run = with_member(on_empty_hosts("end"), "h1", 5, 5, "c0")
    run.shared["snapshot"]["origin"] = Origin("c1", "etcd", replaced, {replaced: 5}).text
    assert outcome(run) == expected
