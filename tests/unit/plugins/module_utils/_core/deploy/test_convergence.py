# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The ordered moves from the observed membership to the desired one."""

from __future__ import annotations

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.deploy.convergence import DesiredMember, plan_moves

from tests.support.next_steps import playbook_step
from tests.unit.plugins.module_utils._core.clusters import (
    alarmed,
    cluster,
    dead,
    dead_learner,
    healthy,
    id_of,
    lagging,
    learner,
    reached,
    unreached,
    unstarted,
    unstarted_learner,
    url,
    voters,
)


def want(*names, has_data=None):
    """Desired members by name; `m3@9` is m3 at address 9."""
    parts = [name.split("@") for name in names]
    return tuple(DesiredMember(part[0], (url(part[-1]),), has_data) for part in parts)


def planned_moves(observed, desired, remove_unlisted=True):
    """The moves as text. A blocked plan ends with `action member: code`."""
    found = plan_moves(observed, desired, remove_unlisted)
    assert all(move.refusal is None for move in found[:-1])
    return [
        f"{move.action} {move.name or move.peer_urls[0]}" + (f": {move.refusal.code}" if move.refusal else "")
        for move in found
    ]


def blocked(observed, desired, remove_unlisted=True):
    """The last move and its refusal."""
    last = plan_moves(observed, desired, remove_unlisted)[-1]
    assert last.refusal is not None
    return f"{last.action} {last.name}".strip(), last.refusal


def join(name):
    return [f"add_learner {name}", f"start {name}", f"promote {name}"]


@pytest.mark.parametrize("size", range(1, 8))
@pytest.mark.parametrize("remove_unlisted", [True, False])
def test_converged_cluster_needs_no_moves(size, remove_unlisted):
    names = [f"m{n}" for n in range(1, size + 1)]
    assert planned_moves(cluster(*voters(size)), want(*reversed(names)), remove_unlisted) == []


def test_inventory_order_is_irrelevant():
    assert planned_moves(cluster(*voters(2)), want("m2", "m1")) == []


# Growing and shrinking


def test_growth_adds_one_learner_at_a_time():
    assert planned_moves(cluster(*voters(1)), want("m1", "m2", "m3")) == [*join("m2"), *join("m3")]
    assert planned_moves(cluster(*voters(3)), want("m1", "m2", "m3", "m4", "m5")) == [*join("m4"), *join("m5")]


def test_shrinking_removes_the_leader_last():
    found = planned_moves(cluster(*voters(5), leader="m4"), want("m1", "m2", "m3"))
    assert (found[0], found[1].split()[0], found[2]) == ("remove m5", "move_leader", "remove m4")
    assert planned_moves(cluster(*voters(3), leader="m1"), want("m1")) == [
        f"remove {name}" for name in sorted(("m2", "m3"), key=id_of)
    ]


def test_leader_transfers_leadership_before_removal():
    by_id = sorted(("m2", "m3"), key=id_of)
    assert planned_moves(cluster(*voters(4), leader="m1"), want("m4")) == [
        f"remove {by_id[0]}",
        f"remove {by_id[1]}",
        "move_leader m4",
        "remove m1",
    ]


def test_unlisted_members_stay_without_remove_unlisted():
    assert planned_moves(cluster(*voters(3)), want("m1"), remove_unlisted=False) == []
    assert planned_moves(cluster(*voters(3)), want("m4"), remove_unlisted=False) == join("m4")


def test_last_member_is_never_removed():
    assert planned_moves(cluster(*voters(2)), ())[-1] == "remove m1: last_member"


# Moving to other hosts


# Current members, leader, desired members, expected moves.
MATRIX = {
    "move the only member": (["h1"], "h1", ["h2"], [*join("h2"), "move_leader h2", "remove h1"]),
    "swap roles": (["h1", "h2"], "h1", ["h2", "h1"], []),
    "redeploy in place": (["h3", "h4"], "h3", ["h3", "h4"], []),
    "two new": (
        ["h1", "h4"],
        "h1",
        ["h3", "h2"],
        [*join("h3"), "remove h4", *join("h2"), "move_leader h3", "remove h1"],
    ),
    "two new, the other leads": (
        ["h1", "h4"],
        "h4",
        ["h3", "h2"],
        [*join("h3"), "remove h1", *join("h2"), "move_leader h3", "remove h4"],
    ),
    "keep the leader": (["h4", "h2"], "h4", ["h4", "h1"], [*join("h1"), "remove h2"]),
    "keep the follower": (["h4", "h2"], "h4", ["h1", "h2"], [*join("h1"), "move_leader h2", "remove h4"]),
    "two to one": (["h1", "h2"], "h1", ["h1"], ["remove h2"]),
    "two to one, the leader leaves": (["h1", "h2"], "h1", ["h2"], ["move_leader h2", "remove h1"]),
    "one to two": (["h1"], "h1", ["h1", "h2"], join("h2")),
}


def hosts(*names):
    return [healthy(name, [url(name[1:])], member_id=0x100 + int(name[1:])) for name in names]


@pytest.mark.parametrize("row", MATRIX)
def test_moves_over_four_hosts(row):
    start, leader, target, expected = MATRIX[row]
    desired = tuple(DesiredMember(name, (url(name[1:]),)) for name in target)
    found = planned_moves(cluster(*hosts(*start), leader=leader), desired)
    # Either of two equally up-to-date members may become leader.
    assert [move for move in found if "move_leader" not in move] == [
        move for move in expected if "move_leader" not in move
    ]
    assert [n for n, move in enumerate(found) if "move_leader" in move] == [
        n for n, move in enumerate(expected) if "move_leader" in move
    ]


def test_migration_adds_before_each_removal():
    observed = cluster(*hosts("h1", "h2", "h3"), leader="h1")
    desired = tuple(DesiredMember(f"h{n}", (url(n),)) for n in (4, 5, 6))
    found = planned_moves(observed, desired)
    assert found[:12] == [*join("h4"), "remove h2", *join("h5"), "remove h3", *join("h6"), found[11]]
    assert found[11].startswith("move_leader h")
    assert found[12:] == ["remove h1"]


def test_oversized_cluster_removes_before_adding():
    observed = cluster(*hosts("h1", "h2", "h3", "h4", "h5"), leader="h1")
    desired = tuple(DesiredMember(f"h{n}", (url(n),)) for n in (1, 6, 7))
    assert planned_moves(observed, desired) == [
        "remove h2",
        "remove h3",
        *join("h6"),
        "remove h4",
        *join("h7"),
        "remove h5",
    ]


# Failed members


def test_failed_member_is_removed_before_its_replacement_joins():
    assert planned_moves(cluster(*voters(3, 1)), want("m1", "m2", "m4")) == ["remove m3", *join("m4")]


@pytest.mark.parametrize("version", ["3.4.45", "3.5.16", "3.5.30"])
def test_one_failed_member_of_five_is_replaced_on_every_version(version):
    assert planned_moves(cluster(*voters(5, 1), version=version), want("m1", "m2", "m3", "m4", "m6")) == [
        "remove m5",
        *join("m6"),
    ]


def test_stopped_desired_member_is_started():
    assert planned_moves(cluster(*voters(3, 1)), want("m1", "m2", "m3")) == ["start m3"]


def test_member_without_data_is_removed_and_rejoins():
    desired = (*want("m1", "m2"), *want("m3", has_data=False))
    assert planned_moves(cluster(*voters(3, 1)), desired) == ["remove m3", *join("m3")]
    assert planned_moves(cluster(*voters(3, 1)), desired, remove_unlisted=False) == ["remove m3", *join("m3")]


def test_failed_member_is_replaced_at_a_new_address():
    assert planned_moves(cluster(*voters(3, 1)), want("m1", "m2", "m3@9")) == ["remove m3", *join("m3")]


def test_replacement_at_a_new_address_requires_remove_unlisted():
    assert planned_moves(cluster(*voters(3, 1)), want("m1", "m2", "m3@9"), remove_unlisted=False) == [
        "update_peer_urls m3: peer_url_unreachable"
    ]


def test_empty_host_cannot_take_the_name_of_a_running_member():
    desired = (*want("m1", "m2"), *want("m3@9", has_data=False))
    for remove_unlisted in (True, False):
        attempt, refusal = blocked(cluster(*voters(3)), desired, remove_unlisted)
        assert (attempt, refusal.code) == ("update_peer_urls m3", "ambiguous_identity")
        assert "etcd_cluster_member=m3" in playbook_step(refusal)


def test_member_with_relocated_data_is_started_and_updated():
    desired = (*want("m1", "m2"), *want("m3@9", has_data=True))
    assert planned_moves(cluster(*voters(3, 1)), desired) == ["start m3", "update_peer_urls m3"]


def test_unresponsive_member_listening_on_a_new_address_is_updated():
    assert planned_moves(cluster(*voters(3, 1), probes=reached(url(9))), want("m1", "m2", "m3@9")) == [
        "update_peer_urls m3",
        "start m3",
    ]


def test_responding_member_is_kept_despite_reported_data_loss():
    assert planned_moves(cluster(*voters(3)), want("m1", "m2", "m3", has_data=False)) == []


def test_failed_members_are_removed_before_healthy_ones():
    observed = cluster(healthy("m1"), healthy("m2"), healthy("m3"), healthy("m4"), dead("m5"))
    assert planned_moves(observed, want("m1", "m2", "m3"))[0] == "remove m5"


# Pending joins


@pytest.mark.parametrize(
    ("pending", "expected"),
    [
        (unstarted_learner(4), ["start m4", "promote m4"]),
        (unstarted(4), ["start m4"]),
        (learner("m4"), ["promote m4"]),
        (learner("m4", lag=90_000, live=False), ["promote m4"]),
        (dead_learner("m4"), ["start m4", "promote m4"]),
    ],
)
def test_interrupted_join_is_finished_first(pending, expected):
    assert planned_moves(cluster(*voters(3), pending), want("m1", "m2", "m3", "m4", "m5")) == [*expected, *join("m5")]


@pytest.mark.parametrize("pending", [unstarted_learner(4), unstarted(4), learner("m4"), dead_learner("m4")])
def test_unwanted_join_is_reverted_first(pending):
    found = planned_moves(cluster(*voters(3), pending), want("m1", "m2", "m3", "m5"))
    assert found[0].startswith("remove ")
    assert found[1:] == join("m5")


def test_unlisted_learner_blocks_the_plan():
    observed = cluster(*voters(3), learner("m9"))
    assert planned_moves(observed, want("m1", "m2", "m3"), remove_unlisted=False) == []
    assert planned_moves(observed, want("m1", "m2", "m3", "m4"), remove_unlisted=False) == [
        "add_learner m4: another_learner"
    ]


def test_learner_without_data_rejoins():
    desired = (*want("m1", "m2", "m3"), *want("m4", has_data=False))
    assert planned_moves(cluster(*voters(3), dead_learner("m4")), desired) == ["remove m4", *join("m4")]


def test_interrupted_replacement_with_the_same_name_is_finished():
    observed = cluster(*voters(3), dead("m4"), unstarted_learner(9))
    assert planned_moves(observed, want("m1", "m2", "m3", "m4@9")) == ["start m4", "promote m4", "remove m4"]


# Addresses


def test_addresses_change_one_at_a_time_and_the_leaders_last():
    found = planned_moves(
        cluster(*voters(3), leader="m1"),
        tuple(DesiredMember(f"m{n}", (f"https://10.0.0.{n}:2380",)) for n in (1, 2, 3)),
    )
    assert sorted(found[:2]) == ["update_peer_urls m2", "update_peer_urls m3"]
    assert found[2:] == ["update_peer_urls m1"]


def test_addresses_change_before_members_do():
    assert planned_moves(cluster(*voters(3)), want("m1", "m2", "m3@9", "m4")) == ["update_peer_urls m3", *join("m4")]


def test_unreachable_address_blocks_the_plan():
    assert planned_moves(cluster(*voters(3), probes=unreached(url(9))), want("m1", "m2", "m3@9")) == [
        "update_peer_urls m3: peer_url_unreachable"
    ]


def test_freed_address_can_be_reused():
    observed = cluster(*voters(3))
    assert sorted(planned_moves(observed, want("m1@9", "m2@1", "m3"))) == ["update_peer_urls m1", "update_peer_urls m2"]
    assert planned_moves(observed, want("m1@9", "m2@1", "m3"))[0] == "update_peer_urls m1"


def test_two_members_cannot_swap_their_addresses():
    found = planned_moves(cluster(*voters(3)), want("m1@2", "m2@1", "m3"))
    assert len(found) == 1
    assert found[0].endswith(": peer_url_in_use")


def test_address_is_reused_after_its_member_is_removed():
    assert planned_moves(cluster(*voters(3)), want("m1", "m2", "new@3")) == ["remove m3", *join("new")]
    assert planned_moves(cluster(*voters(3, 1)), want("m1", "m2", "new@3")) == ["remove m3", *join("new")]


def test_the_only_member_cannot_give_its_address_to_another_name():
    assert planned_moves(cluster(*voters(1)), want("new@1")) == ["remove m1: last_member"]


def test_a_free_address_is_used_before_one_that_has_to_be_cleared():
    found = planned_moves(cluster(*voters(3)), want("m1", "new@3", "m5"))
    assert found == [*join("m5"), "remove m3", *join("new"), "remove m2"]


def test_duplicate_names_are_replaced_by_one_member():
    twins = cluster(
        healthy("m1", member_id=0x10),
        healthy("m2", member_id=0x20),
        healthy("m2", [url(22)], member_id=0x22),
        leader="m1",
    )
    assert planned_moves(twins, want("m1", "m2")) == ["remove m2"]
    assert planned_moves(twins, want("m1", "m2@9")) == ["remove m2", "update_peer_urls m2"]


# Blocked plans


def test_refusal_matches_etcd_member():
    move, why = blocked(cluster(healthy("m1"), healthy("m2"), alarmed("m3")), want("m1", "m2", "m3", "m4"))
    assert (move, why.code) == ("add_learner m4", "would_lose_quorum")
    assert "the alarm on m3" in playbook_step(why)


def test_transient_refusal_is_marked():
    _move, why = blocked(cluster(healthy("m1"), healthy("m2"), lagging("m3")), want("m1", "m2", "m3", "m4"))
    assert why.retry_policy == "wait"


@pytest.mark.parametrize("version", ["3.3.25"])
def test_version_without_learners_removes_nothing_before_a_blocked_addition(version):
    assert planned_moves(cluster(*voters(3), version=version), want("m4", "m5", "m6")) == [
        "add_learner m4: version_unsupported"
    ]


def test_older_version_waits_for_a_failed_desired_member():
    assert planned_moves(cluster(*voters(4, 1), version="3.5.16"), want("m1", "m2", "m3", "m4", "m5")) == [
        "start m4",
        *join("m5"),
    ]


@pytest.mark.parametrize("facts", [{"foreign_cluster_ids": (0xC2,)}, {"rival_leader_ids": (1, 2)}])
def test_multiple_clusters_are_refused(facts):
    for desired in (want("m1", "m2", "m3", "m4"), want("m1"), want("m9")):
        assert planned_moves(cluster(*voters(3), **facts), desired)[0].endswith(
            (": cluster_id_mismatch", ": split_brain")
        )


def test_starting_members_restores_quorum():
    assert planned_moves(cluster(*voters(3, 2)), want("m1", "m2", "m3")) == [
        f"start {name}" for name in sorted(("m2", "m3"), key=lambda name: name)
    ]
    assert planned_moves(cluster(*voters(3, 3)), want("m1", "m2", "m3")) == ["start m1", "start m2", "start m3"]


def test_permanent_quorum_loss_blocks_the_plan():
    found = planned_moves(cluster(*voters(3, 2)), want("m1", "m4"))
    assert len(found) == 1
    assert found[0].endswith(": no_quorum")


@pytest.mark.parametrize(
    "desired",
    [want("m1", "m1@9"), want("m1", "m2@1"), (*want("m1"), DesiredMember("m2", ("https://10.0.0.1:2380", url(9))))],
)
def test_conflicting_desired_members_are_refused(desired):
    _move, why = blocked(cluster(*voters(1)), desired)
    assert why.code == "ambiguous_identity"


# Move fields


def test_new_member_has_no_id():
    found = plan_moves(cluster(*voters(1)), want("m1", "m2"))
    assert [(move.action, move.member_id, move.name, move.peer_urls) for move in found] == [
        ("add_learner", 0, "m2", (url(2),)),
        ("start", 0, "m2", (url(2),)),
        ("promote", 0, "m2", (url(2),)),
    ]


def test_update_has_the_member_id_and_the_new_address():
    found = plan_moves(cluster(*voters(3)), want("m1", "m2", "m3@9"))
    assert [(move.action, move.member_id, move.peer_urls) for move in found] == [
        ("update_peer_urls", id_of("m3"), (url(9),))
    ]
