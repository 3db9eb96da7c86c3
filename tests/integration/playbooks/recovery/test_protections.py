# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Encryption ends only on request, and a plan shows the protections that it removes."""

from __future__ import annotations

import os
import re
import shlex
import shutil
import subprocess
import sys
from pathlib import Path

import pytest

from tests.support import findings
from tests.support.age_keys import new_key
from tests.support.ansible_playbook import ansible_environment
from tests.support.checkouts import staged_files
from tests.support.commands import upload
from tests.support.next_steps import step_of
from tests.support.site import CLOSED_PORT, Site, codes, hosts_with_systemd

pytestmark = [pytest.mark.slow, pytest.mark.expensive, pytest.mark.timeout(1800)]

ROLE = "quorum.etcd.etcd_cluster"
MARKER = "/var/lib/quorum-etcd/encryption-*"
UPLOAD = "/var/backups/etcd/uploaded"
NO_TLS = {"tls": False, "allow_plaintext": True}
TIMER = {"backup_schedule": "2099-01-01", "backup_host_offsite_command": ["cp", "{path}", UPLOAD]}
FOREIGN_UNIT = "[Service]\nType=notify\nExecStart={} --name n1 --data-dir /var/lib/other\n"


@pytest.fixture
def recipient(tmp_path):
    return new_key(tmp_path / "identity.txt").recipient


def install_age(site):
    for name in site.group:
        upload(site.containers[name], Path(shutil.which("age")), "/usr/bin/age")


def refusal(site, *arguments, **variables):
    tasks = site.run(*arguments, exit_code=2, **variables)
    failures = [task.result for task in tasks if task.outcome == "failed"]
    assert codes(failures) == {"recipients_missing"}, failures
    assert [task.name for task in tasks if task.changed] == []
    return failures[0]


def offered_arguments(failure):
    return shlex.split(re.search(r"(-e \S+)\.$", step_of(failure))[1])


def removed(tasks):
    protections = (protection for task in tasks for protection in task.result.get("removed_protections", ()))
    return {protection["name"]: protection["description"] for protection in protections}


def printed(site, *arguments):
    """Runs a playbook with Ansible's default callback, and returns its output."""
    environment = {**os.environ, **ansible_environment(site.folder), "ANSIBLE_STDOUT_CALLBACK": "default"}
    command = [Path(sys.executable).with_name("ansible-playbook"), *site.arguments(*arguments)]
    return subprocess.check_output(
        command, env=environment, stdin=subprocess.DEVNULL, stderr=subprocess.STDOUT, text=True
    )


@pytest.mark.follows("recipients_missing")
def test_timers_stop_encrypting_only_on_request(tmp_path, recipient):
    with hosts_with_systemd(tmp_path, "n1", "n2") as hosts:
        site = Site(tmp_path, hosts, backup_recipients="{{ lookup('env', 'RECIPIENT') }}", **NO_TLS, **TIMER)
        install_age(site)
        refusal(site, "deploy")
        site.play("deploy", backup_recipients=[])
        site.environment = {"RECIPIENT": recipient}
        assert "offsite_unencrypted" in [finding["code"] for finding in findings.failures_in(site.run("check"))]
        site.play("deploy")
        assert site.changes("deploy") == []
        assert site.shell("n2", f"head -c 14 {UPLOAD}") == "age-encryption"

        site.environment = {}
        refusal(site, "deploy", "--check", "--limit", "n2")
        site.play("check")
        # Release 0.4.0 wrote no marker.
        site.on_all(f"rm {MARKER}")
        plain = offered_arguments(refusal(site, "backup", backup_recipients=None))
        reachable = site.hostvars["n1"]
        site.hostvars["n1"] = {**reachable, **CLOSED_PORT}
        refusal(site, "backup")
        assert not list(tmp_path.rglob("etcd-backups/*/*.db"))
        assert set(removed(site.play("backup", *plain))) == {"encryption"}
        site.hostvars["n1"] = reachable

        del site.variables["backup_recipients"]
        plain = offered_arguments(refusal(site, "deploy"))
        assert set(removed(site.play("deploy", *plain))) == {"encryption"}
        assert site.on_all(f"cat {MARKER}") == {"n1": "off", "n2": "off"}
        # The off-site command needs the choice in every run.
        refusal(site, "deploy")
        assert removed(site.play("deploy", *plain)) == {}
        site.play("backup")


def test_git_stages_no_secret_and_a_command_for_the_directory_is_refused(tmp_path):
    with hosts_with_systemd(tmp_path, "n1") as hosts:
        site = Site(tmp_path, hosts, certificates="private_ca", backup_recipients=[], **TIMER)

        def staged_secrets():
            return [name for name in staged_files(tmp_path) if name.startswith(("etcd-ca/", "etcd-backups/"))]

        site.play("deploy")
        site.play("backup")
        (backup,) = tmp_path.glob("etcd-backups/*/*.db")
        assert (staged_secrets(), len(list(tmp_path.glob("etcd-ca/*/ca.key")))) == ([], 1)
        for path in tmp_path.glob("etcd-*/*/.gitignore"):
            path.unlink()
        site.play("deploy", "--check")
        assert staged_secrets()
        assert (site.changes("deploy"), staged_secrets()) == ([], [])

        site.variables["backup_host_offsite_command"] = ["rclone", "sync", "{directory}", "offsite:"]
        failure = site.failure("restore", restore_from=str(backup), forget="etcd")
        assert '["rclone", "copy", "{path}", "offsite:"]' in failure["refusal"]["message"] + step_of(failure)
        assert "{directory}" in str(findings.findings_in(site.run("check")))
        site.play("backup")
        site.variables["backup_offsite_command"] = site.variables["backup_host_offsite_command"]
        assert site.failure("backup")["refusal"]["code"] == "invalid_variable"
        site.play("status")
        site.play("maintain")


def test_a_cluster_without_timers_encrypts_until_it_is_wiped(tmp_path, recipient):
    with hosts_with_systemd(tmp_path, "n1") as hosts:
        site = Site(tmp_path, hosts, **NO_TLS)
        site.play("deploy")
        site.play("backup", backup_recipients=[recipient])
        (backup,) = tmp_path.rglob("etcd-backups/*/*.age")
        assert site.changes("deploy") == []
        restore = {"restore_from": str(backup), "backup_identity": str(tmp_path / "identity.txt"), "forget": "etcd"}
        refusal(site, "restore", **restore)
        site.play("restore", backup_before_change=False, **restore)
        refusal(site, "backup", backup_dir=str(tmp_path / "new"), backup_recipients="{{ keys | default([]) }}")
        refusal(site, "uninstall", forget="etcd")
        site.play("uninstall", forget="etcd", wipe_stale_data=True, backup_recipients=[recipient])
        site.play("deploy")
        site.play("backup")


@pytest.mark.follows("recipients_missing", foreign=True)
def test_another_tools_cluster_stops_encrypting_only_on_request(tmp_path, recipient):
    with hosts_with_systemd(tmp_path, "n1") as hosts:
        site = Site(tmp_path, hosts, backup_schedule="2099-01-01")
        unit = shlex.quote(FOREIGN_UNIT.format(site.shell("n1", "command -v etcd")))
        site.shell("n1", f"echo {unit} > /etc/systemd/system/etcd.service; systemctl start etcd")
        site.play("backup", backup_recipients=[recipient])
        plain = offered_arguments(refusal(site, "backup", backup_dir=str(tmp_path / "new")))
        assert set(removed(site.play("backup", *plain))) == {"encryption"}
        assert set(removed(site.play("backup", "--check", backup_schedule=""))) == {"backup"}


def test_every_preview_shows_the_removed_protections(tmp_path, recipient):
    with hosts_with_systemd(tmp_path, "n1") as hosts:
        site = Site(tmp_path, hosts, backup_recipients=[recipient], backup_rehearse=True, **NO_TLS, **TIMER)
        install_age(site)
        site.play("deploy", maintain_schedule="2099-01-01")
        site.variables = dict(NO_TLS)
        timers = removed(site.play("plan"))
        assert set(timers) == {"backup", "maintain", "offsite_copy", "rehearsal"}
        output = printed(site, "deploy", "--check")
        assert all(description in output for description in timers.values())

        # With a restart, and with role parameters in the user's own playbook.
        site.variables["accept"] = ["would_stop_writes"]
        role = {"role": ROLE, "etcd_cluster_sandbox": False, "etcd_cluster_backup_recipients": []}
        playbook = site.write_play(roles=[role])
        output = printed(site, playbook, "--check")
        everything = removed(site.play(playbook))
        assert set(everything) == {*timers, "encryption", "hardening"}
        assert all(description in output for description in everything.values())
        assert removed(site.play(playbook)) == {}
        site.play("backup")
