# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Full disks. Each member has a small file system of its own, and the tests share one cluster."""

import contextlib
import re

import pytest

from etcd_testbed.docker import ssh
from tests.integration.playbooks.deployment import prepared
from tests.integration.playbooks.diagnosis.test_timers import FILL, fire, outcomes
from tests.support.next_steps import step_of
from tests.support.site import codes, shared_directory

pytestmark = [pytest.mark.slow, pytest.mark.expensive, pytest.mark.timeout(900)]

DISK = "/var/lib/etcd"
GIVEN = {"maintain_schedule": "2099-01-01", "settings": {"unsafe-no-fsync": True, "quota-backend-bytes": 24 * 2**20}}
PUT = "head -c 1000000 /dev/zero | tr '\\0' v | etcdctl.sh put"
CLEAR = (
    """etcdctl.sh compact --physical $(etcdctl.sh put /app 1 >/dev/null; etcdctl.sh del --prefix /app -w fields """
    """| sed -n 's/"Revision" : //p'); etcdctl.sh defrag --cluster"""
)


@pytest.fixture(scope="module")
def shared(tmp_path_factory):
    with prepared(tmp_path_factory.mktemp("disks"), tls=False, capabilities=("SYS_ADMIN",), **GIVEN) as made:
        made.on_all(f"mkdir -p {DISK}; mount -t tmpfs -o size=500m,mode=755 etcd {DISK}")
        made.play("deploy")
        made.shell("n1", "etcdctl.sh put kept yes")
        yield made


@pytest.fixture
def site(shared):
    yield shared
    shared.on_all(f"rm -f {DISK}/other*")
    shared.wait_healthy()
    assert set(shared.on_all("etcdctl.sh put writable yes >/dev/null && etcdctl.sh get kept").values()) == {"kept\nyes"}
    assert not leftovers(shared)


def leave(site, name, megabytes):
    size = f"$(( ($(df -B1 --output=avail {DISK} | tail -1) - {megabytes}*1000000) / 4096 * 4096 ))"
    site.shell(name, f"rm -f {DISK}/other; fallocate -l {size} {DISK}/other")


def follow(site, step):
    ((name, megabytes),) = re.findall(r"on (n\d) has (\d+) MB", step)
    leave(site, name, int(megabytes))


def leftovers(site):
    return "".join(site.on_all(f"find {DISK} -name 'db.tmp*'").values())


def refused(site, code, playbook, *options, **variables):
    (failure,) = site.failures(playbook, *options, **variables)
    print(failure["msg"])
    assert codes([failure]) == {code}
    return failure


def findings(site, playbook):
    found = [task.result["findings"] for task in site.run(playbook) if "findings" in task.result][-1]
    return [(one["code"], one["member"]) for one in found if one["code"].startswith("disk_")]


def fill(site, live_keys):
    keys = f"for n in $(seq {live_keys}); do {PUT} /app/blobs/$n; done"
    site.shell("n1", f"{CLEAR}; {keys}; {FILL}")


@pytest.mark.follows("disk_full")
def test_a_member_with_a_full_disk_is_not_stopped(site):
    leave(site, "n2", 0)
    assert findings(site, "check") == [("disk_full", "n2")]
    before = site.pids, site.files
    step = step_of(refused(site, "disk_full", "restart"))
    assert (site.pids, site.files) == before
    follow(site, step)
    assert site.failures("restart", members=["n2"]) == []


@pytest.mark.follows("disk_read_only")
def test_a_member_with_a_read_only_disk_is_not_stopped(site):
    site.shell("n3", f"mount --make-private {DISK} && mount -o bind,ro {DISK} {DISK}")
    try:
        refused(site, "disk_read_only", "restart")
    finally:
        site.shell("n3", f"umount {DISK}")
    assert site.failures("restart", members=["n3"]) == []


def test_maintain_needs_room_for_the_copy_and_deletes_a_failed_one(site):
    fill(site, live_keys=12)
    leave(site, "n3", 8)
    failure = refused(site, "disk_full", "maintain")
    assert (failure["done"], leftovers(site)) == ([], "")
    refused(site, "server_error", "maintain", accept=["disk_full"])
    assert not leftovers(site)
    follow(site, step_of(failure))
    site.shell("n3", f"fallocate -l 10M $(find {DISK} -name db).tmp.1")
    assert site.failures("maintain") == []


def test_no_timer_defragments_a_member_without_room(site):
    fill(site, live_keys=12)
    leave(site, "n2", 8)
    first, second, third = fire(site)
    assert (outcomes([first, third]), leftovers(site)) == ({"cluster_unsettled"}, "")
    follow(site, second["error"])
    assert outcomes(fire(site, ["n2"])) == {"done"}


@contextlib.contextmanager
def tiny_disks(site, directories):
    """Mounts a file system of one block on each of these directories of n1, and on root's home."""
    site.shell("n1", "cp -aT /root/.ssh /run/root-ssh")
    site.shell("n1", f"for d in {directories} /root; do mount -t tmpfs -o size=4k full $d; done")
    # The mount hides the authorized keys, which sshd reads for every new connection.
    site.shell("n1", "chmod 700 /root && ln -s /run/root-ssh /root/.ssh")
    ssh.disconnect(shared_directory(site.folder))
    try:
        yield
    finally:
        site.shell("n1", f"umount --lazy {directories} /root")


def fill_up(site, directories):
    site.shell("n1", f"for d in {directories}; do cat /dev/zero > $d/other; done; true")


def test_status_and_check_need_no_room_for_temporary_files(site):
    with tiny_disks(site, "/tmp /var/tmp"):
        assert site.failures("status") == []
        # Ansible now fails in another way.
        fill_up(site, "/tmp /var/tmp /root")
        assert site.failures("check") == []


def test_a_host_whose_disks_are_all_full_is_diagnosed_and_not_restarted(site):
    directories = "/tmp /var/tmp /var/log /dev/shm"
    main_pid = "systemctl show --property=MainPID etcd"
    before = site.shell("n1", main_pid)
    with tiny_disks(site, directories):
        site.shell("n1", "mount -o remount,size=$(( $(df -B1 --output=used /run | tail -1) + 4096 )) /run")
        fill_up(site, f"{directories} /root /run {DISK}")
        try:
            assert findings(site, "status") == [("disk_full", "n1")]
            # The lease is a file in /run.
            refused(site, "path_unusable", "restart")
        finally:
            site.shell("n1", "rm /run/other; mount -o remount,size=100m /run")
        refused(site, "disk_full", "restart")
    assert site.shell("n1", main_pid) == before
