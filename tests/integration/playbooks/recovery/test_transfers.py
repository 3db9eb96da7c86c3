# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Large files reach a host through a jump host and with `become`, and the user's own `ssh_args` apply."""

import hashlib
import os
import shlex
import tarfile

import pytest

from etcd_testbed import releases
from etcd_testbed.docker import ssh
from tests.support.ansible_playbook import STOCK
from tests.support.site import Site, hosts_with_systemd, shared_directory
from tests.support.step_parts import step_part

pytestmark = [pytest.mark.slow, pytest.mark.expensive, pytest.mark.timeout(600)]

SIZE = 64 * 1024 * 1024
DEFAULT = "-C -o ControlMaster=auto -o ControlPersist=60s"
ACCOUNT = (
    "useradd --create-home --password '*' deployer && cp -r /root/.ssh ~deployer && chown -R deployer ~deployer && "
    "sed -i '1i auth sufficient pam_permit.so' /etc/pam.d/su"
)
REMOTE_TMP = "/home/deployer/tmp"


@pytest.fixture(scope="module")
def behind_jump_host(tmp_path_factory):
    """Each login adds a line to the file `logins`."""
    folder = tmp_path_factory.mktemp("transfers")
    with hosts_with_systemd(folder, "n1", "jump") as hosts:
        host = hosts["n1"]
        if host["ansible_connection"] != "ssh" or "ProxyCommand" in host["ansible_ssh_common_args"]:
            pytest.skip("needs direct SSH access to the hosts")
        site = Site(folder, hosts, ["n1"])
        site.shell("n1", ACCOUNT)
        host.update(ssh.default_sharing(host["ansible_ssh_common_args"], shared_directory(folder)))
        jump = f"ssh {host['ansible_ssh_common_args']} -i {host['ansible_ssh_private_key_file']}"
        proxy = folder / "proxy"
        proxy.write_text(f"echo >> {folder}/logins; exec {jump} -W $1 root@{site.address('jump')}")
        host["ansible_ssh_common_args"] += " -o " + shlex.quote(f"ProxyCommand=sh {proxy} %h:%p")
        host.update(ansible_connection="ansible.builtin.ssh", ansible_user="deployer", ansible_remote_tmp=REMOTE_TMP)
        host.update(ansible_become=True, ansible_become_method="su")
        (folder / "zeros").write_bytes(bytes(SIZE))
        with tarfile.open(folder / "release.tar", "w") as archive:
            archive.add(folder / "zeros", "padding")
            archive.add(releases.find(None).etcd, "etcd")
        yield site


@pytest.fixture
def site(behind_jump_host, monkeypatch):
    monkeypatch.setenv(STOCK, "1")
    ssh.disconnect(shared_directory(behind_jump_host.folder))
    (behind_jump_host.folder / "logins").write_text("")
    behind_jump_host.environment = {}
    return behind_jump_host


def logins(site):
    return (site.folder / "logins").read_text().count("\n")


def received_bytes(site):
    return int(site.shell("n1", "cat /sys/class/net/eth0/statistics/rx_bytes"))


@pytest.mark.parametrize("source", ["default", "variable", "environment", "file"])
def test_an_archive_is_compressed_only_with_the_ssh_args_of_the_user(site, tmp_path, source):
    archive = site.folder / "release.tar"
    checksum = f"sha256:{hashlib.sha256(archive.read_bytes()).hexdigest()}"
    task = step_part("unpack", archive=str(archive), checksum=checksum, staging_dir="/opt/new")
    if source == "variable":
        task["vars"] = {"ansible_ssh_args": DEFAULT}
    elif source == "environment":
        site.environment = {"ANSIBLE_SSH_ARGS": DEFAULT}
    elif source == "file":
        (tmp_path / "ansible.cfg").write_text(f"[ssh_connection]\nssh_args = {DEFAULT}\n")
        site.environment = {"ANSIBLE_CONFIG": str(tmp_path / "ansible.cfg")}
    before = received_bytes(site)
    site.play_tasks("n1", task)
    is_compressed = received_bytes(site) - before < SIZE
    assert (is_compressed, logins(site)) == ((False, 2) if source == "default" else (True, 1))


def test_a_snapshot_stays_private_in_both_directions(site, tmp_path):
    fetched = tmp_path / "fetched"
    fetched.touch(0o600)
    site.play_tasks(
        "n1",
        step_part("upload", src=str(site.folder / "zeros"), dest="/root/copy"),
        step_part("fetch", src="/root/copy", dest=str(fetched)),
    )
    assert (fetched.read_bytes().count(0), fetched.stat().st_mode & 0o777) == (SIZE, 0o600)
    assert site.shell("n1", f"stat -c '%U %a' /root/copy; ls {REMOTE_TMP}") == "root 600"
    sockets = os.listdir(site.hostvars["n1"]["ansible_control_path_dir"])
    assert (logins(site), len(sockets)) == (3, 1)


def test_a_failed_upload_leaves_no_file(site):
    site.failure(site.write_play(tasks=[step_part("upload", src=str(site.folder / "zeros"), dest="/missing/copy")]))
    assert (logins(site), site.shell("n1", f"ls {REMOTE_TMP}")) == (2, "")
