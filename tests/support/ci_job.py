# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A CI job that shares neither files nor a network with the Docker engine, and reaches it only through its API.

The job has its own mount namespace, and the network namespace of a container without a network. That container offers
the engine on its loopback interface, so nothing that the job sends can leave it.
"""

from __future__ import annotations

import os
import shlex
import shutil
import subprocess
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path

import docker

from etcd_testbed import cache, certificates
from etcd_testbed.backend import BackendAbsent
from etcd_testbed.docker.ownership import labels
from etcd_testbed.docker.tunnel import ENGINE_SOCKET
from etcd_testbed.images.recipe import image_name
from tests.support.commands import printed_by

ROUTES = {
    "socket": f"unix://{ENGINE_SOCKET}",
    "port": "tcp://127.0.0.1:2375",
    "tls": "tcp://docker:2376",
    "ssh": "ssh://root@docker",
}
"""The values of DOCKER_HOST. In the job, `docker` is a name of 127.0.0.1."""
SERVE = """
    mkdir -p /run/sshd
    /usr/sbin/sshd -o StrictModes=no -o AuthorizedKeysFile=/home/job/.ssh/id_ed25519.pub
    exec python3 /engine_forward.py /home/job/tls
"""
WAIT = "timeout 60 sh -c 'until ss -ltn | grep -q :2376; do sleep 0.1; done'"


@dataclass(frozen=True)
class Job:
    """`prefix` runs a command in the job. Only there does `workspace` have the files of `storage`."""

    storage: Path
    workspace: Path
    prefix: tuple[str, ...]
    variables: dict[str, str]


@contextmanager
def ci_job(engine: docker.DockerClient, folder: Path, route: str) -> Iterator[Job]:
    """Yields a job that reaches the engine by one of ROUTES."""
    client = shutil.which("docker")
    if os.geteuid() != 0 or client is None:
        raise BackendAbsent("this test needs root and the docker command")
    storage, workspace, home = folder / "storage", folder / "workspace", folder / "home"
    for directory in (storage / "cache", workspace, home / ".ssh"):
        directory.mkdir(parents=True)
    _write_credentials(home)
    machine = engine.containers.run(
        image_name("systemd"),
        ["sh", "-ec", SERVE],
        detach=True,
        init=True,
        network_mode="none",
        labels=labels(),
        volumes=[
            f"{ENGINE_SOCKET}:{ENGINE_SOCKET}",
            f"{client}:/usr/bin/docker:ro",
            f"{home}:/home/job:ro",
            f"{Path(__file__).with_name('engine_forward.py')}:/engine_forward.py:ro",
        ],
    )
    try:
        printed_by(machine, WAIT)
        host_key = printed_by(machine, "cat /etc/ssh/ssh_host_ed25519_key.pub")
        (home / ".ssh/known_hosts").write_text(f"docker {host_key}")
        machine.reload()
        mounts = {
            storage: workspace,
            cache.folder(): workspace / "cache",
            home / "hosts": Path("/etc/hosts"),
            # Unlike paramiko, ssh ignores HOME.
            home / "ssh_config": Path("/etc/ssh/ssh_config"),
        }
        script = [shlex.join(["mount", "--bind", str(source), str(target)]) for source, target in mounts.items()]
        prefix = (
            "nsenter", f"--net=/proc/{machine.attrs['State']['Pid']}/ns/net", "unshare", "--mount",
            "sh", "-ec", "\n".join([*script, 'exec "$@"']), "sh",
        )  # fmt: skip
        variables = {
            "DOCKER_HOST": ROUTES[route],
            "HOME": str(home),
            # The Docker SDK would prefer these to the CA in DOCKER_CERT_PATH.
            "REQUESTS_CA_BUNDLE": "",
            "CURL_CA_BUNDLE": "",
            "ANSIBLE_HOME": str(workspace / "ansible"),
            "QUORUM_ETCD_CACHE": str(workspace / "cache"),
        }
        if route == "tls":
            variables |= {"DOCKER_TLS_VERIFY": "1", "DOCKER_CERT_PATH": str(home / "tls")}
        yield Job(storage, workspace, prefix, variables)
    finally:
        machine.remove(force=True)


def _write_credentials(home: Path) -> None:
    key = home / ".ssh/id_ed25519"
    subprocess.run(["ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", key], check=True)
    (home / "ssh_config").write_text(f'IdentityFile "{key}"\nUserKnownHostsFile "{key.with_name("known_hosts")}"\n')
    (home / "hosts").write_text("127.0.0.1 localhost docker\n")
    files = certificates.write(home / "tls", ("docker",))
    files.client.rename(home / "tls/cert.pem")
    files.client_key.rename(home / "tls/key.pem")
