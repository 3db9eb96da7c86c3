# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""`recover` and `restore` find faults before they stop a member, and resume after an interruption.

The tests run in order. The cluster begins with a last survivor that still runs.
"""

from __future__ import annotations

from contextlib import closing

import pytest

from tests.integration.modules.restoring import small_snapshot
from tests.integration.playbooks.deployment import BUSY_PORT, deployed
from tests.support.ansible_playbook import TaskEnded
from tests.support.site import codes
from tests.support.variants import sample

pytestmark = [pytest.mark.slow, pytest.mark.expensive, pytest.mark.timeout(1200)]

MEMBER = "/var/lib/etcd/data/member"
VALUE = "x" * 500
# The host, the commands that cause and undo the fault, and the code of the failure.
FAULTS = {
    "binary": ("n1", "mv /opt/etcd/bin/etcd /root/", "mv /root/etcd /opt/etcd/bin/", "server_error"),
    "log": ("n1", f"cd {MEMBER} && mv wal/*.wal .", f"cd {MEMBER} && mv *.wal wal/", "data_damaged"),
    "space": (
        "n2",
        "printf '#!/bin/sh\\necho 1000' > /usr/local/bin/df && chmod +x /usr/local/bin/df",
        "rm /usr/local/bin/df",
        "too_little_room",
    ),
}


@pytest.fixture(scope="module")
def site(tmp_path_factory):
    with deployed(tmp_path_factory.mktemp("recover"), tls=False) as made:
        for number in range(50):
            made.cluster.live[0].gateway.put(f"key{number}", VALUE)
        made.shell("n1", f"timeout 60 sh -c 'until grep -q key49 {MEMBER}/snap/db; do sleep 0.1; done'")
        made.on_all(f"systemctl stop etcd && rm -r {MEMBER}", ["n2", "n3"])
        yield made


@pytest.mark.parametrize("fault", sample(FAULTS))
def test_a_fault_is_found_before_the_stop(site, fault):
    host, cause, undo, code = FAULTS[fault]
    pids = site.pids
    site.shell(host, cause)
    failures = site.failures("recover", recover_from="n1")
    site.shell(host, undo)
    assert (codes(failures), site.pids) == ({code}, pids), failures


def test_a_bad_configuration_is_found_before_the_stop(site):
    pids = site.pids
    failures = site.failures("recover", recover_from="n1", metrics_urls=[f"http://127.0.0.1:{BUSY_PORT}"])
    assert (codes(failures), site.pids) == ({"preflight_failed"}, pids)


@pytest.mark.follows("data_damaged")
def test_the_database_alone_is_recovered_with_consent_and_after_kills(site, tmp_path):
    site.shell("n1", f"dd if=/dev/zero of=$(ls {MEMBER}/wal/*.wal) bs=4096 seek=3 count=1 conv=notrunc")
    pids = site.pids
    assert (codes(site.failures("recover", recover_from="n1")), site.pids) == ({"data_damaged"}, pids)
    consent = {"recover_from": "n1", "recover_database_only": True, "backup_dir": str(tmp_path)}
    # Killed once the data are staged, and again once the first host has them in place.
    for results in (3, 4):
        with closing(iter(site.launch("recover", "--forks=1", **consent))) as events:
            restores = 0
            while restores < results:
                task = next(event for event in events if isinstance(event, TaskEnded))
                assert task.outcome in ("ok", "skipped"), task
                restores += "was_in_place" in task.result
    assert site.failures("recover", **consent) == []
    site.wait_healthy()
    for member in site.cluster.live:
        assert member.gateway.range("key49")[1]["key49"][0] == VALUE
    # One final snapshot for each run, and no trial snapshot.
    assert len(list(tmp_path.rglob("*.db"))) == 3


@pytest.fixture(scope="module")
def snapshot(tmp_path_factory):
    return small_snapshot(tmp_path_factory.mktemp("snapshots"))


def restore(site, path, **variables):
    return site.failures("restore", restore_from=str(path), forget="etcd", **variables)


def test_failed_rehearsal_on_one_host_stops_no_member(site, snapshot):
    pids = site.pids
    script = '#!/bin/sh\n[ "$1" = --version ] && exec /usr/bin/etcd --version'
    site.shell("n2", f"cd /opt/etcd/bin; mv etcd real; echo '{script}' > etcd; chmod +x etcd")
    try:
        assert codes(restore(site, snapshot)) == {"rehearsal_failed"}
    finally:
        site.shell("n2", "cd /opt/etcd/bin; mv real etcd")
    assert site.pids == pids


@pytest.mark.follows("restore_interrupted")
def test_a_restore_resumes_after_a_power_cut_between_its_renames(site, snapshot):
    assert restore(site, snapshot) == []
    site.on_all(f"systemctl stop etcd; mv {MEMBER} {MEMBER}.new")
    assert codes(site.failures("deploy", forget="etcd")) == {"restore_interrupted"}
    assert set(site.pids.values()) == {"0"}
    assert restore(site, snapshot) == []
    assert set(site.on_all("etcdctl get key299 --print-value-only").values()) == {"x" * 100}
