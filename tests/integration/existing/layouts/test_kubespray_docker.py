# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""`docker run` under systemd, with a real engine and no variable. The tests share one cluster and run in order."""

from __future__ import annotations

import pytest

from tests.integration.existing import day_two
from tests.integration.existing.cluster import origin

pytestmark = [pytest.mark.slow, pytest.mark.expensive, pytest.mark.timeout(1200)]


@pytest.fixture(scope="module")
def cluster(tmp_path_factory):
    with origin("kubespray_docker", tmp_path_factory.mktemp("docker")) as made:
        yield made


def test_status_check_and_maintain(cluster):
    day_two.observe_and_maintain(cluster)


@pytest.mark.sampled("layout")
def test_monitor(cluster):
    day_two.monitor(cluster)


@pytest.mark.sampled("layout")
def test_timers(cluster):
    day_two.schedule_maintenance(cluster)
    day_two.schedule_backups(cluster, backup_rehearse=True)


def test_the_unit_is_not_replaced(cluster):
    with day_two.undisturbed(cluster):
        assert day_two.refusals(cluster, "adopt") == {"not_adoptable"}


@pytest.mark.sampled("layout")
def test_restart(cluster):
    day_two.restart(cluster)


@pytest.mark.sampled("layout")
def test_reboot(cluster):
    day_two.reboot(cluster)


def test_a_deleted_prefix_returns_while_the_containers_run(cluster):
    day_two.restore_keys(cluster)


def test_recover_takes_the_binary_of_a_stopped_member_from_its_image(cluster):
    day_two.recover(cluster, "systemctl stop etcd")
    assert cluster.shell("node2", "docker ps --all --format '{{.Names}}'") == "etcd2"


@pytest.mark.sampled("layout")
def test_restore(cluster):
    day_two.restore(cluster)
