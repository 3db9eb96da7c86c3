# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A key restore leaves out a released lock, and copies the keys that an accident or a whole restore has lost."""

from __future__ import annotations

import shlex

import pytest

from etcd_testbed.gateway import encoded
from tests.integration.playbooks.deployment import prepared
from tests.integration.playbooks.recovery.test_key_restore import delete, values, write
from tests.support.printed_commands import play_in_shell, run_in_shell, undo_commands

pytestmark = [pytest.mark.slow, pytest.mark.expensive, pytest.mark.timeout(1200)]


@pytest.fixture(scope="module")
def site(tmp_path_factory):
    variables = {"settings": {"unsafe-no-fsync": True}, "backup_before_change": True, "backup_schedule": "2099-01-01"}
    with prepared(tmp_path_factory.mktemp("lost"), tls=False, names=("n1",), **variables) as deployment:
        deployment.play("deploy")
        yield deployment


def call(site, path, **request):
    return site.ask(lambda gateway: gateway.call(path, request))


def backups(site):
    return set(site.folder.glob("etcd-backups/etcd/*.db"))


def back_up(site):
    earlier = backups(site)
    site.play("backup")
    (backup,) = backups(site) - earlier
    return str(backup)


def lock(site, name):
    """Takes a lock in a new session, and returns its key in base64."""
    return call(site, "/lock/lock", name=encoded(name), lease=call(site, "/lease/grant", TTL=3600)["ID"])["key"]


def test_a_released_lock_does_not_return(site):
    write(site, {"/app/data": "1"})
    lock(site, "/app/held")
    expected = values(site, "/app/")
    released = lock(site, "/app/lock")
    backup = back_up(site)
    call(site, "/lock/unlock", key=released)
    delete(site, "/app/")
    assert "/app/lock/" in play_in_shell(site, "restore_keys", restore_from=backup, restore_keys="/app/*")
    assert values(site, "/app/") == expected

    # This release follows the accident, so it deletes nothing, and only the WAL shows it.
    released = lock(site, "/app/lock")
    delete(site, "/app/")
    call(site, "/lock/unlock", key=released)
    listing = play_in_shell(site, "restore_keys")
    run_in_shell(site, undo_commands(listing, "restore_revision")[0])
    assert values(site, "/app/") == expected
    site.shell("n1", "timeout 20 etcdctl.sh lock /app/lock true")


def test_the_commands_for_a_put_after_the_accident_also_restore_the_backup(site):
    write(site, {"/stock/1": "1", "/stock/2": "2"})
    backup = back_up(site)
    delete(site, "/stock/")
    write(site, {"/jobs/1": "3"})
    delete(site, "/jobs/")
    arguments = site.arguments("restore_keys", restore_from=backup, restore_keys=["/stock/*", "/jobs/*"])
    refused = run_in_shell(site, shlex.join(["ansible-playbook", *arguments]), succeeds=False)
    for command in undo_commands(refused, "restore_from"):
        run_in_shell(site, command)
    assert (values(site, "/stock/"), values(site, "/jobs/")) == ({"/stock/1": "1", "/stock/2": "2"}, {"/jobs/1": "3"})


def test_the_backup_of_the_replaced_cluster_needs_no_consent(site):
    write(site, {"/orders/old": "1"})
    monday = back_up(site)
    write(site, {"/orders/new": "2"})
    earlier = backups(site)
    site.play("restore", restore_from=monday, forget="etcd")
    (replaced,) = backups(site) - earlier
    assert values(site, "/orders/") == {"/orders/old": "1"}
    site.play("restore_keys", restore_from=str(replaced), restore_keys="/orders/*")
    assert values(site, "/orders/") == {"/orders/old": "1", "/orders/new": "2"}
