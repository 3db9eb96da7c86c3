# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""kube-apiserver as a systemd service that gets its etcd flags from the role's `client.env`."""

from __future__ import annotations

import base64
import json
import re
from pathlib import Path

import trustme

from tests.integration.existing import kubernetes_downloads
from tests.integration.existing.api_server import ApiServer
from tests.integration.existing.host import Host

UNIT = "kube-apiserver.service"
PKI = "/etc/kubernetes/pki"
CLIENT_FILES = f"{PKI}/etcd-client"


def install(host: Host, ca: trustme.CA) -> ApiServer:
    """Returns an administrator's client. The role's reload command starts the service."""
    serving = ca.issue_cert("localhost", host.address)
    host.copy(kubernetes_downloads.programs() / "kube-apiserver", "/usr/local/bin/kube-apiserver")
    host.file(f"{PKI}/ca.crt", ca.cert_pem.bytes().decode())
    host.file(f"{PKI}/apiserver.crt", serving.cert_chain_pems[0].bytes().decode())
    host.file(f"{PKI}/apiserver.key", serving.private_key_pem.bytes().decode(), mode="0600")
    host.file(f"/etc/systemd/system/{UNIT}", Path(__file__).with_name(UNIT).read_text())
    host.queue("systemctl daemon-reload")
    host.apply()
    return ApiServer(host, kubeconfig(ca))


def etcd_servers(host: Host) -> set[str]:
    """The `--etcd-servers` of the running process."""
    arguments = host.shell(f"ps -ww -o args= -p $(systemctl show --property=MainPID --value {UNIT})")
    return set(re.findall(r"--etcd-servers=(\S+)", arguments)[0].split(","))


def kubeconfig(ca: trustme.CA) -> str:
    """An administrator's configuration for the API server on the same host."""

    def encoded(blob: trustme.Blob) -> str:
        return base64.b64encode(blob.bytes()).decode()

    admin = ca.issue_cert("admin", common_name="admin", organization_name="system:masters")
    user = {
        "client-certificate-data": encoded(admin.cert_chain_pems[0]),
        "client-key-data": encoded(admin.private_key_pem),
    }
    cluster = {"server": "https://localhost:6443", "certificate-authority-data": encoded(ca.cert_pem)}
    config = {
        "clusters": [{"name": "local", "cluster": cluster}],
        "users": [{"name": "admin", "user": user}],
        "contexts": [{"name": "local", "context": {"cluster": "local", "user": "admin"}}],
        "current-context": "local",
    }
    return json.dumps(config)
