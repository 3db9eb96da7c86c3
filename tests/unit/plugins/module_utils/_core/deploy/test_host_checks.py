# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A former member is never treated as a new host, even if its data or WAL is missing or relocated."""

from __future__ import annotations

from dataclasses import replace

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.deploy.deployment import Deployment, deploy
from ansible_collections.quorum.etcd.plugins.module_utils._core.refusals.refusal import Refusal
from ansible_collections.quorum.etcd.plugins.module_utils._core.state.hosts import (
    ABSENT,
    DATA,
    EMPTY,
    INCOMPLETE,
    DataDir,
    Host,
    InitialClusterConfig,
    Overrides,
    PriorConfig,
)

from tests.support.accepted_codes import all_codes_but
from tests.support.next_steps import playbook_step
from tests.unit.plugins.module_utils._core.clusters import CLUSTER_ID, cluster, dead, id_of, url, voters

PLACE, ELSEWHERE = "/var/lib/etcd", "/srv/etcd"
LOG, OTHER_LOG = "/srv/log/wal", "/var/lib/etcd/member/wal"
SETTINGS = "/etc/etcd/etcd.env"
CONFIGURED = PriorConfig(files=(SETTINGS,), data_dir=PLACE)
NONE = Overrides(cluster_name="orders")


def fresh(name: str, state: str = ABSENT, **facts) -> Host:
    """A host that never was a member."""
    return replace(Host(name, (url(name),), DataDir(state, path=PLACE)), **facts)


def emptied(name: str, state: str = EMPTY, **facts) -> Host:
    """A host that was a member, and whose data directory is empty now."""
    return fresh(name, state, past=CONFIGURED, **facts)


def member(name: str, **facts) -> Host:
    """A host that runs with its member's data."""
    data = DataDir(DATA, id_of(name), CLUSTER_ID, path=PLACE)
    return replace(Host(name, (url(name),), data, is_running=True, past=CONFIGURED), **facts)


def verdict(observed, *hosts: Host, consents: Overrides = NONE) -> str:
    """The moves as text, or the code of the refusal."""
    found = deploy(observed, hosts, consents)
    if isinstance(found, Refusal):
        return found.code
    return ", ".join(f"{move.action} {move.name}" for move in found.moves) or "nothing to do"


def test_duplicate_member_names_are_refused():
    found = refusal(None, fresh("n1"), fresh("n2"), replace(fresh("n3"), name="n1"))
    assert (found.code, found.message) == ("ambiguous_identity", "two hosts have the member name n1")
    assert "etcd_cluster_member_name" in playbook_step(found)


def test_two_hosts_at_one_address_are_refused():
    """For example, virtual machines with the same default address in separate networks."""
    found = refusal(None, fresh("n1"), replace(fresh("n2"), peer_urls=fresh("n1").peer_urls))
    assert found.code == "peer_url_in_use"
    assert "n1 and n2 both have the peer address" in found.message
    assert "etcd_cluster_address" in playbook_step(found)


def refusal(observed, *hosts: Host, consents: Overrides = NONE) -> Refusal:
    found = deploy(observed, hosts, consents)
    assert isinstance(found, Refusal)
    return found


THREE = cluster(*voters(3))
WITHOUT_M3 = cluster(*voters(2), dead("m3"))
BOOTSTRAP = "bootstrap m1, bootstrap m2, bootstrap m3"


# Missing data


@pytest.mark.parametrize("state", [ABSENT, EMPTY])
@pytest.mark.parametrize("emptied_ones", [("m1",), ("m1", "m2"), ("m1", "m2", "m3")])
def test_hosts_that_were_members_are_not_bootstrapped_without_their_disks(state, emptied_ones):
    hosts = [emptied(name, state) if name in emptied_ones else fresh(name) for name in ("m1", "m2", "m3")]
    found = refusal(None, *hosts)
    assert found.code == "data_lost"
    assert found.message.startswith(", ".join(emptied_ones))
    assert PLACE in found.message
    assert "etcd_cluster_forget=orders" in playbook_step(found)


def test_refusal_names_a_separate_wal_directory():
    apart = replace(emptied("m3"), data_dir=DataDir(EMPTY, path=PLACE, wal_dir=LOG))
    assert refusal(THREE, member("m1"), member("m2"), apart).message.endswith(f"{PLACE}, with the WAL in {LOG}")
    below = replace(apart, data_dir=replace(apart.data_dir, wal_dir=OTHER_LOG))
    assert refusal(THREE, member("m1"), member("m2"), below).message.endswith(f"is empty: {PLACE}")


def test_forgetting_the_old_cluster_allows_bootstrap():
    hosts = [emptied(name) for name in ("m1", "m2", "m3")]
    assert verdict(None, *hosts, consents=replace(NONE, forget="orders")) == BOOTSTRAP
    for another in ("", "order", "ORDERS", "true"):
        assert verdict(None, *hosts, consents=replace(NONE, forget=another)) == "data_lost"


def test_existing_cas_prevent_bootstrap():
    """All hosts were reinstalled, and their data disks may not be mounted yet."""
    hosts = [fresh(name) for name in ("m1", "m2", "m3")]
    known = replace(NONE, ca_dir="/home/ops/etcd-ca/orders")
    found = refusal(None, *hosts, consents=known)
    assert found.code == "data_lost"
    assert "/home/ops/etcd-ca/orders" in found.message
    assert "etcd_cluster_forget=orders" in playbook_step(found)
    assert "a unique etcd_cluster_name" in playbook_step(found)
    assert verdict(None, *hosts, consents=replace(known, forget="orders")) == BOOTSTRAP
    begun = fresh("m2", past=PriorConfig(is_unfinished=True))
    assert verdict(None, hosts[0], begun, hosts[2], consents=known) == BOOTSTRAP
    assert verdict(cluster(*voters(1)), member("m1"), fresh("m2"), consents=known).startswith("add_learner m2")


def test_accepting_data_lost_does_not_allow_bootstrap():
    hosts = [emptied(name) for name in ("m1", "m2", "m3")]
    assert verdict(None, *hosts, consents=replace(NONE, accept=frozenset({"data_lost"}))) == "data_lost"


@pytest.mark.parametrize("observed", [THREE, WITHOUT_M3], ids=["it answers elsewhere", "it is dead"])
def test_member_without_its_disk_is_not_rebuilt_by_default(observed):
    found = refusal(observed, member("m1"), member("m2"), emptied("m3"))
    assert found.code == "data_lost"
    assert "quorum.etcd.replace -e etcd_cluster_member=m3" in playbook_step(found)


def test_a_member_without_its_disk_is_rebuilt_on_request():
    hosts = (member("m1"), member("m2"), emptied("m3"))
    rebuilt = "remove m3, add_learner m3, promote m3"
    assert verdict(WITHOUT_M3, *hosts, consents=replace(NONE, rebuild="m3")).replace("start m3, ", "") == rebuilt
    assert verdict(WITHOUT_M3, *hosts, consents=replace(NONE, rebuild="m1")) == "data_lost"
    accepted = replace(NONE, accept=frozenset({"data_lost"}))
    assert verdict(WITHOUT_M3, *hosts, consents=accepted).replace("start m3, ", "") == rebuilt
    other_codes = replace(NONE, accept=frozenset(all_codes_but("data_lost")))
    assert verdict(WITHOUT_M3, *hosts, consents=other_codes) == "data_lost"


def test_the_others_are_not_started_either_while_a_disk_is_missing():
    stopped = [member(name, is_running=False) for name in ("m1", "m2")]
    assert verdict(None, *stopped, emptied("m3")) == "data_lost"
    assert verdict(None, *stopped, emptied("m3"), consents=replace(NONE, rebuild="m3")) == "start m1, start m2"


@pytest.mark.parametrize(
    "unfinished",
    [
        {"past": replace(CONFIGURED, is_unfinished=True)},
        {"past": CONFIGURED, "first_start": InitialClusterConfig("m1=http://10.0.0.1:2380", "new")},
        {"past": PriorConfig()},
    ],
    ids=["its first deployment was interrupted", "it was told how to begin", "it was never configured"],
)
def test_new_host_has_not_lost_data(unfinished):
    hosts = [replace(fresh(name), **unfinished) for name in ("m1", "m2", "m3")]
    assert verdict(None, *hosts) == BOOTSTRAP


# Incomplete data


def without_wal(name: str, **facts) -> Host:
    """A host with a database whose WAL disk is missing."""
    data = DataDir(
        INCOMPLETE, reason=f"{PLACE} holds a database, but there is no log in {LOG}", path=PLACE, wal_dir=LOG
    )
    return replace(Host(name, (url(name),), data, past=replace(CONFIGURED, wal_dir=LOG)), **facts)


@pytest.mark.parametrize("observed", [None, THREE, WITHOUT_M3])
@pytest.mark.parametrize(
    "past", [replace(CONFIGURED, wal_dir=LOG), PriorConfig()], ids=["configured", "never configured"]
)
def test_missing_wal_advises_mounting_and_never_wiping(observed, past):
    hosts = (member("m1"), member("m2"), without_wal("m3", past=past))
    for consents in (NONE, replace(NONE, wipe_stale_data=True, forget="orders")):
        found = refusal(observed, *hosts, consents=consents)
        assert found.code == "data_lost"
        assert f"m3 has incomplete data: {hosts[2].data_dir.reason}" in found.message
        assert playbook_step(found).startswith("Mount the disk")
        assert "wip" not in playbook_step(found)
        assert "delete" not in playbook_step(found)


def test_empty_and_incomplete_directories_are_reported_together():
    found = refusal(None, emptied("m1"), without_wal("m2"), emptied("m3"))
    assert found.message.startswith(
        f"m1, m3 were members before ({SETTINGS} exists), but the data directories are empty"
    )
    assert "; m2 has incomplete data" in found.message


def test_member_without_its_wal_is_rebuilt_on_request():
    hosts = (member("m1"), member("m2"), without_wal("m3"))
    moves = verdict(WITHOUT_M3, *hosts, consents=replace(NONE, rebuild="m3"))
    assert moves == "remove m3, wipe m3, add_learner m3, start m3, promote m3"


def test_a_rebuild_does_not_refer_to_the_rebuild_of_another_member():
    hosts, rebuild = (member("m1"), member("m2"), without_wal("m3")), replace(NONE, rebuild="m1")
    for consents, code in ((rebuild, "data_lost"), (replace(rebuild, accept=frozenset({"data_lost"})), "stale_data")):
        refusal = deploy(THREE, hosts, consents)
        assert (refusal.code, "quorum.etcd.replace" in repr(refusal.next_step)) == (code, False)


def test_incomplete_data_of_a_removed_member_needs_both_confirmations():
    former = cluster(*voters(2))
    accepted = replace(NONE, accept=frozenset({"data_lost"}))
    hosts = (member("m1"), member("m2"), without_wal("m3"))
    assert verdict(former, *hosts, consents=accepted) == "stale_data"
    assert "wipe m3" in verdict(former, *hosts, consents=replace(accepted, wipe_stale_data=True))
    assert verdict(None, *hosts, consents=accepted) == "stale_data"


@pytest.mark.parametrize(
    "unfinished",
    [
        {"past": replace(CONFIGURED, is_unfinished=True)},
        {"first_start": InitialClusterConfig("m1=http://10.0.0.1:2380", "existing")},
    ],
    ids=["it was wiped in part", "its join was interrupted"],
)
def test_new_host_has_not_lost_its_wal(unfinished):
    hosts = (member("m1"), member("m2"), without_wal("m3", **unfinished))
    assert verdict(cluster(*voters(2)), *hosts) == "stale_data"
    assert "wipe m3" in verdict(cluster(*voters(2)), *hosts, consents=replace(NONE, wipe_stale_data=True))


# Changed data or WAL directory


@pytest.mark.parametrize(
    ("past", "words"),
    [
        (PriorConfig((SETTINGS,), ELSEWHERE, holds_data=True), "is configured with"),
        (PriorConfig((SETTINGS,), ELSEWHERE), "is configured with"),
        (PriorConfig((SETTINGS,), PLACE, ELSEWHERE), "runs with"),
        (PriorConfig((), "", ELSEWHERE), "runs with"),
        (PriorConfig((SETTINGS,), ELSEWHERE, holds_data=True, is_unfinished=True), "is configured with"),
    ],
)
@pytest.mark.parametrize("observed", [None, THREE])
def test_changed_data_directory_is_refused(observed, past, words):
    found = refusal(observed, member("m1"), member("m2"), fresh("m3", past=past))
    assert found.code == "data_dir_changed"
    assert f"m3 {words} the data directory {ELSEWHERE}, but the desired one is {PLACE}" in found.message
    assert f"Set etcd_cluster_data_dir to {ELSEWHERE}" in playbook_step(found)


def test_typo_in_a_first_deployment_can_be_corrected():
    unfinished = PriorConfig((SETTINGS,), ELSEWHERE, is_unfinished=True)
    hosts = [fresh(name, past=unfinished) for name in ("m1", "m2", "m3")]
    assert verdict(None, *hosts) == BOOTSTRAP


def test_a_member_moves_to_another_data_directory_by_a_rebuild():
    moved = fresh("m3", past=PriorConfig((SETTINGS,), ELSEWHERE, ELSEWHERE, holds_data=True), is_running=True)
    found = deploy(THREE, (member("m1"), member("m2"), moved), replace(NONE, rebuild="m3"))
    assert isinstance(found, Deployment)
    assert next(move.action for move in found.moves) == "remove"


def with_wal_dir(place: str, **facts) -> Host:
    """A host whose desired WAL directory is LOG."""
    data = DataDir(DATA, id_of("m3"), CLUSTER_ID, path=PLACE, wal_dir=LOG)
    past = PriorConfig((SETTINGS,), PLACE, PLACE, holds_data=True, wal_dir=place, process_wal_dir=place, holds_log=True)
    return replace(member("m3"), data_dir=data, past=past, **facts)


@pytest.mark.parametrize("observed", [None, THREE])
@pytest.mark.parametrize("state", [INCOMPLETE, DATA, EMPTY])
@pytest.mark.parametrize(
    ("past", "words"),
    [
        ({"process_wal_dir": OTHER_LOG, "wal_dir": OTHER_LOG, "holds_log": True}, "runs with"),
        ({"process_wal_dir": OTHER_LOG, "wal_dir": LOG}, "runs with"),
        ({"wal_dir": OTHER_LOG, "holds_log": True}, "is configured with"),
    ],
)
def test_changed_wal_directory_is_refused_without_advising_deletion(observed, state, past, words):
    host = with_wal_dir(OTHER_LOG)
    changed = replace(
        host,
        data_dir=replace(host.data_dir, state=state),
        past=replace(PriorConfig((SETTINGS,), PLACE, holds_data=True), **past),
    )
    found = refusal(observed, member("m1"), member("m2"), changed, consents=replace(NONE, wipe_stale_data=True))
    assert found.code == "wal_dir_changed"
    assert f"m3 {words} the WAL directory {OTHER_LOG}, but the desired one is {LOG}" in (found.message)
    assert "no data is missing" in playbook_step(found)
    assert "quorum.etcd.replace -e etcd_cluster_member=m3" in playbook_step(found)
    assert f"stop etcd on the host, move {OTHER_LOG} to {LOG}, and run quorum.etcd.deploy" in playbook_step(found)
    assert "wip" not in playbook_step(found)
    assert "delete" not in playbook_step(found)


def test_changed_wal_directory_is_refused_while_its_disk_is_missing():
    """The WAL is in neither directory, so it was not moved."""
    host = with_wal_dir(OTHER_LOG)
    lost = replace(
        host,
        data_dir=replace(host.data_dir, state=INCOMPLETE),
        past=PriorConfig((SETTINGS,), PLACE, holds_data=True, wal_dir=OTHER_LOG),
    )
    assert verdict(THREE, member("m1"), member("m2"), lost) == "wal_dir_changed"


def test_manually_moved_wal_or_data_is_accepted():
    moved = with_wal_dir(OTHER_LOG, is_running=False)
    moved = replace(moved, past=replace(moved.past, process_wal_dir="", process_data_dir="", holds_log=False))
    assert verdict(WITHOUT_M3, member("m1"), member("m2"), moved) == "start m3"
    all_moved = replace(moved, past=replace(moved.past, data_dir=ELSEWHERE, holds_data=False))
    assert verdict(WITHOUT_M3, member("m1"), member("m2"), all_moved) == "start m3"
    copied = replace(moved, past=replace(moved.past, data_dir=ELSEWHERE, holds_data=True))
    assert verdict(WITHOUT_M3, member("m1"), member("m2"), copied) == "data_dir_changed"


def test_rebuild_moves_the_wal():
    host = with_wal_dir(OTHER_LOG)
    changed = replace(host, data_dir=replace(host.data_dir, state=INCOMPLETE, member_id=0))
    found = deploy(THREE, (member("m1"), member("m2"), changed), replace(NONE, rebuild="m3"))
    assert isinstance(found, Deployment)
    assert [move.action for move in found.moves][:2] == ["remove", "wipe"]


def test_unknown_directory_is_not_checked():
    unknown = replace(member("m3"), data_dir=DataDir(DATA, id_of("m3"), CLUSTER_ID), past=with_wal_dir(OTHER_LOG).past)
    assert verdict(THREE, member("m1"), member("m2"), unknown) == "nothing to do"


def test_a_settled_cluster_needs_nothing():
    assert verdict(THREE, member("m1"), member("m2"), member("m3")) == "nothing to do"
