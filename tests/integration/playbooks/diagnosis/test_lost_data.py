# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Each loss of data gets its code, and its next step repairs the cluster. The tests share one cluster."""

from __future__ import annotations

import re

import pytest

from etcd_testbed import waiting
from tests.integration.playbooks import incidents
from tests.integration.playbooks.deployment import NAMES
from tests.integration.playbooks.incidents import (
    MEMBER,
    START,
    STOP,
    cause_of,
    fails_after,
    follow,
    recover,
    until,
    write_keys,
)
from tests.support.findings import cause_in
from tests.support.next_steps import arguments_in, step_of

pytestmark = [pytest.mark.slow, pytest.mark.expensive, pytest.mark.timeout(900)]


def test_data_that_was_put_back_after_a_failure(site):
    site.shell("n2", f"{STOP}; cp -a {MEMBER} /root/good")
    site.shell("n2", f"{fails_after(incidents.DAMAGE_WAL)}; {STOP}; rm -r {MEMBER}; mv /root/good {MEMBER}")
    cause = cause_of(site, "member_stopped", "n2")
    site.shell("n2", START)
    assert re.findall(r"quorum\.etcd\.(\w+)", cause["next_step"]) == ["deploy"]


def test_a_damaged_wal(site):
    site.shell("n2", fails_after(incidents.DAMAGE_WAL))
    cause = cause_in([task for task in site.run("deploy") if task.outcome == "failed"], "data_damaged", "n2")
    assert follow(site, cause) == ["replace"]


def test_a_reverted_disk(site):
    site.shell("n1", f"{STOP}; cp -a {MEMBER} /root/old; systemctl start etcd")
    write_keys(site)
    site.shell("n1", fails_after(f"rm -r {MEMBER}; mv /root/old {MEMBER}"))
    assert follow(site, cause_of(site, "data_outdated", "n1")) == ["replace"]


def test_lost_data_and_a_failed_join(site):
    site.shell("n3", fails_after(f"rm -r {MEMBER}"))
    cause = cause_of(site, "data_lost", "n3")
    with site.firewall("n3", "OUTPUT -p tcp --dport 2380 -m owner --uid-owner etcd -j REJECT"):
        cause_in(site.run("replace", *arguments_in(cause["next_step"], "replace")), "join_failed", "n3")
    assert follow(site, cause) == ["replace"]


@pytest.mark.parametrize("is_added_again", [False, True])
def test_a_removed_member(site, is_added_again):
    member_id = next(one["ID"] for one in site.cluster.member_list() if one["name"] == "n1")
    other = site.cluster.gateway_of(site.cluster.endpoints[1])
    waiting.for_change("the removal", lambda: other.member_remove(member_id), waiting.ALREADY_REMOVED)
    site.shell("n1", until("! pgrep -x etcd"))
    if is_added_again:
        peer_urls = [f"https://{site.address('n1')}:2380"]
        waiting.for_change("the addition", lambda: other.member_add(peer_urls), waiting.ALREADY_ADDED)
    assert follow(site, cause_of(site, "member_removed", "n1")) == ["deploy"]


def test_two_damaged_databases(site):
    site.shell("n1", fails_after(incidents.ZERO_DATABASE))
    site.shell("n2", fails_after(incidents.ZERO_KEY_PAGES))
    site.shell("n3", f"{STOP}; {START}")
    assert recover(site, cause_of(site, "data_damaged", "n1", "n2")) == "n3"


def test_only_damaged_databases(site, tmp_path):
    assert site.failures("backup", backup_dir=str(tmp_path)) == []
    (backup,) = tmp_path.rglob("*.db")
    site.on_all(fails_after(incidents.ZERO_DATABASE))
    cause = cause_of(site, "data_damaged", *NAMES)
    arguments = [one.replace("FILE", str(backup)) for one in arguments_in(cause["next_step"], "restore")]
    # The intact WALs have later writes than the backup.
    (refused,) = site.failures("restore", *arguments)
    assert refused["refusal"]["code"] == "later_writes_exist"
    arguments += arguments_in(step_of(refused))
    assert site.failures("restore", *arguments) == []
