# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Refusal codes: their content, which can be accepted, and their wait policies."""

from __future__ import annotations

from dataclasses import replace

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.member.identity import Identity
from ansible_collections.quorum.etcd.plugins.module_utils._core.member.plan import (
    ABSENT,
    LEADER,
    PRESENT,
    PROMOTED,
    Goal,
)
from ansible_collections.quorum.etcd.plugins.module_utils._core.output.masking import join_settings_check
from ansible_collections.quorum.etcd.plugins.module_utils._core.refusals import refusal as codes
from ansible_collections.quorum.etcd.plugins.module_utils._core.refusals.quorum import describe_disconnected
from ansible_collections.quorum.etcd.plugins.module_utils._core.refusals.refusal import (
    ACCEPTABLE,
    CODES,
    ELECTION,
    FINAL,
    WAIT,
    Refusal,
)
from ansible_collections.quorum.etcd.plugins.module_utils._core.state.quorum import Quorum

from tests.support.next_steps import module_step
from tests.unit.plugins.module_utils._core.clusters import (
    absent,
    cluster,
    dead,
    dead_learner,
    downgrading,
    healthy,
    id_of,
    learner,
    present,
    promoted,
    refusal,
    unreached,
    unstarted,
    unstarted_learner,
    url,
    verdict,
    voters,
    warnings,
)

# For each code that the member planner returns, a cluster and goal that produce it.
PRODUCED = {
    "would_lose_quorum": (cluster(*voters(3, 1)), present("m4", [url(4)])),
    "no_quorum": (cluster(*voters(3, 2)), absent("m3")),
    "member_may_remain": (cluster(*voters(3)), absent("m3.example.org")),
    "ambiguous_name": (cluster(*voters(2), healthy("m3", ["http://m1.example.org:2380"])), absent("m1")),
    "last_member": (cluster(healthy("m1")), absent("m1")),
    "below_min_fault_tolerance": (cluster(*voters(3)), absent("m3", min_fault_tolerance=1)),
    "remove_unhealthy_first": (cluster(*voters(4, 1), version="3.5.29"), present("m5", [url(5)])),
    "member_unstarted": (cluster(*voters(3), unstarted(4)), absent("m3")),
    "another_learner": (cluster(*voters(3), learner("m4")), present("m5", [url(5)])),
    "learner_not_started": (cluster(*voters(3), unstarted_learner(4)), promoted("m4", [url(4)])),
    "learner_not_live": (cluster(*voters(3), dead_learner("m4")), promoted("m4")),
    "learner_not_ready": (cluster(*voters(3), learner("m4", lag=9000, live=False)), promoted("m4")),
    "ambiguous_identity": (cluster(*voters(3)), absent("m1", [url(2)])),
    "peer_url_in_use": (cluster(*voters(3)), present("m1", [url(2)])),
    "peer_url_unreachable": (cluster(*voters(3), probes=unreached(url(9))), present("m1", [url(9)])),
    "member_not_found": (cluster(*voters(3)), promoted("m9")),
    "cluster_id_mismatch": (cluster(*voters(3), foreign_cluster_ids=(0xC2,)), absent("m3")),
    "split_brain": (cluster(*voters(3), rival_leader_ids=(1, 2)), absent("m3")),
    "version_unsupported": (cluster(*voters(3), version="3.3.25"), present("m4", [url(4)])),
    "version_bug": (cluster(*voters(3), learner("m4"), version="3.5.30"), present("m4", [url(9)])),
    "downgrade_in_progress": (downgrading(cluster(*voters(3))), present("m4", [url(4)])),
    "raft_files_unread": (cluster(*voters(3), version="3.6.16"), present("m4", [url(4)], release="3.7.3")),
    "v2_requests_in_log": (
        cluster(*voters(3), version="3.6.16"),
        present("m4", [url(4)], release="3.7.3", is_log_clean=False),
    ),
    "masked_result": (
        cluster(*voters(3)),
        present("m4", [url(4)], check_result=join_settings_check(Identity("m4"), ["m4"])),
    ),
    "not_a_voter": (cluster(*voters(3), learner("m4")), Goal(LEADER, Identity("m4"))),
    "member_unhealthy": (cluster(*voters(3, dead_ones=1)), Goal(LEADER, Identity("m3"))),
}
# Codes that depend on timing, arguments, host data, users or etcd's response, or that come from other planners.
FROM_ELSEWHERE = {
    "limit_exceeded",
    "invalid_variable",
    "inventory_differs",
    "binary_unavailable",
    "ansible_unsupported",
    "python_unsupported",
    "strategy_unsupported",
    "play_unsupported",
    "variables_not_loaded",
    "needs_all_hosts",
    "uninstall_unconfirmed",
    "already_restored",
    "quota_exceeded",
    "ambiguous_source",
    "later_writes_exist",
    "data_too_old",
    "offsite_unusable",
    "keys_differ",
    "no_keys_selected",
    "unmatched_pattern",
    "would_be_garbage_collected",
    "deletion_in_progress",
    "allocation_conflict",
    "misspelled_variable",
    "prefixes_not_enforced",
    "other_cluster_backup",
    "managed_elsewhere",
    "not_adoptable",
    "address_unusable",
    "not_understood",
    "settings_overridden",
    "unclaimed_data",
    "v2_keys",
    "would_affect_other_etcd",
    "disk_full",
    "disk_read_only",
    "disk_error",
    "unit_masked",
    "host_unreachable",
    "would_drop_settings",
    "cluster_name_mismatch",
    "ca_stale",
    "learner_stalled",
    "cluster_unsettled",
    "invalid_peer_url",
    "not_a_learner",
    "stale_data",
    "data_lost",
    "data_dir_changed",
    "wal_dir_changed",
    "untrusted_certificate",
    "unusable_certificate",
    "ca_lost",
    "would_lock_out_clients",
    "root_password_lost",
    "root_password_unknown",
    "user_not_found",
    "role_not_found",
    "members_not_stored",
    "member_marked_removed",
    "run_in_progress",
    "lease_lost",
    "would_stop_writes",
    "space_not_freed",
    "quota_unknown",
    "corruption_passed",
    "member_corrupt",
    "corruption_undecided",
    "snapshot_missing",
    "not_a_snapshot",
    "snapshot_damaged",
    "snapshot_too_large",
    "encryption_failed",
    "recipients_missing",
    "identity_unusable",
    "wal_incomplete",
    "wal_mismatch",
    "replay_differs",
    "entry_not_committed",
    "revision_too_large",
    "rehearsal_failed",
    "restore_interrupted",
    "too_little_room",
    "path_unusable",
    "format_too_new",
    "record_unreadable",
    "would_replace_data",
    "quorum_alive",
    "quorum_can_return",
    "no_survivor",
    "recovery_unconfirmed",
    "survivor_behind",
    "would_not_start",
    "data_in_use",
    "data_damaged",
}
# The public interface guarantees that these cannot be overridden.
NEVER = ("last_member", "no_quorum", "ambiguous_identity", "split_brain", "cluster_id_mismatch")

INTERFACE = """would_lose_quorum no_quorum last_member below_min_fault_tolerance remove_unhealthy_first member_unstarted
another_learner learner_not_started learner_not_live learner_not_ready learner_stalled cluster_unsettled
ambiguous_identity peer_url_in_use invalid_peer_url peer_url_unreachable not_a_learner member_not_found
cluster_id_mismatch split_brain version_unsupported version_bug"""


def test_every_public_code_exists_and_has_a_source():
    assert set(INTERFACE.split()) <= set(CODES)
    assert set(CODES) == set(PRODUCED) | FROM_ELSEWHERE


@pytest.mark.parametrize("code", PRODUCED)
def test_refusal_has_a_message_and_a_next_step(code):
    found = refusal(*PRODUCED[code])
    assert found.code == code
    assert len(found.message) > 20
    assert len(module_step(found)) > 20
    assert module_step(found).endswith((".", ")."))
    assert "  " not in found.message + module_step(found)


@pytest.mark.parametrize(
    "code", ["would_lose_quorum", "last_member", "below_min_fault_tolerance", "remove_unhealthy_first"]
)
def test_quorum_refusal_includes_quorum_before_and_after(code):
    found = refusal(*PRODUCED[code])
    assert isinstance(found.before, Quorum)
    assert isinstance(found.after, Quorum)
    assert found.before != found.after


@pytest.mark.parametrize("code", PRODUCED)
def test_accept_overrides_only_acceptable_codes(code):
    observed, goal = PRODUCED[code]
    everything = replace(goal, accept=frozenset(CODES))
    if code == "ambiguous_name":
        # The consent only says which member is meant, so it leaves no risk to warn of.
        assert verdict(observed, everything).endswith("remove m1")
    elif code in ACCEPTABLE:
        assert verdict(observed, everything).startswith(("add", "update", "promote", "move", "remove", "nothing"))
        assert any(f"Accepted {code}" in warning for warning in warnings(observed, everything))
    else:
        assert refusal(observed, everything).code == code


@pytest.mark.parametrize("code", NEVER)
def test_fatal_codes_cannot_be_accepted(code):
    assert code not in ACCEPTABLE


def test_accepting_one_code_accepts_no_other():
    """Adding to three members with one down triggers two refusals on 3.5.16."""
    observed = cluster(*voters(3, 1), version="3.5.16")
    assert refusal(observed, present("m4", [url(4)], accept=("remove_unhealthy_first",))).code == "would_lose_quorum"
    assert refusal(observed, present("m4", [url(4)], accept=("would_lose_quorum",))).code == "remove_unhealthy_first"


def test_last_voter_removal_cannot_be_accepted():
    observed = cluster(healthy("m1"), dead_learner("m2"))
    assert refusal(observed, absent("m1", accept=tuple(CODES))).code == "last_member"


@pytest.mark.parametrize(
    "goal",
    [
        absent("m3", accept=tuple(CODES)),
        present("m4", [url(4)], accept=tuple(CODES)),
        promoted("m3", accept=tuple(CODES)),
    ],
)
def test_quorum_loss_cannot_be_accepted(goal):
    assert refusal(cluster(healthy("m1"), dead("m2"), dead("m3")), goal).code == "no_quorum"


def test_wait_policies():
    retried = {code for code, rule in CODES.items() if rule.retry_policy == WAIT}
    assert retried == {
        "member_unstarted",
        "another_learner",
        "learner_not_started",
        "learner_not_live",
        "learner_not_ready",
        "cluster_unsettled",
    }
    assert {code for code, rule in CODES.items() if rule.retry_policy == ELECTION} == {"no_quorum", "member_unhealthy"}


def test_refusal_can_override_the_wait_policy():
    assert Refusal(codes.ANOTHER_LEARNER, "m", "n").retry_policy == WAIT
    assert Refusal(codes.ANOTHER_LEARNER, "m", "n", final=True).retry_policy == FINAL
    assert Refusal(codes.WOULD_LOSE_QUORUM, "m", "n").retry_policy == FINAL
    assert Refusal(codes.WOULD_LOSE_QUORUM, "m", "n", passing=True).retry_policy == WAIT


def test_public_state_values():
    assert (PRESENT, PROMOTED, ABSENT) == ("present", "promoted", "absent")


def test_a_broken_link_to_a_learner_is_not_given_as_a_risk_to_quorum():
    pairs = ((id_of("m2"), id_of("m4")), (id_of("m2"), id_of("m3")))
    (phrase,) = describe_disconnected(cluster(*voters(3), learner("m4"), disconnected_pairs=pairs))
    assert "m3" in phrase
    assert "m4" not in phrase
