# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The rule for discarding data, and the revision of a restored cluster."""

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.diagnosis.observation import Copy
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.data import disposal, revision
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.data.disposal import (
    BACKED_UP,
    REPLACED,
    REPLICA,
    SET_ASIDE,
    WAIVED,
    LiveCluster,
)
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.report.outcomes import summary_notes
from ansible_collections.quorum.etcd.plugins.module_utils._core.state.versions import may_have_v2_keys

from tests.unit.plugins.module_utils._core.role.runs import HOSTS, Run, move

LIVE = LiveCluster("c1", frozenset({"a1", "a2", "a3"}), 100)
BUMP = 1000


def data(**fields):
    ids = {"cluster_id": "c1", "member_id": "a3", "member_ids": ["a1", "a3"]}
    revisions = {"revision": 90, "compacted_revision": 0, "past_revisions": []}
    return {"directories": ["/data/member"], "size": 4096, "v2_keys": [], **ids, **revisions, **fields}


def decide(run, *found, live=LIVE):
    return disposal.decide_disposal(run.context(), dict(zip(HOSTS, found, strict=False)), live, "T", "new")


def uninstalling(*markers, responds=False, **options):
    run = Run("uninstall", wipe_stale_data=True, **options)
    run.shared["status"] = {"members": run.plan["members"]} if responds else {}
    for host in HOSTS:
        run.observed(host)["files"].update({f"/var/lib/quorum-etcd/etcd.{name}": "sum" for name in markers})
    return run


def test_only_hosts_that_lose_data_are_read():
    run = Run(wipe_stale_data=True)
    assert disposal.affected_hosts(run.context()) == []
    run.moves(move("restart", 1), move("wipe", 2), move("restore", 3))
    assert disposal.affected_hosts(run.context()) == ["h2", "h3"]
    for name, hosts in (("remove", ["h3"]), ("uninstall", list(HOSTS))):
        assert disposal.affected_hosts(Run(name, member="n3").context()) == []
        assert disposal.affected_hosts(Run(name, member="n3", wipe_stale_data=True).context()) == hosts


@pytest.mark.parametrize("operation", ["main", "replace", "remove"])
@pytest.mark.parametrize(
    ("found", "live", "fate"),
    [
        (data(), LIVE, REPLICA),
        (data(cluster_id=None), LIVE, REPLICA),
        (data(), None, SET_ASIDE),
        (data(cluster_id="c2"), LIVE, SET_ASIDE),
        (data(revision=101), LIVE, SET_ASIDE),
        (data(cluster_id=None, member_ids=[], revision=None, size=None), LIVE, SET_ASIDE),
    ],
    ids=["replica", "no WAL", "no quorum", "another cluster", "reused ID", "unreadable"],
)
def test_a_wipe_deletes_only_replicas(operation, found, live, fate):
    planned = decide(Run(operation, backup_before_change=False), found, data(directories=[]), live=live)
    assert planned["fates"] == {"h1": fate}
    assert disposal.kept_paths(planned, "h1") == ["/data/member-before-wipe-T"] * (fate == SET_ASIDE)
    facts = filter(None, ("h1", "/data/member", found["cluster_id"], found["revision"]))
    assert all(str(fact) in disposal.plan_text(planned) for fact in facts)


SAME, OTHER, UNREAD = Copy({90: "a"}), Copy({90: "b"}), Copy({})


@pytest.mark.parametrize(
    ("own", "remaining", "is_kept"),
    [
        (SAME, [SAME, SAME], False),
        (SAME, [UNREAD, SAME], False),
        (Copy({}, "page 7 has an invalid header"), [], False),
        (SAME, [SAME, OTHER], True),
        (SAME, [UNREAD, Copy({}, "damaged")], True),
        (UNREAD, [SAME, SAME], True),
    ],
    ids=["equal", "equal to the readable one", "unreadable", "one differs", "nothing to compare with", "not opened"],
)
def test_a_replica_is_deleted_only_if_it_is_unreadable_or_equal(own, remaining, is_kept):
    planned = decide(Run("replace"), data())
    planned["fates"]["h1"] = disposal.replica_fate(own, remaining)
    assert bool(disposal.kept_paths(planned, "h1")) == is_kept == ("kept as" in disposal.plan_text(planned))


def test_only_the_data_of_members_remains():
    run = Run("replace")
    assert disposal.remaining_hosts(run.context(), ["h3"], LIVE) == ["h1", "h2"]
    run.host("h1")["data_dir"]["member_id"] = "removed"
    run.of["h2"]["options"]["detached"] = ["/data/member/snap/db"]
    assert disposal.remaining_hosts(run.context(), ["h3"], LIVE) == []


@pytest.mark.parametrize(
    ("run", "second", "live", "fates", "backup"),
    [
        (uninstalling(responds=True), data(), LIVE, [BACKED_UP] * 2, (True, "")),
        (uninstalling(responds=True), data(), None, [SET_ASIDE] * 2, (True, "")),
        (uninstalling(backup_before_change=False), data(cluster_id="c2"), LIVE, [WAIVED, SET_ASIDE], (False, "")),
        (uninstalling(backup_before_change=False), data(cluster_id="c2"), None, [SET_ASIDE] * 2, (False, "")),
        (uninstalling("uninstalled"), data(revision=91), None, [BACKED_UP] * 2, (True, "h2")),
        (uninstalling("uninstalled", responds=True), data(), None, [BACKED_UP] * 2, (True, "h1")),
        (uninstalling("uninstalled"), data(revision=None), None, [BACKED_UP, SET_ASIDE], (True, "h1")),
        (uninstalling("uninstalled", "wiped"), data(revision=None), None, [BACKED_UP] * 2, (False, "")),
    ],
    ids=[
        "quorum",
        "no quorum",
        "waived",
        "two clusters",
        "later wipe",
        "interrupted stop",
        "damaged",
        "interrupted wipe",
    ],
)
def test_uninstall_saves_what_it_wipes(run, second, live, fates, backup):
    planned = decide(run, data(), second, live=live)
    assert (list(planned["fates"].values()), (planned["takes_backup"], planned["backup_host"])) == (fates, backup)


@pytest.mark.parametrize(
    ("is_promised", "live", "takes_backup", "warnings"),
    [
        (True, LIVE, True, 0),
        (True, None, False, 1),
        (True, LIVE._replace(cluster_id="new"), False, 1),
        (False, LIVE, False, 0),
    ],
)
def test_restore_takes_its_backup_or_warns(is_promised, live, takes_backup, warnings):
    run = Run("restore", backup_before_change=is_promised)
    planned = decide(run, data(), data(cluster_id="new"), live=live)
    assert (planned["fates"], planned["takes_backup"]) == ({"h1": REPLACED}, takes_backup)
    assert len(list(disposal.warnings(run.context(), planned))) == warnings


def test_only_a_restore_continues_without_the_backup_of_a_damaged_cluster():
    run = Run("restore", restore_from="/old.db")
    assert disposal.may_continue_after_failed_backup(run.context(), False, "snapshot_damaged")
    assert not disposal.may_continue_after_failed_backup(run.context(), False, "path_unusable")
    assert not disposal.may_continue_after_failed_backup(Run("uninstall").context(), False, "snapshot_damaged")
    run.plan.update(restore=["n1"], disposal=decide(run, data()))
    state = run.context(restored={"cluster_id": "new", "snapshot_revision": 1, "kept": []})
    assert any("/var/lib/etcd/data on h1" in text for _kind, text in summary_notes(state))


@pytest.mark.parametrize("operation", ["restore", "recover", "uninstall", "replace"])
@pytest.mark.parametrize(
    ("keys", "serves_v2", "has_keys"),
    [(["/a"], False, True), (None, True, True), (None, False, False), ([], True, False)],
)
@pytest.mark.parametrize("accept", [[], ["v2_keys"]])
def test_losing_v2_keys_needs_consent(operation, keys, serves_v2, has_keys, accept):
    run = Run(operation, accept=accept, settings={"enable-v2": serves_v2})
    planned, is_lost = decide(run, data(v2_keys=keys)), has_keys and operation != "replace"
    assert [one.code for one in disposal.check_v2_key_loss(run.context(), planned)] == ["v2_keys"] * (
        is_lost and not accept
    )
    assert len(list(disposal.warnings(run.context(), planned))) == is_lost


def test_v2_keys_are_looked_for_before_3_6():
    assert list(map(may_have_v2_keys, (None, "3.5.34", "3.6.0"))) == [True, True, False]


@pytest.mark.parametrize(
    ("found", "live", "expected"),
    [
        ([data()], None, 1010),
        ([data(revision=None)], None, 1010),
        ([data(), data(revision=1020)], None, 2010),
        ([data(revision=1009)], None, 2010),
        ([data(revision=None)], LIVE._replace(revision=1020), 2010),
        ([data(directories=[], revision=None, past_revisions=[2010])], None, 3010),
        ([data(revision=2**63)], None, 1010),
        ([data(), data(cluster_id="new", revision=2010, compacted_revision=2010)], None, 2010),
    ],
    ids=["first", "unknown", "restored before", "close", "running", "data gone", "damaged", "resumed"],
)
def test_the_revision_exceeds_every_known_one(found, live, expected):
    planned = decide(Run("restore"), *found, live=live)
    assert revision.initial_revision(planned, 10, "new", BUMP) == expected
    assert str(expected) in revision.plan_text(planned, expected)


def test_the_controller_keeps_the_revision_only_in_a_backup_directory():
    files = [revision.controller_file(Run("restore", backup_dir=path).context()) for path in ("", "/b")]
    assert files == ["", "/b/.restored-revision"]


def test_a_run_without_a_plan_discards_nothing():
    assert disposal.decided_disposal(Run("recover").context(plan=None)) == disposal.NOTHING


def test_a_missing_backup_points_to_kept_data_only_if_there_is_any():
    run = Run("restore")
    assert "member-before-restore" in disposal.missing_backup_text(run.context(), decide(run, data()), "cause")
    assert "member-before-restore" not in disposal.missing_backup_text(run.context(), decide(run), "cause")
