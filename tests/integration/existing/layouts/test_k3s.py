# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A stand-in for k3s, whose client port speaks only gRPC."""

from __future__ import annotations

import pytest

from tests.integration.existing import day_two
from tests.integration.existing.cluster import origin

pytestmark = [pytest.mark.slow, pytest.mark.expensive, pytest.mark.timeout(600)]

ALTERNATIVES = {
    "restart": "systemctl restart k3s",
    "remove": "kubectl delete node",
    "restore": "k3s server --cluster-reset --cluster-reset-restore-path",
    "recover": "k3s server --cluster-reset",
    "rotate_certificates": "k3s certificate rotate",
    "monitor": "--etcd-expose-metrics",
    "deploy": "k3s",
    "adopt": "k3s",
}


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


def test_the_rest_is_refused_with_the_command_of_k3s(cluster):
    with day_two.undisturbed(cluster):
        for playbook, command in ALTERNATIVES.items():
            refusal = day_two.failures(cluster, playbook, member="any", restore_from="/any.db")[0]["refusal"]
            assert (refusal["code"], command in refusal["next_step"]) == ("managed_elsewhere", True)
