# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What `restore_keys` prints undoes accidents in Kubernetes, without an outage. The tests share the cluster."""

from __future__ import annotations

import re
import time
from contextlib import closing

import pytest

from tests.integration.real_clients.config_map_load import ConfigMapLoad
from tests.integration.real_clients.control_plane import control_plane
from tests.integration.real_clients.namespaces import SECRET_VALUE, Namespace, routine_deletions
from tests.support.leaks import leaks
from tests.support.printed_commands import play_in_shell, run_in_shell, undo_commands

pytestmark = [pytest.mark.slow, pytest.mark.expensive, pytest.mark.timeout(1200)]

DEPENDENTS = "statefulsets,secrets,persistentvolumeclaims"
SETTLING_SECONDS = 60
"""The time that the controllers get to delete the restored objects again."""


@pytest.fixture(scope="module")
def site(tmp_path_factory):
    with control_plane(tmp_path_factory.mktemp("kubernetes")) as made:
        made.kubectl.define_databases()
        yield made


def back_up(site):
    site.play("backup")
    return str(max(site.folder.glob("etcd-backups/etcd/*.db")))


def first_command(site, backup):
    return undo_commands(play_in_shell(site, "restore_keys", restore_from=backup))[0]


def run_after_restart(site, command):
    """Follows the refusal, and returns the output of the successful run."""
    assert "would_be_garbage_collected" in run_in_shell(site, command, succeeds=False)
    site.restart_manager()
    output = run_in_shell(site, command)
    time.sleep(SETTLING_SECONDS)
    return output


def add_databases(site, namespace):
    """Returns the arguments of kubectl that list the objects, and their UIDs."""
    site.kubectl(f"create namespace {namespace}")
    site.kubectl.add_databases(namespace)
    objects = f"databases,{DEPENDENTS} -n {namespace}"
    uids = site.kubectl.uids(objects)
    assert len(uids) == 12
    return objects, uids


def change_after_the_backup(shop):
    """Leaves 200 Secrets. The one that is deleted on purpose must not return."""
    shop.remove("secrets", "secret-0")
    shop.add_secrets(range(150, 201))
    shop.change("secrets", "secret-1", stringData={"password": f"{SECRET_VALUE}-rotated"})
    shop.change("deployments", "web", spec={"replicas": 3})
    shop.wait_for("pods", 3)
    shop.wait_for("secrets", 200)


def test_the_printed_command_restores_a_namespace_with_encrypted_secrets(site, capsys):
    shop = Namespace(site.api_server, "shop")
    jobs = Namespace(site.api_server, "jobs")
    shop.create()
    jobs.create()
    shop.add_application()
    shop.add_secrets(range(150))
    assert "k8s:enc:" in site.shell("etcd1", "etcdctl.sh get /registry/secrets/shop/secret-1 | grep -ao k8s:enc:")
    processes = site.processes()

    with closing(ConfigMapLoad([site.api_server])) as writer, routine_deletions(jobs):
        backup = back_up(site)
        change_after_the_backup(shop)
        expected = shop.contents()
        shop.delete()
        site.compact()

        listing = play_in_shell(site, "restore_keys", restore_from=backup)
        assert shop.phase() is None
        assert shop.objects("secrets") == []
        output = run_after_restart(site, undo_commands(listing)[0])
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


@pytest.mark.follows("would_be_garbage_collected")
def test_a_namespace_whose_owners_were_deleted_first_stays_only_after_the_restart(site):
    backup = back_up(site)
    objects, uids = add_databases(site, "owned")
    site.kubectl("delete -n owned database/orders database/stock database/users namespace/owned")
    command = first_command(site, backup)

    lost = run_in_shell(site, f"{command} -e etcd_cluster_accept=would_be_garbage_collected", succeeds=False)
    assert "verification_failed" in lost
    assert "/owned/" in lost.partition("verification_failed")[2]

    run_after_restart(site, command)
    assert site.kubectl.uids(objects) == uids


def test_a_definition_returns_with_its_resources_and_their_dependents(site):
    backup = back_up(site)
    add_databases(site, "defined")
    objects = f"customresourcedefinitions,databases,{DEPENDENTS} -n defined"
    uids = site.kubectl.uids(objects)
    site.kubectl("delete crd databases.example.com")
    site.kubectl.wait_for(f"{DEPENDENTS} -n defined", 0)
    run_after_restart(site, first_command(site, backup))
    assert site.kubectl.uids(objects) == uids


@pytest.mark.follows("deletion_in_progress")
def test_a_namespace_that_is_stuck_on_finalizers_is_rescued(site):
    backup = back_up(site)
    objects, uids = add_databases(site, "stuck")
    site.kubectl("""patch -n stuck database orders --type merge -p '{"metadata": {"finalizers": ["a.example/b"]}}'""")
    site.kubectl("delete namespace stuck --wait=false")
    site.kubectl.wait_for(objects, 1)
    command = first_command(site, backup)
    refused = run_in_shell(site, command, succeeds=False)
    assert "deletion_in_progress" in refused
    consent = re.search(r"-e etcd_cluster_accept=[\w,]+", refused)[0]
    run_after_restart(site, f"{command} {consent}")
    assert Namespace(site.api_server, "stuck").phase() == "Active"
    assert site.kubectl.uids(objects) == uids
