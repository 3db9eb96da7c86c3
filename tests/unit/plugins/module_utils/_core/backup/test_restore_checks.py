# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Restore plans and refusals for given host states."""

from __future__ import annotations

import re
from dataclasses import replace

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.backup import restore_checks as rules
from ansible_collections.quorum.etcd.plugins.module_utils._core.backup.restore_checks import (
    check_snapshot_version,
    data_dir_not_empty,
    data_in_use,
)
from ansible_collections.quorum.etcd.plugins.module_utils._core.backup.restore_plan import Source, plan_restore
from ansible_collections.quorum.etcd.plugins.module_utils._core.deploy.deployment import deploy
from ansible_collections.quorum.etcd.plugins.module_utils._core.output.deployment_text import plan_text
from ansible_collections.quorum.etcd.plugins.module_utils._core.refusals.refusal import ACCEPTABLE, Refusal
from ansible_collections.quorum.etcd.plugins.module_utils._core.state.hosts import (
    ABSENT,
    DATA,
    EMPTY,
    INCOMPLETE,
    STAGED,
    DataDir,
    Host,
    Overrides,
    PriorConfig,
)

from tests.support.accepted_codes import all_codes_but
from tests.support.next_steps import playbook_step
from tests.unit.plugins.module_utils._core.clusters import (
    CLUSTER_ID,
    cluster,
    dead,
    healthy,
    id_of,
    rejecting,
    url,
    voters,
)

RESTORED = 0xAB
SOURCE = Source("/backups/monday.db", RESTORED, "3.6.0")
NONE = Overrides(cluster_name="orders")
NAMED = Overrides(cluster_name="orders", forget="orders")
ALIVE = cluster(*voters(3))
ALL = "restore m1, restore m2, restore m3"


def fresh(name: str, **facts) -> Host:
    """A host that never was a member."""
    return replace(Host(name, (url(name),), DataDir(ABSENT), release="3.6.16"), **facts)


def member(name: str, **facts) -> Host:
    """A host that runs with the data of the old cluster."""
    data_dir = DataDir(DATA, id_of(name), CLUSTER_ID, cluster_version="3.6.0")
    return replace(fresh(name, data_dir=data_dir, is_running=True), **facts)


def emptied(name: str) -> Host:
    """A host that was a member, and whose data directory is empty now."""
    return fresh(name, data_dir=DataDir(EMPTY), past=PriorConfig(files=("/etc/etcd/etcd.env",)))


def restored(name: str, has_been_ready: bool = True) -> Host:
    """A host with the data of the new cluster."""
    data_dir, past = DataDir(DATA, id_of(name), RESTORED), PriorConfig(is_unfinished=not has_been_ready)
    return fresh(name, data_dir=data_dir, past=past, is_running=True)


def verdict(observed, *hosts: Host, consents: Overrides = NONE, source: Source = SOURCE, **options) -> str:
    """The moves as text, or the code of the refusal."""
    found = plan_restore(observed, hosts, source, consents, **options)
    if isinstance(found, Refusal):
        return found.code
    return ", ".join(f"{move.action} {move.name}" for move in found.moves) or "nothing to do"


def refusal(observed, *hosts: Host, consents: Overrides = NONE, source: Source = SOURCE) -> Refusal:
    found = plan_restore(observed, hosts, source, consents)
    assert isinstance(found, Refusal)
    return found


def trio(kind) -> list[Host]:
    return [kind(name) for name in ("m1", "m2", "m3")]


def test_new_hosts_are_restored_without_confirmation():
    assert verdict(None, *trio(fresh)) == ALL


@pytest.mark.parametrize(
    ("observed", "hosts", "says"),
    [
        (ALIVE, trio(member), "cluster c1 responds and has quorum"),
        (cluster(healthy("m1"), dead("m2"), dead("m3")), trio(member), "responds and has no quorum"),
        (None, trio(member), "m1, m2, m3 still have the data"),
        (None, [member("m1"), *trio(fresh)[1:]], "m1 still has the data of a cluster"),
        (None, trio(emptied), "m1, m2, m3 were members before, and the data may be on a disk that is not mounted"),
        (None, [emptied("m1"), *trio(fresh)[1:]], "m1 was a member before"),
    ],
)
def test_replacing_a_cluster_requires_its_name(observed, hosts, says):
    found = refusal(observed, *hosts)
    assert found.code == "would_replace_data"
    assert says in found.message
    assert "etcd_cluster_forget=orders." in playbook_step(found)
    assert "orders, not order" in playbook_step(refusal(observed, *hosts, consents=replace(NONE, forget="order")))
    assert verdict(observed, *hosts, consents=NAMED) == ALL


@pytest.mark.parametrize(
    ("observed", "stopped", "named"),
    [(ALIVE, [], []), (ALIVE, ["m3"], []), (None, [], []), (None, ["m2", "m3"], ["m2", "m3"])],
)
def test_only_a_start_that_can_help_is_advised(observed, stopped, named):
    hosts = (member(name, is_running=name not in stopped) for name in ("m1", "m2", "m3"))
    step = playbook_step(refusal(observed, *hosts))
    assert (re.findall(r"m\d", step), "Start" in step) == (named, bool(named))


def test_a_member_without_a_readable_database_is_not_told_to_start():
    destroyed = member("m1", data_dir=DataDir(DATA, id_of("m1"), CLUSTER_ID), is_running=False)
    step = playbook_step(refusal(None, destroyed, member("m2", is_running=False), member("m3")))
    assert re.findall(r"m\d", step) == ["m2"]


def test_already_restored_cluster_is_unchanged():
    assert verdict(None, *trio(restored)) == "nothing to do"
    assert verdict(replace(ALIVE, cluster_id=RESTORED), *trio(restored), consents=NAMED) == "nothing to do"


def test_interrupted_restore_starts_remaining_members():
    found = plan_restore(
        None, [restored("m1"), restored("m2"), replace(restored("m3"), is_running=False)], SOURCE, NONE
    )
    assert not isinstance(found, Refusal)
    assert ([move.action for move in found.moves], found.starts, found.sequence) == (["start"], ("m3",), ())


def test_interrupted_restore_is_finished():
    half = [restored("m1", has_been_ready=False), restored("m2", has_been_ready=False)]
    assert verdict(None, *half, fresh("m3")) == ALL
    assert verdict(None, *half, restored("m3", has_been_ready=False)) == ALL
    assert verdict(None, *half, member("m3")) == "would_replace_data"
    assert verdict(None, *half, member("m3"), consents=NAMED) == ALL


def test_member_that_lost_data_after_the_restore_is_not_restored_again():
    """It would lose acknowledged writes, and could elect a leader that lacks them."""
    found = refusal(None, restored("m1"), restored("m2"), fresh("m3"), consents=NAMED)
    assert (found.code, "m3 has none of its data" in found.message) == ("data_lost", True)
    assert "etcd_cluster_member=m3" in playbook_step(found)
    assert "m2, m3 have none of its data" in refusal(None, restored("m1"), fresh("m2"), fresh("m3")).message


def test_snapshot_newer_than_the_binary_is_refused():
    found = refusal(None, *trio(fresh), source=SOURCE._replace(release="3.7.0"))
    assert found.code == "version_unsupported"
    assert "a snapshot of etcd 3.7, which etcd 3.6.16" in found.message


@pytest.mark.parametrize(
    ("held", "program", "fits"),
    [
        ("3.6.0", "3.6.16", True),
        ("3.5.0", "3.7.3", True),
        ("3.7.0", "3.6.16", False),
        (None, "3.4.23", True),
        ("3.6.0", "", True),
    ],
)
def test_binary_may_be_newer_than_the_snapshot(held, program, fits):
    assert (check_snapshot_version("/backups/monday.db", held, program) is None) is fits


def test_snapshot_with_authentication_requires_the_password():
    source = SOURCE._replace(has_authentication=True)
    assert verdict(None, *trio(fresh), source=source) == "root_password_unknown"
    assert verdict(None, *trio(fresh), source=source, has_password=True) == ALL


@pytest.mark.parametrize(
    ("accept", "expected"),
    [(["root_password_unknown"], ALL), (all_codes_but("root_password_unknown"), "root_password_unknown")],
)
def test_only_its_own_code_waives_the_password(accept, expected):
    consents = replace(NONE, accept=frozenset(accept))
    source = SOURCE._replace(has_authentication=True)
    assert verdict(None, *trio(fresh), consents=consents, source=source) == expected


def test_no_code_confirms_the_replacement_of_a_cluster():
    assert verdict(ALIVE, *trio(member), consents=replace(NONE, accept=frozenset(ACCEPTABLE))) == "would_replace_data"


@pytest.mark.parametrize("code", ["tls_error", "auth_failed"])
def test_a_member_outside_the_group_that_rejects_us_is_running(code):
    observed = rejecting(cluster(healthy("m1"), healthy("m2"), dead("m3")), code)
    assert verdict(observed, member("m1"), member("m2"), consents=NAMED) == "split_brain"


def test_running_members_outside_the_group_are_refused():
    found = refusal(ALIVE, member("m1"), member("m2"), consents=NAMED)
    assert (found.code, found.message.endswith("outside the group: m3")) == ("split_brain", True)
    assert "cluster c1" in found.message
    assert (
        verdict(cluster(healthy("m1"), healthy("m2"), dead("m3")), member("m1"), member("m2"), consents=NAMED)
        == "restore m1, restore m2"
    )


def test_duplicate_member_names_are_refused():
    assert verdict(None, fresh("m1"), replace(fresh("m2"), name="m1")) == "ambiguous_identity"


def test_an_incomplete_directory_counts_as_data():
    broken = fresh("m1", data_dir=DataDir(INCOMPLETE, reason="there is no log"))
    assert verdict(None, broken, fresh("m2")) == "would_replace_data"


def test_existing_data_and_data_in_use_are_refused():
    found = data_dir_not_empty("/var/lib/etcd", "those of the cluster c1")
    assert found.message == "/var/lib/etcd already holds data: those of the cluster c1"
    assert found.code == "stale_data"
    assert data_in_use("/var/lib/etcd").code == "data_in_use"


def test_the_plan_as_text():
    found = plan_restore(None, trio(fresh), SOURCE, NONE)
    assert not isinstance(found, Refusal)
    assert found.sequence == ()
    assert f"    + m1  restore               {url('m1')}" in plan_text(None, trio(fresh), found).splitlines()


def staged(name):
    return fresh(name, data_dir=DataDir(STAGED), past=PriorConfig(is_unfinished=True))


@pytest.mark.parametrize("other", [staged, fresh, emptied, member, restored])
@pytest.mark.parametrize("consents", [NONE, NAMED])
def test_deploy_refuses_after_an_interrupted_restore(other, consents):
    assert deploy(None, [staged("m1"), other("m2"), other("m3")], consents).code == "restore_interrupted"


def test_staged_data_is_stale_while_a_cluster_answers():
    assert deploy(ALIVE, [member("m1"), member("m2"), member("m3"), staged("m4")], NONE).code == "stale_data"


def test_interrupted_restore_on_new_hosts_resumes_without_consent():
    assert verdict(None, *trio(staged)) == ALL


@pytest.mark.parametrize("version", ["3.99.0", "4.0.0", "unknown"])
def test_unknown_storage_version_is_refused_with_any_binary(version):
    source = SOURCE._replace(release=version)
    assert verdict(None, fresh("m1", release=version), source=source) == "version_unsupported"


def test_members_cannot_share_an_address():
    assert rules.check_unique_addresses({"a": ("http://a:1", "https://a:1"), "b": ("http://a:2",)}) is None
    assert rules.check_unique_addresses({"a": ("http://a:1",), "b": ("https://a:1",)}).code == "invalid_peer_url"


def test_revision_limit():
    assert rules.check_revision_bump(5, 2**62 - 5) is None
    assert rules.check_revision_bump(2**62 + 1, 0) is None
    assert rules.check_revision_bump(6, 2**62 - 5).code == "revision_too_large"


def test_input_refusals_name_their_subject():
    refusals = {
        "snapshot_damaged": rules.no_checksum("/a.db"),
        "snapshot_too_large": rules.too_large("/a.db", 1),
        "not_a_snapshot": rules.unusable_archive("/a.db", "is empty"),
        "too_little_room": rules.no_scratch_space("unpack /a.db", "the disk is full"),
        "rehearsal_failed": rules.rehearsal_failed("cannot open /a.db"),
    }
    for code, found in refusals.items():
        assert found.code == code
        assert "/a.db" in found.message


@pytest.mark.parametrize(
    ("initial", "replaced", "advised"),
    [
        (1010, 1011, 2010),
        (1010, 1510, 3010),
        (1010, 1010, None),
        (1010, None, None),
        pytest.param(10, 1011, None, id="not raised"),
        pytest.param(1010, 2**63, None, id="damaged"),
    ],
)
def test_revision_must_not_fall(initial, replaced, advised):
    refusal = rules.check_revision_rises(10, initial, replaced, bump=1000)
    assert (refusal and refusal.code) == (advised and "revision_too_large")
    assert not refusal or f"min_revision: {advised}," in refusal.next_step
