# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A new member's etcd version is checked before it is added, because etcd checks it only afterwards."""

from __future__ import annotations

from typing import Any

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.deploy.deployment import Deployment, deploy
from ansible_collections.quorum.etcd.plugins.module_utils._core.refusals.check_table import (
    BLOCKING,
    PASSES,
    CheckResult,
)
from ansible_collections.quorum.etcd.plugins.module_utils._core.refusals.refusal import Refusal
from ansible_collections.quorum.etcd.plugins.module_utils._core.state.hosts import (
    DATA,
    DataDir,
    Host,
    Overrides,
    RaftFiles,
)
from ansible_collections.quorum.etcd.plugins.module_utils._core.state.model import Cluster

from tests.support.next_steps import playbook_step
from tests.unit.plugins.module_utils._core.clusters import (
    CLUSTER_ID,
    cluster,
    dead,
    downgrading,
    healthy,
    id_of,
    learner,
    present,
    promoted,
    refusal,
    unstarted,
    unstarted_learner,
    url,
    verdict,
    voters,
    warnings,
)


def cluster_on(version: str, *, size: int = 3) -> Cluster:
    return cluster(*voters(size), version=version)


@pytest.mark.parametrize(
    ("running", "release", "words"),
    [
        ("3.6.16", "3.5.34", "its etcd 3.5.34 is older than 3.6"),
        ("3.5.34", "3.4.45", "is older than 3.5"),
        ("3.5.34", "3.7.3", "more than one minor version above 3.5"),
        ("3.4.45", "3.6.16", "more than one minor version above 3.4"),
        ("3.7.3", "4.0.0", "more than one minor version above 3.7"),
        ("3.6.16", "three", "is not an etcd version"),
        ("", "3.6.16", "no member reports its version"),
    ],
)
def test_incompatible_version_is_refused_before_adding(running, release, words):
    found = refusal(cluster_on(running), present("m4", [url(4)], release=release))
    assert found.code == "version_unsupported"
    assert words in found.message


@pytest.mark.parametrize(
    ("running", "release"),
    [
        ("3.6.16", "3.6.16"),
        ("3.6.16", "3.6.12"),
        ("3.4.23", "3.5.34"),
        ("3.5.34", "3.5.21+vendor"),
        ("3.7.3", "3.8.0"),
        ("3.6.16", ""),
    ],
)
def test_a_joiner_of_the_same_minor_or_the_next_is_added(running, release):
    assert verdict(cluster_on(running), present("m4", [url(4)], release=release)) == "add_learner m4"


def test_in_a_mixed_cluster_the_oldest_member_counts():
    mixed = cluster(*voters(3), versions={"m1": "3.6.16", "m2": "3.5.34", "m3": "3.6.16"})
    assert verdict(mixed, present("m4", [url(4)], release="3.5.34")) == "add_learner m4"
    assert refusal(mixed, present("m4", [url(4)], release="3.7.3")).code == "version_unsupported"


@pytest.mark.parametrize(
    ("is_log_clean", "expected"),
    [(None, "raft_files_unread"), (False, "v2_requests_in_log"), (True, "add_learner m4")],
)
def test_3_7_joins_3_6_only_where_the_logs_are_known_to_be_clean(is_log_clean, expected):
    assert (
        verdict(cluster_on("3.6.16"), present("m4", [url(4)], release="3.7.3", is_log_clean=is_log_clean)) == expected
    )


@pytest.mark.parametrize(
    ("is_log_clean", "expected"),
    [(None, "raft_files_unread"), (False, "v2_requests_in_log"), (True, "add_learner m4")],
)
def test_3_6_joins_3_5_only_where_the_logs_are_known_to_be_clean(is_log_clean, expected):
    assert (
        verdict(cluster_on("3.5.34"), present("m4", [url(4)], release="3.6.16", is_log_clean=is_log_clean)) == expected
    )


def test_critical_bug_is_refused_unless_the_cluster_runs_that_version():
    assert refusal(cluster_on("3.6.16"), present("m4", [url(4)], release="3.6.2")).code == "version_bug"
    accepted = present("m4", [url(4)], release="3.6.2", accept=("version_bug",))
    assert verdict(cluster_on("3.6.16"), accepted) == "add_learner m4"
    assert verdict(cluster_on("3.6.2"), present("m4", [url(4)], release="3.6.2")) == "add_learner m4"


def test_untested_minor_version_warns():
    (warning,) = warnings(cluster_on("3.7.3"), present("m4", [url(4)], release="3.8.0"))
    assert "etcd 3.8.0 is untested" in warning
    assert "etcd 3.8.1 is untested" in warnings(cluster_on("3.8.1"), present("m4", [url(4)]))[0]


def test_join_warns_against_defragmenting_on_affected_versions():
    (warning,) = warnings(cluster_on("3.5.16"), present("m4", [url(4)]))
    assert "do not defragment until the new member is promoted" in warning


@pytest.mark.parametrize("release", ["", "3.6.16", "3.5.34", "3.7.3"])
def test_downgrade_blocks_adding(release):
    found = refusal(downgrading(cluster_on("3.6.16")), present("m4", [url(4)], release=release))
    assert found.code == "downgrade_in_progress"
    assert "a downgrade to 3.5.0 is in progress" in found.message


def test_downgrade_allows_promotion():
    observed = downgrading(cluster(*voters(3), learner("m4"), version="3.6.16"))
    assert verdict(observed, promoted("m4")) == "promote m4"


# Deployment plans


def member(name: str, **facts: Any) -> Host:
    return Host(name, (url(name),), DataDir(DATA, id_of(name), CLUSTER_ID), is_running=True, **facts)


def newcomer(release: str) -> Host:
    return Host("m4", (url(4),), release=release)


def planned(observed: Cluster, *hosts: Host, **consents: Any) -> Deployment | Refusal:
    return deploy(observed, hosts, Overrides(**consents))


def moves(observed: Cluster, *hosts: Host, **consents: Any) -> str:
    """Returns the moves, or the code of the refusal."""
    found = planned(observed, *hosts, **consents)
    if isinstance(found, Refusal):
        return found.code
    return ", ".join(f"{move.action} {move.name}" for move in found.moves)


CLEAN = RaftFiles(last_index=9)
DIRTY = RaftFiles(last_v2_request_index=8, last_index=9)
JOINS = "add_learner m4, start m4, promote m4"


def three_hosts(*files: RaftFiles | None) -> list[Host]:
    if not files:
        files = (None, None, None)
    return [member(f"m{number}", raft_files=raft_files) for number, raft_files in enumerate(files, 1)]


def test_old_binary_is_refused_and_listed_in_the_checks():
    found = planned(cluster_on("3.6.16"), *three_hosts(), newcomer("3.5.34"))
    assert isinstance(found, Refusal)
    assert found.findings == (CheckResult("m4", "joins with etcd 3.5.34", BLOCKING, "version_unsupported"),)


def test_compatible_binary_is_listed_in_the_checks():
    found = planned(cluster_on("3.6.16"), *three_hosts(), newcomer("3.6.16"))
    assert isinstance(found, Deployment)
    assert found.findings == (CheckResult("m4", "joins with etcd 3.6.16", PASSES),)


def test_dead_member_is_kept_if_its_replacement_is_incompatible():
    observed = cluster(healthy("m1"), healthy("m2"), dead("m3"), version="3.6.16")
    hosts = [*three_hosts()[:2], Host("m3", (url(3),), release="3.5.34")]
    assert moves(observed, *hosts) == "version_unsupported"


@pytest.mark.parametrize(
    ("files", "expected"),
    [
        ((CLEAN, CLEAN, CLEAN), JOINS),
        ((CLEAN, RaftFiles(snapshot_index=9), CLEAN), JOINS),
        ((CLEAN, DIRTY, CLEAN), "v2_requests_in_log"),
        ((CLEAN, DIRTY, None), "v2_requests_in_log"),
        ((CLEAN, CLEAN, None), "raft_files_unread"),
        ((CLEAN, CLEAN, RaftFiles(reason="the log is torn")), "raft_files_unread"),
    ],
)
def test_raft_files_decide_whether_3_7_joins_3_6(files, expected):
    assert moves(cluster_on("3.6.16"), *three_hosts(*files), newcomer("3.7.3")) == expected


@pytest.mark.parametrize(
    ("second", "expected"),
    [
        # 3.6 can read the v2 requests that 3.5 writes internally.
        (DIRTY, JOINS),
        (RaftFiles(last_v2_request_index=8, last_v2_read_index=8, last_index=9), "v2_requests_in_log"),
        (RaftFiles(v2_keys=("/foo",), last_index=9), "v2_requests_in_log"),
    ],
)
def test_raft_files_decide_whether_3_6_joins_3_5(second, expected):
    assert moves(cluster_on("3.5.34"), *three_hosts(CLEAN, second, CLEAN), newcomer("3.6.16")) == expected


def test_unread_raft_files_can_be_accepted():
    assert (
        moves(cluster_on("3.6.16"), *three_hosts(), newcomer("3.7.3"), accept=frozenset(("raft_files_unread",)))
        == JOINS
    )


def test_unstarted_member_is_checked_before_it_starts():
    observed = cluster(*voters(3), unstarted_learner(4), version="3.6.16")
    assert moves(observed, *three_hosts(), newcomer("3.6.16")) == "start m4, promote m4"
    assert moves(observed, *three_hosts(), newcomer("3.5.34")) == "version_unsupported"
    voter = cluster(*voters(3), unstarted(4), version="3.6.16")
    assert moves(downgrading(voter), *three_hosts(), newcomer("3.6.16")) == "downgrade_in_progress"


def test_restart_with_a_newer_minor_binary_suggests_the_upgrade():
    hosts = [member("m1"), member("m2", outdated=("ETCD_NAME",), release="3.7.3+vendor"), member("m3")]
    found = planned(cluster_on("3.6.16"), *hosts)
    assert isinstance(found, Refusal)
    assert found.code == "version_unsupported"
    assert found.message.index("3.6.16") < found.message.index("3.7.3+vendor")
    # The variable takes the version without a vendor suffix.
    assert "quorum.etcd.upgrade -e etcd_cluster_version=3.7.3," in playbook_step(found)


@pytest.mark.parametrize("release", ["3.6.16", "3.6.12", ""])
def test_restart_with_the_same_minor_is_allowed(release):
    hosts = [member("m1"), member("m2", outdated=("ETCD_NAME",), release=release), member("m3")]
    assert moves(cluster_on("3.6.16"), *hosts) == "restart m2"


def test_deployment_warns_about_an_untested_version():
    found = planned(cluster_on("3.8.0"), *three_hosts())
    assert isinstance(found, Deployment)
    assert "etcd 3.8.0 is untested" in found.warnings[0]


@pytest.mark.parametrize("joiner", [unstarted_learner(4), unstarted(4), learner("m4")])
@pytest.mark.parametrize(
    ("release", "expected"),
    [("3.7.3", "version_unsupported"), ("3.4.23", "version_unsupported"), ("3.5.2", "version_bug"), ("3.5.30", "")],
)
def test_the_version_is_checked_until_the_join_is_complete(joiner, release, expected):
    observed = cluster(*voters(3), joiner, version="3.5.34")
    assert verdict(observed, present("m4", [url(4)], release=release)) == (expected or "nothing to do")
    assert verdict(observed, present("m3", [url(3)], release=release)) == "nothing to do"


def test_the_version_is_checked_when_a_learner_gets_another_address():
    observed = cluster(*voters(3), unstarted_learner(4), version="3.5.34")
    goal = present(peer_urls=[url(9)], member_id=observed.members[-1].member_id, release="3.7.3")
    assert verdict(observed, goal) == "version_unsupported"


def test_the_log_is_checked_only_until_a_learner_has_started():
    goal = present("m4", [url(4)], release="3.7.3")
    assert verdict(cluster(*voters(3), unstarted_learner(4), version="3.6.16"), goal) == "raft_files_unread"
    assert verdict(cluster(*voters(3), learner("m4"), version="3.6.16"), goal) == "nothing to do"
