# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Point-in-time restores and encrypted backups, with TLS, authentication and a managed client."""

from __future__ import annotations

import contextlib
import json
import re
import shutil
import subprocess

import pytest
from ansible.parsing.vault import VaultLib, VaultSecret

from tests.integration.playbooks.client_site import client, client_site
from tests.integration.playbooks.incidents import ZERO_DATABASE, fails_after
from tests.support import findings
from tests.support.age_keys import new_key
from tests.support.ansible_playbook import TaskEnded
from tests.support.next_steps import arguments_in, step_of
from tests.support.tested_releases import ETCD_3_5, ETCD_3_6, ETCD_3_7
from tests.support.variants import sample

pytestmark = [pytest.mark.slow, pytest.mark.expensive, pytest.mark.timeout(1200)]

VALUE = "a-secret-value"
WRITE = f"for number in $(seq {{}} {{}}); do client app put /app/key$number {VALUE}; done"
BACKUPS = "/var/backups/etcd"


@contextlib.contextmanager
def encrypting_site(folder, members, **options):
    key = new_key(folder / "identity.txt")
    settings = {"unsafe-no-fsync": True, "bcrypt-cost": 4}
    variables = {"clients": [client("app")], "root_password": "root-secret", "settings": settings}
    with client_site(folder, members, client_hosts=["c1"], **variables, **options) as site:
        site.variables.update(backup_recipients=[key.recipient], backup_before_change=True)
        yield site, key


def as_root(site, arguments):
    files = "--cacert ca.crt --cert client.crt --key client.key --endpoints https://127.0.0.1:2379"
    return site.shell("n1", f"cd /etc/etcd/pki; etcdctl {files} --user root:root-secret {arguments}")


def data(site):
    """The keys with their revisions and leases, and all leases, users and roles. The role writes a health key."""
    queries = ("get --prefix /app/key", "lease list", "user list", "role list", "user get person", "role get reader")
    answers = (json.loads(as_root(site, f"{one} --write-out json")) for one in queries)
    return [{name: one[name] for name in one.keys() & {"kvs", "leases", "users", "roles", "perm"}} for one in answers]


def count_keys(site):
    return len(site.shell("c1", "client app get --prefix --keys-only /app/key").split())


def plaintext_on_controller(site):
    paths = (path for name in ("ansible", "etcd-backups") for path in (site.folder / name).rglob("*"))
    return [path for path in paths if path.is_file() and VALUE.encode() in path.read_bytes()]


def kill_when(site, task_name, *arguments, **variables):
    """With SIGKILL, after which Ansible cannot delete its temporary directory."""
    run = site.launch(*arguments, **variables)
    for event in run:
        if isinstance(event, TaskEnded) and task_name in event.name and not event.was_skipped:
            run.kill()
    assert run.exit_code < 0, run.text


@pytest.mark.several_releases
@pytest.mark.parametrize("release", sample((ETCD_3_5, ETCD_3_6, ETCD_3_7)))
def test_a_deletion_is_undone_from_the_backup_of_a_timer(release, tmp_path):
    with encrypting_site(tmp_path, ["n1", "n2", "n3"], release=release, backup_schedule="2099-01-01") as (site, _key):
        site.play("deploy")
        site.shell("c1", WRITE.format(1, 5))
        site.shell("n2", "sleep 1; systemctl start etcd-backup")
        site.shell("c1", WRITE.format(6, 12))
        lease = as_root(site, "lease grant 3600").split()[1]
        for command in (
            f"put /app/key-leased {VALUE} --lease {lease}",
            "role add reader",
            "role grant-permission reader read /app/ --prefix",
            "user add person:password",
            "user grant-role person reader",
        ):
            as_root(site, command)
        expected = data(site)
        site.shell("c1", "client app del --prefix /app/ && client app put /app/key-late write")
        as_root(site, "user delete person")

        backup = site.shell("n2", f"ls {BACKUPS}/*.db | tail -n 1")
        listed = site.failure("restore")
        assert (backup in listed["refusal"]["message"], backup in step_of(listed)) == (True, False)
        source = ["-e", f"etcd_cluster_restore_from={backup}"]
        site.play("status")
        assert (backup in site.output, "on n1, n2, n3" in site.output) == (True, True)
        pids = site.pids
        site.play("restore", "--check", *source, forget="etcd")
        (until,) = set(re.findall(r" 1[34] +app +(\d+) +\d+ +/app/\*", site.output))
        assert (VALUE in site.output, site.pids, plaintext_on_controller(site)) == (False, pids, [])

        variables = {"restore_until": until, "forget": "etcd"}
        kill_when(site, "Activate the restored data", "restore", *source, "--forks=1", **variables)
        assert plaintext_on_controller(site)
        site.play("restore", *source, **variables)
        assert (data(site), count_keys(site), plaintext_on_controller(site)) == (expected, 13, [])
        assert len(list(tmp_path.glob("etcd-backups/etcd/*.db.age"))) == 1
        # The client's health command has written a key since.
        assert site.failure("restore", *source, **variables)["refusal"]["code"] == "already_restored"


@pytest.fixture(scope="module")
def single(tmp_path_factory):
    """The tests that use it run in order."""
    offsite = ["cp", "{path}", f"{BACKUPS}/offsite-copy"]
    options = {"backup_schedule": "2099-01-01", "backup_host_offsite_command": offsite}
    with encrypting_site(tmp_path_factory.mktemp("single"), ["n1"], capabilities=("SYS_ADMIN",), **options) as made:
        yield made


def test_a_timer_encrypts_its_offsite_copy(single):
    site, key = single
    assert site.failure("deploy")["refusal"]["code"] == "binary_unavailable"
    assert site.shell("n1", "ls /etc/etcd 2> /dev/null; true") == ""
    subprocess.run(["docker", "cp", shutil.which("age"), f"{site.containers['n1'].id}:/usr/bin/"], check=True)
    site.play("deploy")
    site.shell("c1", WRITE.format(1, 3))
    site.shell("n1", "systemctl start etcd-backup")
    copy = site.folder / "offsite.db.age"
    subprocess.run(["docker", "cp", f"{site.containers['n1'].id}:{BACKUPS}/offsite-copy", copy], check=True)
    assert VALUE.encode() not in copy.read_bytes()
    assert VALUE.encode() in subprocess.check_output(["age", "--decrypt", "--identity", key.identity, copy])


def test_the_offsite_copy_is_restored_with_an_identity_in_vault(single):
    site, key = single
    vaulted, password = site.folder / "identity.vault", site.folder / "vault-password"
    password.write_text("vault-secret")
    vaulted.write_bytes(VaultLib().encrypt(key.identity.read_bytes(), VaultSecret(b"vault-secret")))
    site.shell("c1", WRITE.format(4, 6))
    variables = {"restore_from": str(site.folder / "offsite.db.age"), "backup_identity": str(vaulted), "forget": "etcd"}
    site.play("restore", "-vvv", f"--vault-password-file={password}", **variables)
    assert (count_keys(site), key.secret in site.output, plaintext_on_controller(site)) == (3, False, [])
    assert site.shell("n1", f"grep -rl {key.secret} /etc /root /tmp /var/lib /var/log /var/backups; true") == ""

    variables.update(backup_identity=str(key.identity), restore_until="end")
    assert site.failure("restore", **variables)["refusal"]["code"] == "wal_mismatch"
    site.play("restore", restore_again="with-the-wal", **variables)
    assert count_keys(site) == 6


def test_the_diagnosis_offers_the_wal_if_no_database_is_left(single):
    site, key = single
    site.play("backup")
    site.shell("c1", WRITE.format(7, 9))
    site.shell("n1", fails_after(ZERO_DATABASE))
    cause = findings.failures_in(site.run("status", exit_code=2))[0]
    site.play("restore", *arguments_in(cause["next_step"], "restore"), forget="etcd", backup_identity=str(key.identity))
    assert count_keys(site) == 9


def test_a_recovery_saves_an_encrypted_snapshot_and_needs_no_identity(single):
    site, key = single
    site.shell("c1", WRITE.format(10, 10))
    site.shell("n1", "systemctl stop etcd")
    site.play("recover", recover_from="n1", accept="quorum_can_return")
    newest = max((site.folder / "etcd-backups/etcd").glob("*.age"))
    assert (count_keys(site), plaintext_on_controller(site)) == (10, [])
    assert b"/app/key10" in subprocess.check_output(["age", "--decrypt", "--identity", key.identity, newest])
