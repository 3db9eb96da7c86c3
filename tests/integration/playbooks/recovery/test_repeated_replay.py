# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A point-in-time restore from the backup of a host that does not do the replay: killed, repeated and redone."""

from __future__ import annotations

import json

import pytest

from tests.integration.playbooks.recovery.test_undo import BACKUPS, kill_when
from tests.support.ansible_playbook import environment_for_commit
from tests.support.next_steps import arguments_in, step_of
from tests.support.site import Site, hosts_with_systemd

pytestmark = [pytest.mark.slow, pytest.mark.expensive, pytest.mark.timeout(1800)]

# Version 0.4.0, which saved a result under the name of its backup, and wrote no restore records.
FIRST_RELEASE_WITH_REPLAY = "b45af43b"
RECORDS_OF_RESULTS = f"""grep -l '"replay"' {BACKUPS}/*.json; true"""


@pytest.fixture
def site(tmp_path):
    with hosts_with_systemd(tmp_path, "n1", "n2", "n3") as hosts:
        yield Site(tmp_path, hosts, backup_schedule="2099-01-01", backup_before_change=False)


def put(site, key):
    """Writes a key, and returns the index of its entry."""
    site.shell("n1", f"etcdctl.sh put /app/{key} value")
    statuses = json.loads(site.shell("n1", "etcdctl.sh endpoint status --write-out json"))
    return max(status["Status"]["raftIndex"] for status in statuses)


def keys(site):
    return site.shell("n1", "etcdctl.sh get --prefix --keys-only /app/").replace("/app/", "").split()


def deploy_and_write(site):
    """Returns the variables that restore a backup on n2 with the key a, and the entries of the later keys."""
    site.play("deploy")
    put(site, "a")
    # The name of a backup has its second, and the deployment has just taken one on each host.
    backup = site.shell("n2", f"sleep 1; systemctl start etcd-backup; ls {BACKUPS}/*.db | tail -n 1")
    return {"restore_from": backup, "forget": "etcd"}, {key: put(site, key) for key in "bcd"}


def saved_results(site):
    records = site.on_all(RECORDS_OF_RESULTS)
    return [(host, record.removesuffix(".json")) for host in records for record in records[host].split()]


def delete_saved_results(site):
    results = saved_results(site)
    assert results
    for host, path in results:
        site.shell(host, 'rm "$1" "$1.json"', path)


def kill_after_first_activation(site, **variables):
    kill_when(site, "Activate the restored data", "restore", "--forks=1", **variables)
    assert set(site.pids.values()) == {"0"}


def repeat_before_and_after_a_write(site, key, command):
    assert site.changes("restore", **command) == []
    put(site, key)
    assert site.failure("restore", **command)["refusal"]["code"] == "already_restored"


def test_the_same_command_finishes_a_killed_restore_and_then_changes_nothing(site):
    source, entries = deploy_and_write(site)
    command = {**source, "restore_until": entries["c"]}
    kill_after_first_activation(site, **command)
    assert list(dict(saved_results(site))) == ["n2"]
    site.play("restore", **command)
    repeat_before_and_after_a_write(site, "later", command)
    assert keys(site) == ["a", "b", "c", "later"]

    earlier = {**source, "restore_until": entries["b"], "restore_again": "earlier"}
    kill_when(site, "Stop etcd", "restore", **earlier)
    kill_after_first_activation(site, **earlier)
    delete_saved_results(site)
    site.play("restore", **earlier)
    delete_saved_results(site)
    repeat_before_and_after_a_write(site, "last", earlier)
    assert keys(site) == ["a", "b", "last"]


@pytest.mark.follows("already_restored")
def test_a_restore_that_version_0_4_has_begun_is_finished_and_not_repeated(site, tmp_path):
    site.environment = environment_for_commit(FIRST_RELEASE_WITH_REPLAY, tmp_path / "earlier")
    source, entries = deploy_and_write(site)
    command = {**source, "restore_until": entries["c"], "restore_again": "label"}
    kill_after_first_activation(site, **command)
    ((host, path),) = saved_results(site)
    assert (host != "n2", path) == (True, source["restore_from"])

    site.environment = {}
    site.play("restore", **command)
    # This is the state if that version had finished the restore itself.
    site.on_all("rm -r /var/lib/quorum-etcd/etcd.restores")
    repeat_before_and_after_a_write(site, "later", command)
    site.play("restore", "--check", **source, restore_until=entries["b"], restore_again="earlier")

    delete_saved_results(site)
    refused = site.failure("restore", **command)
    assert (refused["refusal"]["code"], keys(site)) == ("already_restored", ["a", "b", "c", "later"])
    site.play("restore", *arguments_in(step_of(refused)), **command)
    assert keys(site) == ["a", "b", "c"]
