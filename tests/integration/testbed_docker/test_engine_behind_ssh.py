# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A Docker engine on another machine, named by DOCKER_HOST=ssh://...: clusters there are used from here.

The other machine is a container that shares the network and the engine of this one, and can be reached by SSH alone.
"""

from __future__ import annotations

import os
import shutil
import subprocess
import sys
from collections.abc import Iterator
from pathlib import Path
from urllib.parse import urlsplit

import pytest
import yaml

from etcd_testbed import Cluster, waiting
from etcd_testbed.backend import BackendUnavailable
from etcd_testbed.docker import backend, lab
from etcd_testbed.docker.engine import connect
from etcd_testbed.docker.ownership import RUN, labels, run_id
from etcd_testbed.docker.tunnel import ENGINE_SOCKET
from etcd_testbed.images.recipe import image_name
from etcd_testbed.ports import PORTS, is_free

SECONDS = 60


@pytest.fixture
def other_machine(engine, tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Iterator[str]:
    """Its address as DOCKER_HOST has it."""
    monkeypatch.setattr(backend, "is_local_network", lambda _network: False)
    port, key = PORTS.take(), tmp_path / "key"
    subprocess.run(["ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", key], check=True)
    serve = (
        "mkdir -p /run/sshd; exec /usr/sbin/sshd -D -o StrictModes=no -o AuthorizedKeysFile=/key.pub "
        f"-o ListenAddress=127.0.0.1:{port}"
    )
    machine = engine.containers.run(
        image_name("systemd"),
        ["sh", "-c", serve],
        detach=True,
        network_mode="host",
        labels=labels(),
        volumes=[
            f"{ENGINE_SOCKET}:{ENGINE_SOCKET}",
            f"{key}.pub:/key.pub:ro",
            f"{shutil.which('docker')}:/usr/bin/docker:ro",
        ],
    )
    ssh = tmp_path / "programs" / "ssh"
    ssh.parent.mkdir()
    options = f"-i {key} -o StrictHostKeyChecking=no -o UserKnownHostsFile=/dev/null"
    ssh.write_text(f'#!/bin/sh\nexec {shutil.which("ssh")} {options} "$@"\n')
    ssh.chmod(0o755)
    monkeypatch.setenv("PATH", f"{ssh.parent}:{os.environ['PATH']}")
    waiting.until("the other machine to be up", lambda: "no sshd" if is_free(port) else None, SECONDS)
    yield f"ssh://root@127.0.0.1:{port}"
    machine.remove(force=True)


@pytest.fixture
def hosts(other_machine, tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Iterator[Path]:
    """The inventory of a lab there: a member and an idle host, both with an init system."""
    monkeypatch.setenv("DOCKER_HOST", other_machine)
    scenario = lab.Scenario(
        "elsewhere",
        tmp_path / "lab",
        ("etcd1", "etcd2"),
        cluster={"size": 1, "tls": True},
        kind="systemd",
        version=None,
    )
    lab.create(scenario)
    yield scenario.inventory
    monkeypatch.delenv("DOCKER_HOST")
    lab.destroy(scenario)


def test_a_cluster_there_is_used_and_broken_from_here(other_machine, monkeypatch):
    monkeypatch.setenv("DOCKER_HOST", other_machine)
    with Cluster(3, backend="docker", tls=True, partitionable=True) as cluster:
        assert {urlsplit(url).hostname for url in cluster.endpoints} == {"127.0.0.1"}
        cluster.put("key", "value")
        follower = cluster.followers[0]
        follower.pause()
        cluster.leader.kill()
        follower.resume()
        assert cluster.get("key") == "value"
        assert cluster.etcdctl("get", "key", "--print-value-only") == "value\n"


def ansible(inventory: Path, *arguments: str) -> str:
    """What a command of its own prints, when the process that made the lab has no part in it."""
    program = Path(sys.executable).with_name("ansible")
    ended = subprocess.run([program, "all", "-i", inventory, *arguments], capture_output=True, text=True, check=False)
    return ended.stdout


@pytest.mark.timeout(1800)
def test_playbooks_reach_hosts_there_through_that_machine_alone(hosts, engine):
    described = yaml.safe_load(hosts.read_text())["all"]
    [endpoint] = described["vars"]["etcd_connection"]["endpoints"]
    assert endpoint == f"https://{described['hosts']['etcd1']['etcd_address']}:2379"

    variables = " ".join(f"{name}={value}" for name, value in described["vars"]["etcdctl_environment"].items())
    read = ansible(hosts, "-m", "command", "-a", f"env {variables} etcdctl get --print-value-only before/0")
    assert read.count("written before the scenario, 0") == 2, read

    [machine] = engine.containers.list(filters={"label": f"{RUN}={run_id()}"})
    machine.kill()
    assert ansible(hosts, "-m", "ping").count("UNREACHABLE") == 2


def test_a_machine_that_does_not_let_us_in_is_named_in_one_line(other_machine, monkeypatch):
    monkeypatch.setenv("DOCKER_HOST", other_machine.replace("root@", "stranger@"))
    with pytest.raises(BackendUnavailable, match=r"ssh cannot reach .*stranger@127.*Permission denied"):
        connect()
