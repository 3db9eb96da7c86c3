# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The role's calls on a host with sudo and a password, without pipelining. The tests share one member."""

import json
from datetime import datetime, timezone

import pytest

from tests.support.site import Site, hosts_with_systemd

pytestmark = [pytest.mark.slow, pytest.mark.expensive, pytest.mark.timeout(900)]

SUDO_PASSWORD = "correct-horse-battery"
# It occurs in the name of every backup.
ROOT_PASSWORD = str(datetime.now(timezone.utc).year)
ACCOUNT = (
    "useradd --create-home --groups sudo deployer && "
    f"echo deployer:{SUDO_PASSWORD} | chpasswd && cp -r /root/.ssh ~deployer && chown -R deployer ~deployer"
)
JOURNAL = "journalctl --identifier=ansible-quorum.etcd --output=cat"


@pytest.fixture(scope="module")
def site(tmp_path_factory):
    folder = tmp_path_factory.mktemp("calls")
    with hosts_with_systemd(folder, "n1") as hosts:
        made = Site(folder, hosts, root_password=ROOT_PASSWORD)
        made.shell("n1", ACCOUNT)
        hosts["n1"].update(ansible_user="deployer", ansible_remote_tmp="/home/deployer/tmp", ansible_pipelining=False)
        hosts["n1"].update(ansible_become=True, ansible_become_password=SUDO_PASSWORD)
        made.play("deploy")
        yield made


def test_only_calls_that_may_change_the_host_are_in_its_journal(site):
    lines = site.shell("n1", JOURNAL).splitlines()
    assert "Invoked member_change.start" in lines
    site.play("status")
    assert site.shell("n1", JOURNAL).splitlines() == lines
    assert SUDO_PASSWORD not in site.shell("n1", "journalctl")


def test_a_password_that_occurs_in_a_result_does_not_corrupt_it(site):
    site.play("backup")
    (backup,) = site.folder.glob("etcd-backups/*/*.db")
    (record,) = backup.parent.glob(f"{backup.stem}*.json")
    assert backup.name.startswith(ROOT_PASSWORD)
    assert json.loads(record.read_text())["taken_at"].startswith(ROOT_PASSWORD)
    site.play("check")


def test_no_uploaded_call_remains_on_the_host(site):
    assert site.changes("deploy") == []
    assert site.shell("n1", "find /home/deployer/tmp -type f") == ""


def test_the_password_may_be_the_name_of_the_member(site):
    site.variables["root_password"] = "n1"
    site.play("deploy", previous_root_password=ROOT_PASSWORD)
    site.play("restart")
    site.play("check")
    assert site.changes("deploy") == []
