# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The databases of an etcd 3.6 cluster say that a member has lost its vote, rightly or not."""

import pytest

from tests.integration.playbooks.deployment import NAMES, prepared
from tests.integration.playbooks.incidents import MEMBER, START, STOP, until
from tests.support.findings import cause_in, failures_in, follow
from tests.support.site import codes
from tests.support.tested_releases import ETCD_3_6

pytestmark = [pytest.mark.slow, pytest.mark.expensive, pytest.mark.several_releases, pytest.mark.timeout(900)]

LEARNER = "etcdctl member list | grep 'true$'"
WRITE = "for number in $(seq 30); do etcdctl put key$number value; done"


def restart_all(site):
    site.on_all(STOP)
    site.on_all(START)
    site.wait_healthy()


def join_with_an_update(site):
    """The update comes between the start and the promotion of n3."""
    site.group = NAMES
    site.kill_after("Start etcd", "deploy")
    site.shell("n1", until(LEARNER))
    member_id = site.shell("n1", LEARNER).partition(",")[0]
    site.shell("n1", f"etcdctl member update {member_id} --peer-urls=http://{site.address('n3')}:2380")
    site.play("deploy")


def test_status_finds_the_lost_vote_restart_is_refused_and_replace_repairs_it(tmp_path):
    with prepared(tmp_path, tls=False) as site:
        for name in NAMES:
            site.copy_release(ETCD_3_6, name, "/opt/etcd/bin")
        site.group = NAMES[:2]
        site.play("deploy")
        join_with_an_update(site)
        restart_all(site)
        # After a Raft snapshot and another restart, the member's metric no longer shows it.
        site.on_all("echo ETCD_SNAPSHOT_COUNT=5 >> /etc/etcd/etcd.env")
        restart_all(site)
        site.shell("n1", WRITE)
        site.on_all("sed -i /ETCD_SNAPSHOT_COUNT/d /etc/etcd/etcd.env")
        restart_all(site)
        assert "\netcd_server_is_learner 0\n" in site.cluster.live[2].gateway.get("/metrics", 5)[1]

        cause = cause_in(site.run("status"), "vote_lost", "n3")
        pids = site.pids
        assert codes(site.failures("restart")) == {"would_lose_quorum"}
        assert site.pids == pids
        assert follow(cause, site.shell, site.failures) == ["replace"]

        assert failures_in(site.run("check")) == []
        site.shell("n1", STOP)
        site.shell("n3", until("etcdctl put key value"))


def test_the_outdated_database_of_a_voter_that_returns_by_snapshot_is_no_finding(tmp_path):
    names = (*NAMES, "n4")
    with prepared(tmp_path, tls=False, names=names, settings={"snapshot-catchup-entries": 5}) as site:
        for name in names:
            site.copy_release(ETCD_3_6, name, "/opt/etcd/bin")
        site.group = NAMES
        site.play("deploy")
        site.group = names
        site.kill_after("Start etcd", "deploy")
        site.shell("n2", until(LEARNER))
        site.shell("n2", STOP)
        member_id = site.shell("n1", LEARNER).partition(",")[0]
        site.shell("n1", until(f"etcdctl member promote {member_id}"))
        site.shell("n1", "for number in $(seq 150); do etcdctl put key value; done")
        site.play("deploy")
        site.shell("n2", until(f"""grep -aq '"learners":.{int(member_id, 16)}' {MEMBER}/snap/db"""))
        site.shell("n2", f"ls {MEMBER}/snap/*.snap")

        assert failures_in(site.run("status")) == []
        assert failures_in(site.run("check")) == []


def test_the_only_member_that_does_not_count_a_vote_is_the_one_to_rebuild(tmp_path):
    with prepared(tmp_path, tls=False, settings={"snapshot-count": 100}) as site:
        for name in NAMES:
            site.copy_release(ETCD_3_6, name, "/opt/etcd/bin")
        site.group = NAMES[:2]
        site.play("deploy")
        join_with_an_update(site)
        # Only n1 replays the update before a Raft snapshot covers it.
        site.shell("n1", "systemctl restart etcd")
        site.shell("n1", "for number in $(seq 150); do etcdctl put key value; done")

        cause = cause_in(site.run("status"), "votes_differ", "n1")
        assert follow(cause, site.shell, site.failures) == ["replace"]
        assert failures_in(site.run("check")) == []
