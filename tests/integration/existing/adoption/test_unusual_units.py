# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Hand-made units that a run must not mistake, replace blindly, or leave half stopped."""

from __future__ import annotations

import pytest
from cryptography import x509

from tests.integration.existing import day_two
from tests.integration.existing.cluster import origin
from tests.integration.existing.effective import effective, files_and_process
from tests.integration.existing.generated import BINARY, HOME, Description

pytestmark = [pytest.mark.slow, pytest.mark.expensive, pytest.mark.timeout(1200)]

UNITS = "/etc/systemd/system"
SETTINGS = "/etc/quorum-etcd/etcd/etcd.env"


def single(tmp_path, **description):
    return origin("generated", tmp_path, size=1, description=Description(**description))


def install(cluster, path, text):
    host = cluster.hosts["node1"]
    host.file(path, text)
    host.queue("systemctl daemon-reload")
    host.apply()


def refused(cluster, playbook, **variables):
    """The codes of a run that must leave the host as it is."""
    before = files_and_process(cluster)
    found = day_two.refusals(cluster, playbook, **variables)
    assert files_and_process(cluster) == before
    return found


def states(cluster, *units):
    return set(cluster.shell("node1", f"systemctl is-active {' '.join(units)}; true").split())


@pytest.mark.follows("not_understood", foreign=True)
def test_a_stopped_script_is_restored_once_its_variables_are_set(tmp_path):
    with single(tmp_path, style="opaque", unit="store") as cluster:
        cluster.put("key", "saved")
        restore, files = {"restore_from": day_two.back_up(cluster), "forget": "etcd"}, cluster.configuration()
        day_two.restart(cluster)
        cluster.put("key", "later")
        cluster.shell("node1", "systemctl disable --now store")
        assert refused(cluster, "restore", **restore) == {"not_understood"}
        described = {"service": "store", "data_dir": cluster.layout.data_dir, "program_dir": cluster.layout.program_dir}
        day_two.succeeds(cluster, "restore", **restore, **described)
        day_two.reconnect(cluster)
        cluster.shell("node1", "systemctl enable store")
        assert (cluster.get("key"), cluster.configuration()) == ("saved", files)


def test_dependent_units_are_named_and_run_again_also_after_a_kill(tmp_path):
    with single(tmp_path, dependency="Requires") as cluster:
        restore = {"restore_from": day_two.back_up(cluster), "forget": "etcd"}
        plan = day_two.result_of(day_two.succeeds(cluster, "restore", "--check", **restore), "Plan the cluster changes")
        assert ["app.service" in plan["text"], "web.service" in plan["text"]] == [True, True]
        cluster.kill_after("Stop etcd", "restore", changed=True, **restore)
        assert states(cluster, "app", "web") == {"inactive"}
        # A restore kills etcd, so systemd calls the unit failed unless etcd has exited first.
        assert states(cluster, "etcd") in ({"inactive"}, {"failed"})
        day_two.succeeds(cluster, "restore", **restore)
        assert states(cluster, "etcd", "app", "web") == {"active"}
        day_two.reconnect(cluster)
        # Neither unit is enabled.
        day_two.reboot(cluster)
        assert states(cluster, "etcd", "app", "web") == {"active"}


def test_a_dependent_unit_that_does_not_return_fails_the_run_until_it_does(tmp_path):
    with single(tmp_path, dependency="BindsTo") as cluster:
        day_two.succeeds(cluster, "adopt")
        install(cluster, f"{UNITS}/web.service.d/a.conf", "[Service]\nExecStartPre=/bin/test -e /ready\n")
        assert day_two.refusals(cluster, "restart") == day_two.refusals(cluster, "deploy") == {"restart_failed"}
        assert "web.service" in day_two.failures(cluster, "check")[0]["msg"]
        cluster.shell("node1", "touch /ready")
        day_two.succeeds(cluster, "deploy")
        assert states(cluster, "etcd", "app", "web") == {"active"}

        # With BindsTo, they also stop when etcd fails.
        install(
            cluster,
            f"{UNITS}/etcd.service.d/a.conf",
            f"[Service]\nExecStartPre=/bin/sh -c '! grep -q WALS {SETTINGS}'\n",
        )
        assert day_two.refusals(cluster, "deploy", settings={"max-wals": 3}) == {"rolled_back"}
        assert states(cluster, "etcd", "app", "web") == {"active"}


def test_a_key_without_a_flag_prevents_the_adoption(tmp_path):
    with single(tmp_path, style="config", tls="ca_key", allowed_cn=True) as cluster:
        assert refused(cluster, "adopt") == {"would_drop_settings"}
        assert effective(cluster)["other clients"] == {False}


def test_adoption_keeps_directives_lifetimes_timers_and_a_copy_of_the_unit(tmp_path):
    lines = {
        "unit_lines": ("Before=timers.target", "BindsTo=base.service"),
        "service_lines": (
            "IPAddressDeny=192.0.2.0/24",
            "ExecStopPost=/bin/echo {{ text }}",
            "Environment=NO_PROXY=a,b ETCD_UNSUPPORTED_ARCH=arm64",
        ),
    }
    with single(tmp_path, tls="ca_key", **lines) as cluster:
        day_two.back_up(cluster, backup_schedule="Mon 03:00", backup_keep=3)
        before, unit = effective(cluster), cluster.shell("node1", f"cat {UNITS}/etcd.service")
        assert refused(cluster, "adopt", unit_settings={"Nice": 1}) == {"would_drop_settings"}
        day_two.adopt(cluster)
        after = effective(cluster)
        for name in ("Before", "BindsTo", "IPAddressDeny", "ExecStopPost", "NO_PROXY", "ETCD_UNSUPPORTED_ARCH"):
            assert before[name] <= after[name], name
        assert cluster.shell("node1", f"cat {UNITS}/etcd.service.replaced") == unit
        assert states(cluster, "etcd-backup.timer") == {"active"}
        directory = "/etc/quorum-etcd/etcd"
        cluster.shell(
            "node1", f"grep 'Mon 03:00' {UNITS}/etcd-backup.timer && grep '\"keep\": 3' {directory}/backup.conf"
        )
        issued = x509.load_pem_x509_certificate(cluster.shell("node1", f"cat {directory}/pki/server.crt").encode())
        assert (issued.not_valid_after_utc - issued.not_valid_before_utc).days == 3650


@pytest.mark.follows("settings_overridden", "rolled_back", foreign=True)
def test_settings_that_a_drop_in_overrides_are_refused_or_rolled_back(tmp_path):
    drop_in, quota = f"{UNITS}/etcd.service.d/a.conf", {"settings": {"quota-backend-bytes": 2**30}}
    with single(tmp_path, style="config", drop_in=(f"Environment=ETCD_CONFIG_FILE={HOME}/store.yml",)) as cluster:
        assert refused(cluster, "adopt") == {"settings_overridden"}
        install(cluster, drop_in, "")
        day_two.succeeds(cluster, "adopt")
        install(cluster, drop_in, f"[Service]\nEnvironment=ETCD_CONFIG_FILE={HOME}/store.yml\n")
        assert refused(cluster, "deploy", **quota) == {"settings_overridden"}
        install(cluster, drop_in, f"[Service]\nExecStart=\nExecStart={BINARY} --config-file {HOME}/store.yml\n")
        assert day_two.refusals(cluster, "deploy", **quota) == {"rolled_back"}
        install(cluster, drop_in, "")
        day_two.succeeds(cluster, "deploy", **quota)
        assert day_two.environment(cluster)["ETCD_QUOTA_BACKEND_BYTES"] == str(2**30)


def test_the_default_peer_url_of_a_single_member_is_updated(tmp_path):
    with origin("debian", tmp_path, size=1) as cluster:
        url = cluster.hosts["node1"].url(2380, "http")
        install(cluster, "/etc/default/etcd", f"ETCD_LISTEN_PEER_URLS={url}\nETCD_INITIAL_ADVERTISE_PEER_URLS={url}\n")
        cluster.shell("node1", "systemctl restart etcd")
        cluster.wait_healthy()
        day_two.adopt(cluster)
        assert url in cluster.shell("node1", "etcdctl member list")


def test_the_units_of_clients_and_of_other_backups_are_left_alone(tmp_path):
    with single(tmp_path) as cluster:
        day_two.succeeds(cluster, "adopt")
        others = {
            "confd.service": "[Service]\nExecStart=/usr/bin/confd -backend etcdv3 -node http://127.0.0.1:2379\n",
            "etcd-backup.service": "[Service]\nType=oneshot\nExecStart=/bin/true\n",
            "etcd-backup.timer": "[Timer]\nOnCalendar=daily\n",
        }
        for name, text in others.items():
            install(cluster, f"{UNITS}/{name}", f"{text}[Install]\nWantedBy=multi-user.target\n")
        cluster.shell("node1", "systemctl enable confd; systemctl enable --now etcd-backup.timer")
        assert day_two.changes(day_two.succeeds(cluster, "deploy")) == []
        assert refused(cluster, "deploy", backup_schedule="daily") == {"managed_elsewhere"}
        assert states(cluster, "etcd-backup.timer") == {"active"}
