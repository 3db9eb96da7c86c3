# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Manually installed binaries that are incompatible with the data."""

from __future__ import annotations

from dataclasses import replace
from typing import Any

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.deploy.deployment import Deployment, deploy
from ansible_collections.quorum.etcd.plugins.module_utils._core.refusals.check_table import BLOCKING, CheckResult
from ansible_collections.quorum.etcd.plugins.module_utils._core.refusals.refusal import Refusal
from ansible_collections.quorum.etcd.plugins.module_utils._core.state.hosts import DATA, DataDir, Host, Overrides
from ansible_collections.quorum.etcd.plugins.module_utils._core.state.model import Cluster

from tests.support.next_steps import playbook_step
from tests.unit.plugins.module_utils._core.clusters import CLUSTER_ID, cluster, downgrading, id_of, url, voters


def on_data_of(storage: str, *versions: str, dead_ones: int = 0) -> Cluster:
    """Three members with these etcd versions and the same storage version."""
    names = ("m1", "m2", "m3")
    observed = cluster(*voters(3, dead_ones), versions=dict(zip(names, versions, strict=True)))
    return replace(observed, statuses=tuple(replace(each, storage_version=storage) for each in observed.statuses))


def host(name: str, release: str = "", **facts: Any) -> Host:
    found = Host(name, (url(name),), DataDir(DATA, id_of(name), CLUSTER_ID), is_running=True, release=release)
    return replace(found, **facts)


def restarted(observed: Cluster, release: str) -> str:
    """The plan for restarting m3 with a binary of this version."""
    return outcome(deploy(observed, [host("m1"), host("m2"), host("m3", release, outdated=("etcd",))], Overrides()))


def started(observed: Cluster, release: str) -> str:
    """The plan for starting m3, which is stopped and has data."""
    return outcome(deploy(observed, [host("m1"), host("m2"), host("m3", release, is_running=False)], Overrides()))


def outcome(found: Deployment | Refusal) -> str:
    if isinstance(found, Refusal):
        return f"{found.code}: {found.message}. {playbook_step(found)}"
    return ", ".join(f"{move.action} {move.name}" for move in found.moves)


ALL_3_7 = on_data_of("3.7.0", "3.7.3", "3.7.3", "3.7.3")
LOWERED = downgrading(on_data_of("3.6.0", "3.7.3", "3.7.3", "3.7.3"), "3.6.0")


def test_restart_with_a_binary_older_than_the_data_is_refused():
    found = restarted(ALL_3_7, "3.6.16+vendor")
    assert found.startswith("version_unsupported")
    assert "quorum.etcd.downgrade -e etcd_cluster_version=3.6.16," in found


@pytest.mark.parametrize(
    ("observed", "release", "needed"),
    [
        # A downgrade spans one minor version.
        (ALL_3_7, "3.5.34", "3.7"),
        # 3.5 does not support downgrades.
        (on_data_of("", "3.5.34", "3.5.34", "3.5.34"), "3.4.23", "3.5"),
    ],
)
def test_unsupported_downgrade_is_not_suggested(observed, release, needed):
    assert restarted(observed, release).endswith(f"requires etcd {needed}. Reinstall etcd {needed} on m3.")


def test_binary_older_than_the_data_is_refused_during_an_upgrade():
    assert "requires etcd 3.6. " in restarted(on_data_of("3.6.0", "3.7.3", "3.6.16", "3.7.3"), "3.5.34")


def test_older_binary_is_refused_until_storage_is_downgraded():
    assert restarted(downgrading(ALL_3_7, "3.6.0"), "3.6.16").startswith("version_unsupported")


def test_older_binary_is_refused_right_after_an_upgrade():
    found = restarted(on_data_of("3.6.0", "3.7.3", "3.7.3", "3.7.3"), "3.6.16")
    assert "requires etcd 3.7. " in found
    assert "downgrade -e etcd_cluster_version=3.6.16" in found


def test_older_binary_is_accepted_on_downgraded_storage():
    assert restarted(LOWERED, "3.6.16") == "restart m3"
    assert restarted(LOWERED, "3.5.34").startswith("version_unsupported")


@pytest.mark.parametrize(
    ("observed", "release"),
    [
        (on_data_of("3.6.0", "3.7.3", "3.6.16", "3.7.3"), "3.6.16"),
        (on_data_of("3.5.0", "3.6.16", "3.5.34", "3.6.16"), "3.5.34"),
        # Members before 3.6 report no storage version.
        (on_data_of("", "3.5.34", "3.4.23", "3.5.34"), "3.4.23"),
        (ALL_3_7, "3.7.0"),
        (ALL_3_7, ""),
    ],
)
def test_partial_upgrade_can_revert_to_any_patch_version(observed, release):
    assert restarted(observed, release) == "restart m3"


def test_start_with_an_older_binary_is_refused():
    down = on_data_of("3.7.0", "3.7.3", "3.7.3", "3.7.3", dead_ones=1)
    assert started(down, "3.6.16").startswith("version_unsupported: cannot start m3: its binary is etcd 3.6.16, but")
    assert started(down, "3.7.3") == "start m3"


@pytest.mark.parametrize(
    ("observed", "release"),
    [
        # A stopped member keeps the cluster version from rising.
        (on_data_of("3.6.0", "3.7.3", "3.7.3", "", dead_ones=1), "3.6.16"),
        (on_data_of("", "3.5.34", "3.5.34", "", dead_ones=1), "3.4.23"),
    ],
)
def test_member_that_was_down_during_an_upgrade_is_started(observed, release):
    assert started(observed, release) == "start m3"


def test_check_table_names_the_binary():
    found = deploy(ALL_3_7, [host("m1"), host("m2"), host("m3", "3.6.16", outdated=("etcd",))], Overrides())
    assert isinstance(found, Refusal)
    assert found.findings == (
        CheckResult("m3", "starts with the program of etcd 3.6.16", BLOCKING, "version_unsupported"),
    )


def restarted_alone(release: str, storage: str = "", cluster_version: str = "") -> str:
    """The plan for three stopped hosts, one of which has a binary of this version."""
    data = DataDir(DATA, id_of("m3"), CLUSTER_ID, storage_version=storage, cluster_version=cluster_version)
    down = [host("m1", is_running=False), host("m2", is_running=False)]
    return outcome(deploy(None, [*down, host("m3", release, is_running=False, data_dir=data)], Overrides()))


@pytest.mark.parametrize(
    ("release", "storage", "cluster_version", "needed"),
    [("3.6.16", "3.7.0", "3.7.0", "3.7"), ("3.4.23", "", "3.5.0", "3.5"), ("3.6.16", "3.7.0", "3.6.0", "3.7")],
)
def test_offline_check_uses_the_stored_version(release, storage, cluster_version, needed):
    found = restarted_alone(release, storage, cluster_version)

    assert found == (
        f"version_unsupported: cannot start m3: its binary is etcd {release}, but the cluster's data requires etcd "
        f"{needed}. Reinstall etcd {needed} on m3."
    )


def down_with(name: str, release: str, data: str) -> Host:
    data_dir = DataDir(DATA, id_of(name), CLUSTER_ID, cluster_version=data)
    return host(name, release, is_running=False, data_dir=data_dir)


def warnings_of(*hosts: Host) -> tuple[str, ...]:
    """The warnings for starting a fully stopped cluster."""
    found = deploy(None, hosts, Overrides())
    assert isinstance(found, Deployment)
    assert len(found.starts) == len(hosts)
    return found.warnings


def test_offline_upgrade_warns():
    """The system was upgraded while etcd was stopped, and etcd with it."""
    (warning,) = warnings_of(*(down_with(name, "3.7.3", "3.6.0") for name in ("m1", "m2", "m3")))
    assert "(etcd 3.6), so starting the members is an unchecked upgrade" in warning


@pytest.mark.parametrize("other", [("3.6.16", "3.6.0"), ("3.7.3", ""), ("", "3.6.0")])
def test_interrupted_upgrade_resumes(other):
    assert warnings_of(down_with("m1", "3.7.3", "3.6.0"), down_with("m2", *other)) == ()


def test_initial_cluster_version_is_ignored():
    """etcd stores 3.0.0 until all members have responded."""
    assert warnings_of(down_with("m1", "3.6.16", "3.0.0"), down_with("m2", "3.6.16", "3.0.0")) == ()


def test_stopped_cluster_cannot_skip_a_minor_version():
    hosts = [down_with("m1", "3.4.23", "3.4.0"), down_with("m2", "3.6.16", "3.4.0")]
    found = deploy(None, hosts, Overrides())
    assert isinstance(found, Refusal)
    assert found.message.startswith("cannot start m2: its binary is etcd 3.6.16, but the cluster version is 3.4")
    assert playbook_step(found).startswith("Reinstall etcd 3.4 on m2")


@pytest.mark.parametrize(("release", "starts"), [("3.5.34", True), ("3.6.16", True), ("3.7.3", False)])
def test_stopped_member_cannot_skip_a_minor_version(release, starts):
    found = started(on_data_of("", "3.5.34", "3.5.34", "", dead_ones=1), release)
    assert found.startswith("start m3" if starts else "version_unsupported")


@pytest.mark.parametrize(
    ("release", "storage", "cluster_version"),
    [
        ("3.7.3", "3.7.0", "3.7.0"),
        ("3.7.3", "3.6.0", "3.6.0"),
        ("3.6.16", "3.6.0", "3.6.0"),
        ("3.5.34", "", ""),
        ("", "3.7.0", "3.7.0"),
    ],
)
def test_stopped_cluster_starts_with_compatible_binaries(release, storage, cluster_version):
    assert restarted_alone(release, storage, cluster_version) == "start m1, start m2, start m3"
