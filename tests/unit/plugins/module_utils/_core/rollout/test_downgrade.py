# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Downgrade plans and refusals for given running, storage and target versions."""

from __future__ import annotations

from dataclasses import replace

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.deploy.deployment import Deployment
from ansible_collections.quorum.etcd.plugins.module_utils._core.deploy.storage_version import is_storage_downgraded
from ansible_collections.quorum.etcd.plugins.module_utils._core.output.deployment_text import plan_text
from ansible_collections.quorum.etcd.plugins.module_utils._core.refusals.refusal import FINAL, WAIT, Refusal
from ansible_collections.quorum.etcd.plugins.module_utils._core.rollout import downgrade as rules
from ansible_collections.quorum.etcd.plugins.module_utils._core.rollout.downgrade import (
    cancellation_failed,
    cancelled_by_another,
    check_complete,
    check_preconditions,
    check_storage_downgraded,
    check_storage_upgraded,
    diff_text,
    parse_target,
    predict_enabled,
)
from ansible_collections.quorum.etcd.plugins.module_utils._core.rollout.downgrade_plan import downgrade
from ansible_collections.quorum.etcd.plugins.module_utils._core.rollout.downgrade_progress import (
    has_downgrade_target,
    lowest_minor,
    reports_downgrade_status,
)
from ansible_collections.quorum.etcd.plugins.module_utils._core.state.hosts import DATA, DataDir
from ansible_collections.quorum.etcd.plugins.module_utils._core.state.hosts import Host as FoundHost
from ansible_collections.quorum.etcd.plugins.module_utils._core.state.model import Cluster, Transfer

from tests.support.accepted_codes import all_codes_but
from tests.support.next_steps import playbook_step
from tests.unit.plugins.module_utils._core.clusters import (
    Host,
    alarmed,
    cluster,
    dead,
    dead_learner,
    healthy,
    learner,
    unstarted,
    voters,
)

V36, V35 = (3, 6), (3, 5)


def of(*members: str, target: str = "", leader: str = "m1") -> Cluster:
    """Voting members m1, m2 ... given as `3.7.3` (matching storage version) or `3.7.3/3.6` (storage version 3.6)."""
    names = [f"m{number}" for number in range(1, len(members) + 1)]
    return running(dict(zip(names, members, strict=True)), *map(healthy, names), target=target, leader=leader)


def running(releases: dict[str, str], *hosts: Host, target: str = "", leader: str = "m1") -> Cluster:
    """Members before 3.6 report neither a storage version nor a downgrade."""
    observed = cluster(
        *hosts, versions={name: text.partition("/")[0] for name, text in releases.items()}, leader=leader
    )
    labels = {member.member_id: member.name for member in observed.members}

    def told(status):
        version, _slash, storage = releases.get(labels[status.member_id], status.version).partition("/")
        if version.startswith("3.5"):
            return status
        return replace(status, storage_version=f"{storage or version.rpartition('.')[0]}.0", downgrade_target=target)

    return replace(observed, statuses=tuple(map(told, observed.statuses)))


def hosts_of(observed: Cluster) -> list[FoundHost]:
    return [
        FoundHost(member.name, member.peer_urls, DataDir(DATA, member.member_id, observed.cluster_id), is_running=True)
        for member in observed.members
    ]


def judged(observed: Cluster | None, release: str, accept: tuple[str, ...] = (), hosts=None) -> Deployment | Refusal:
    found = hosts if hosts is not None else hosts_of(observed) if observed else []
    return downgrade(observed, found, release, accept)


def verdict(observed: Cluster | None, release: str, accept: tuple[str, ...] = ()) -> str:
    """The moves, or the code of the refusal."""
    found = judged(observed, release, accept)
    if isinstance(found, Refusal):
        return found.code
    return ", ".join(f"{move.action} {move.name}".strip() for move in found.moves) or "nothing to do"


ALL = "enable_downgrade, downgrade m2, downgrade m3, downgrade m1"
ROLL = "downgrade m2, downgrade m3, downgrade m1"


@pytest.mark.parametrize(
    ("observed", "release", "expected"),
    [
        # one minor version down
        (of("3.7.3", "3.7.3", "3.7.3"), "3.6.16", ALL),
        (of("3.6.16", "3.6.16", "3.6.16"), "3.5.34", ALL),
        (of("3.7.3", "3.7.3", "3.7.3", leader="m2"), "3.6.16",
         "enable_downgrade, downgrade m1, downgrade m3, downgrade m2"),
        (of("3.7.3"), "3.6.16", "enable_downgrade, downgrade m1"),
        # enabled, but not all members are ready
        (of("3.7.3", "3.7.3", "3.7.3", target="3.6.0"), "3.6.16", ALL),
        (of("3.7.3/3.6", "3.7.3", "3.7.3/3.6", target="3.6.0"), "3.6.16", ALL),
        # all members are ready
        (of("3.7.3/3.6", "3.7.3/3.6", "3.7.3/3.6", target="3.6.0"), "3.6.16", ROLL),
        # half-way
        (of("3.7.3/3.6", "3.6.16", "3.7.3/3.6", target="3.6.0"), "3.6.16", "downgrade m3, downgrade m1"),
        (of("3.6.16/3.5", "3.5.34", "3.5.34", target="3.5.0"), "3.5.34", "downgrade m1"),
        # cancelled halfway: the older member caps the cluster version
        (of("3.7.3/3.6", "3.6.16", "3.7.3/3.6"), "3.6.16", "downgrade m3, downgrade m1"),
        # cancelled before the first restart: the cluster version is about to rise again
        (of("3.7.3/3.6", "3.7.3/3.6", "3.7.3/3.6"), "3.6.16", ALL),
        # nothing to enable within a minor version
        (of("3.6.16", "3.6.16", "3.6.16"), "3.6.12", ROLL),
        (of("3.5.34", "3.5.30", "3.5.34"), "3.5.30", "downgrade m3, downgrade m1"),
        (of("3.6.16", "3.7.3/3.6", "3.7.3/3.6"), "3.6.16", "downgrade m2, downgrade m3"),
        # done, whether or not etcd has completed it
        (of("3.6.16", "3.6.16", "3.6.16"), "3.6.16", "nothing to do"),
        (of("3.6.16", "3.6.16", "3.6.16", target="3.6.0"), "3.6.16", "nothing to do"),
        # vendor builds and pre-releases
        (of("3.6.16+vendor", "3.6.16", "3.6.16"), "3.6.16", "nothing to do"),
        (of("3.6.16", "3.6.16-rc.0", "3.6.16"), "3.6.16", "downgrade m2"),
        # other targets
        (of("3.7.3", "3.7.3", "3.7.3"), "3.5.34", "version_unsupported"),
        (of("3.7.3", "3.6.16", "3.7.3"), "3.5.34", "version_unsupported"),
        (of("3.5.34", "3.5.34", "3.5.34"), "3.4.45", "version_unsupported"),
        (of("3.6.16", "3.6.16", "3.6.16"), "3.6.17", "version_unsupported"),
        (of("3.6.16", "3.6.16", "3.6.16"), "3.7.3", "version_unsupported"),
        (of("3.7.3/3.6", "3.6.12", "3.7.3/3.6"), "3.6.16", "version_unsupported"),
        (of("3.7.3", "3.7.3", "3.7.3"), "3.6", "version_unsupported"),
        (of("3.7.3", "3.7.3", "3.7.3"), "old", "version_unsupported"),
        (of("3.6.16", "3.6.16", "3.6.16"), "3.5.2", "version_bug"),
        (of("3.7.3", "3.7.3", "3.7.3"), "3.6.2", "version_bug"),
        (of("3.6.16", "3.6.16", "3.6.16", target="3.5.0"), "3.6.16", "downgrade_in_progress"),
        (of("3.6.16", "3.6.16", "3.6.16", target="3.5.0"), "3.6.12", "downgrade_in_progress"),
        # members
        (None, "3.6.16", "no_quorum"),
        (cluster(*voters(3, dead_ones=2), version="3.7.3"), "3.6.16", "no_quorum"),
        (cluster(*voters(3, dead_ones=1), version="3.7.3"), "3.6.16", "cluster_unsettled"),
        (cluster(*voters(5, dead_ones=1), version="3.7.3"), "3.6.16", "cluster_unsettled"),
        (cluster(*voters(2), alarmed("m3"), version="3.7.3"), "3.6.16", "cluster_unsettled"),
        (cluster(*voters(3), learner("m4"), version="3.7.3"), "3.6.16", "another_learner"),
        (cluster(*voters(3), dead_learner("m4"), version="3.7.3"), "3.6.16", "another_learner"),
        (cluster(*voters(3), unstarted(4), version="3.7.3"), "3.6.16", "member_unstarted"),
        (cluster(*voters(2), healthy("m3"), version="3.7.3", versions={"m3": "unknown"}), "3.6.16",
         "version_unsupported"),
        (of("3.7.3", "3.7.3"), "3.6.16", "would_lose_quorum"),
    ],
)  # fmt: skip
def test_plan_for_versions_and_storage(observed, release, expected):
    assert verdict(observed, release) == expected


@pytest.mark.parametrize(
    ("observed", "release", "code", "expected"),
    [
        (of("3.7.3", "3.7.3"), "3.6.16", "would_lose_quorum", "enable_downgrade, downgrade m2, downgrade m1"),
        (of("3.6.16", "3.6.16", "3.6.16"), "3.5.2", "version_bug", ALL),
        # a learner would block the downgrade indefinitely, so this cannot be accepted
        (cluster(*voters(3), dead_learner("m4"), version="3.7.3"), "3.6.16", "another_learner", "another_learner"),
        (cluster(*voters(3), unstarted(4), version="3.7.3"), "3.6.16", "member_unstarted", "member_unstarted"),
    ],
)
def test_acceptable_codes(observed, release, code, expected):
    assert verdict(observed, release, (code,)) == expected
    assert verdict(observed, release, all_codes_but(code)) == code


def test_host_mismatch_suggests_deploy():
    observed = of("3.7.3", "3.7.3", "3.7.3")
    refusal = judged(observed, "3.6.16", hosts=hosts_of(observed)[1:])
    assert isinstance(refusal, Refusal)
    assert (refusal.code, refusal.message) == (
        "member_not_found",
        "cannot downgrade to 3.6.16: the group and the cluster differ: no host in the group for m1",
    )


def test_failed_member_is_reported_with_counts_and_retried():
    refusal = judged(cluster(*voters(2), dead("m3"), version="3.7.3"), "3.6.16")
    assert isinstance(refusal, Refusal)
    assert refusal.retry_policy == WAIT
    assert "m3 refuses connections; 2 of 3 voting members are healthy, and etcd needs all 3" in refusal.message
    assert refusal.before is not None
    assert "cancel" not in playbook_step(refusal)


def test_failed_member_during_a_downgrade_suggests_cancelling():
    observed = running({"m1": "3.7.3", "m2": "3.7.3"}, *voters(3, dead_ones=1), target="3.6.0")
    refusal = check_preconditions(observed, V36)
    assert refusal is not None
    assert "etcd_cluster_downgrade_cancel" in playbook_step(refusal)


def test_plan_text():
    observed = of("3.7.3", "3.7.3", "3.7.3")
    plan = judged(observed, "3.6.16")
    assert isinstance(plan, Deployment)
    text = plan_text(observed, hosts_of(observed), plan)
    assert "    ~ (all)  enable the downgrade\n    ~ m2     downgrade 3.7.3 -> 3.6.16\n" in text
    assert text.endswith("Afterwards: every member runs etcd 3.6.16\n")
    done = of("3.6.16", "3.6.16", "3.6.16")
    assert "Every member runs etcd 3.6.16" in plan_text(done, hosts_of(done), judged(done, "3.6.16"))  # type: ignore[arg-type]


def test_known_version_issues_are_warnings():
    early = judged(of("3.7.1", "3.7.3", "3.7.3"), "3.6.16")
    promotions = judged(of("3.6.16", "3.6.16", "3.6.16"), "3.5.16")
    assert isinstance(early, Deployment)
    assert isinstance(promotions, Deployment)
    assert "etcd PR 22201" in " ".join(early.warnings)
    assert "etcd issue 19557" in " ".join(promotions.warnings)
    within = judged(of("3.7.1", "3.7.1", "3.7.1"), "3.7.0", ("version_bug",))
    assert isinstance(within, Deployment)
    assert "etcd PR 22201" not in " ".join(within.warnings)


# Downgrade progress


@pytest.mark.parametrize(
    ("target", "expected"), [("3.6", (3, 6)), ("3.6.16", (3, 6)), ("3", None), ("3.6.x", None), ("", None)]
)
def test_target_is_parsed_as_a_minor_version(target, expected):
    assert parse_target(target) == expected


def test_downgrade_is_in_progress_if_any_member_reports_it():
    observed = of("3.7.3", "3.5.34", target="3.6.0")
    assert has_downgrade_target(observed)
    assert has_downgrade_target(observed, V36)
    assert not has_downgrade_target(observed, V35)
    assert not has_downgrade_target(of("3.7.3"))


def test_members_before_3_6_report_no_downgrade():
    assert reports_downgrade_status(of("3.5.34", "3.6.16"))
    assert not reports_downgrade_status(of("3.5.34", "3.5.34"))
    assert lowest_minor(of("3.6.16", "3.5.34")) == V35


def test_member_without_the_downgrade_target_is_not_ready():
    observed = of("3.7.3/3.6", "3.7.3/3.6", target="3.6.0")
    late = replace(observed.statuses[1], downgrade_target="")
    assert is_storage_downgraded(observed, V36)
    assert not is_storage_downgraded(replace(observed, statuses=(observed.statuses[0], late)), V36)


def test_pending_members_are_listed_with_their_status():
    refusal = check_storage_downgraded(of("3.7.3/3.6", "3.7.3", target="3.6.0"), V36)
    assert refusal is not None
    assert refusal.retry_policy == WAIT
    assert "m2 runs 3.7.3 with storage version 3.7.0 and downgrade target 3.6.0" in refusal.message
    assert check_storage_downgraded(of("3.7.3/3.6", "3.7.3/3.6", target="3.6.0"), V36) is None


def test_right_after_an_upgrade_it_cannot_be_enabled_yet():
    refusal = check_storage_upgraded(of("3.7.3/3.6", "3.7.3"), V36)
    assert refusal is not None
    assert refusal.retry_policy == WAIT
    assert "m1 runs 3.7.3 with storage version 3.6.0" in refusal.message
    assert "m2" not in refusal.message
    assert check_storage_upgraded(of("3.7.3", "3.7.3"), V36) is None


def test_unreported_storage_version_is_not_upgraded():
    observed = of("3.6.16")
    mute = replace(observed, statuses=(replace(observed.statuses[0], storage_version=""),))
    assert "storage version unknown" in str(check_storage_upgraded(mute, V35))
    assert "storage version -" in diff_text(mute)


@pytest.mark.parametrize(
    ("observed", "words"),
    [
        (of("3.6.16", "3.7.3/3.6", target="3.6.0"), "m2 (3.7.3) does not run 3.6"),
        (running({"m1": "3.6.16", "m2": "3.6.16"}, *voters(3, dead_ones=1)), "m3 does not run 3.6"),
        (of("3.6.16", "3.6.16", target="3.6.0"), "downgrade target 3.6.0"),
        (of("3.6.16", "3.6.16/3.7"), "m2 runs 3.6.16 with storage version 3.7.0"),
    ],
)
def test_incomplete_downgrade(observed, words):
    refusal = check_complete(observed, V36)
    assert refusal is not None
    assert refusal.retry_policy == WAIT
    assert words in refusal.message


@pytest.mark.parametrize(("observed", "minor"), [(of("3.6.16", "3.6.12"), V36), (of("3.5.34", "3.5.34"), V35)])
def test_complete_downgrade(observed, minor):
    assert check_complete(observed, minor) is None


def test_cancellation_is_verified_on_the_members():
    assert "(reported by m1, m2)" in cancellation_failed(of("3.7.3", "3.7.3", target="3.6.0")).message
    assert "is still in progress after" in cancellation_failed(of("3.5.34")).message
    assert cancelled_by_another(of("3.7.3"), V36).retry_policy == FINAL


def test_check_mode_projection():
    before = of("3.7.3", "3.6.16")
    after = predict_enabled(before, V36)
    assert diff_text(before) == (
        "m1: etcd 3.7.3, storage version 3.7.0\nm2: etcd 3.6.16, storage version 3.6.0\ndowngrade: off\n"
    )
    assert diff_text(after) == (
        "m1: etcd 3.7.3, storage version 3.6.0\nm2: etcd 3.6.16, storage version 3.6.0\ndowngrade: 3.6.0\n"
    )
    assert is_storage_downgraded(after, V36)
    assert diff_text(rules.predict_cancelled(after)).endswith("downgrade: off\n")


def test_mixed_versions_suggest_next_steps():
    half_way = rules.outcome_text(of("3.7.3/3.6", "3.6.16"))
    assert "Members run 3.6 and 3.7." in half_way
    assert "upgrade them all to 3.7.3" in half_way
    assert rules.outcome_text(of("3.7.3", "3.7.3")) == diff_text(of("3.7.3", "3.7.3"))


def test_unlisted_member_is_labelled_by_id():
    observed = of("3.7.3", target="3.6.0")
    assert (
        f"reported by {observed.statuses[0].member_id:x}" in cancellation_failed(replace(observed, members=())).message
    )


def test_etcd_error_is_quoted():
    refusal = rules.refused_by_etcd(of("3.7.3"), V36, "etcdserver: invalid downgrade target version")
    assert refusal.code == "version_unsupported"
    assert "invalid downgrade target version" in refusal.message


@pytest.mark.parametrize("is_receiving", [True, False])
def test_a_member_that_receives_a_snapshot_is_awaited_and_not_removed(is_receiving):
    absent = dead("m3")
    observed = running({"m1": "3.7.3", "m2": "3.7.3"}, healthy("m1"), healthy("m2"), absent)
    observed = replace(observed, transfers=(Transfer(absent.record.member_id, True, is_receiving),))
    refusal = check_preconditions(observed, V36)
    assert refusal.code == "cluster_unsettled"
    assert ("etcd_cluster_wait_timeout" in playbook_step(refusal)) is is_receiving
    assert ("quorum.etcd.remove" in playbook_step(refusal)) is not is_receiving
