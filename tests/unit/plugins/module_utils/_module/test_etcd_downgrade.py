# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The options of etcd_downgrade, and their effect on the cluster."""

from functools import partial

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.state.model import Alarm

from tests.support.next_steps import options_in, step_of
from tests.unit.plugins.module_utils._module.scripted_tasks import about, cluster_of, run_task

etcd_downgrade = partial(run_task, "etcd_downgrade")


def on_3_7(**attributes):
    return cluster_of(3, **{"version": "3.7.3", "storage_version": "3.7.0", **attributes})


def downgrading(**attributes):
    return on_3_7(downgrade_target="3.6.0", storage_version="3.6.0", **attributes)


@pytest.mark.option("state", "release")
@pytest.mark.parametrize(("version", "release", "target"), [("3.7.3", "3.6", "3.6.0"), ("3.6.18", "3.5.30", "3.5.0")])
def test_downgrade_is_enabled_by_default(version, release, target):
    cluster = cluster_of(3, version=version, storage_version=f"{version[:3]}.0")
    cluster.clock.on_sleep.append(lambda: setattr(cluster, "storage_version", cluster.downgrade_target))
    run = etcd_downgrade(cluster, release=release)
    assert (run.changed, run["target"]) == (True, target)
    assert (cluster.downgrade_target, cluster.storage_version, cluster.is_locked) == (target, target, False)
    assert not etcd_downgrade(cluster, release=release).changed


@pytest.mark.option("state")
def test_validation_enables_nothing():
    cluster = on_3_7()
    run = etcd_downgrade(cluster, state="validated", release="3.6")
    assert (run.changed, run["target"]) == (False, None)
    assert (cluster.downgrade_target, cluster.count("validate")) == ("", 1)


@pytest.mark.option("state")
def test_downgrade_is_cancelled():
    cluster = downgrading()
    assert etcd_downgrade(cluster, state="cancelled").changed
    assert cluster.downgrade_target == ""
    assert not etcd_downgrade(cluster, state="cancelled").changed


@pytest.mark.option("state", "release")
def test_finished_passes_once_every_member_runs_the_release():
    cluster = cluster_of(3, version="3.6.18", storage_version="3.6.0")
    before = cluster.state()
    assert not etcd_downgrade(cluster, state="finished", release="3.6").changed
    assert not etcd_downgrade(cluster, state="finished", release="3.5", wait_timeout=0).ok
    assert cluster.state() == before


@pytest.mark.option("release")
@pytest.mark.parametrize("release", ["3.5", "3.8", ""])
def test_unusable_release_enables_nothing(release):
    cluster = on_3_7()
    assert etcd_downgrade(cluster, release=release).refusal == "version_unsupported"
    assert cluster.request_urls == []


@pytest.mark.option("wait_timeout")
@pytest.mark.parametrize(
    ("state", "build", "target"),
    [
        ("enabled", on_3_7, "3.6.0"),
        ("enabled", lambda: on_3_7(lease_ends=float("inf")), ""),
        ("validated", lambda: on_3_7(stopped={3}), ""),
        ("finished", downgrading, "3.6.0"),
    ],
    ids=["storage version", "membership lock", "stopped member", "old version"],
)
def test_wait_timeout_limits_the_wait(state, build, target):
    cluster = build()
    assert not etcd_downgrade(cluster, state=state, release="3.6", wait_timeout=7).ok
    assert (cluster.downgrade_target, cluster.clock.elapsed) == (target, about(7))


@pytest.mark.option("wait_timeout")
def test_wait_timeout_limits_a_cancellation():
    cluster = downgrading(stopped={2, 3})
    assert etcd_downgrade(cluster, state="cancelled", wait_timeout=2).refusal == "no_quorum"
    assert (cluster.downgrade_target, cluster.clock.elapsed) == ("3.6.0", about(2))


@pytest.mark.option("check_mode")
@pytest.mark.parametrize(("state", "build"), [("enabled", on_3_7), ("cancelled", downgrading)])
def test_check_mode_changes_nothing(state, build):
    cluster = build()
    before = cluster.state()
    run = etcd_downgrade(cluster, check_mode=True, state=state, release="3.6")
    assert (run.changed, run.done) == (True, [])
    assert (cluster.state(), cluster.count("lock")) == (before, 0)


def test_advice_omits_a_promotion_that_would_lose_quorum():
    cluster = cluster_of(1, 1, version="3.7.3", storage_version="3.7.0", alarms={Alarm(1, "CORRUPT")})
    run = etcd_downgrade(cluster, release="3.6", wait_timeout=0)
    assert (run.refusal, options_in(step_of(run.json))) == ("another_learner", {"state": "absent", "member_id": "0x2"})
    assert "state: promoted" not in step_of(run.json)
