# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Changes that meet a slow member, a stopped cluster, a killed run, or a point of no return."""

from __future__ import annotations

import re

import pytest

from etcd_testbed import waiting
from tests.integration.playbooks.deployment import NAMES, deployed, prepared
from tests.support.next_steps import arguments_in, step_of
from tests.support.site import codes
from tests.support.variants import sample

pytestmark = [pytest.mark.slow, pytest.mark.expensive, pytest.mark.timeout(1200)]

FAILS = {"ExecStartPre": "/bin/false"}
# The test decides when the start continues.
WAITS = "/bin/sh -c 'until test -e /run/continue; do sleep 0.2; done'"
IS_WAITING = "systemctl show --property=SubState --value etcd"


@pytest.fixture(scope="module")
def deployment(tmp_path_factory):
    with deployed(tmp_path_factory.mktemp("rollback"), tls=False) as made:
        yield made


@pytest.fixture
def site(deployment):
    """Each test ends with a working cluster that has the files of the inventory."""
    files = deployment.files
    deployment.on_all("rm -f /run/continue")
    with deployment.survives():
        yield deployment
        assert deployment.files == files


@pytest.mark.follows("restart_failed")
@pytest.mark.parametrize("becomes_ready", sample([True, False]))
def test_a_slow_member_is_not_rolled_back(site, becomes_ready):
    slow = {"ExecStartPre": WAITS}
    assert codes(site.failures("deploy", unit_settings=slow, wait_timeout=10)) == {"restart_failed"}
    assert sorted(site.on_all(IS_WAITING).values()) == ["running", "running", "start-pre"]
    if becomes_ready:
        site.on_all("touch /run/continue")
        assert site.failures("deploy", unit_settings=slow) == []
    assert site.failures("deploy", wait_timeout=20) == []


def test_a_stopped_cluster_is_started_with_its_previous_files(site):
    site.on_all("systemctl stop etcd")
    assert codes(site.failures("deploy", unit_settings=FAILS)) == {"rolled_back"}


def test_a_task_that_is_killed_before_its_rollback_is_finished_with_the_old_variables(site):
    with site.killed_after("Stage", "deploy", results=3, unit_settings={"ExecStartPre": [WAITS, "/bin/false"]}):
        waiting.until("the start", lambda: None if "start-pre" in site.on_all(IS_WAITING).values() else "none", 120)
    site.on_all("for pid in $(pgrep -x timeout); do kill -9 $(ps -o ppid= $pid); done; touch /run/continue")
    assert site.failures("deploy") == []


@pytest.mark.parametrize(("name", "results"), [("Stage", 3), ("Restart", 1)])
def test_a_killed_run_is_undone_with_the_old_variables(site, name, results):
    files = site.files
    with site.killed_after(name, "deploy", unit_settings={"LimitNOFILE": 10000}, results=results):
        assert site.files != files
    assert site.failures("deploy") == []
    assert not any(
        " 10000 " in line for line in site.on_all("grep 'open files' /proc/$(pgrep -x etcd)/limits").values()
    )


def test_a_member_that_stops_during_discovery_is_started_again(site):
    """The restart of a killed run may stop it after discovery has read the processes, and before it asks systemd."""
    wrapper = "/usr/local/bin/systemctl"
    lines = """'#!/bin/sh' 'mkdir /run/stopped 2>&- && /bin/systemctl stop etcd' 'exec /bin/systemctl "$@"'"""
    site.shell("n2", f"printf '%s\\n' {lines} > {wrapper} && chmod +x {wrapper}")
    failures = site.failures("deploy")
    site.shell("n2", f"rm {wrapper} && rmdir /run/stopped")
    assert failures == []


def test_a_binary_that_was_replaced_by_hand_is_restored(site):
    site.release('[ ! -d "$ETCD_DATA_DIR/member" ] || exit 1')
    site.containers["n1"].put_archive("/root", (site.folder / "release.tar.gz").read_bytes())
    site.shell("n1", "install /root/release/etcd /opt/etcd/bin/etcd")
    assert codes(site.failures("restart", members=["n1"])) == {"rolled_back"}
    site.shell("n1", "cmp /root/release/etcd /opt/etcd/bin/etcd.rejected && rm /opt/etcd/bin/etcd.rejected")


@pytest.mark.follows("inventory_differs", "invalid_variable")
def test_a_restart_needs_known_members_and_their_unit_files(site):
    site.shell("n2", "rm /etc/systemd/system/etcd.service && systemctl daemon-reload")
    assert codes(site.failures("restart", members=["n9"])) == {"invalid_variable"}
    (refused,) = site.failures("restart", members=["n2"])
    assert refused["refusal"]["code"] == "inventory_differs"
    assert site.failures("deploy", *arguments_in(step_of(refused), "deploy")) == []
    assert site.failures("restart", members=["n2"]) == []


def test_a_migration_to_tls_is_rolled_back(site):
    assert codes(site.failures("migrate_tls", tls=True, unit_settings=FAILS)) == {"rolled_back"}
    site.on_all("rm -r /etc/etcd/pki")


@pytest.mark.follows("member_unhealthy")
def test_a_migration_to_tls_continues_once_a_stopped_member_is_started(tmp_path):
    with deployed(tmp_path, tls=False) as site:
        site.variables.update(tls=True, allow_plaintext=False)
        with site.killed_after("Update the peer URLs", "migrate_tls", changed=True):
            pass
        site.shell("n3", "systemctl stop etcd")
        refused = site.failure("migrate_tls")
        assert codes([refused]) == {"member_unhealthy"}
        site.shell("n3", re.search(r"\((systemctl .*?)\)", step_of(refused))[1])
        site.wait_healthy()
        site.play("migrate_tls")
        members = site.cluster.member_list()
        assert [url.partition(":")[0] for member in members for url in member["peerURLs"]] == ["https"] * 3


@pytest.mark.follows("inventory_differs", "invalid_variable")
def test_a_host_joins_with_tls_once_the_peers_have_migrated(tmp_path):
    with prepared(tmp_path, tls=False, names=(*NAMES, "n4")) as site:
        site.group.remove("n4")
        site.play("deploy")
        site.variables.update(tls=True, allow_plaintext=False)
        site.play("migrate_tls")
        site.group.append("n4")
        pids = site.pids
        assert codes(site.failures("deploy", tls=False, allow_plaintext=True)) == {"invalid_variable"}
        assert (site.pids, len(site.cluster.member_list())) == (pids, 3)

        refused = site.failure("migrate_tls")
        assert codes([refused]) == {"inventory_differs"}
        site.play("deploy", *arguments_in(step_of(refused), "deploy"))
        site.connect()
        site.wait_healthy()
        members = site.cluster.member_list()
        assert [url.partition(":")[0] for member in members for url in member["peerURLs"]] == ["https"] * 4


def test_a_schedule_that_systemd_rejects_can_be_removed(site):
    assert site.failures("deploy", backup_schedule="Mon-Fri 03:00") == []
    site.on_all(
        "systemctl stop etcd-backup.timer; sed -i 's/Mon-Fri/never/' /etc/systemd/system/etcd-backup.timer;"
        "systemctl daemon-reload"
    )
    assert site.failures("deploy") == []


@pytest.mark.follows("rollback_failed")
def test_deploy_finishes_a_failed_rollback_once_its_cause_is_fixed(site):
    member = "/var/lib/etcd/data/member"
    locks_out = {"ExecStartPre": f"/bin/sh -c 'chmod 0 {member}; exit 1'"}
    assert codes(site.failures("deploy", unit_settings=locks_out)) == {"rollback_failed"}
    site.on_all(f"chmod 0700 {member}")
    assert site.failures("deploy") == []
