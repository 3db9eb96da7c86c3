# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The command that `restore --check` prints first brings a deleted namespace back, without an outage."""

from __future__ import annotations

import time
from contextlib import closing

import pytest

from tests.integration.real_clients.config_map_load import ConfigMapLoad
from tests.integration.real_clients.control_plane import control_plane
from tests.integration.real_clients.namespaces import SECRET_VALUE, Namespace, routine_deletions
from tests.support.leaks import leaks
from tests.support.printed_commands import play_in_shell, run_in_shell, undo_commands

pytestmark = [pytest.mark.slow, pytest.mark.expensive, pytest.mark.timeout(1200)]

SETTLING_SECONDS = 60
"""The time that the controllers get to delete the restored objects again."""


@pytest.fixture
def site(tmp_path):
    with control_plane(tmp_path) as made:
        yield made


def change_after_the_backup(shop):
    """Leaves 200 Secrets. The one that is deleted on purpose must not return."""
    shop.remove("secrets", "secret-0")
    shop.add_secrets(range(150, 201))
    shop.change("secrets", "secret-1", stringData={"password": f"{SECRET_VALUE}-rotated"})
    shop.change("deployments", "web", spec={"replicas": 3})
    shop.wait_for("pods", 3)
    shop.wait_for("secrets", 200)


def test_the_printed_command_restores_a_deleted_namespace(site, capsys):
    shop = Namespace(site.api_server, "shop")
    jobs = Namespace(site.api_server, "jobs")
    shop.create()
    jobs.create()
    shop.add_application()
    shop.add_secrets(range(150))
    processes = site.processes()

    with closing(ConfigMapLoad([site.api_server])) as writer, routine_deletions(jobs):
        site.play("backup")
        backup = max(site.folder.glob("etcd-backups/etcd/*.db"))
        change_after_the_backup(shop)
        expected = shop.contents()
        shop.delete()
        site.compact()

        listing = play_in_shell(site, "restore", "--check", restore_from=str(backup), forget="etcd")
        assert shop.phase() is None
        assert shop.objects("secrets") == []
        output = run_in_shell(site, undo_commands(listing)[0])
        time.sleep(SETTLING_SECONDS)
        writes = writer.report()

    with capsys.disabled():
        print(f"\n[measured] writes in another namespace: {writes}")
    assert shop.phase() == "Active"
    assert shop.contents() == expected
    assert len(shop.objects("pods")) == 3
    assert writes.failures + writes.restart_failures == ()
    assert writes.lost == frozenset()
    assert writes.unseen == frozenset()
    assert site.processes() == processes
    assert leaks(listing + output, {SECRET_VALUE: "a Secret"}) == {}
