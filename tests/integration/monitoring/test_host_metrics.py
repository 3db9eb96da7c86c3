# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The metrics of a deployed host, through node_exporter and Prometheus."""

import json
import re
import shutil
import subprocess

import pytest

from etcd_testbed import waiting
from tests.integration.playbooks.deployment import NAMES, PREPARE, Deployment
from tests.support.site import hosts_with_systemd

from .programs import NODE_EXPORTER, needs_prometheus
from .test_alerts import RULES, firing
from .test_files import DASHBOARD, SECONDS, SERVER, prometheus

pytestmark = [needs_prometheus, pytest.mark.slow, pytest.mark.expensive, pytest.mark.timeout(900)]

DIRECTORY = "/var/lib/prometheus/node-exporter"
GIVEN = {
    "certificates": "private_ca",
    "textfile_dir": DIRECTORY,
    "backup_schedule": "2099-01-01",
    "backup_wal_interval": 3600,
    "backup_rehearse": True,
    "backup_host_offsite_command": ["test", "-f", "{path}", "-a", "!", "-e", "/srv/offline"],
    "backup_recipients": [],
    "maintain_schedule": "2099-01-01",
    "settings": {"unsafe-no-fsync": True, "quota-backend-bytes": 8 * 2**20},
}
EXPORTER = f"--collector.disable-defaults --collector.textfile --collector.textfile.directory={DIRECTORY}"
FILL = "while head -c 1000000 /dev/zero | etcdctl.sh put big; do :; done"
# Each fault adds its alerts to those before it.
FAULTS = (
    ("true", ""),
    ("touch /srv/offline; systemctl start etcd-backup", "BackupFailed"),
    ("rm /var/backups/etcd/*.db; chmod 500 /var/backups/etcd; systemctl start etcd-archive", "ArchiveIncomplete"),
    ("systemctl stop etcd-backup.timer", "TaskOverdue"),
    (FILL, "AlarmActive"),
    ("sed -i s/client.key/missing.key/ /etc/etcd/maintain.conf; systemctl start etcd-maintain", "MaintenanceFailed"),
    ("echo > /etc/etcd/pki/peer.crt", "CertificateExpiresSoon CertificateExpiryImminent"),
)
DAY = 86400


def test_each_fault_raises_its_alert_and_each_panel_has_data(tmp_path):
    with hosts_with_systemd(tmp_path, *NAMES) as hosts:
        site = Deployment(tmp_path, hosts, tls=True)
        site.on_all(PREPARE)
        assert site.failures("deploy", **GIVEN) == []
        subprocess.run(
            ["docker", "cp", shutil.which(NODE_EXPORTER), f"{site.containers['n1'].id}:/usr/bin/"], check=True
        )
        site.shell("n1", f"systemd-run --uid=nobody {NODE_EXPORTER} {EXPORTER}")
        node = {"job_name": "node", "static_configs": [{"targets": [f"{hosts['n1']['etcd_address']}:9100"]}]}
        times = dict.fromkeys(SERVER["global"], "1s")
        with prometheus(tmp_path, {"global": times, "rule_files": [str(RULES)], "scrape_configs": [node]}) as answer:
            panels = (
                target["expr"] for one in json.loads(DASHBOARD.read_text())["panels"] for target in one["targets"]
            )
            queries = [query.replace("$cluster", "etcd") for query in panels if "quorum_etcd_" in query]
            queries += [*re.findall(r"quorum_etcd_\w+", RULES.read_text()), "node_textfile_scrape_error == 0"]
            waiting.until("samples", lambda: next((query for query in queries if not answer(query)), None), SECONDS)
            days = {one["metric"]["kind"]: round(float(one["value"][1]) / DAY) for one in answer(queries[0])}
            assert days == {"leaf": 365, "ca": 3650}
            assert {one["metric"]["task"] for one in answer(queries[1])} == {
                "backup",
                "archive",
                "rehearsal",
                "maintain",
            }
            expected = set()

            def difference():
                return ", ".join({one["metric"]["alertname"] for one in answer("ALERTS")} ^ expected) or None

            for command, alerts in FAULTS:
                # reset-failed clears systemd's limit of five starts in ten seconds.
                site.shell("n1", f"{command}; systemctl reset-failed etcd-metrics; systemctl restart etcd-metrics")
                expected.update(f"Etcd{name}" for name in alerts.split())
                waiting.until(f"the alerts {expected}", difference, SECONDS)


@pytest.mark.parametrize(
    ("metric", "value", "alerts"),
    [
        ('certificate_expiry_timestamp_seconds{kind="leaf",path="a",', 31 * DAY, ""),
        ('certificate_expiry_timestamp_seconds{kind="leaf",path="a",', 29 * DAY, "CertificateExpiresSoon"),
        (
            'certificate_expiry_timestamp_seconds{kind="ca",path="a",',
            7 * DAY,
            "CAExpiresSoon CertificateExpiryImminent",
        ),
        ("export_timestamp_seconds{", 0, "HostMetricsStale"),
        ("alarms_known{", 0, "AlarmsUnknown"),
        ("damaged_members{", 1, "DatabaseDamaged"),
    ],
)
def test_the_alerts_that_need_time_fire_on_samples(metric, value, alerts, tmp_path):
    samples = {metric: value, "certificate_renewal_seconds{": 30 * DAY}
    series = {f'quorum_etcd_{name}cluster="orders"}}': f"{one}x120" for name, one in samples.items()}
    assert firing(series, 90, tmp_path) == {f"Etcd{name}" for name in alerts.split()}
