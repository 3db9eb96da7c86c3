# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Recovery decisions, survivor selection and possible data loss."""

from __future__ import annotations

import re
from dataclasses import replace

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.backup.later_writes.state import KnownState
from ansible_collections.quorum.etcd.plugins.module_utils._core.backup.recovery import Consent, Recovery, recover
from ansible_collections.quorum.etcd.plugins.module_utils._core.backup.survivors import (
    SurvivingData,
    assess_survivors,
    data_damaged,
    lost_members,
    unusable_directory,
)
from ansible_collections.quorum.etcd.plugins.module_utils._core.output.recovery_text import (
    follow_up_steps,
    follow_up_text,
    recovery_text,
)
from ansible_collections.quorum.etcd.plugins.module_utils._core.refusals.advice import FOREIGN, PLAYBOOK
from ansible_collections.quorum.etcd.plugins.module_utils._core.refusals.refusal import ACCEPTABLE, Refusal
from ansible_collections.quorum.etcd.plugins.module_utils._core.state.data_directory import DataDirectory, Replay
from ansible_collections.quorum.etcd.plugins.module_utils._core.state.model import Member, hex_id

from tests.support.accepted_codes import all_codes_but
from tests.support.next_steps import playbook_step

from ..clusters import CLUSTER_ID, cluster, dead, healthy, id_of, leaderless, learner, rejecting

THREE, FOUR, FIVE = (tuple(healthy(f"m{number}").record for number in range(1, size + 1)) for size in (3, 4, 5))
WITH_LEARNER = (*THREE, learner("m4").record)


def left(
    name: str,
    index: int = 100,
    members: tuple[Member, ...] = THREE,
    term: int = 3,
    cluster_id: int = CLUSTER_ID,
    running: bool = False,
    **more: object,
) -> SurvivingData:
    """A host whose log ends with this entry."""
    directory = DataDirectory(
        cluster_id=cluster_id,
        member_id=id_of(name),
        last_term=term,
        last_index=index,
        commit_index=index - 2,
        revision=index - 10,
        members=members,
        members_at_last_index=members,
    )
    return SurvivingData(name, running, False, replace(directory, **more))  # type: ignore[arg-type]


def blank(name: str) -> SurvivingData:
    return SurvivingData(name, directory=DataDirectory(damaged=("there is no write-ahead log",)))


def verdict(hosts: list[SurvivingData], survivor: str = "", accept: tuple[str, ...] = (), observed=None) -> str:
    found = recover(observed, hosts, Consent(survivor, frozenset(accept)))
    if isinstance(found, Refusal):
        return found.code
    return f"{found.action} {found.survivor.name}" if found.survivor else found.action


def refused(hosts: list[SurvivingData], survivor: str = "", observed=None) -> Refusal:
    found = recover(observed, hosts, Consent(survivor))
    assert isinstance(found, Refusal), found
    return found


def words(hosts: list[SurvivingData], unreachable: tuple[str, ...] = (), survivor: str = "") -> str:
    return " ".join(recovery_text(hosts, unreachable, survivor).split())


# Preconditions


def test_recoverable_quorum_names_the_members_to_start():
    found = refused([left("m1", running=True), left("m2"), blank("m3")])
    assert found.code == "quorum_can_return"
    assert "2 of 3 voting members" in found.message
    assert "Start m2" in playbook_step(found)


@pytest.mark.parametrize(
    ("size", "intact", "expected"),
    [(2, 1, "recover m1"), (2, 2, "quorum_can_return"), (4, 2, "recover m1"), (4, 3, "quorum_can_return")],
)
def test_half_of_the_voters_cannot_regain_quorum(size, intact, expected):
    hosts = [left(member.name, members=FOUR[:size]) for member in FOUR[:intact]]
    assert verdict(hosts, "m1") == expected


def test_a_learner_does_not_count_towards_a_returning_quorum():
    assert verdict([left(name, members=WITH_LEARNER) for name in ("m1", "m4")], "m1") == "recover m1"


def test_refusal_points_to_the_logs_if_all_members_run():
    found = refused([left("m1", running=True), left("m2", running=True)])
    assert found.code == "quorum_can_return"
    assert "logs" in playbook_step(found)


def test_responding_members_count_despite_unreachable_hosts():
    observed = cluster(leaderless("m1"), leaderless("m2"), dead("m3"))
    assert verdict([left("m1")], observed=observed) == "quorum_can_return"
    assert verdict([left("m1")], "m1", observed=observed) == "quorum_can_return"


@pytest.mark.parametrize("code", ["tls_error", "auth_failed"])
def test_members_that_reject_us_are_not_lost(code):
    observed = rejecting(cluster(leaderless("m1"), dead("m2"), dead("m3")), code)
    assert verdict([left("m1")], "m1", observed=observed) == "quorum_can_return"


@pytest.mark.parametrize(
    ("code", "hosts"),
    [
        ("quorum_can_return", [left("m1"), left("m2")]),
        ("survivor_behind", [left("m1", 99, FIVE), left("m2", 100, FIVE)]),
    ],
)
def test_a_refusal_is_overridden_only_by_its_own_code(code, hosts):
    assert verdict(hosts, "m1", (code,)) == "recover m1"
    assert verdict(hosts, "m1", all_codes_but(code)) == code


def test_no_other_code_hides_that_quorum_can_return_before_a_survivor_is_named():
    assert verdict([left("m1"), left("m2")], accept=all_codes_but("quorum_can_return")) == "quorum_can_return"


def test_no_code_names_the_survivor_or_discards_its_wal():
    assert verdict([left("m1")], accept=ACCEPTABLE) == "recovery_unconfirmed"
    assert verdict([without_log("m1")], "m1", ACCEPTABLE) == "data_damaged"


def test_the_survivor_is_named_once_quorum_can_return_is_accepted():
    found = recover(None, [left("m1"), left("m2", 101), left("m3")], Consent(accept=frozenset(["quorum_can_return"])))
    assert (found.code, playbook_step(found)[-3:]) == ("recovery_unconfirmed", "=m2")


def test_committed_entries_in_damaged_data_are_counted():
    assert "m1 has 40 more" in recovery_text([left("m1", 142, damaged=("a page is zeroed",)), left("m2")], [])


@pytest.mark.parametrize(
    ("hosts", "has_start", "has_deploy"),
    [
        ([blank("m4"), blank("m5")], False, False),
        ([left("m4", damaged=("no database",)), left("m5", damaged=("no database",))], False, False),
        ([left("m4"), left("m5", damaged=("no database",))], True, False),
        ([left("m4"), left("m5")], True, True),
    ],
)
def test_with_a_quorum_only_intact_members_are_told_to_start(hosts, has_start, has_deploy):
    observed = cluster(healthy("m1"), healthy("m2"), healthy("m3"), dead("m4"), dead("m5"))
    step = playbook_step(recover(observed, hosts, Consent()))
    assert ("Start" in step, "quorum.etcd.deploy" in step) == (has_start, has_deploy)


def test_a_cluster_with_a_quorum_is_left_alone():
    observed = cluster(healthy("m1"), healthy("m2"), dead("m3"))
    assert verdict([left("m1"), left("m2"), blank("m3")], observed=observed) == "quorum_alive"
    assert verdict([left("m1"), left("m2"), blank("m3")], "m1", observed=observed) == "quorum_alive"


def test_after_a_recovery_there_is_nothing_to_do():
    observed = cluster(healthy("m1"), healthy("m2"), healthy("m3"))
    assert verdict([left("m1"), left("m2"), left("m3")], "m1", observed=observed) == "nothing"


def test_interrupted_recovery_starts_remaining_members():
    observed = cluster(healthy("m1"), healthy("m2"), dead("m3"))
    hosts = [left("m1"), left("m2"), left("m3")]
    assert verdict(hosts, "m1", observed=observed) == "start"
    assert verdict(hosts, observed=observed) == "quorum_alive"


# Survivor selection


def test_first_run_proposes_the_most_up_to_date_host():
    found = refused([left("m1", 100, FIVE), left("m2", 104, FIVE), blank("m3")])
    assert found.code == "recovery_unconfirmed"
    assert playbook_step(found).endswith("etcd_cluster_recover_from=m2")
    assert (found.before.voters, found.before.healthy) == (5, 2)


def test_user_must_confirm_permanent_loss():
    found = refused([left("m1")])
    assert "no quorum without m2, m3" in found.message
    assert "Only if m2, m3 will never return" in playbook_step(found)


def test_later_term_outranks_log_length_and_commit_index():
    older = left("m1", 200, FIVE, term=3, commit_index=200)
    newer = left("m2", 150, FIVE, term=4, commit_index=90)
    assert playbook_step(refused([older, newer])).endswith("=m2")


def test_learner_can_be_the_survivor():
    assert playbook_step(refused([left("m1", 100, WITH_LEARNER), left("m4", 101, WITH_LEARNER)])).endswith("=m4")


def test_confirmed_recovery_proceeds():
    assert verdict([left("m1"), blank("m2")], "m1") == "recover m1"


def test_outdated_survivor_needs_confirmation():
    hosts = [left("m1", 100, FIVE), left("m2", 104, FIVE)]
    found = refused(hosts, "m1")
    assert found.code == "survivor_behind"
    assert "entry 100 of term 3" in found.message
    accepted = recover(None, hosts, Consent("m1", frozenset(("survivor_behind",))))
    assert isinstance(accepted, Recovery)
    assert accepted.survivor is hosts[0]
    assert "would be lost" in accepted.warnings[0]


def test_equally_recent_survivor_needs_no_confirmation():
    assert verdict([left("m1", 100, FIVE), left("m2", 100, FIVE)], "m2") == "recover m2"


def saved(kind, index, revision, **fields):
    state = KnownState(kind, "/path", hex_id(CLUSTER_ID), raft_index=index, term=3, revision=revision, auth_revision=1)
    return state._replace(**fields)


@pytest.mark.parametrize("survivor", ["", "m1"])
def test_a_later_backup_is_restored_instead(survivor):
    known = [saved("backup", 130, 120, restore_from="/backups")]
    found = recover(None, [left("m1"), blank("m2")], Consent(survivor, cluster_name="orders"), known)
    variables = "-e etcd_cluster_forget=orders -e etcd_cluster_restore_from=/backups -e etcd_cluster_restore_until=end"
    assert (found.code, f"quorum.etcd.restore {variables}" in playbook_step(found)) == ("later_writes_exist", True)


@pytest.mark.parametrize(("survivor", "is_asked"), [("", True), ("m1", False)])
def test_the_advice_to_lose_the_writes_has_every_consent_that_the_recovery_needs(survivor, is_asked):
    found = recover(None, [left("m1"), blank("m2")], Consent(survivor), [saved("backup", 130, 120)])
    assert ("-e etcd_cluster_recover_from=m1" in playbook_step(found)) is is_asked


@pytest.mark.parametrize(("digests", "is_announced"), [([], True), ([(2, 1)], False)])
def test_a_backup_that_a_majority_lacks_may_be_of_another_history(digests, is_announced):
    hosts = [left("m1"), left("m2")]
    known = [
        saved("wal", 100, None, member_id=hex_id(host.directory.member_id), put_digests=[(2, 1)]) for host in hosts
    ]
    found = recover(None, hosts, Consent(), [*known, saved("backup", 130, 120, restore_from="/b", put_digests=digests)])
    assert ("another history" in playbook_step(found)) is is_announced


@pytest.mark.parametrize(
    ("saved_at", "digests", "is_announced"),
    [
        pytest.param(1000, (), True, id="older than the survivor's data"),
        pytest.param(1000, [(2, 1)], False, id="with the survivor's puts"),
        pytest.param(3000, (), False, id="newer than the survivor's data"),
    ],
)
def test_a_backup_that_is_ahead_of_the_only_survivor_may_be_of_another_history(saved_at, digests, is_announced):
    survivor = left("m1")
    own = saved("wal", 100, None, time=2000, member_id=hex_id(survivor.directory.member_id), put_digests=[(2, 1)])
    backup = saved("backup", 130, 120, time=saved_at, restore_from="/b", put_digests=digests)
    found = recover(None, [survivor], Consent(), [own, backup])
    assert ("another history" in playbook_step(found)) is is_announced


def test_the_restore_that_replaces_a_recovery_without_data_is_confirmed():
    found = recover(None, [blank("m1")], Consent(cluster_name="orders"))
    assert (found.code, "-e etcd_cluster_forget=orders" in playbook_step(found)) == ("no_survivor", True)


@pytest.mark.parametrize(
    ("known", "is_refused"),
    [
        pytest.param([saved("backup", 100, 90)], False, id="in the log"),
        pytest.param([saved("increment", 101, None)], True, id="one more write"),
        pytest.param([saved("backup", 95, 88, term=4)], True, id="the log was overwritten"),
        pytest.param([saved("backup", 104, 90, term=4), saved("database", 100, 90)], False, id="only elections"),
        pytest.param([saved("backup", 104, 90, auth_revision=2), saved("database", 100, 90)], True, id="a new user"),
        pytest.param([saved("database", 120, 110)], True, id="an unusable database"),
        pytest.param([saved("backup", 130, 120)._replace(cluster_id="c2")], False, id="another cluster"),
    ],
)
def test_only_writes_that_the_survivor_lacks_need_consent(known, is_refused):
    refusing, accepting = (
        recover(None, [left("m1")], Consent("m1", frozenset(accept)), known)
        for accept in (all_codes_but("later_writes_exist"), ["later_writes_exist"])
    )
    assert (isinstance(refusing, Refusal), accepting.action, len(accepting.warnings)) == (
        is_refused,
        "recover",
        int(is_refused),
    )


@pytest.mark.parametrize(
    ("known", "accept", "expected"),
    [
        pytest.param(saved("backup", 130, 120), [], "later_writes_exist", id="reverted members"),
        pytest.param(saved("backup", 130, 120), ["later_writes_exist"], "quorum_can_return", id="accepted"),
        pytest.param(saved("increment", 100, None, term=None), [], "quorum_can_return", id="damaged file"),
    ],
)
def test_members_are_not_started_without_a_write_that_was_saved(known, accept, expected):
    assert recover(None, [left("m1"), left("m2")], Consent("", frozenset(accept)), [known]).code == expected


@pytest.mark.parametrize(
    ("digests", "expected"), [([(2, 7), (3, 8)], "recover"), ([(2, 1), (3, 2)], "later_writes_exist")]
)
def test_the_survivors_wal_shows_that_a_backup_is_of_an_earlier_cluster(digests, expected):
    survivor = left("m1")
    own = saved("wal", 100, None, time=2000, member_id=hex_id(survivor.directory.member_id), put_digests=digests)
    trial = saved("backup", 130, 120, time=1000, put_digests=[(2, 1), (3, 2)])
    found = recover(None, [survivor], Consent("m1"), [own, trial])
    assert (found.code if isinstance(found, Refusal) else found.action) == expected


@pytest.mark.parametrize(("members", "expected"), [(FIVE, "later_writes_exist"), (FOUR, "recover m2")])
def test_the_log_of_an_unusable_member_counts_if_a_quorum_may_have_had_it(members, expected):
    hosts = [left("m1", 200, members, damaged=("its database is half there",)), left("m2", 100, members)]
    assert verdict([*hosts, left("m3", 100, members)], "m2") == expected


def test_a_reverted_majority_is_not_started_although_a_database_has_the_later_writes():
    stored = {"database_readable": True, "stored_members": THREE, "consistent_index": 130, "database_term": 3}
    ahead = left("m1", 130, damaged=("there is no write-ahead log",), **stored)
    found = recover(None, [ahead, left("m2"), left("m3")], Consent(), [saved("database", 130, 120)])
    assert (ahead.has_database_only, found.code) == (True, "later_writes_exist")


def test_damaged_host_cannot_be_the_survivor():
    hosts = [left("m1", 100, FIVE, damaged=("its database is half there",)), left("m2", 100, FIVE)]
    assert playbook_step(refused(hosts)).endswith("=m2")
    found = refused(hosts, "m1")
    assert found.code == "no_survivor"
    assert re.findall(r"etcd_cluster_\w+|m\d", playbook_step(found)) == ["etcd_cluster_recover_from", "m2"]


def test_restore_is_suggested_without_any_data():
    found = refused([blank("m1"), blank("m2")])
    assert found.code == "no_survivor"
    assert "quorum.etcd.restore" in playbook_step(found)
    assert "restore_until" not in playbook_step(found)
    assert "restore_until=end" in playbook_step(refused([left("m1", damaged=("no database",))]))


def test_a_removed_member_is_no_survivor_unless_it_is_named():
    hosts = [left("m1", 100), left("m9", 90)]
    assert verdict(hosts) == "recovery_unconfirmed"
    assert "m9" not in playbook_step(refused(hosts))
    assert verdict(hosts, "m9", ("survivor_behind",)) == "recover m9"


def removed(name, index=100, is_committed=True):
    """A host of three whose log has its own removal."""
    others = tuple(member for member in THREE if member.name != name)
    if is_committed:
        return left(name, index, others, removed=(id_of(name),))
    return left(name, index, members_at_last_index=others)


@pytest.mark.parametrize("is_committed", [False, True])
def test_a_removed_member_with_the_newest_data_is_the_survivor(is_committed):
    for hosts in ([removed("m3", 100, is_committed)], [left("m1", 90), removed("m3", 100, is_committed)]):
        found = refused(hosts)
        assert (found.code, playbook_step(found)[-3:]) == ("recovery_unconfirmed", "=m3")
        assert verdict(hosts, "m3") == "recover m3"
        assert [part for part in ("m3 stopped removed", "m3 has the most recent") if part not in words(hosts)] == []


@pytest.mark.parametrize("is_committed", [False, True])
def test_the_writes_after_a_removal_may_be_lost(is_committed):
    assert assess_survivors([removed("m3", 100, is_committed)]).loss.is_possible


@pytest.mark.parametrize("is_committed", [False, True])
def test_a_removed_member_is_not_started_and_loses_a_tie(is_committed):
    former = removed("m3", 100, is_committed)
    first, second = (left(name, 100, THREE[:2]) for name in ("m1", "m2"))
    found = refused([former, first])
    assert (found.code, playbook_step(found)[-3:]) == ("recovery_unconfirmed", "=m1")
    found = refused([former, first, second], "m3")
    assert (found.code, "m3" in playbook_step(found)) == ("quorum_can_return", False)


def test_two_clusters_require_a_named_survivor():
    hosts = [left("m1"), left("m2", 500, cluster_id=7)]
    found = refused(hosts)
    assert found.code == "cluster_id_mismatch"
    assert all(word in found.message for word in ("c1", "m1", "m2", "490"))
    assert verdict(hosts, "m1") == "recover m1"


# Resuming


def test_recovery_resumes_after_interrupted_data_replacement():
    """Some hosts already have the new data, but none has started with it."""
    new = {"term": 1, "index": 3, "cluster_id": 7}
    assert verdict([left("m1", **new), left("m2", **new), left("m3")], "m1") == "recover m1"
    assert verdict([left("m1"), left("m2", **new), left("m3", **new)], "m1") == "recover m1"
    assert verdict([left("m1", **new), left("m2", **new), left("m3", **new)], "m1") == "start m1"


def test_recovery_repeats_if_a_restored_member_is_lost():
    """Started alone, they would wait for it."""
    new = {"term": 1, "index": 3, "cluster_id": 7}
    assert verdict([left("m1", **new)], "m1") == "recover m1"
    assert verdict([left("m1", **new), left("m2", **new)], "m1") == "recover m1"


def test_unstarted_restored_member_is_behind_started_ones():
    never = left("m1", 5, FIVE, term=1)
    assert verdict([never, left("m2", 500, FIVE), blank("m3")], "m1") == "survivor_behind"
    assert verdict([never, left("m2", 500, FIVE), left("m3", 500, FIVE), blank("m4")], "m1") == "quorum_can_return"


# Possible data loss


@pytest.mark.parametrize(
    ("members", "read", "is_possible"),
    [
        (THREE, 1, True),
        (FOUR, 1, True),
        (FOUR, 2, False),
        (FIVE, 2, True),
        (FIVE, 3, False),
        (THREE[:2], 1, False),
        (THREE[:1], 1, False),
    ],
)
def test_writes_can_be_lost_only_if_the_lost_members_were_a_quorum(members, read, is_possible):
    found = assess_survivors([left(f"m{number}", members=members) for number in range(1, read + 1)])
    assert found.loss.is_possible == is_possible


def test_uncommitted_membership_change_assumes_the_worse_case():
    host = left("m1", members=THREE, members_at_last_index=THREE[:2])
    assert assess_survivors([host]).loss.is_possible


def test_text_shows_host_data_and_possible_loss():
    text = recovery_text([left("m1", running=True), blank("m2")], ["m3"])
    assert text == (
        "HOST  ETCD         ROLE     TERM  LAST ENTRY  COMMITTED  REVISION\n"
        "m1    running      voter    3     100         98         90\n"
        "m2    stopped      no data  -     -           -          -\n"
        "m3    unreachable  -        -     -           -          -\n"
        "\n"
        "m1 has the most recent log: entry 100 of term 3.\n"
        "\n"
        "A write was acknowledged once 2 of 3 voters had it in their logs. The logs of\n"
        "m2, m3 cannot be read. Writes stored only there are lost: usually just the\n"
        "latest ones, but more if m1 was disconnected, stopped or removed earlier.\n"
    )


def test_the_text_says_when_nothing_is_lost():
    assert "Only 2 of these logs cannot be read (m3, m4)" in words([left("m1", members=FOUR), left("m2", members=FOUR)])
    assert "All of these logs are readable" in words([left("m1"), left("m2"), left("m3")])


def test_the_text_names_damage_and_learners():
    text = words([left("m4", members=WITH_LEARNER), left("m1", damaged=("its log ends",)), left("m9")])
    assert "m4 stopped learner" in text
    assert "m1: its log ends" in text
    assert "m9 stopped - " in text


def test_a_directory_that_cannot_be_used_says_why():
    assert "its log ends" in data_damaged("/data", ("its log ends",)).message
    assert "does not identify a member" in data_damaged("/data", ()).message


# After a recovery


@pytest.mark.parametrize(
    ("others", "expected"),
    [
        pytest.param([], ["m2", "m3"], id="not in the group"),
        pytest.param([left("m2", damaged=("no database",))], ["m3"], id="damaged"),
        pytest.param([blank("m2")._replace(peer_urls=THREE[1].peer_urls)], ["m3"], id="a new disk"),
        pytest.param([blank("m2")._replace(peer_urls=("http://new:2380",))], ["m2", "m3"], id="a new host"),
    ],
)
def test_a_member_is_lost_unless_a_reachable_host_has_its_data_or_address(others, expected):
    hosts = [left("m1"), *others]
    assert [member.name for member in lost_members(hosts, "m1")] == expected
    assert THREE[2].peer_urls[0] in follow_up_text(hosts, [], "m1", PLAYBOOK)


@pytest.mark.parametrize("host", [blank("m1"), left("m1", term=1)])
def test_lost_hosts_stay_off_although_their_names_are_unknown(host):
    assert lost_members([host], "m1") is None
    assert "switched off" in follow_up_text([host], [], "m1", PLAYBOOK)


@pytest.mark.parametrize(("size", "count"), [(1, 1), (2, 1), (3, 0), (4, 0)])
def test_members_are_added_if_no_failure_is_tolerated(size, count):
    assert ["quorum.etcd.deploy" in step for step in follow_up_steps(size, [], [], PLAYBOOK)] == [True] * count
    assert ["quorum.etcd.deploy" in step for step in follow_up_steps(size, [], [], FOREIGN)] == [False] * count


# Damaged WAL


def without_log(name, index=100, members=THREE, **more):
    directory = DataDirectory(
        consistent_index=index,
        revision=index - 10,
        stored_members=members,
        database_readable=True,
        damaged=("no log",),
    )
    return SurvivingData(name, False, False, replace(directory, **more))


@pytest.mark.parametrize("consent", [Consent(), Consent("m1"), Consent(database_only=True)])
def test_the_database_alone_needs_the_name_and_the_consent(consent):
    hosts = [without_log("m1", storage_version="3.6.0", database_term=3), blank("m2")]
    found = recover(None, hosts, consent)
    assert found.code == "data_damaged"
    assert playbook_step(found).endswith("recover_from=m1 -e etcd_cluster_recover_database_only=true")
    assert "revision 90" in playbook_step(found)
    assert "revision 90" in words(hosts)
    allowed = recover(None, hosts, Consent("m1", database_only=True))
    assert (allowed.action, allowed.survivor.has_database_only) == ("recover", True)


def test_the_consent_does_not_discard_an_intact_log():
    assert not recover(None, [left("m1")], Consent("m1", database_only=True)).survivor.has_database_only


def test_a_database_is_compared_with_the_intact_logs():
    assert playbook_step(refused([without_log("m1"), left("m2")])).endswith("=m2")
    behind = [without_log("m1", 99), left("m2")]
    assert playbook_step(refused(behind, "m1")).endswith("=m2")
    assert recover(None, behind, Consent("m1", database_only=True)).code == "survivor_behind"
    ahead = [without_log("m1", 101), left("m2")]
    assert verdict(ahead, "m2") == "survivor_behind"
    assert verdict(ahead, "m2", ("survivor_behind",)) == "recover m2"


@pytest.mark.parametrize("database_only", [True, False])
def test_a_quorum_of_intact_logs_is_started_instead(database_only):
    hosts = [without_log("m1", 101), left("m2"), left("m3")]
    found = recover(None, hosts, Consent("m1", database_only=database_only))
    assert (found.code, "m1" in playbook_step(found)) == ("quorum_can_return", False)


def test_an_interrupted_recovery_continues_from_the_database():
    hosts = [without_log("m1"), left("m2", 3, term=1, cluster_id=7, member_id=7777)]
    assert verdict(hosts) == "cluster_id_mismatch"
    assert recover(None, hosts, Consent("m1", database_only=True)).survivor.name == "m1"


@pytest.mark.parametrize("readable", [True, False])
def test_only_a_readable_database_is_offered(readable):
    host = without_log("m1", database_readable=readable)
    assert ("database_only" in playbook_step(unusable_directory("/data", host.directory))) == readable
    assert verdict([host], "m1") == ("data_damaged" if readable else "no_survivor")


def test_the_text_reports_a_torn_tail():
    assert "byte 4096" in words([left("m1", torn="byte 4096")])


@pytest.mark.parametrize(("index", "keys", "is_lossless"), [(100, (), True), (99, (), False), (100, ("/a",), False)])
def test_the_text_rules_out_a_loss_only_if_there_is_none(index, keys, is_lossless):
    text = recovery_text([left("m1", index, v2_keys=keys), left("m2", 100)], [], "m1")
    assert ("no acknowledged write is lost" in " ".join(text.split())) == is_lossless


# Data that can be used only on a copy


def cut(name, index=100, members=THREE, reaches=None):
    """Its database ends with entry 30. The WAL continues it to the end, or up to `reaches`."""
    replay = Replay("db", 30, 27, reaches or index, 3, reaches is None, lost_keys=45 if reaches else 0)
    return left(name, index, members, damaged=("the database is older than the snapshot",), replay=replay)


@pytest.mark.parametrize("size", [1, 3])
def test_members_that_cannot_start_lose_no_write_but_are_no_quorum(size):
    hosts = [cut(member.name, members=THREE[:size]) for member in THREE[:size]]
    found = refused(hosts)
    assert (found.code, found.before.healthy) == ("recovery_unconfirmed", 0)
    assert "no acknowledged write is lost" in words(hosts)
    assert verdict(hosts, "m1") == "recover m1"
    assert not recover(None, hosts, Consent("m1", database_only=True)).survivor.has_database_only


@pytest.mark.parametrize(("index", "best"), [(100, "m3"), (101, "m2")])
def test_the_survivor_is_selected_by_what_can_be_recovered(index, best):
    assert playbook_step(refused([cut("m1", 200, reaches=60), cut("m2", index), left("m3")])).endswith(f"={best}")


def test_a_partial_replay_states_its_loss():
    hosts = [cut("m1", reaches=60), left("m2", 50)]
    assert verdict(hosts, "m1") == "data_damaged"
    for text in (playbook_step(refused(hosts)), words(hosts)):
        assert [part for part in ("revision 27", "61 to 100", "45 keys") if part not in text] == []


def test_a_member_that_cannot_start_is_replaced_while_there_is_quorum():
    found = refused([cut("m1"), left("m2"), left("m3")], "m1", cluster(healthy("m2"), healthy("m3"), dead("m1")))
    assert (found.code, "replace -e etcd_cluster_member=m1" in playbook_step(found)) == ("quorum_alive", True)
