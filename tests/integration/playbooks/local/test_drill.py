# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The drill of etcd_backup on the files of real clusters, as the ad hoc command that the guide gives."""

from __future__ import annotations

import hashlib
import json
import os
import re
import shlex
import subprocess
import sys
import tarfile
import time
from pathlib import Path

import pytest
from ansible.parsing.vault import VaultLib, VaultSecret
from ansible_collections.quorum.etcd.plugins.module_utils._core.config.architecture import go_architecture
from ansible_collections.quorum.etcd.plugins.module_utils._core.state.times import utc_text

from etcd_testbed import Cluster, releases
from tests.integration.modules.restoring import keys_served_from
from tests.support.age_keys import new_key
from tests.support.ansible_playbook import ansible_environment
from tests.support.archives import ArchivingHost
from tests.support.differences import one_of_each_minor
from tests.support.next_steps import step_of

VALUE = "a-secret-value"


def drill(folder, release, *arguments, **options):
    """Runs the command in `folder`, and returns the task's result. No run may leave plaintext."""
    given = {"src": "download", "identity": "identity.txt", "replay_with": releases.find(release).etcd, **options}
    command = [Path(sys.executable).with_name("ansible"), "localhost", "-m", "quorum.etcd.etcd_backup", *arguments]
    command += ["-a", " ".join(f"{name}={shlex.quote(str(value))}" for name, value in given.items())]
    environment = {**os.environ, **ansible_environment(folder), "ANSIBLE_STDOUT_CALLBACK": "default"}
    done = subprocess.run(command, cwd=folder, env=environment, capture_output=True, text=True, check=False)
    print(done.stdout, done.stderr)
    result = json.loads(re.search(r"^localhost \| \w+!? => (.*)", done.stdout, re.MULTILINE | re.DOTALL)[1])
    assert bool(done.returncode) == ("drill" not in result or "refusal" in result)
    files = (path for path in (folder / "ansible").rglob("*") if path.is_file())
    assert [path for path in files if VALUE.encode() in path.read_bytes()] == []
    return result


def hosts_of(cluster, folder, key):
    """Returns a host for each member, which uploads to its own directory in `download`."""
    hosts = []
    for member in cluster.members:
        directory = folder / "download" / member.name
        directory.mkdir(parents=True, exist_ok=True)
        settings = {"recipients": [key.recipient], "offsite_command": ["cp", "{path}", str(directory)]}
        own = folder / f"{member.name}-{time.monotonic_ns()}"
        hosts.append(ArchivingHost(own, cluster.connection, member.data_dir, **settings))
        hosts[-1].back_up()
    return hosts


def write(cluster, prefix, hosts):
    for number in range(10):
        cluster.put(f"/orders/{prefix}{number}", VALUE)
    for host in hosts:
        host.archive()


@pytest.mark.parametrize("version", one_of_each_minor("3.4"))
def test_result_has_the_writes_of_all_hosts_and_starts_under_etcdutl(version, tmp_path):
    key = new_key(tmp_path / "identity.txt")
    with Cluster(3, version=version, auth=True, flags={"bcrypt_cost": 4}) as cluster:
        early, *others = hosts_of(cluster, tmp_path, key)
        write(cluster, "first", [early, *others])
        moment = utc_text(time.time())
        early.back_up()
        write(cluster, "second", [early, *others])
        write(cluster, "third", others)
        keys = json.loads(cluster.etcdctl("get", "--prefix", "/orders/", "--write-out=json"))
        login = "{username}:{password}".format(**cluster.connection)
    (tmp_path / "password").write_text("vault")
    key.identity.write_bytes(VaultLib().encrypt(key.identity.read_bytes(), VaultSecret(b"vault")))
    vault = "--vault-password-file=password"

    assert drill(tmp_path, version, vault, output="latest.db", until=moment)["drill"]["key_count"] == 10
    result = drill(tmp_path, version, vault, output="latest.db", max_age=600)["drill"]
    assert (result["revision"], result["key_count"]) == (keys["header"]["revision"], 30)
    assert result["verified_index"] == result["last_index"]

    release = releases.find(version)
    tool = release.etcd.with_name("etcdutl" if release.etcd.with_name("etcdutl").exists() else "etcdctl")
    subprocess.run([tool, "snapshot", "restore", "latest.db", "--data-dir=restored"], cwd=tmp_path, check=True)
    assert keys_served_from(tmp_path / "restored", version, "/orders/", login) == keys["kvs"]


@pytest.mark.follows("binary_unavailable")
@pytest.mark.etcd(size=1)
def test_the_release_of_the_cluster_is_named_and_fetched(etcd_cluster, tmp_path):
    version = etcd_cluster.version
    write(etcd_cluster, "first", hosts_of(etcd_cluster, tmp_path, new_key(tmp_path / "identity.txt")))
    archive = tmp_path / f"etcd-v{version}-linux-{go_architecture(os.uname().machine)}.tar.gz"
    with tarfile.open(archive, "w:gz", compresslevel=1, dereference=True) as packed:
        packed.add(releases.find(version).etcd, "release/etcd")
    (tmp_path / "SHA256SUMS").write_text(f"{hashlib.sha256(archive.read_bytes()).hexdigest()}  {archive.name}\n")

    step = step_of(drill(tmp_path, version, replay_with="no-such-program"))
    assert re.search(r"etcd ([\d.]+), or to (\w+)", step).groups() == (version, "download")
    mirror = ["-e", f"root={tmp_path}", "-e", '{"etcd_cluster_mirror": "{{ root }}"}']
    result = drill(tmp_path, version, *mirror, replay_with="download")["drill"]
    assert (result["etcd_version"], result["key_count"]) == (version, 10)


@pytest.mark.follows("ambiguous_source", "data_too_old")
@pytest.mark.etcd(size=1)
def test_other_cluster_and_old_data_are_refused(etcd_cluster, tmp_path):
    key = new_key(tmp_path / "identity.txt")
    version = etcd_cluster.version
    hosts = hosts_of(etcd_cluster, tmp_path, key)
    write(etcd_cluster, "first", hosts)
    with Cluster(1, version=version) as unrelated:
        hosts_of(unrelated, tmp_path, key)
    ambiguous = drill(tmp_path, version)
    assert ambiguous["refusal"]["code"] == "ambiguous_source"
    cluster_id = hosts[0].archive()["cluster_id"]
    source = re.search(r"src: (\S+)CLUSTER", step_of(ambiguous))[1] + cluster_id

    time.sleep(2)
    old = drill(tmp_path, version, src=source, max_age=1, output="latest.db")
    assert (old["refusal"]["code"], old["drill"]["key_count"]) == ("data_too_old", 10)
    write(etcd_cluster, "second", hosts)
    new = drill(tmp_path, version, "--check", src=source, max_age=600, output="latest.db")
    assert (new["changed"], new["drill"]["key_count"], list(tmp_path.glob("latest*"))) == (True, 20, [])
