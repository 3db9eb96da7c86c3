# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Playbooks run in the execution environment: one adds a member to a real cluster, which it finds by the credential of
AWX, and those of the demo grow, repair and shrink another.
"""

from __future__ import annotations

import os
import subprocess
import sys
import tempfile
from pathlib import Path
from typing import Any

import docker
import pytest
import yaml

from etcd_testbed import Cluster
from etcd_testbed.docker.engine import connect
from tests.integration.modules.driver import listed
from tests.support.ansible_playbook import INSTALLED, PROGRAM, ROOT
from tools.release import BUNDLED

from . import image
from .credential import injected

TRANSPORTS = ("gateway", "grpc")
IN_THE_IMAGE = """#!/usr/bin/env python3
import os, sys
settings = [word for name in os.environ if name.startswith("ANSIBLE_") for word in ("--env", name)]
os.execvp("docker", {run!r} + settings + [{image!r}, "ansible-playbook"] + sys.argv[1:])
"""
"""Plays a playbook as `ansible-playbook` would, in a container."""


@pytest.mark.slow
@pytest.mark.timeout(image.BUILD_SECONDS)
def test_playbooks_run_in_the_image(tmp_path: Path):
    engine = connect()
    engine.api.timeout = image.BUILD_SECONDS
    name = image.build(engine, tmp_path)
    engine.containers.run(name, ["age", "--version"], remove=True)

    for transport in TRANSPORTS:
        with Cluster(1, tls=True, auth=True) as cluster:
            host = cluster.spare()
            add_member(engine, name, cluster, tmp_path, name=host.name, peer_urls=[host.peer_url], transport=transport)
            assert listed(cluster) == {"etcd1": "voter", host.name: "unstarted learner"}

    play_demo(name, tmp_path)


def add_member(engine: docker.DockerClient, image_name: str, cluster: Cluster, folder: Path, **member: Any) -> None:
    """Runs a playbook in the image, which knows of the cluster only what the credential gives it."""
    tasks = [{"name": "Add a member", "quorum.etcd.etcd_member": member}]
    playbook = folder / "play.yml"
    playbook.write_text(yaml.safe_dump([{"hosts": "localhost", "gather_facts": False, "tasks": tasks}]))
    engine.containers.run(
        image_name,
        ["ansible-playbook", str(playbook)],
        environment=injected(cluster.connection, folder),
        volumes=[f"{folder}:{folder}:ro"],
        user=f"{os.getuid()}:0",
        # The members listen on this machine's loopback addresses.
        network_mode="host",
        remove=True,
    )


def play_demo(image_name: str, folder: Path) -> None:
    """The demo, with Ansible and the collection of the image. The members run on this machine."""
    shared = {str(ROOT): "ro", tempfile.gettempdir(): "rw"}
    if sys.base_prefix != "/usr":
        shared[sys.base_prefix] = "ro"
    mounts = [f"--volume={path}:{path}:{mode}" for path, mode in shared.items()]
    command = ["docker", "run", "--rm", "--network=host", f"--user={os.getuid()}:0", *mounts]
    program = folder / "ansible-playbook"
    program.write_text(IN_THE_IMAGE.format(run=command, image=image_name))
    program.chmod(0o755)
    # What the demo reads of Ansible's output comes from a collection that the image does not have.
    collections = os.pathsep.join(("/usr/share/ansible/collections", BUNDLED))
    done = subprocess.run(
        [sys.executable, "-m", "tools.demo"],
        cwd=ROOT,
        env={**os.environ, PROGRAM: str(program), INSTALLED: collections},
        capture_output=True,
        text=True,
        check=False,
    )
    assert done.returncode == 0, done.stdout + done.stderr
