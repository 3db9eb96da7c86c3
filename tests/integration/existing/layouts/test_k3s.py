# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A stand-in for k3s, whose client port speaks only gRPC."""

from __future__ import annotations

import pytest

from tests.integration.existing import day_two
from tests.integration.existing.cluster import origin

pytestmark = [pytest.mark.slow, pytest.mark.expensive, pytest.mark.timeout(600)]


@pytest.fixture(scope="module")
def cluster(tmp_path_factory):
    with origin("k3s", tmp_path_factory.mktemp("k3s")) as made:
        yield made


def test_status_check_and_maintain(cluster):
    day_two.observe_and_maintain(cluster)


@pytest.mark.sampled("layout")
def test_reboot(cluster):
    day_two.reboot(cluster)


@pytest.mark.sampled("layout")
def test_timers(cluster):
    day_two.schedule_backups(cluster)
    day_two.schedule_maintenance(cluster)


def test_keys_are_restored_over_grpc(cluster):
    day_two.overwrite_keys(cluster)
    day_two.restore_from_history(cluster)


def test_a_restore_is_left_to_k3s(cluster):
    with day_two.undisturbed(cluster):
        assert day_two.refusals(cluster, "restore", restore_from="/any.db") == {"managed_elsewhere"}
