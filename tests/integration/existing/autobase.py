# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""autobase, on hosts dedicated to etcd."""

from __future__ import annotations

from tests.integration.existing.layout import Layout, environment_file, unit_file
from tests.integration.existing.pki import LOOPBACK, Authority

TLS = "/etc/etcd/tls"
TOKEN = "etcd-postgres-cluster"


class Autobase(Layout):
    """`cluster_name` puts autobase's own variable `etcd_cluster_name`, the cluster token, into the inventory."""

    group = "etcd_cluster"
    configuration_dirs = ("/etc/etcd",)

    def __init__(self, hosts, release, cluster_name=False):
        super().__init__(hosts, release)
        self.cluster_name = cluster_name
        self.ca = Authority("etcd CA")
        names = [*LOOPBACK, *(host.name for host in hosts), *(host.address for host in hosts)]
        self.server = self.ca.issue("etcd", names)

    def group_variables(self):
        return {"etcd_cluster_name": TOKEN} if self.cluster_name else {}

    def install(self, host):
        host.add_user("etcd", self.data_dir)
        self.install_programs(host)
        host.directory(self.data_dir, "etcd:etcd", "0700")
        host.file(f"{TLS}/ca.crt", self.ca.cert, "etcd:etcd")
        host.file(f"{TLS}/server.crt", self.server.cert, "etcd:etcd")
        host.file(f"{TLS}/server.key", self.server.key, "etcd:etcd", "0400")
        if host is self.hosts[0]:
            host.file(f"{TLS}/ca.key", self.ca.key, mode="0400")
        host.file("/etc/etcd/etcd.conf", environment_file(self.settings(host), quote='"'))
        service = unit_file(
            "etcd server",
            "Type=notify",
            f"WorkingDirectory={self.data_dir}",
            "EnvironmentFile=-/etc/etcd/etcd.conf",
            "User=etcd",
            'ExecStart=/bin/bash -c "GOMAXPROCS=$(nproc) /usr/local/bin/etcd"',
            "Restart=on-failure",
            "LimitNOFILE=65536",
        )
        host.file("/etc/systemd/system/etcd.service", service)

    def settings(self, host):
        tls = {"cert-file": f"{TLS}/server.crt", "key-file": f"{TLS}/server.key", "trusted-ca-file": f"{TLS}/ca.crt"}
        return {
            "name": host.name,
            "listen-client-urls": f"{host.url(2379)},https://127.0.0.1:2379",
            "advertise-client-urls": host.url(2379),
            "listen-peer-urls": host.url(2380),
            "initial-advertise-peer-urls": host.url(2380),
            "initial-cluster-token": TOKEN,
            "initial-cluster": self.initial_cluster(),
            "initial-cluster-state": "new",
            "data-dir": self.data_dir,
            "election-timeout": 5000,
            "heartbeat-interval": 1000,
            "initial-election-tick-advance": "false",
            "auto-compaction-retention": 1,
            **tls,
            **{f"peer-{flag}": value for flag, value in tls.items()},
            "client-cert-auth": "false",
            "peer-client-cert-auth": "false",
            "tls-min-version": "TLS1.2",
        }
