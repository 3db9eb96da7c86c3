# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Upgrade plans and refusals for given running and target versions."""

from __future__ import annotations

import re
from collections.abc import Sequence
from dataclasses import replace

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.deploy.deployment import Deployment
from ansible_collections.quorum.etcd.plugins.module_utils._core.output.deployment_text import plan_text
from ansible_collections.quorum.etcd.plugins.module_utils._core.refusals.check_table import (
    BLOCKING,
    CheckResult,
    checks_text,
)
from ansible_collections.quorum.etcd.plugins.module_utils._core.refusals.refusal import CODES, FINAL, WAIT, Refusal
from ansible_collections.quorum.etcd.plugins.module_utils._core.rollout.upgrade import UPGRADE, upgrade
from ansible_collections.quorum.etcd.plugins.module_utils._core.state import versions
from ansible_collections.quorum.etcd.plugins.module_utils._core.state.hosts import DATA, DataDir, PriorConfig, RaftFiles
from ansible_collections.quorum.etcd.plugins.module_utils._core.state.hosts import Host as FoundHost
from ansible_collections.quorum.etcd.plugins.module_utils._core.state.model import Cluster
from ansible_collections.quorum.etcd.plugins.module_utils._core.state.quorum import is_healthy, quorum_of
from hypothesis import event, given, settings
from hypothesis import strategies as st

from tests.support.accepted_codes import all_codes_but
from tests.support.next_steps import playbook_step
from tests.support.tested_releases import ETCD_3_5, ETCD_3_6, ETCD_3_7
from tests.unit.plugins.module_utils._core.anything import clusters
from tests.unit.plugins.module_utils._core.clusters import (
    CLUSTER_ID,
    Host,
    alarmed,
    cluster,
    dead,
    downgrading,
    healthy,
    id_of,
    lagging,
    leaderless,
    learner,
    unstarted,
    unstarted_learner,
    url,
    voters,
)


def host(name: str, **facts) -> FoundHost:
    """A host whose etcd runs with its member's data."""
    return FoundHost(
        **{
            "name": name,
            "peer_urls": (url(name),),
            "data_dir": DataDir(DATA, id_of(name), CLUSTER_ID),
            "is_running": True,
            "raft_files": RaftFiles(last_index=9),
            **facts,
        }
    )


def hosts_of(observed: Cluster) -> list[FoundHost]:
    return [
        FoundHost(
            member.name,
            member.peer_urls,
            DataDir(DATA, member.member_id, observed.cluster_id),
            is_running=True,
            raft_files=RaftFiles(last_index=9),
        )
        for member in observed.members
        if member.name
    ]


def of(*releases: str, leader: str = "m1", **facts) -> Cluster:
    """Healthy voting members m1, m2 ... with these versions."""
    names = [f"m{number}" for number in range(1, len(releases) + 1)]
    observed = cluster(*map(healthy, names), versions=dict(zip(names, releases, strict=True)), leader=leader, **facts)
    return with_storage(observed, min((numbers for numbers in map(versions.parse, releases) if numbers), default=None))


def with_storage(observed: Cluster, release: versions.Version | None) -> Cluster:
    """Sets every member's storage version, which is not reported before 3.6."""
    told = f"{release[0]}.{release[1]}.0" if release and release >= (3, 6) else ""
    return replace(observed, statuses=tuple(replace(status, storage_version=told) for status in observed.statuses))


def judged(
    observed: Cluster | None, release: str, hosts: Sequence[FoundHost] | None = None, accept: tuple[str, ...] = ()
) -> Deployment | Refusal:
    return upgrade(observed, hosts if hosts is not None else hosts_of(observed) if observed else [], release, accept)


def verdict(
    observed: Cluster | None, release: str, hosts: Sequence[FoundHost] | None = None, accept: tuple[str, ...] = ()
) -> str:
    """The upgraded members in order, or the refusal code."""
    found = judged(observed, release, hosts, accept)
    if isinstance(found, Refusal):
        return found.code
    assert {move.action for move in found.moves} <= {UPGRADE}
    return " ".join(move.name for move in found.moves) or "nothing to do"


def refusal(observed: Cluster | None, release: str, hosts: Sequence[FoundHost] | None = None) -> Refusal:
    found = judged(observed, release, hosts)
    assert isinstance(found, Refusal), found
    return found


def permitted(observed: Cluster, release: str, accept: tuple[str, ...] = ()) -> Deployment:
    found = judged(observed, release, accept=accept)
    assert isinstance(found, Deployment), found
    return found


# Member order


@pytest.mark.parametrize(
    ("observed", "release", "expected"),
    [
        (of("3.4.23", "3.4.23", "3.4.23"), "3.5.30", "m2 m3 m1"),
        (of("3.4.23", "3.4.23", "3.4.23", leader="m2"), "3.5.30", "m1 m3 m2"),
        (of("3.5.16", "3.5.16", "3.5.16"), "3.5.30", "m2 m3 m1"),
        (of("3.4.23", "3.4.23", "3.4.23", "3.4.23", leader="m4"), "3.5.30", "m1 m2 m3 m4"),
        (of("3.4.23"), "3.5.30", "m1"),
        (of("3.3.27", "3.3.27", "3.3.27"), "3.4.45", "m2 m3 m1"),
        (of("3.5.32", "3.5.32", "3.5.32"), "3.6.14", "m2 m3 m1"),
        (of("3.6.11", "3.6.11", "3.6.11"), "3.7.1", "m2 m3 m1"),
        # Interrupted and resumed.
        (of("3.5.30", "3.4.23", "3.4.23"), "3.5.30", "m2 m3"),
        (of("3.4.23", "3.5.30", "3.5.30"), "3.5.30", "m1"),
        (of("3.5.16", "3.4.23", "3.4.23"), "3.5.30", "m2 m3 m1"),
        (of("3.5.30", "3.5.30", "3.5.30"), "3.5.30", "nothing to do"),
        (of("3.5.30", "3.5.30"), "3.5.30", "nothing to do"),
    ],
)
def test_outdated_members_are_upgraded_with_the_leader_last(observed, release, expected):
    assert verdict(observed, release) == expected


# Versions


@pytest.mark.parametrize(
    ("observed", "release", "code", "words"),
    [
        (of("3.4.23", "3.4.23", "3.4.23"), "3.6.14", "version_unsupported", "skip a minor"),
        (of("3.5.30", "3.4.23", "3.5.30"), "3.6.14", "version_unsupported", "m2 (3.4.23) would skip"),
        (of("3.3.27", "3.3.27", "3.3.27"), "3.5.30", "version_unsupported", "skip a minor"),
        (of("3.6.14", "3.6.14", "3.6.14"), "4.0.0", "version_unsupported", "skip a minor"),
        (of("3.5.30", "3.5.30", "3.5.30"), "3.4.45", "version_unsupported", "be downgraded"),
        (of("3.5.30", "3.5.30", "3.5.30"), "3.5.29", "version_unsupported", "be downgraded"),
        (of("3.4.23", "3.5.30", "3.4.23"), "3.4.45", "version_unsupported", "m2 (3.5.30) would be downgraded"),
        (of("3.4.23", "3.4.23", "3.5.30"), "3.4.23", "version_unsupported", "m3 (3.5.30) would be downgraded"),
        (
            of("3.4.45", "3.4.45", "3.4.45", authenticated=True),
            "3.5.30",
            "version_unsupported",
            "authentication is enabled",
        ),
        (of("3.4.23", "3.4.23", "3.4.23"), "3.5", "version_unsupported", "not an etcd version"),
        (of("3.4.23", "3.4.23", "3.4.23"), "3.5.0-rc.1", "version_unsupported", "not an etcd version"),
        (of("3.4.23", "3.4.23", "3.4.23"), "latest", "version_unsupported", "not an etcd version"),
        (of("3.4.23", "", "3.4.23"), "3.5.30", "version_unsupported", "cannot determine the etcd version of m2"),
        (of("3.4.23", "3.4.23", "3.4.23"), "3.5.0", "version_bug", "crashed under load"),
        (of("3.4.23", "3.4.23", "3.4.23"), "3.5.2", "version_bug", "crashed under load"),
        (of("3.4.23", "3.4.23", "3.4.23"), "3.5.5", "version_bug", "defragmentation"),
        (of("3.3.27", "3.3.27", "3.3.27"), "3.4.21", "version_bug", "authentication"),
        (of("3.5.16", "3.5.16", "3.5.16"), "3.6.14", "version_bug", "a promotion is not stored"),
        (of("3.5.20", "3.5.20", "3.5.20"), "3.6.14", "version_bug", "lose a promotion"),
        (of("3.5.32", "3.5.25", "3.5.32"), "3.6.14", "version_bug", "m2 (3.5.25)"),
        (of("3.6.10", "3.6.11", "3.6.11"), "3.7.1", "version_bug", "m1 (3.6.10)"),
        (of("3.5.34", "3.5.34", "3.5.34"), "3.6.3", "version_bug", "may panic when it starts and replays"),
        (of("3.5.34", "3.5.34", "3.5.34"), "3.7.3", "version_unsupported", "skip a minor"),
        (of("3.6.16", "3.6.16", "3.6.16"), "3.7.0", "version_bug", "GHSA-6vch-q96h-7gc3"),
    ],
)
def test_unsupported_or_unsafe_target_is_refused(observed, release, code, words):
    found = refusal(observed, release)
    assert found.code == code
    assert words in found.message


@pytest.mark.parametrize(
    ("observed", "release", "next_step"),
    [
        (of("3.4.23", "3.4.23", "3.4.23"), "3.6.14", "Upgrade every member to the newest 3.5 first."),
        (of("3.4.23", "3.4.23", "3.4.23"), "3.5.4", "Upgrade to 3.5.6 or newer."),
        (of("3.3.27", "3.3.27", "3.3.27"), "3.4.9", "Upgrade to 3.4.22 or newer."),
        (of("3.5.16", "3.5.16", "3.5.16"), "3.6.14", "Upgrade every member to 3.5.32 first, and then to 3.6.14."),
        (of("3.6.2", "3.6.2", "3.6.2"), "3.7.1", "Upgrade every member to 3.6.11 first, and then to 3.7.1."),
        (of("3.5.34", "3.5.34", "3.5.34"), "3.6.2", "Upgrade to 3.6.4 or newer."),
        (of("3.6.16", "3.6.16", "3.6.16"), "3.7.0", "Upgrade to 3.7.1 or newer."),
    ],
)
def test_refusal_names_the_upgrade_path(observed, release, next_step):
    assert playbook_step(refusal(observed, release)) == next_step


@pytest.mark.parametrize(
    ("running", "release"),
    [
        ("3.4.23", "3.5.6"),
        ("3.4.21", "3.4.22"),
        ("3.5.26", "3.6.4"),
        ("3.6.0", "3.6.14"),
        ("3.6.11", "3.7.1"),
        ("3.5.5", "3.5.6"),
        ("3.4.23", "3.5.16"),
        ("3.5.0", "3.5.30"),
    ],
)
def test_first_fixed_version_is_permitted(running, release):
    assert verdict(of(running, running, running), release) == "m2 m3 m1"


def test_authentication_blocks_only_when_its_log_format_changes():
    assert verdict(of("3.4.23", "3.4.23", "3.4.23", authenticated=True), "3.4.45") == "m2 m3 m1"
    assert verdict(of("3.5.16", "3.5.16", "3.5.16", authenticated=True), "3.5.30") == "m2 m3 m1"


@pytest.mark.parametrize(("running", "release"), [("3.4.23", "3.5.4"), ("3.5.16", "3.6.14")])
def test_a_version_bug_can_be_accepted_and_is_then_a_warning(running, release):
    found = permitted(of(running, running, running), release, accept=("version_bug",))
    assert found.warnings[0].startswith("Accepted version_bug: cannot upgrade")
    refused = judged(of(running, running, running), release, accept=all_codes_but("version_bug"))
    assert refused.code == "version_bug"
    assert {finding.code for finding in refused.findings if finding.code} == {"version_bug"}


def test_unsupported_upgrade_cannot_be_accepted():
    everything = tuple(CODES)
    assert verdict(of("3.4.23", "3.4.23", "3.4.23"), "3.6.14", accept=everything) == "version_unsupported"
    assert verdict(of("3.5.30", "3.5.30", "3.5.30"), "3.4.45", accept=everything) == "version_unsupported"


def test_version_that_does_not_store_promotions_warns():
    warning, advice = permitted(of("3.4.23", "3.4.23", "3.4.23"), "3.5.16").warnings
    assert "On etcd 3.5.16 a promotion is not stored" in warning
    assert advice.startswith(f"Prefer {ETCD_3_5} or newer to 3.5.16: ")
    assert permitted(of("3.4.23", "3.4.23", "3.4.23"), ETCD_3_5).warnings == ()


def test_upgrade_to_3_6_from_below_the_advised_version_warns():
    (warning,) = permitted(of("3.5.32", "3.5.26", "3.5.32"), ETCD_3_6).warnings
    assert warning == f"etcd advises upgrading to 3.5.32 before {ETCD_3_6}: m2 (3.5.26)."
    assert permitted(of("3.5.32", "3.5.32", "3.5.32"), ETCD_3_6).warnings == ()


def test_better_patch_version_is_advised():
    (warning,) = permitted(of("3.6.16", "3.6.16", "3.6.16"), "3.7.3").warnings
    assert warning.startswith(f"Prefer {ETCD_3_7} or newer to 3.7.3: ")
    assert permitted(of("3.6.16", "3.6.16", "3.6.16"), ETCD_3_7).warnings == ()


def test_unknown_minor_is_untested_and_requires_the_storage_version():
    (warning,) = permitted(of("3.7.3", "3.7.3", "3.7.3"), "3.8.0").warnings
    assert "etcd 3.8.0 is untested with this collection, which covers versions up to 3.7" in warning
    assert refusal(with_storage(of("3.7.3", "3.7.3", "3.7.3"), (3, 6, 0)), "3.8.0").code == "cluster_unsettled"


def test_pre_release_is_older_than_its_release_but_a_vendor_build_is_not():
    assert verdict(of("3.6.4-rc.1", "3.6.4", "3.6.4+vendor"), "3.6.4") == "m1"
    assert "m1 (3.5.9-eks)" in refusal(of("3.5.9-eks", "3.5.32", "3.5.32"), "3.6.14").message


# Downgrades


def test_upgrade_is_refused_during_a_downgrade():
    observed = downgrading(of("3.7.1", "3.7.1", "3.7.1"))
    assert refusal(observed, "3.7.3").code == "downgrade_in_progress"
    assert refusal(observed, "3.7.3").findings[0] == CheckResult(
        "", "no downgrade is on", BLOCKING, "downgrade_in_progress"
    )
    assert verdict(observed, "3.7.1") == "nothing to do"


# Storage version and raft files


def test_from_3_6_to_3_7_the_storage_version_of_every_member_is_waited_for():
    observed = of("3.6.16", "3.6.16", "3.6.16")
    late = replace(observed.statuses[1], storage_version="3.5.0")
    found = refusal(replace(observed, statuses=(observed.statuses[0], late, observed.statuses[2])), "3.7.3")
    assert (found.code, found.retry_policy) == ("cluster_unsettled", WAIT)
    assert "the storage version of m2 (3.5.0) is not 3.6 yet" in found.message
    assert "m1 (not reported)" in refusal(with_storage(observed, None), "3.7.3").message
    assert verdict(with_storage(observed, None), "3.6.17") == "m2 m3 m1"


def test_storage_version_is_also_checked_on_upgraded_members():
    observed = of("3.6.16", "3.7.3", "3.6.16")
    late = replace(observed.statuses[1], storage_version="3.5.0")
    found = refusal(replace(observed, statuses=(observed.statuses[0], late, observed.statuses[2])), "3.7.3")
    assert "m2 (3.5.0)" in found.message


SIX = of("3.6.16", "3.6.16", "3.6.16")
OF_3_5 = RaftFiles(last_v2_request_index=8, last_index=13)


def files(*found: RaftFiles | None) -> list[FoundHost]:
    return [host(f"m{number}", raft_files=one) for number, one in enumerate(found, 1)]


def test_entries_that_3_7_cannot_read_are_refused_with_their_index():
    found = refusal(SIX, "3.7.3", files(OF_3_5, RaftFiles(snapshot_index=13), OF_3_5))
    assert (found.code, found.retry_policy) == ("v2_requests_in_log", FINAL)
    assert "m1 (entry 8, snapshot none), m3 (entry 8, snapshot none)" in found.message
    assert "etcd_cluster_upgrade_take_snapshots" in playbook_step(found)


def test_snapshots_precede_all_upgrades_with_the_leader_last():
    found = upgrade(SIX, files(OF_3_5, RaftFiles(snapshot_index=13), OF_3_5), "3.7.3", takes_snapshots=True)
    assert isinstance(found, Deployment), found
    assert [f"{move.action} {move.name}" for move in found.moves] == [
        "take_snapshot m3",
        "take_snapshot m1",
        "upgrade m2",
        "upgrade m3",
        "upgrade m1",
    ]
    assert [(one.member.name, one.entry, one.snapshot_count) for one in found.snapshots] == [("m3", 8, 5), ("m1", 8, 5)]
    assert found.sequence == found.moves


def test_unreadable_last_entry_needs_an_immediate_snapshot():
    found = upgrade(SIX, files(*[RaftFiles(last_v2_request_index=8, last_index=8)] * 3), "3.7.3", takes_snapshots=True)
    assert isinstance(found, Deployment), found
    assert {one.snapshot_count for one in found.snapshots} == {1}


FIVE = of("3.5.34", "3.5.34", "3.5.34")
LOOKED_AT = RaftFiles(last_v2_request_index=12, last_v2_read_index=8, last_index=13)
"""By a health check of 3.4; the last start of 3.5 came after it."""


def test_v2_reads_block_3_6_and_are_fixed_by_snapshots():
    found = refusal(FIVE, "3.6.16", files(LOOKED_AT, RaftFiles(last_v2_request_index=12), LOOKED_AT))
    assert found.code == "v2_requests_in_log"
    assert "panics on v2 API requests" in found.message
    assert "m1 (entry 8, snapshot none), m3 (entry 8, snapshot none)" in found.message
    planned = upgrade(FIVE, files(LOOKED_AT, RaftFiles(), RaftFiles()), "3.6.16", takes_snapshots=True)
    assert isinstance(planned, Deployment), planned
    assert [(one.member.name, one.entry, one.snapshot_count) for one in planned.snapshots] == [("m1", 8, 5)]
    assert verdict(of("3.4.23", "3.4.23", "3.4.23"), "3.5.34", files(LOOKED_AT, LOOKED_AT, LOOKED_AT)) == "m2 m3 m1"


@pytest.mark.parametrize(("observed", "release"), [(FIVE, "3.6.16"), (SIX, "3.7.3")])
def test_snapshots_for_one_member_do_not_hide_the_unread_files_of_another(observed, release):
    hosts = files(LOOKED_AT, RaftFiles(), None)
    accept = ("raft_files_unread",)
    assert upgrade(observed, hosts, release, takes_snapshots=True).code == "raft_files_unread"
    assert isinstance(upgrade(observed, hosts, release, takes_snapshots=True, accept=accept), Deployment)
    assert verdict(observed, release, hosts, accept=accept) == "v2_requests_in_log"


@pytest.mark.parametrize("takes_snapshots", [False, True])
def test_accepting_unread_files_does_not_hide_the_v2_keys_of_another_member(takes_snapshots):
    hosts = files(RaftFiles(v2_keys=("/foo",)), RaftFiles(), None)
    refused = upgrade(FIVE, hosts, "3.6.16", takes_snapshots=takes_snapshots, accept=("raft_files_unread",))
    assert refused.code == "v2_keys"


def test_v2_keys_block_3_6_even_with_snapshots():
    held = files(LOOKED_AT, RaftFiles(v2_keys=("/foo",)), RaftFiles())
    found = upgrade(FIVE, held, "3.6.16", takes_snapshots=True)
    assert isinstance(found, Refusal)
    assert found.code == "v2_keys"


JUST_CHANGED = RaftFiles(last_change_index=3, last_index=11)


def test_membership_changes_without_a_later_write_are_not_replayed_by_3_5():
    quiet = of("3.4.23", "3.4.23", "3.4.23")
    refused = refusal(quiet, "3.5.34", files(*[JUST_CHANGED] * 3))
    assert (refused.code, "write any key" in playbook_step(refused)) == ("members_not_stored", True)
    found = upgrade(quiet, files(*[JUST_CHANGED] * 3), "3.5.34", takes_snapshots=True)
    assert isinstance(found, Deployment)
    assert [move.action for move in found.moves] == ["take_snapshot"] * 3 + ["upgrade"] * 3
    assert {one.entry for one in found.snapshots} == {3}
    assert isinstance(upgrade(of("3.4.23"), files(JUST_CHANGED), "3.5.34"), Deployment)


@pytest.mark.parametrize("written", [replace(JUST_CHANGED, stored_index=3), RaftFiles(stored_index=9), None])
def test_write_prevents_membership_replay(written):
    assert isinstance(upgrade(of("3.4.23", "3.4.23", "3.4.23"), files(*[written] * 3), "3.5.34"), Deployment)


@pytest.mark.parametrize(("copies", "replaced"), [(1, "m1"), (2, "m2"), (3, "m2")])
def test_member_marked_as_removed_blocks_3_6(copies, replaced):
    marking = RaftFiles(removed=(id_of("m2"), id_of("m9")))
    refused = refusal(FIVE, "3.6.16", files(*[marking] * copies, *[RaftFiles()] * (3 - copies)))
    assert refused.code == "member_marked_removed"
    assert f"etcd_cluster_member={replaced}" in playbook_step(refused)
    only_former = RaftFiles(removed=(id_of("m9"),))
    assert isinstance(upgrade(FIVE, files(*[only_former] * 3), "3.6.16"), Deployment)


@pytest.mark.parametrize(("observed", "release"), [(SIX, "3.7.3"), (of("3.5.34", "3.5.34", "3.5.34"), "3.6.16")])
def test_unread_files_are_treated_as_unsafe(observed, release):
    unread = files(RaftFiles(), RaftFiles(reason="the log is torn"), None)
    found = refusal(observed, release, unread)
    assert found.code == "raft_files_unread"
    assert "m2 (the log is torn); m3 (they were not read)" in found.message
    assert verdict(observed, release, unread, accept=("raft_files_unread",)) == "m2 m3 m1"
    assert verdict(observed, release, unread, accept=all_codes_but("raft_files_unread")) == "raft_files_unread"


@pytest.mark.parametrize("release", ["3.6.17", "3.7.3"])
def test_files_are_required_only_where_they_matter(release):
    observed, unread = of("3.6.16", "3.7.3", "3.7.3"), files(RaftFiles(), None, None)
    assert verdict(SIX, "3.6.17", files(None, None, None)) == "m2 m3 m1"
    assert verdict(observed, "3.7.3", unread) == "m1"


def test_v2_keys_on_any_host_block_the_whole_upgrade():
    observed = of("3.5.34", "3.5.34", "3.5.34")
    found = refusal(observed, "3.6.16", files(RaftFiles(), RaftFiles(v2_keys=("/foo", "/bar")), None))
    assert found.code == "v2_keys"
    assert "m2 (/foo, /bar)" in found.message
    assert verdict(observed, "3.5.35", files(None, RaftFiles(v2_keys=("/foo",)), None)) == "m2 m3 m1"


def test_v2_keys_cannot_be_accepted():
    held = files(RaftFiles(), RaftFiles(v2_keys=("/foo",)), RaftFiles())
    found = upgrade(FIVE, held, "3.6.16", accept=("v2_keys",))
    assert found.code == "v2_keys"
    assert found == upgrade(FIVE, held, "3.6.16")


def test_check_table_fits_80_columns():
    observed, hosts = SIX, files(OF_3_5, RaftFiles(), RaftFiles())
    found = upgrade(observed, hosts, "3.7.3", takes_snapshots=True)
    assert isinstance(found, Deployment), found
    text = plan_text(observed, hosts, found)
    assert "\nChecks:\n    cluster  no downgrade is on" in text
    assert re.search(r"\n    m1 +3.7 can read its log +would be put right\n", text)
    assert re.search(r"\n    m2 +storage version is 3.6 +passes\n", text)
    assert "\n    ~ m1  restart, to take a snapshot\n" in text
    assert max(map(len, text.splitlines())) <= 80
    refused = refusal(observed, "3.7.3", hosts)
    assert re.search(r"\n    m1 +3.7 can read its log +stands in the way", checks_text(refused.findings))
    assert checks_text(()) == ""


# Health


def old(*hosts: Host, **facts) -> Cluster:
    return cluster(*hosts, version="3.4.23", **facts)


@pytest.mark.parametrize(
    ("observed", "code"),
    [
        (old(*voters(3, 1)), "would_lose_quorum"),
        (old(*voters(5, 1)), "cluster_unsettled"),
        (old(*voters(3, 2)), "no_quorum"),
        (old(*voters(2)), "would_lose_quorum"),
        (old(*voters(2, 1)), "no_quorum"),
        (old(*voters(4), alarmed("m5")), "cluster_unsettled"),
        (old(*voters(4), alarmed("m5", "CORRUPT")), "cluster_unsettled"),
        (old(*voters(4), lagging("m5")), "cluster_unsettled"),
        (old(*voters(4), leaderless("m5")), "cluster_unsettled"),
        (old(*voters(2), alarmed("m3")), "would_lose_quorum"),
        (old(*voters(3), unstarted(4)), "member_unstarted"),
        (old(*voters(3), learner("m4")), "another_learner"),
        (old(*voters(3), unstarted_learner(4)), "another_learner"),
        (old(*voters(3), rival_leader_ids=(1, 2)), "split_brain"),
        (old(*voters(3), foreign_cluster_ids=(0xC2,)), "cluster_id_mismatch"),
        (None, "no_quorum"),
    ],
)
def test_incomplete_or_unhealthy_cluster_is_refused(observed, code):
    assert verdict(observed, "3.5.30") == code


def test_unhealthy_member_is_retried_but_a_wrong_version_is_not():
    assert refusal(old(*voters(3, 1)), "3.5.30").retry_policy == WAIT
    assert refusal(old(*voters(5, 1)), "3.5.30").retry_policy == WAIT
    assert refusal(old(*voters(2)), "3.5.30").retry_policy == FINAL
    assert refusal(old(*voters(3, 1)), "3.6.14").retry_policy == FINAL


def test_refusal_reports_quorum_counts():
    found = refusal(old(*voters(2)), "3.5.30")
    assert (found.before.healthy, found.after.healthy, found.after.size) == (2, 1, 2)


def test_two_member_cluster_can_accept_only_the_interruption():
    assert verdict(old(*voters(2)), "3.5.30", accept=("would_lose_quorum",)) == "m2 m1"
    assert verdict(old(*voters(2)), "3.5.30", accept=all_codes_but("would_lose_quorum")) == "would_lose_quorum"
    assert verdict(old(*voters(3, 1)), "3.5.30", accept=("would_lose_quorum",)) == "would_lose_quorum"
    assert verdict(old(*voters(3), learner("m4")), "3.5.30", accept=("another_learner",)) == "cluster_unsettled"
    assert verdict(old(*voters(4), unstarted(5)), "3.5.30", accept=("member_unstarted",)) == "cluster_unsettled"


# Hosts


@pytest.mark.parametrize(
    ("hosts", "code", "words"),
    [
        ([host("m1"), host("m2")], "member_not_found", "no host in the group for m3"),
        (
            [host("m1"), host("m2"), host("m3"), host("m4", data_dir=DataDir("absent"), is_running=False)],
            "member_not_found",
            "m4 is not a member",
        ),
        ([host("m1"), host("m2"), host("m3", peer_urls=(url(33),))], "member_not_found", "m3 has different peer URLs"),
        ([host("m1"), host("m2"), host("m3", is_running=False)], "member_not_found", "the service on m3 does not run"),
        (
            [host("m1"), host("m2"), host("m3", data_dir=DataDir("absent"))],
            "member_not_found",
            "the service on m3 does not run",
        ),
        ([host("m1"), host("m2"), host("m3", data_dir=DataDir(DATA, id_of("m3"), 0xC2))], "cluster_id_mismatch", "m3"),
        (
            [host("m1"), host("m2"), host("m3", data_dir=DataDir(DATA, id_of("m2"), CLUSTER_ID))],
            "ambiguous_identity",
            "m2 and m3",
        ),
    ],
)
def test_hosts_that_are_not_exactly_the_members_are_refused(hosts, code, words):
    found = refusal(old(*voters(3)), "3.5.30", hosts)
    assert found.code == code
    assert words in found.message


@pytest.mark.parametrize(("accept", "code"), [((), "data_lost"), (("data_lost",), "member_not_found")])
def test_accepted_data_loss_does_not_allow_hosts_that_differ_from_the_members(accept, code):
    emptied = host("m3", data_dir=DataDir("empty"), past=PriorConfig(files=("/etc/etcd/etcd.env",)))
    found = judged(old(*voters(3)), "3.5.30", [host("m1"), emptied], accept)
    assert found.code == code
    assert [finding.code for finding in found.findings if finding.code] == [code]


def test_outdated_settings_do_not_affect_an_upgrade():
    assert (
        verdict(old(*voters(3)), "3.5.30", [host("m1"), host("m2", outdated=("ETCD_NAME",)), host("m3")]) == "m2 m3 m1"
    )
    assert (
        verdict(
            of("3.5.30", "3.5.30", "3.5.30"), "3.5.30", [host("m1"), host("m2", outdated=("ETCD_NAME",)), host("m3")]
        )
        == "nothing to do"
    )


# Any cluster

RELEASES = ("3.3.27", "3.4.21", "3.4.45", "3.5.5", "3.5.16", "3.5.25", "3.5.30", "3.5.32", "3.6.10", "3.6.14", "3.7.1")


# To the next minor version, or between arbitrary versions.
WAYS = [(running, wanted) for place, running in enumerate(RELEASES) for wanted in RELEASES[place : place + 5]]
ANY_WAY = st.one_of(
    st.sampled_from(WAYS), st.sampled_from(WAYS), st.tuples(st.sampled_from(RELEASES), st.sampled_from(RELEASES))
)


@st.composite
def upgrades(draw: st.DrawFn) -> tuple[Cluster, str]:
    """Healthy voting members, some already upgraded, with any leader, and a target version."""
    running, wanted = draw(ANY_WAY)
    releases = draw(st.lists(st.sampled_from((running, running, wanted)), min_size=1, max_size=7))
    return of(*releases, leader=f"m{draw(st.integers(1, len(releases)))}", authenticated=draw(st.booleans())), wanted


def release_of(observed: Cluster, member_id: int) -> str:
    status = observed.status_of(member_id)
    assert status is not None
    return status.version


def numbers(release: str) -> versions.Version:
    found = versions.parse(release)
    assert found is not None
    return found


@settings(max_examples=4 * settings().max_examples)
@given(st.one_of(upgrades(), upgrades(), st.tuples(clusters(), st.sampled_from(RELEASES))), st.booleans())
def test_permitted_upgrade_never_skips_or_downgrades_and_ends_with_the_leader(asked, accepting):
    observed, release = asked
    found = judged(observed, release, accept=("version_bug", "would_lose_quorum") if accepting else ())
    if isinstance(found, Refusal):
        event(found.code)
        return
    event("permitted" if found.moves else "nothing to do")
    target = numbers(release)
    for move in found.moves:
        running = numbers(release_of(observed, move.member_id))
        assert running < target
        assert target[:2] in (running[:2], (running[0], running[1] + 1))
    upgraded = [move.member_id for move in found.moves]
    assert len(upgraded) == len(set(upgraded))
    assert observed.leader_id not in upgraded[:-1]
    if upgraded:
        assert all(is_healthy(observed, member) and member.is_voter for member in observed.members)
        assert accepting or quorum_of(observed).voters != 2
    others = [member for member in observed.members if member.member_id not in upgraded]
    assert {release_of(observed, member.member_id) for member in others} <= {release}


@given(upgrades(), st.integers(0, 7))
def test_interrupted_upgrade_resumes_in_the_same_order(asked, done):
    observed, release = asked
    found = judged(observed, release, accept=("version_bug", "would_lose_quorum"))
    if isinstance(found, Refusal):
        return
    upgraded = {move.name for move in found.moves[:done]}
    names = [member.name for member in observed.members]
    running = {member.name: release_of(observed, member.member_id) for member in observed.members}
    later = of(
        *(release if name in upgraded else running[name] for name in names),
        leader=observed.leader.name,
        authenticated=observed.authenticated,
    )
    rest = " ".join(move.name for move in found.moves[done:]) or "nothing to do"
    assert verdict(later, release, accept=("version_bug", "would_lose_quorum")) == rest


# Plan text


def test_plan_lists_current_and_target_versions():
    observed = of("3.4.23", "3.5.16", "3.4.23")
    text = plan_text(observed, hosts_of(observed), permitted(observed, "3.5.16"))
    assert "The plan has 2 moves:\n    ~ m3  upgrade 3.4.23 -> 3.5.16\n    ~ m1  upgrade 3.4.23 -> 3.5.16\n" in text
    assert text.endswith("\nAfterwards: every member runs etcd 3.5.16\n")


def test_empty_plan_names_the_version():
    observed = of("3.5.16", "3.5.16", "3.5.16")
    text = plan_text(observed, hosts_of(observed), permitted(observed, "3.5.16"))
    assert text.endswith("\nThe plan has no moves.\n\nEvery member runs etcd 3.5.16\n")


def test_a_dead_member_is_named():
    assert "m3 refuses connections" in refusal(old(healthy("m1"), healthy("m2"), dead("m3")), "3.5.30").message
