# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Backups with writes that the members lack: those that a stale member has missed, and those of an earlier cluster."""

import pytest

from tests.integration.playbooks.recovery.test_repeated_replay import keys, put
from tests.support.findings import findings_in
from tests.support.next_steps import arguments_in, step_of
from tests.support.site import Site, hosts_with_systemd

pytestmark = [pytest.mark.slow, pytest.mark.expensive, pytest.mark.timeout(1800)]

MISSED = [f"missed{number:02}" for number in range(30)]


@pytest.mark.follows("later_writes_exist", "already_restored")
def test_status_and_recover_lead_to_the_backup_and_a_repeated_restore_is_refused(tmp_path):
    with hosts_with_systemd(tmp_path, "n1", "n2", "n3") as hosts:
        site = Site(tmp_path, hosts)
        site.play("deploy")
        put(site, "early")
        site.shell("n1", "systemctl stop etcd")
        site.shell("n2", 'for key; do etcdctl.sh put "/app/$key" value; done', *MISSED)
        site.play("backup")
        site.on_all("systemctl stop etcd; rm -r /var/lib/etcd/*", ["n2", "n3"])

        advice = " ".join(finding["next_step"] for finding in findings_in(site.run("status", exit_code=2)))
        refused = site.failure("recover", recover_from="n1")
        command = arguments_in(step_of(refused), "restore")
        assert (refused["refusal"]["code"], arguments_in(advice, "restore")) == ("later_writes_exist", command)
        assert "quorum.etcd.recover" not in advice

        site.play("restore", *command)
        assert keys(site) == ["early", *MISSED]
        assert site.changes("restore", *command) == []

        put(site, "later")
        repeated = site.failure("restore", *command)
        assert (repeated["refusal"]["code"], "later" in keys(site)) == ("already_restored", True)
        site.play("restore", *command, *arguments_in(step_of(repeated)))
        assert keys(site) == ["early", *MISSED]


def test_the_backup_of_an_earlier_cluster_with_the_same_id_does_not_stop_a_recovery(tmp_path):
    with hosts_with_systemd(tmp_path, "n1") as hosts:
        site = Site(tmp_path, hosts)
        site.play("deploy")
        site.shell("n1", 'for key; do etcdctl.sh put "/app/$key" value; done', *MISSED)
        site.play("backup")
        site.shell("n1", "systemctl stop etcd; rm -r /var/lib/etcd/*")
        site.play("deploy", forget="etcd")
        for key in "abc":
            put(site, key)
        site.play("backup")
        put(site, "d")
        site.shell("n1", "systemctl stop etcd; echo damaged | tee /var/lib/etcd/*/member/snap/db")

        refused = site.failure("recover")
        assert refused["refusal"]["code"] != "later_writes_exist"
        site.play("recover", *arguments_in(step_of(refused)))
        assert keys(site) == ["a", "b", "c", "d"]
