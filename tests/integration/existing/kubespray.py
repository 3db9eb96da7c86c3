# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Kubespray with `etcd_deployment_type: host`."""

from __future__ import annotations

from tests.integration.existing.layout import Layout, environment_file, unit_file
from tests.integration.existing.pki import LOOPBACK, Authority

SSL = "/etc/ssl/etcd/ssl"
PORTS = {"etcd": (2379, 2380), "etcd-events": (2383, 2382)}


class Kubespray(Layout):
    """`events` adds the second cluster, `etcd-events`."""

    configuration_dirs = ("/etc/ssl/etcd",)

    def __init__(self, hosts, release, events=False):
        super().__init__(hosts, release)
        self.events = events
        self.ca = Authority("etcd-ca", years=100)
        names = [*LOOPBACK, *(host.name for host in hosts), *(host.address for host in hosts)]
        self.certificates = {"ca": (self.ca.cert, self.ca.key)} | {
            f"{kind}-{host.name}": self.ca.issue(f"etcd-{kind}-{host.name}", names)
            for kind in ("member", "admin", "node")
            for host in hosts
        }

    def member_name(self, host):
        return f"etcd{self.hosts.index(host) + 1}"

    def host_variables(self, host):
        return {"ip": host.address}

    def units(self):
        return list(PORTS) if self.events else ["etcd"]

    def install(self, host):
        host.add_user("etcd", self.data_dir)
        self.install_programs(host)
        host.directory(SSL, "etcd:root", "0700")
        for name, (cert, key) in self.certificates.items():
            host.file(f"{SSL}/{name}.pem", cert, "etcd:root", "0700")
            host.file(f"{SSL}/{name}-key.pem", key, "etcd:root", "0700")
        for unit in self.units():
            host.file(f"/etc/{unit}.env", self.environment(host, unit), mode="0640")
            service = unit_file(
                unit,
                "Type=notify",
                "User=root",
                f"EnvironmentFile=/etc/{unit}.env",
                "ExecStart=/usr/local/bin/etcd",
                "NotifyAccess=all",
                "Restart=always",
                "RestartSec=10s",
                "LimitNOFILE=40000",
            )
            host.file(f"/etc/systemd/system/{unit}.service", service)

    def environment(self, host, unit):
        client, peer = PORTS[unit]
        suffix = unit.removeprefix("etcd")
        tls = {
            "trusted-ca-file": f"{SSL}/ca.pem",
            "cert-file": f"{SSL}/member-{host.name}.pem",
            "key-file": f"{SSL}/member-{host.name}-key.pem",
            "client-cert-auth": "true",
        }
        settings = {
            "data-dir": f"/var/lib/{unit}",
            "advertise-client-urls": host.url(client),
            "initial-advertise-peer-urls": host.url(peer),
            "initial-cluster-state": "new",
            "metrics": "basic",
            "listen-client-urls": f"{host.url(client)},https://127.0.0.1:{client}",
            "election-timeout": 5000,
            "heartbeat-interval": 250,
            "initial-cluster-token": f"k8s{suffix.replace('-', '_')}_etcd",
            "listen-peer-urls": host.url(peer),
            "name": self.member_name(host) + suffix,
            "proxy": "off",
            "initial-cluster": self.initial_cluster(peer).replace("=", f"{suffix}="),
            "auto-compaction-retention": 8,
            "snapshot-count": 100000,
            "quota-backend-bytes": 2 * 1024**3,
            **self.corruption_check_and_watch_progress(),
        }
        peer_tls = {f"peer-{flag}": value for flag, value in tls.items()}
        return (
            f"{environment_file(settings)}\n# TLS\n{environment_file(tls | peer_tls)}\n# etcdctl\n"
            f"ETCDCTL_ENDPOINTS=https://127.0.0.1:{client}\n"
            f"ETCDCTL_CACERT={SSL}/ca.pem\n"
            f"ETCDCTL_KEY={SSL}/admin-{host.name}-key.pem\n"
            f"ETCDCTL_CERT={SSL}/admin-{host.name}.pem\n"
        )
