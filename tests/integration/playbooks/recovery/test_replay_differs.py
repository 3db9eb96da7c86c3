# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A restore on three hosts whose replay differs from the cluster, and the ways out that its refusal names."""

from __future__ import annotations

import pytest

from tests.integration.playbooks.recovery.test_repeated_replay import keys, put
from tests.integration.playbooks.recovery.test_undo import BACKUPS
from tests.support.next_steps import arguments_in, step_of
from tests.support.site import Site, hosts_with_systemd
from tests.support.tested_releases import ETCD_3_6

pytestmark = [pytest.mark.slow, pytest.mark.expensive, pytest.mark.timeout(1800)]

REJECTED_TRANSACTION = "printf '\\nput /app/rejected value\\nget /app/a --rev 100000\\n\\n\\n' | etcdctl.sh txn"


@pytest.mark.several_releases
@pytest.mark.follows("replay_differs")
def test_a_replay_that_differs_from_one_member_changes_nothing_until_the_user_chooses(tmp_path):
    with hosts_with_systemd(tmp_path, "n1", "n2", "n3", version=ETCD_3_6) as hosts:
        site = Site(tmp_path, hosts, backup_schedule="2099-01-01", backup_before_change=False)
        site.play("deploy")
        put(site, "a")
        backup = site.shell("n2", f"sleep 1; systemctl start etcd-backup; ls {BACKUPS}/*.db | tail -n 1")
        put(site, "b")
        site.shell("n1", f"! {REJECTED_TRANSACTION}")
        put(site, "c")
        source = {"restore_from": backup, "forget": "etcd"}
        pids = site.pids

        refused = site.failure("restore", restore_until="end", **source)
        assert (refused["refusal"]["code"], site.pids) == ("replay_differs", pids)
        key_restore = site.failure("restore_keys", restore_until="end", restore_keys="/app/*", restore_from=backup)
        assert key_restore["refusal"]["code"] == "replay_differs"

        site.play("restore", "--check", restore_until="end", accept="replay_differs", **source)
        site.play("restore", *arguments_in(step_of(refused)), **source)
        # The result is the state of n1, or that of the other two members, depending on whose WAL reaches furthest.
        assert keys(site) in (["a", "b"], ["a", "b", "rejected"])
