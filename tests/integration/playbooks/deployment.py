# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A cluster of three that the role has deployed on hosts with systemd, and what must hold after each run."""

from __future__ import annotations

import hashlib
import io
import json
import tarfile
from contextlib import closing, contextmanager

import yaml

from etcd_testbed import certificates, releases, waiting
from etcd_testbed.docker.engine import connect
from etcd_testbed.remote import RemoteCluster
from etcd_testbed.writer import Writer
from tests.support.ansible_playbook import PlaybookRun, TaskEnded, run
from tests.support.commands import printed_by
from tests.support.site import VARIABLES, hosts_with_systemd

NAMES = ("n1", "n2", "n3")
BUSY_PORT = 2399
PREPARE = f"""
set -e
mkdir -p /opt/etcd/bin
cp /usr/bin/etcd /opt/etcd/bin/
systemd-run python3 -c 'import socket, time; server = socket.create_server(("", {BUSY_PORT})); time.sleep(86400)'
"""
FILES = """
find /etc/etcd /opt/etcd /etc/systemd/system -path '*etcd*' -printf '%p %u:%g %m\\n' -type f -exec cksum {} + | sort
"""


class Deployment:
    def __init__(self, folder, hosts, tls):
        self.folder = folder
        addresses = [hosts[name]["etcd_address"] for name in NAMES]
        by_address = {
            network["IPAddress"]: container
            for container in connect().containers.list(ignore_removed=True)
            for network in container.attrs["NetworkSettings"]["Networks"].values()
        }
        self.containers = dict(zip(NAMES, (by_address[address] for address in addresses), strict=True))
        self.certificates = files = certificates.write(folder / "tls", (*addresses, "127.0.0.1"))
        client = {"ca_cert": str(files.ca), "client_cert": str(files.client), "client_key": str(files.client_key)}
        endpoints = [f"{'https' if tls else 'http'}://{address}:2379" for address in addresses]
        self.cluster = RemoteCluster({"endpoints": endpoints, **(client if tls else {})})
        variables = prefixed(
            tls=tls,
            allow_plaintext=not tls,
            certificates="given",
            server_cert=str(files.server),
            server_key=str(files.server_key),
            program_dir="/opt/etcd/bin",
            backup_before_change=False,
            **client,
        )
        (folder / "hosts.yml").write_text(
            yaml.safe_dump({"etcd": {"hosts": hosts, "vars": {**VARIABLES, **variables}}})
        )

    def shell(self, command, names=NAMES):
        return {name: printed_by(self.containers[name], command).strip() for name in names}

    def arguments(self, playbook, **variables):
        return [
            "-i",
            str(self.folder / "hosts.yml"),
            f"quorum.etcd.{playbook}",
            "-e",
            json.dumps(prefixed(**variables)),
        ]

    def run(self, playbook, *options, **variables):
        return run([*self.arguments(playbook, **variables), *options], self.folder)

    def failures(self, playbook, *options, **variables):
        return [
            task.result for task in self.run(playbook, *options, **variables) if task.outcome not in ("ok", "skipped")
        ]

    @contextmanager
    def killed_after(self, arguments, name, results):
        """Enters when tasks with this name have succeeded so many times, and kills the run on exit."""
        with closing(iter(PlaybookRun(arguments, self.folder))) as events:
            done = (event for event in events if isinstance(event, TaskEnded) and event.outcome == "ok")
            for _ in range(results):
                next(task for task in done if f" : {name}" in task.name)
            yield

    @property
    def files(self):
        return self.shell(FILES)

    @property
    def pids(self):
        return self.shell("systemctl show --property=MainPID --value etcd")

    def wait_healthy(self):
        def problem():
            live = sorted(member.name for member in self.cluster.live)
            return None if live == list(NAMES) else f"only {live} are healthy"

        waiting.until("all members to be healthy", problem, waiting.DEADLINE_SECONDS)

    def restart(self):
        self.shell("systemctl is-enabled etcd && systemctl daemon-reload && timeout 120 systemctl restart etcd")
        self.wait_healthy()

    @contextmanager
    def survives(self, restart=True):
        """Afterwards all members are healthy, also after every service was restarted, and no write is lost."""
        with Writer(self.cluster, rate=5, deadline=waiting.DEADLINE_SECONDS) as writer:
            writer.wait_acknowledged()
            yield
            self.wait_healthy()
            if restart:
                self.restart()
            report = writer.stop()
        assert (report.lost, list(report.violations)) == (0, [])

    def copy_release(self, version, name, directory):
        content = io.BytesIO()
        with tarfile.open(fileobj=content, mode="w", dereference=True) as archive:
            archive.add(releases.find(version).etcd, "etcd")
        self.containers[name].put_archive(directory, content.getvalue())

    def release(self, script, version="3.7.99"):
        """The variables for an archive whose etcd runs this shell code, and then the real etcd."""
        text = (
            f'#!/bin/sh\n[ "$1" != --version ] || exec echo "etcd Version: {version}"\n{script}\nexec /usr/bin/etcd\n'
        )
        path = self.folder / "release.tar.gz"
        with tarfile.open(path, "w:gz") as archive:
            entry = tarfile.TarInfo("release/etcd")
            entry.size = len(text)
            archive.addfile(entry, io.BytesIO(text.encode()))
        checksum = hashlib.sha256(path.read_bytes()).hexdigest()
        return {"install_from": "archive", "archive": str(path), "archive_checksum": f"sha256:{checksum}"}


def prefixed(**variables):
    return {f"etcd_cluster_{name}": value for name, value in variables.items()}


def codes(failures):
    """None stands for a failure without a code, such as that of `check`."""
    return {(one.get("error") or one.get("refusal") or {}).get("code") for one in failures}


@contextmanager
def deployed(folder, tls):
    with hosts_with_systemd(folder, *NAMES) as hosts:
        deployment = Deployment(folder, hosts, tls)
        deployment.shell(PREPARE)
        assert deployment.failures("deploy") == []
        yield deployment
