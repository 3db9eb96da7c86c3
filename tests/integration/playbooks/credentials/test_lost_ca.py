# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A cluster whose CA directory is absent, and then lost. The tests share one cluster and run in order."""

from __future__ import annotations

import os
import shlex
import shutil
import sys
from contextlib import contextmanager

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.tls.ca_state import CA_OF

from tests.integration.playbooks.client_site import client, client_site
from tests.integration.playbooks.deployment import NAMES
from tests.support.ansible_playbook import PROGRAM
from tests.support.next_steps import arguments_in, step_of
from tests.support.private_cas import reissue_expiring_in

pytestmark = [pytest.mark.slow, pytest.mark.expensive, pytest.mark.timeout(1200)]

PKI = "/etc/etcd/pki"
ROTATE = "rotate_certificates"
CLIENT = client("orders", hosts=["c1"])
# Root then obeys the permissions of files.
WITHOUT_ACCESS = "setpriv --bounding-set=-dac_override,-dac_read_search"
# A request that meets a restarting member is sent again.
WRITER = "while sleep 1; do client orders put /orders/w 1 || client orders put /orders/w 1 || date >> /failures; done"


@pytest.fixture(scope="module")
def site(tmp_path_factory):
    folder = tmp_path_factory.mktemp("lost_ca")
    paths = {"ca_dir": str(folder / "ca"), "backup_dir": str(folder / "backups")}
    with client_site(folder, NAMES, clients=[CLIENT], root_password="secret", backup_schedule="daily", **paths) as made:
        made.play("deploy")
        made.shell("c1", "client orders put /orders/kept value")
        made.add_neighbor("n1")
        yield made


def tls_files(site):
    return [site.shell("c1", "cksum /etc/orders/*"), *(site.shell(name, f"cksum {PKI}/*") for name in NAMES)]


def lose_cas(site):
    shutil.rmtree(site.folder / "ca", ignore_errors=True)


def refusal(site, code, playbook, *options, **variables):
    """Returns the next step."""
    failure = site.failure(playbook, *options, **variables)
    assert failure["refusal"]["code"] == code
    return step_of(failure)


@contextmanager
def writing(site):
    site.shell("c1", f": > /failures; systemd-run --unit writer sh -c '{WRITER}'")
    yield
    assert site.shell("c1", "systemctl is-active writer && systemctl stop writer && cat /failures") == "active"


def assert_works(site):
    assert site.shell("c1", "client orders get --print-value-only /orders/kept") == "value"
    site.shell("n1", "systemctl start etcd-backup.service")


def assert_only_new_cas(site):
    bundle = (site.folder / "ca" / "ca.crt").read_text().strip()
    assert bundle.count("BEGIN") == 1
    assert {site.shell(name, f"cat {PKI}/ca.crt") for name in NAMES} == {bundle}
    assert site.shell("c1", "cat /etc/orders/ca.crt") == bundle
    assert_works(site)


def test_runs_that_sign_nothing_need_no_directory(site):
    before, absent = tls_files(site), {"ca_dir": str(site.folder / "absent"), "accept": ["ca_lost"]}
    # Every certificate is due, but valid.
    assert site.changes("deploy", renew_before_days=400, certificate_days=800, **absent) == []
    site.play("replace", member="n3", **absent)
    assert (tls_files(site), (site.folder / "absent").exists()) == (before, False)


@pytest.mark.skipif("CI" not in os.environ and os.geteuid() != 0, reason="needs root to give a directory away")
def test_the_directory_of_another_user_is_neither_needed_nor_replaced(site, tmp_path, monkeypatch):
    theirs, program = shutil.copytree(site.folder / "ca", tmp_path / "ca"), tmp_path / "ansible-playbook"
    shutil.chown(theirs, "nobody")
    program.write_text(f'#!/bin/sh\nexec {WITHOUT_ACCESS} {shlex.quote(sys.executable)} -m ansible playbook "$@"')
    program.chmod(0o755)
    monkeypatch.setenv(PROGRAM, str(program))
    before = tls_files(site)
    assert site.changes("deploy", ca_dir=str(theirs)) == []
    assert f"{theirs}/ca.crt" in site.output
    assert str(theirs) in site.failure(ROTATE, rotate_ca=True, accept=["ca_lost"], ca_dir=str(theirs))["msg"]
    assert tls_files(site) == before


@pytest.mark.follows("ca_lost", "ca_stale")
def test_lost_cas_are_replaced_without_downtime(site):
    (site.folder / "ca").rename(site.folder / "old")
    before = tls_files(site)
    command = arguments_in(refusal(site, "ca_lost", "deploy", certificate_names=["new.example"]), ROTATE)
    assert (tls_files(site), (site.folder / "ca").exists()) == (before, False)

    with writing(site):
        site.kill_after(" : Restart n", ROTATE, *command, changed=True)
        site.play(ROTATE, *command)
    assert_only_new_cas(site)
    refusal(site, "ca_stale", ROTATE, *command, ca_dir=str(site.folder / "old"))
    assert site.changes("deploy") == []


def test_expired_certificates_get_new_cas(site):
    for name in NAMES:
        for kind, ca in CA_OF.items():
            key, path = (site.folder / "ca" / f"{ca}.key").read_text(), f"{PKI}/{kind}.crt"
            site.shell(name, f"printf %s '{reissue_expiring_in(site.shell(name, f'cat {path}'), key, -60)}' > {path}")
    site.shell("n3", f"systemctl stop etcd; rm -r {PKI}")
    lose_cas(site)
    command = arguments_in(refusal(site, "ca_lost", "deploy"), ROTATE)
    site.play(ROTATE, *command)
    assert_only_new_cas(site)


def test_clients_follow_the_cas_that_a_deployment_creates(site):
    lose_cas(site)
    for name in NAMES:
        site.shell(name, f"systemctl stop etcd; rm -r {PKI}")
    site.play("deploy")
    assert_only_new_cas(site)


def test_restore_needs_no_directory(site):
    lose_cas(site)
    before = tls_files(site)
    site.play("backup")
    snapshot = {"restore_from": str(max((site.folder / "backups").glob("*.db"))), "forget": "etcd"}
    tasks = site.play("restore", clients=[CLIENT, client("new", hosts=["c2"])], **snapshot)
    assert any("new on c2" in step for step in tasks[-1].result["summary"]["next_steps"])
    assert (tls_files(site), (site.folder / "ca").exists()) == (before, False)
    assert_works(site)
