# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A member whose syncs are delayed by strace."""

import contextlib
import os
import shutil
import subprocess

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.health.causes import FOLLOWS
from ansible_collections.quorum.etcd.plugins.module_utils._core.health.disks import slow_disk_remedy

from etcd_testbed import waiting
from etcd_testbed.writer import Writer
from tests.support.differences import oldest_and_newest, sampled_from

from .driver import ensure, run_main, untouched

pytestmark = [
    pytest.mark.expensive,
    pytest.mark.parametrize("version", sampled_from(oldest_and_newest("3.4"))),
    pytest.mark.skipif(os.geteuid() != 0 or not shutil.which("strace"), reason="needs root and strace"),
]
TIMEOUTS = {"heartbeat_interval": 250, "election_timeout": 5000}


@contextlib.contextmanager
def slow_disk(cluster, member):
    """Each sync takes 2.7 s, and one has ended."""
    command = ["strace", "-f", "-p", str(member.pid), "-etrace=fdatasync", "-einject=fdatasync:delay_enter=2700000"]
    # The Go runtime's signals would fill the pipe, which stops strace and with it the member.
    command.append("-esignal=none")
    with subprocess.Popen(command, stderr=subprocess.PIPE, text=True) as tracer:
        try:
            assert "attached" in tracer.stderr.readline()
            cluster.put("key", "value")
            waiting.until("a slow sync", lambda: None if "DELAYED" in tracer.stderr.readline() else "none yet", 30)
            yield
        finally:
            tracer.kill()


def steps(cluster):
    """The findings that have a next step of their own."""
    findings = run_main("etcd_cluster_info", cluster.connection)["findings"]
    return [(finding["code"], finding["member"]) for finding in findings if finding["next_step"] != FOLLOWS]


@pytest.mark.parametrize("role", ["follower", "leader"])
@pytest.mark.etcd(size=3, flags=TIMEOUTS)
def test_the_disk_is_the_only_step_under_writes(cluster, role):
    member = cluster[role]
    other = next(follower for follower in cluster.followers if follower is not member)
    with slow_disk(cluster, member), Writer(cluster, rate=10):
        assert steps(cluster) == [("slow_disk", member.name)]
        run = ensure(cluster, other, check_mode=True, state="absent", request_timeout=2, wait_timeout=1)
    assert run["refusal"]["next_step"] == slow_disk_remedy(member.name), run


@pytest.mark.etcd(size=3, flags=TIMEOUTS, partitionable=True)
def test_a_disk_that_has_recovered_explains_no_blocked_port(cluster):
    member = cluster.followers[0]
    with slow_disk(cluster, member):
        assert steps(cluster) == [("slow_disk", member.name)]
    cluster.wait_healthy()
    member.block_peer_port()
    with untouched(cluster):
        assert steps(cluster)[0] == ("peer_url_unreachable", member.name)
