# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A key restore finds the later puts although no WAL reaches back to its backup."""

from __future__ import annotations

import re
import shlex

import pytest

from etcd_testbed import waiting
from tests.integration.playbooks.deployment import prepared
from tests.integration.playbooks.recovery.test_key_restore import compact, delete, revision, values, write
from tests.support.printed_commands import run_in_shell, undo_commands

pytestmark = [pytest.mark.slow, pytest.mark.expensive, pytest.mark.timeout(1200)]

SETTINGS = {"unsafe-no-fsync": True, "snapshot-count": 10, "max-wals": 1}


def purge_wal(site):
    """Fills the first WAL segment of 64 MB, and waits until etcd has deleted it."""
    for _number in range(100):
        write(site, {"/filler": "x" * 1_000_000})
    compact(site)
    site.shell("n1", "etcdctl.sh defrag && systemctl restart etcd")
    first = "find /var/lib/etcd -name '0000000000000000-*.wal'"
    waiting.until("the WAL to be purged", lambda: site.shell("n1", first) or None, waiting.DEADLINE_SECONDS)


def restore(site, backup, pattern, succeeds):
    arguments = site.arguments("restore_keys", restore_from=str(backup), restore_keys=pattern)
    return run_in_shell(site, shlex.join(["ansible-playbook", *arguments]), succeeds)


def refusal(site, backup, pattern):
    start = revision(site)
    output = restore(site, backup, pattern, succeeds=False)
    assert ("later_writes_exist" in output, revision(site)) == (True, start)
    return output


def test_each_source_of_later_puts_is_refused_with_a_command_that_keeps_them(tmp_path):
    with prepared(tmp_path, tls=False, names=("n1",), settings=SETTINGS, backup_schedule="2099-01-01") as site:
        site.play("deploy")
        write(site, dict.fromkeys(("/same/key", "/backup/key", "/history/key", "/wal/key"), "1"))
        site.play("backup")
        (monday,) = site.folder.glob("etcd-backups/etcd/*.db")
        tuesday = {"/backup/key": "2", "/backup/new": "2"}
        write(site, {**tuesday, "/same/key": "1"})
        site.shell("n1", "systemctl start etcd-backup")
        delete(site, "/backup/")
        delete(site, "/same/")
        purge_wal(site)

        write(site, {"/history/key": "3"})
        delete(site, "/history/")
        (saving,) = re.findall(r"^ +(ansible-playbook .*)$", refusal(site, monday, "/history/*"), re.MULTILINE)
        (command,) = undo_commands(run_in_shell(site, saving), "restore_revision")
        run_in_shell(site, command)
        assert values(site, "/history/") == {"/history/key": "3"}

        (command,) = undo_commands(refusal(site, monday, "/backup/*"), "restore_revision")
        run_in_shell(site, command)
        assert values(site, "/backup/") == tuesday

        write(site, {"/wal/key": "4"})
        delete(site, "/wal/")
        compact(site)
        (command,) = undo_commands(refusal(site, monday, "/wal/*"))
        run_in_shell(site, command)
        assert values(site, "/wal/") == {"/wal/key": "4"}

        restore(site, monday, "/same/*", succeeds=True)
        assert values(site, "/same/") == {"/same/key": "1"}
