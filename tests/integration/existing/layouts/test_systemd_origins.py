# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The other layouts under systemd."""

from __future__ import annotations

import pytest

from tests.integration.existing import day_two
from tests.integration.existing.cluster import origin

pytestmark = [pytest.mark.slow, pytest.mark.expensive, pytest.mark.timeout(1200)]

SETTINGS = {
    "autobase": {"ETCD_INITIAL_ELECTION_TICK_ADVANCE": "false", "ETCD_CLIENT_CERT_AUTH": "false"},
    "debian": {"ETCD_AUTO_COMPACTION_RETENTION": "2h", "ETCD_MAX_REQUEST_BYTES": "4194304"},
    "handmade": {"ETCD_QUOTA_BACKEND_BYTES": str(3 * 1024**3), "ETCD_WAL_DIR": "/var/lib/kv-wal/wal"},
    "pigsty": {"ETCD_QUOTA_BACKEND_BYTES": str(8 * 1024**3), "ETCD_AUTO_COMPACTION_RETENTION": "24h"},
}


@pytest.fixture(scope="module", params=SETTINGS)
def layout(request):
    return request.param


@pytest.fixture(scope="module")
def cluster(layout, tmp_path_factory):
    with origin(layout, tmp_path_factory.mktemp(layout), spare=1) as made:
        yield made


@pytest.mark.sampled("layout")
def test_status_check_and_maintain(cluster):
    day_two.observe_and_maintain(cluster)


@pytest.mark.sampled("layout")
def test_monitor(cluster):
    day_two.monitor(cluster)


@pytest.mark.sampled("layout")
def test_timers(cluster):
    day_two.schedule_maintenance(cluster)
    day_two.schedule_backups(cluster)


@pytest.mark.sampled("layout")
def test_restart(cluster):
    day_two.restart(cluster)


@pytest.mark.sampled("layout")
def test_reboot(cluster):
    day_two.reboot(cluster)


@pytest.mark.sampled("layout")
def test_restore(cluster):
    day_two.restore(cluster)


@pytest.mark.sampled("layout")
def test_recover(cluster):
    day_two.recover(cluster, f"systemctl stop {cluster.layout.unit}")


@pytest.mark.follows("not_adoptable", foreign=True)
@pytest.mark.sampled("layout")
def test_a_new_host_joins_the_adopted_cluster(cluster, layout):
    # No host of these has the key of the CA. The handmade cluster gets it, and Pigsty keeps its certificates.
    if layout == "handmade":
        with day_two.undisturbed(cluster):
            (failure,) = day_two.failures(cluster, "adopt", certificates="private_ca")
        directory = cluster.inventory.parent / "etcd-ca" / "etcd"
        assert (failure["refusal"]["code"], f"{directory}/ca.key" in failure["msg"]) == ("not_adoptable", True)
        directory.mkdir(0o700, parents=True)
        for key in ("ca.key", "peer-ca.key"):
            (directory / key).write_text(cluster.layout.ca.key)
    day_two.adopt(cluster, **day_two.login(cluster))
    assert SETTINGS[layout].items() <= day_two.environment(cluster).items()
    if layout == "pigsty":
        assert day_two.environment(cluster)["ETCD_CERT_FILE"] == "/etc/etcd/server.crt"
        cluster.layout.install_certificates(cluster.hosts["node4"])
    day_two.join_spare(cluster, **day_two.login(cluster))
    assert SETTINGS[layout].items() <= day_two.environment(cluster, "node4").items()
