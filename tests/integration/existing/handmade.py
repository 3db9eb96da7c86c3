# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A cluster that follows no tool's conventions.

Its HTTP gateway does not work: the gateway connects to etcd with the server certificate, which lacks `clientAuth`.
"""

from __future__ import annotations

from tests.integration.existing.layout import Layout, unit_file
from tests.integration.existing.pki import CLIENT, LOOPBACK, SERVER, Authority

TLS = "/srv/kv/tls"


class Handmade(Layout):
    group = "kv"
    unit = "kvstore"
    program_dir = "/opt/kv/bin"
    data_dir = "/srv/kv/data"
    wal_dir = "/var/lib/kv-wal"
    client_cert = "/root/operations/access/operator.crt"
    client_key = "/root/operations/access/operator.key"
    configuration_dirs = (TLS, "/root/operations", "/etc/systemd/system/kvstore.service.d")

    def __init__(self, hosts, release):
        super().__init__(hosts, release)
        self.ca = Authority("Example internal CA")
        self.operator = self.ca.issue("operator", usages=CLIENT)

    def member_name(self, host):
        return f"kv-{len(self.hosts) - self.hosts.index(host)}"

    def install(self, host):
        host.add_user("kv", "/srv/kv")
        self.install_programs(host)
        host.directory("/srv/kv", "kv:kv", "0750")
        host.directory(self.wal_dir, "kv:kv", "0700")
        host.file(f"{TLS}/authority.pem", self.ca.cert)
        pairs = {
            "listener": self.ca.issue(host.name, [*LOOPBACK, host.address], SERVER),
            "raft": self.ca.issue(host.name, [host.address]),
        }
        for name, pair in pairs.items():
            host.file(f"{TLS}/{name}.pem", pair.cert)
            host.file(f"{TLS}/{name}.key", pair.key, "root:kv", "0640")
        host.file(self.client_cert, self.operator.cert)
        host.file(self.client_key, self.operator.key, mode="0600")
        command = " \\\n  ".join([f"{self.program_dir}/etcd", *self.flags(host)])
        service = unit_file(
            "Key-value store",
            "Type=notify",
            "User=kv",
            "WorkingDirectory=/srv/kv",
            f"ExecStart={command}",
            "Restart=on-failure",
        )
        host.file("/etc/systemd/system/kvstore.service", service)
        host.file("/etc/systemd/system/kvstore.service.d/limits.conf", "[Service]\nLimitNOFILE=12345\n")

    def flags(self, host):
        return [
            f"--name {self.member_name(host)}",
            "-data-dir=data",
            f"--wal-dir {self.wal_dir}/wal",
            f"--listen-client-urls={host.url(2379)},https://127.0.0.1:2379",
            f"-advertise-client-urls {host.url(2379)}",
            f"--listen-peer-urls {host.url(2380)}",
            f"--initial-advertise-peer-urls {host.url(2380)}",
            f'--initial-cluster "{self.initial_cluster()}"',
            "--client-cert-auth",
            f"--trusted-ca-file {TLS}/authority.pem",
            f"--cert-file {TLS}/listener.pem",
            f"--key-file {TLS}/listener.key",
            "-peer-client-cert-auth=true",
            f"--peer-trusted-ca-file={TLS}/authority.pem",
            f"--peer-cert-file={TLS}/raft.pem",
            f"--peer-key-file={TLS}/raft.key",
            f"-quota-backend-bytes={3 * 1024**3}",
            "--auto-compaction-mode revision",
            "--auto-compaction-retention 50000",
        ]
