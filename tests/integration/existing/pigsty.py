# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Pigsty: a YAML configuration file, authentication, and the CA key on the controller only."""

from __future__ import annotations

import yaml

from etcd_testbed import waiting
from tests.integration.existing.layout import Layout, unit_file
from tests.integration.existing.pki import LOOPBACK, Authority


class Pigsty(Layout):
    program_dir = "/usr/bin"
    data_dir = "/data/etcd"
    configuration_dirs = ("/etc/etcd",)
    password = "pigsty-root-password"

    def __init__(self, hosts, release):
        super().__init__(hosts, release)
        self.ca = Authority("pigsty-ca", years=100)

    def member_name(self, host):
        return f"etcd-{self.host_variables(host)['etcd_seq']}"

    def inventory_name(self, host):
        return host.address

    def host_variables(self, host):
        return {"etcd_seq": int(host.name.removeprefix("node"))}

    def group_variables(self):
        return {"etcd_cluster": "etcd"}

    def install_certificates(self, host):
        name = self.member_name(host)
        server = self.ca.issue(name, [*LOOPBACK, name, host.address], years=20)
        host.add_user("etcd", self.data_dir)
        host.file("/etc/etcd/ca.crt", self.ca.cert, "etcd:etcd")
        host.file("/etc/etcd/server.crt", server.cert, "etcd:etcd")
        host.file("/etc/etcd/server.key", server.key, "etcd:etcd", "0600")

    def install(self, host):
        self.install_certificates(host)
        self.install_programs(host)
        host.directory(self.data_dir, "etcd:etcd", "0700")
        host.file("/etc/etcd/etcd.pass", f"{self.password}\n", "root:etcd", "0640")
        host.file("/etc/etcd/etcd.conf", yaml.safe_dump(self.settings(host), sort_keys=False), "etcd:etcd")
        service = unit_file(
            "etcd",
            "Type=notify",
            "User=etcd",
            "ExecStart=/usr/bin/etcd --config-file /etc/etcd/etcd.conf",
            "Restart=on-failure",
            "LimitNOFILE=65536",
        )
        host.file("/etc/systemd/system/etcd.service", service)

    def settings(self, host):
        tls = {
            "cert-file": "/etc/etcd/server.crt",
            "key-file": "/etc/etcd/server.key",
            "trusted-ca-file": "/etc/etcd/ca.crt",
        }
        return {
            "name": self.member_name(host),
            "data-dir": self.data_dir,
            "heartbeat-interval": 100,
            "election-timeout": 1000,
            "quota-backend-bytes": 8 * 1024**3,
            "auto-compaction-mode": "periodic",
            "auto-compaction-retention": "24h",
            "listen-peer-urls": "https://0.0.0.0:2380",
            "listen-client-urls": "https://0.0.0.0:2379",
            "initial-advertise-peer-urls": host.url(2380),
            "advertise-client-urls": host.url(2379),
            "initial-cluster": self.initial_cluster(),
            "initial-cluster-token": "etcd",
            "initial-cluster-state": "new",
            "client-transport-security": tls,
            "peer-transport-security": dict(tls),
        }

    def start(self):
        super().start()
        client = self.client()
        member = client.gateway_of(client.endpoints[0])
        waiting.until("a leader", lambda: None if len(client.live) == len(self.hosts) else "unhealthy members")
        member.call("Auth/UserAdd", {1: "root", 2: self.password})
        member.call("Auth/RoleAdd", {1: "root"})
        member.call("Auth/UserGrantRole", {1: "root", 2: "root"})
        member.call("Auth/AuthEnable", {})
        member.close()
