# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A run starts, stops and replaces only what its plan names. The tests of `pair` share it, and run in order."""

from __future__ import annotations

import pytest

from etcd_testbed import archives
from tests.integration.existing import day_two
from tests.integration.existing.cluster import origin
from tests.support.next_steps import arguments_in, step_of
from tests.support.site import codes
from tests.support.tested_releases import ETCD_3_6, ETCD_3_7

pytestmark = [pytest.mark.slow, pytest.mark.expensive, pytest.mark.timeout(900)]

OLD, NEW = ETCD_3_6, ETCD_3_7
UNITS = "/etc/systemd/system"
TIMERS = "etcd-backup.timer etcd-maintain.timer"
STALE_LINK = f"{UNITS}/timers.target.wants/etcd-backup.timer"
AS_RELEASED = f"""
set -e
sed -i 's/^PartOf=/BindsTo=/; /^StopWhenUnneeded=/d' {UNITS}/etcd-*.timer
mkdir -p {UNITS}/timers.target.wants
ln -sf {UNITS}/etcd-backup.timer {STALE_LINK}
systemctl daemon-reload
"""
APP = f"""
printf '[Unit]\\nRequires=etcd.service\\nWants=etcd-events.service\\n[Service]\\nExecStart=/bin/sleep 1d\\n' \\
    > {UNITS}/app.service
systemctl daemon-reload && systemctl start app && systemctl stop etcd-events
"""


def wait_for(cluster, name, state, units):
    states = f"$(systemctl is-active {units} | sort -u)"
    cluster.shell(name, f"""timeout 60 sh -c 'until [ "{states}" = {state} ]; do sleep 0.2; done'""")


def test_timers_follow_their_member_and_never_start_it(tmp_path):
    with origin("kubespray", tmp_path) as cluster:
        day_two.succeeds(cluster, "maintain", maintain_schedule="2099-01-01")
        cluster.shell("node3", "systemctl disable --now etcd")
        cluster.wait_healthy(2)
        starts = cluster.starts()
        day_two.back_up(cluster, backup_schedule="2099-01-01")
        assert len(day_two.changes(day_two.succeeds(cluster, "backup", backup_schedule="2099-01-01"))) == 1
        texts = cluster.shell("node1", f"cat {UNITS}/etcd-*.timer")
        for name in cluster.names:
            cluster.shell(name, AS_RELEASED)
        day_two.succeeds(cluster, "backup", "--check")
        cluster.shell("node1", f"test -L {STALE_LINK} && grep BindsTo {STALE_LINK}")
        day_two.back_up(cluster)
        for name in cluster.names:
            assert cluster.shell(name, f"test ! -L {STALE_LINK} && cat {UNITS}/etcd-*.timer") == texts
        cluster.shell("node3", f"systemctl start {TIMERS} timers.target etcd-backup.service")
        wait_for(cluster, "node3", "inactive", f"etcd {TIMERS}")
        wait_for(cluster, "node1", "active", TIMERS)
        assert cluster.starts() == starts

        cluster.shell(
            "node3", f"sed -i s/^Restart=.*/Restart=on-failure/ {UNITS}/etcd.service; systemctl daemon-reload"
        )
        for command in ("systemctl start etcd", "systemctl restart etcd", "pkill -KILL -x etcd; sleep 1"):
            cluster.shell("node3", command)
            wait_for(cluster, "node3", "active", f"etcd {TIMERS}")
        # A removed member also exits by itself.
        cluster.shell("node3", "pkill -TERM -x etcd")
        wait_for(cluster, "node3", "inactive", f"etcd {TIMERS}")


@pytest.fixture(scope="module")
def pair(tmp_path_factory):
    """An adopted cluster with a backup timer, and an events cluster that reaches its binary through a link."""
    with origin("kubespray", tmp_path_factory.mktemp("pair"), size=1, version=OLD, events=True) as cluster:
        link = f"ln -s /usr/local/bin/etcd /opt/etcd; sed -i s,/usr/local/bin/,/opt/, {UNITS}/etcd-events.service"
        cluster.shell("node1", f"{link}; systemctl daemon-reload")
        day_two.back_up(cluster, service="etcd", backup_schedule="2099-01-01", backup_rehearse=True)
        day_two.succeeds(cluster, "adopt", service="etcd")
        yield cluster


@pytest.mark.several_releases
def test_a_reboot_brings_the_other_member_back(pair):
    pair.shell("node1", f"systemctl disable etcd-events; {AS_RELEASED}")
    plan = day_two.result_of(day_two.succeeds(pair, "reboot", "--check"), "Plan the cluster changes")
    assert "etcd-events" in plan["text"]
    day_two.reboot(pair)
    pair.shell("node1", f"systemctl is-active etcd-events && ! grep BindsTo {UNITS}/etcd-backup.timer")


@pytest.mark.several_releases
def test_a_reload_leaves_a_stopped_etcd_alone_and_a_restart_names_it(pair):
    pair.shell("node1", APP)
    app = pair.starts(unit="app")
    client = {"name": "app", "hosts": "etcd", "dest": "/etc/app", "reload_command": "systemctl restart app"}
    day_two.succeeds(pair, "deploy", clients=[client])
    assert pair.starts(unit="app") != app
    wait_for(pair, "node1", "inactive", "etcd-events")
    plan = day_two.result_of(day_two.succeeds(pair, "restart", "--check"), "Plan the cluster changes")
    assert "etcd-events" in plan["text"]
    pair.shell("node1", "systemctl stop app")


@pytest.mark.several_releases
@pytest.mark.follows("would_affect_other_etcd", foreign=True)
def test_an_upgrade_leaves_a_shared_binary_alone_and_the_timer_follows(pair):
    archive = archives.pack(pair.folder, NEW)
    checksum = archive.with_name(f"{archive.name}.checksum").read_text()
    source = {"install_from": "archive", "archive": str(archive), "archive_checksum": checksum, "upgrade_to": NEW}
    starts = pair.starts()
    pair.shell("node1", "systemctl start etcd-events")
    failures = day_two.failures(pair, "upgrade", **source)
    assert (codes(failures), pair.starts()) == ({"would_affect_other_etcd"}, starts)
    advised, events = arguments_in(step_of(failures[0]), "upgrade"), pair.starts(unit="etcd-events")
    day_two.succeeds(pair, "upgrade", *advised, **source)
    assert OLD in pair.shell("node1", "/opt/etcd --version")
    assert pair.starts(unit="etcd-events") == events
    binary = pair.shell("node1", "grep rehearse_with /etc/quorum-etcd/etcd/backup.conf").split('"')[3]
    assert NEW in pair.shell("node1", f"systemctl start etcd-backup.service && {binary} --version")
    assert day_two.changes(day_two.succeeds(pair, "deploy", *advised, **source)) == []
