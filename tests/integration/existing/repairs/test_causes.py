# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""On another tool's cluster, each cause gets its code, and its next step repairs the cluster."""

from __future__ import annotations

import pytest

from tests.integration.existing import day_two
from tests.integration.existing.cluster import origin
from tests.integration.playbooks.incidents import fails_after
from tests.support.findings import cause_in, follow
from tests.support.variants import sample

pytestmark = [pytest.mark.slow, pytest.mark.expensive, pytest.mark.timeout(900)]


@pytest.fixture(scope="module")
def shared(tmp_path_factory):
    """etcd 3.4 writes to the journal without levels."""
    with origin("debian", tmp_path_factory.mktemp("causes"), size=5, version="3.4") as made:
        made.put("kept", "value")
        yield made


@pytest.fixture
def cluster(shared):
    yield shared
    shared.wait_healthy(5)
    assert shared.get("kept") == "value"


def repair(cluster, code, *members):
    return follow(cause_in(cluster.run("status"), code, *members), cluster.shell, cluster.failures)


def test_data_of_another_user(cluster):
    cluster.shell("node2", fails_after(f"chown -R root {cluster.layout.data_dir}/member"))
    assert repair(cluster, "wrong_ownership", "node2") == ["chown", "restart"]


@pytest.mark.parametrize("is_adopted", sample([False, True]))
def test_two_damaged_members_of_five(cluster, is_adopted):
    if is_adopted:
        day_two.succeeds(cluster, "adopt")
    for name in ("node1", "node4"):
        cluster.shell(name, fails_after(f"truncate --size=5000 {cluster.layout.data_dir}/member/snap/db"))
    assert repair(cluster, "data_damaged", "node1", "node4")[:2] == ["remove", "replace"]
    assert cluster.shell("node4", "systemctl is-enabled etcd") == "enabled"
