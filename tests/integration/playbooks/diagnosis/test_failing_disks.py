# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Disks that fail under an idle member. The data of n2 is on ext4, and the WAL of n3 on XFS."""

from __future__ import annotations

import os
from contextlib import ExitStack, closing

import pytest

from tests.integration.playbooks import incidents
from tests.integration.playbooks.deployment import prepared
from tests.support import reboots
from tests.support.failing_disk import FailingDisk
from tests.support.findings import failures_in
from tests.support.site import codes

pytestmark = [
    pytest.mark.slow,
    pytest.mark.expensive,
    pytest.mark.timeout(900),
    pytest.mark.skipif(os.geteuid() != 0, reason="only root can mount loop devices"),
]

DATA, WAL = "/var/lib/etcd", "/srv/wal"


@pytest.fixture(scope="module")
def shared(tmp_path_factory):
    folder = tmp_path_factory.mktemp("failing")
    with prepared(folder, tls=False, wal_dir=WAL, settings={}) as made, ExitStack() as stack:

        def mount(name, path, file_system):
            pid = made.containers[name].attrs["State"]["Pid"]
            return stack.enter_context(closing(FailingDisk(folder / f"{name}.img", path, file_system, pid)))

        made.disks = {"n2": mount("n2", DATA, "ext4"), "n3": mount("n3", WAL, "xfs")}
        made.play("deploy")
        incidents.write_keys(made)
        yield made


@pytest.fixture
def site(shared):
    wait_idle(shared)
    yield shared
    incidents.assert_intact(shared)


def wait_idle(site):
    """A member that still has to commit a write to its database would exit at once."""
    site.on_all(incidents.until(f"[ -z \"$(find {DATA} {WAL} -type f -newermt '-2 seconds')\" ]"))


def first_failure(site, playbook, **options):
    first, *_others = failures_in(site.run(playbook, **options))
    print(first)
    return first["code"], first["member"]


def refusal_of(site, playbook, *options, **variables):
    before = site.pids
    failures = site.failures(playbook, *options, **variables)
    print(failures[0]["msg"])
    assert site.pids == before
    (code,) = codes(failures)
    return code


def repair(site, name):
    site.shell(name, incidents.STOP)
    site.disks[name].repair()
    site.shell(name, "timeout 120 systemctl start etcd")
    site.play("check")


@pytest.mark.follows("disk_read_only")
def test_ext4_after_an_error(site):
    site.disks["n2"].force_error()
    assert first_failure(site, "check", exit_code=2) == first_failure(site, "status") == ("disk_read_only", "n2")
    assert refusal_of(site, "restart") == "disk_read_only"
    assert refusal_of(site, "reboot", "--limit", "n2", reboot_options=reboots.OPTIONS) == "disk_read_only"
    assert refusal_of(site, "replace", member="n2") == "disk_read_only"
    # The next write would end n2, and so the quorum.
    assert refusal_of(site, "restart", "--limit", "n1") == refusal_of(site, "remove", member="n1") == "disk_read_only"
    task = {"quorum.etcd.etcd_restart": {"name": "n2", "endpoints": [f"http://{site.address('n2')}:2379"]}}
    assert refusal_of(site, site.write_play(hosts="n2", tasks=[task])) == "disk_read_only"
    site.play("backup")
    repair(site, "n2")
    site.play("restart", members=["n2"])


@pytest.mark.follows("disk_error")
def test_a_file_system_that_has_shut_down(site):
    """etcd exits when it next looks for WAL files to purge, which may be at any point of this test."""
    site.disks["n3"].shut_down()
    assert first_failure(site, "check", exit_code=2) == ("disk_error", "n3")
    for playbook in ("status", "check"):
        printed = site.printed(playbook)
        assert (printed.count("[disk_error]"), "whole_result" in printed) == (1, False), printed
    before = site.pids
    assert codes(site.failures("restart")) == {"disk_error"}
    assert {**site.pids, "n3": ""} == {**before, "n3": ""}
    repair(site, "n3")


def test_a_disk_that_hangs(site):
    listing = f"find {WAL} -printf '%p\\n' | sort"
    before = site.shell("n3", listing)
    site.disks["n3"].freeze()
    try:
        assert first_failure(site, "check", exit_code=2) == ("disk_error", "n3")
        assert refusal_of(site, "restart") == "disk_error"
    finally:
        site.disks["n3"].thaw()
    site.play("check")
    assert site.shell("n3", listing) == before
