# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A cluster that the role has deployed on hosts with systemd, and what must hold after each run."""

from __future__ import annotations

import hashlib
import io
import tarfile
from contextlib import contextmanager

from etcd_testbed import certificates, releases, waiting
from etcd_testbed.remote import RemoteCluster
from etcd_testbed.writer import Writer
from tests.support.site import Site, hosts_with_systemd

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
CLIENT_FILES = {"ca_cert": "ca.crt", "client_cert": "client.crt", "client_key": "client.key"}


class Deployment(Site):
    """Adds the test bed's client as `cluster`. The certificates are given, unless `certificates` is `private_ca`."""

    def __init__(self, folder, hosts, tls, **variables):
        super().__init__(folder, hosts, tls=tls, allow_plaintext=not tls)
        self.variables.update({"program_dir": "/opt/etcd/bin", "backup_before_change": False, **variables})
        self._client = {option: str(folder / file) for option, file in CLIENT_FILES.items()}
        if self.variables.setdefault("certificates", "given") == "given":
            addresses = (host["etcd_address"] for host in hosts.values())
            self.certificates = files = certificates.write(folder / "tls", (*addresses, "127.0.0.1"))
            self._client = dict(zip(CLIENT_FILES, map(str, (files.ca, files.client, files.client_key)), strict=True))
            self.variables.update(server_cert=str(files.server), server_key=str(files.server_key), **self._client)
        self.connect()

    def connect(self):
        has_tls, password = self.variables["tls"], self.variables.get("root_password")
        endpoints = [f"{'https' if has_tls else 'http'}://{self.address(name)}:2379" for name in self.group]
        login = {"username": "root", "password": password} if password else {}
        self.cluster = RemoteCluster({"endpoints": endpoints, **login, **(self._client if has_tls else {})})

    def fetch_client_files(self, *files):
        """Gives `cluster` the files that the private CA has issued to n1."""
        for file in files or CLIENT_FILES.values():
            (self.folder / file).write_text(self.shell("n1", f"cat /etc/etcd/pki/{file}") + "\n")

    def ask(self, question):
        return waiting.for_answer("an answer", lambda: question(self.cluster.live[0].gateway))

    @property
    def files(self):
        return self.on_all(FILES)

    def wait_healthy(self):
        def problem():
            live = sorted(member.name for member in self.cluster.live)
            return None if live == sorted(self.group) else f"only {live} are healthy"

        waiting.until("all members to be healthy", problem, waiting.DEADLINE_SECONDS)

    def restart(self):
        self.on_all("systemctl is-enabled etcd && systemctl daemon-reload && timeout 120 systemctl restart etcd")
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


@contextmanager
def prepared(folder, tls, names=NAMES, capabilities=(), **variables):
    """Hosts with the etcd binary, before the first deployment."""
    with hosts_with_systemd(folder, *names, capabilities=capabilities) as hosts:
        deployment = Deployment(folder, hosts, tls, **variables)
        deployment.on_all(PREPARE)
        yield deployment


@contextmanager
def deployed(folder, tls, **options):
    with prepared(folder, tls, **options) as deployment:
        deployment.play("deploy")
        yield deployment
