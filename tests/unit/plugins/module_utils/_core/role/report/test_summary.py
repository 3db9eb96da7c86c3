# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The summary of a playbook names the changes, and the files and variables that the user needs next."""

from __future__ import annotations

import re

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.report.changes import (
    extended_history,
    history_after_summary,
)
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.report.summary import (
    known_state,
    summary,
    summary_text,
)
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.tls.signing import KeylessState

from tests.unit.plugins.module_utils._core.role.data.test_restoration import recovered
from tests.unit.plugins.module_utils._core.role.runs import HOSTS, Run, change, member, move, summarized

BACKUP = {"backup_run": {"changed": True, "rehearsed": False, "snapshot": {"path": "/backups/1.db"}}}
RESTORED = {
    "cluster_id": "c2",
    "authentication": False,
    "root_password_replaced": False,
    "snapshot_revision": 7,
    "kept": [],
}
DEGRADED = {
    "quorum": {"voters": 3, "healthy": 2},
    "members": [member(1), member(2, healthy=False), member(4, is_learner=True)],
}


def applied(run, *moves, **private):
    run.moves(*moves)
    run.shared["history"] = extended_history(run.context(**private))
    return summarized(run.context())


def text(run, **private):
    return " ".join(summary_text(summarized(run.context(**private))).split())


def test_a_run_without_changes_reports_the_health_and_the_endpoints_of_its_plan():
    data = summarized(Run().context())
    assert (data["changes"], data["next_steps"], data["quorum"]["healthy"], len(data["endpoints"])) == ([], [], 3, 3)
    assert [line.partition(":")[0] for line in summary_text(data).splitlines()] == ["Changes", "Health", "Endpoints"]


def test_a_change_that_another_one_implies_is_omitted():
    run = Run()
    run.certificates["hosts"][1].update(renews=True)
    run.certificates["hosts"][2].update(renews=True, installs_ca=True)
    for host in HOSTS:
        run.of[host]["change"] = change("/etc/etcd/etcd.env")
    data = applied(run, move("add_learner", 3), move("start", 3), move("promote", 3), move("move_leader", 1))
    assert data["changes"] == ["Added n3.", "Renewed the certificates of n2.", "Updated the files of n1."]
    assert len(data["next_steps"]) == 1


@pytest.mark.parametrize(("removed", "next_steps"), [(3, 0), (2, 1)])
def test_clients_need_an_update_only_if_a_replacement_has_another_address(removed, next_steps):
    assert len(applied(Run(), move("remove", removed), move("promote", 3))["next_steps"]) == next_steps


def test_the_moves_of_every_plan_are_reported_once():
    run = Run("upgrade", upgrade_to="3.7.3")
    applied(run, move("take_snapshot", 2), move("upgrade", 2), move("upgrade", 1))
    changes = applied(run, move("upgrade", 1), move("upgrade", 2))["changes"]
    assert changes == ["Forced a Raft snapshot on n2.", "Upgraded n1, n2 to etcd 3.7.3."]


def test_the_restarts_that_a_renewal_does_not_make_are_not_reported():
    assert applied(Run("rotate_certificates"), move("restart", 1), certificates_only=True)["changes"] == []
    assert applied(Run("reboot"), move("restart", 1))["changes"] == ["Rebooted n1."]


def test_a_second_use_of_the_role_does_not_repeat_the_changes_of_the_first():
    run = Run()
    run.shared.update(BACKUP, enabled={"changed": True})
    assert len(summarized(run.context())["changes"]) == 2
    assert summarized(run.context(history=history_after_summary(run.context())))["changes"] == []


@pytest.mark.parametrize(
    ("entry_point", "source", "result"),
    [
        ("main", "history", {"applied": [], "reported": {}, "status": DEGRADED}),
        ("restart", "restart", {**DEGRADED, "version": "3.6.16"}),
        ("remove", "removal", DEGRADED),
        ("upgrade", "verified", {**DEGRADED, "plan": []}),
    ],
)
def test_the_health_is_that_after_the_last_change(entry_point, source, result):
    run = Run(entry_point, member="n9")
    run.moves(move("restart", 1), move("restart", 2))
    run.plan["restart"] = ["n1", "n2"]
    run.of["h2" if source == "restart" else "h1"][source] = {**result, "changed": True}
    data = summarized(run.context())
    assert (data["quorum"]["healthy"], data["unhealthy"], len(data["endpoints"])) == (2, ["n2"], 2)


def test_a_failed_query_is_not_reported_as_health():
    context = Run("reboot").context()
    assert known_state(context) is None
    assert "quorum.etcd.status" in summary_text(summary(context, {"msg": "no member responds"}, bool))


@pytest.mark.parametrize(
    ("entry_point", "options", "words"),
    [
        ("main", {}, ["/ca", "quorum.etcd.backup"]),
        ("main", {"ca_dir": ""}, ["quorum.etcd.backup"]),
        ("main", {"ca_host": "h2", "backup_schedule": "daily", "backup_host_dir": "/b"}, ["/ca on h2", "/b"]),
        ("backup", {"tls": False, "backup_dir": "/backups"}, ["/backups"]),
    ],
)
def test_what_to_back_up(entry_point, options, words):
    found = summarized(Run(entry_point, **options).context(**BACKUP))["back_up"]
    assert all(word in line for word, line in zip(words, found, strict=True))


@pytest.mark.parametrize("rehearsed", [False, True])
@pytest.mark.parametrize("existing", ["", "/backups/1.db"])
def test_backup(existing, rehearsed):
    run = Run("backup", rehearse_from=existing)
    run.shared["backup_run"] = {**BACKUP["backup_run"], "rehearsed": rehearsed}
    changes = summarized(run.context())["changes"]
    assert ("/backups/1.db" in str(changes), len(changes)) == (True, 1 + rehearsed)


def test_restore():
    run = Run("restore", restore_from="/old.db")
    assert "etcd_cluster_restore_again" in text(run)
    run.plan["restore"] = ["n1"]
    run.shared.update(BACKUP)
    assert all(word in text(run, restored=RESTORED) for word in ("c2", "/old.db", "/backups/1.db"))
    replay = {"host": "h3", "last_index": 1197, "verification": "Verified to 1190."}
    source = {**run.shared["snapshot"], "host": "h2", "replay": replay}
    assert all(word in text(run, restored=RESTORED, snapshot=source) for word in ("h2", "1197", "h3", "1190"))
    assert "quorum.etcd.maintain" not in text(run, restored=RESTORED)
    assert "quorum.etcd.maintain" in text(run, restored=RESTORED, snapshot={**source, "database_size": 2**31})


@pytest.mark.parametrize("current_at", [0, 60])
def test_a_restore_says_when_its_data_ends(current_at):
    run = Run("restore", restore_from="/old.db")
    run.plan["restore"] = ["n1"]
    run.shared["snapshot"]["current_at"] = current_at
    found = text(run, restored=RESTORED)
    assert ("1970-01-01T00:01:00Z" in found, "unknown time" in found) == (True, not current_at)


@pytest.mark.parametrize("lost", [[], ["n4"]])
@pytest.mark.parametrize("unreachable", [[], ["h3"]])
def test_a_recovery_names_the_hosts_that_it_could_not_stop(unreachable, lost):
    found = text(
        Run("recover", recover_from="n1"),
        recovery={"action": "recover", "survivor": "n1", "database_only": False, "lost_members": lost},
        snapshot={"snapshot": {"path": "/final.db", "revision": 7}},
        restored=RESTORED,
        unreachable=unreachable,
    )
    assert ("/final.db" in found, "h3" in found, "n4" in found) == (True, bool(unreachable), bool(lost))


@pytest.mark.parametrize(("is_finished", "count"), [(False, 2), (True, 0)])
def test_the_run_that_finishes_a_recovery_has_its_next_steps(is_finished, count):
    run = recovered(is_finished=is_finished)
    del run.of["h3"]["observed"]
    assert len(summarized(run.context(recovery={"action": "nothing", "lost_members": None}))["next_steps"]) == count


@pytest.mark.parametrize(("action", "count"), [("start", 1), ("none", 0)])
def test_a_recovery_that_rebuilds_nothing(action, count):
    assert len(summarized(Run("recover", recover_from="n1").context(recovery={"action": action}))["changes"]) == count


@pytest.mark.parametrize(("name", "changed", "named"), [("n2", True, True), ("h2", False, False), ("n4", True, False)])
def test_remove_names_a_member_whose_host_is_still_listed(name, changed, named):
    steps = str(
        summarized(Run("remove", member=name).context(removal={"members": [], "changed": changed}))["next_steps"]
    )
    assert ("n2" in steps, "endpoints" in steps) == (named, changed)


@pytest.mark.parametrize("check_mode", [False, True])
@pytest.mark.parametrize("is_reachable", [False, True])
@pytest.mark.parametrize(("name", "numbers"), [("n2", (1, 2, 3)), ("0xA2", (1, 2, 3)), ("n2", (1, 3))])
def test_remove_names_the_host_to_take_out_of_the_group(name, numbers, is_reachable, check_mode):
    run = Run("remove", check_mode, member=name)
    if not is_reachable:
        del run.of["h2"]["observed"]
    status, removal = {"members": list(map(member, numbers))}, {"members": [], "changed": 2 in numbers}
    step = summarized(run.context(status=status, removal=removal))["next_steps"][-1]
    assert ([host for host in HOSTS if host in step], "group etcd" in step) == (["h2"], True)


@pytest.mark.parametrize("is_reachable", [False, True])
def test_remove_keeps_the_host_of_another_member_with_the_same_name(is_reachable):
    run = Run("remove", member="0xa4")
    if not is_reachable:
        del run.of["h2"]["observed"]
    status = {"members": [*map(member, (1, 2, 3)), member(4, name="n2")]}
    assert "h2" not in str(summarized(run.context(status=status, removal={"members": [], "changed": True})))


def test_rotation():
    run = Run("rotate_certificates", rotate_ca=True)
    assert summarized(run.context())["next_steps"]
    run.shared["ca_created"] = {"changed": True}
    assert summarized(run.context())["next_steps"] == []
    run.ca["stage"] = "new_ca_trusted"
    assert "/etc/etcd/pki/ca.crt" in text(run)
    run.ca["stage"] = "new_ca_signs"
    assert "/ca/new-signing" in text(run)


@pytest.mark.parametrize(("scheme", "count"), [("http", 1), ("https", 0)])
def test_a_migration_asks_for_a_deploy_only_if_clients_used_http(scheme, count):
    run = Run("migrate_tls")
    before = {"members": [member(1, client_urls=[f"{scheme}://10.0.0.1:2379"])]}
    before["final_options"] = {host: {"client_urls": []} for host in HOSTS}
    assert len(summarized(run.context(before_migration=before))["next_steps"]) == count


@pytest.mark.parametrize(("version", "count"), [("", 0), ("3.7.3", 0), ("3.6.16", 1)])
def test_an_upgrade_to_another_version_than_that_of_the_inventory(version, count):
    assert len(summarized(Run("upgrade", upgrade_to="3.7.3", version=version).context())["next_steps"]) == count


@pytest.mark.parametrize(
    ("entry_point", "options", "word"),
    [
        ("main", {"version": "3.7.3"}, "n1 has 3.6.16"),
        ("remove", {"member": "n2"}, "After a real run"),
        ("restart", {}, ""),
    ],
)
def test_check_mode_shows_only_next_steps(entry_point, options, word):
    run = Run(entry_point, check_mode=True, **options)
    assert list(summarized(run.context(removal={"members": [], "changed": False}))) == ["next_steps"]
    found = text(run, removal={"members": [], "changed": False})
    assert (word in found, bool(found)) == (True, bool(word))


@pytest.mark.parametrize(
    ("existing", "named"),
    [({"/ca/ca.key", "/backups"}, ["/ca", "/backups"]), ({"/ca", "/backups"}, ["/backups"]), (set(), [])],
)
def test_only_existing_keys_and_snapshots_are_listed_for_backup(existing, named):
    found = summarized(Run("backup", backup_dir="/backups").context(**BACKUP), existing.__contains__)["back_up"]
    assert [line.split()[-1] for line in found] == named


def test_keys_on_another_host_are_not_listed_unless_the_run_has_read_them():
    state = Run("backup", ca_host="vault").context(**BACKUP, checked=None)
    assert "vault" not in str(summarized(state)["back_up"])


def test_earlier_data_is_listed_once_for_all_hosts():
    run = Run()
    run.moves(*(move("promote", number) for number in (1, 2, 3)))
    for host, path in {"h1": "/data/same", "h2": "/data/other", "h3": "/data/same"}.items():
        run.observed(host)["set_aside"] = [path]
    run.of["h1"]["history"] = {"applied": [["promote", name] for name in ("n1", "n2", "n3")], "reported": {}}
    (note,) = [step for step in summarized(run.context())["next_steps"] if "/data/" in step]
    assert re.findall(r"h\d|/data/\w+", note) == ["h1", "h3", "/data/same", "h2", "/data/other"]


def test_keys_of_a_ca_that_the_hosts_do_not_trust_are_not_listed():
    run = Run()
    run.certificates["keyless"] = dict.fromkeys(KeylessState._fields, ())
    assert "/ca" not in str(summarized(run.context())["back_up"])


def test_the_text_names_the_unhealthy_members():
    data = summarized(Run().context())
    assert "n2" not in summary_text(data)
    assert "n2" in summary_text({**data, "unhealthy": ["n2"]})
