# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Debian's package `etcd-server`, without TLS."""

from __future__ import annotations

from tests.integration.existing.grpc_client import GrpcCluster
from tests.integration.existing.host import FORWARDER_PORT
from tests.integration.existing.layout import Layout, environment_file, unit_file

DEFAULT_URL = "http://localhost:2379"


class Debian(Layout):
    """A single member is left as the package installs it, on localhost. More are configured in `/etc/default/etcd`."""

    program_dir = "/usr/bin"
    data_dir = "/var/lib/etcd/default"
    scheme = "http"

    def install(self, host):
        host.add_user("etcd", "/var/lib/etcd")
        self.install_programs(host)
        host.directory("/var/lib/etcd", "etcd:etcd", "0700")
        host.file("/etc/default/etcd", '## Default: the host name\n# ETCD_NAME="hostname"\n' + self.environment(host))
        service = unit_file(
            "etcd key-value store",
            "Environment=DAEMON_ARGS=",
            "Environment=ETCD_NAME=%H",
            f"Environment=ETCD_DATA_DIR={self.data_dir}",
            "EnvironmentFile=-/etc/default/%p",
            "Type=notify",
            "User=etcd",
            "PermissionsStartOnly=true",
            "ExecStart=/usr/bin/etcd $DAEMON_ARGS",
            "Restart=on-abnormal",
            "LimitNOFILE=65536",
        )
        host.file("/lib/systemd/system/etcd.service", f"{service}Alias=etcd2.service\n")

    def environment(self, host):
        if len(self.hosts) == 1:
            return ""
        settings = {
            "listen-peer-urls": host.url(2380, "http"),
            "listen-client-urls": f"{host.url(2379, 'http')},{DEFAULT_URL}",
            "initial-advertise-peer-urls": host.url(2380, "http"),
            "advertise-client-urls": host.url(2379, "http"),
            "initial-cluster": self.initial_cluster(),
        }
        arguments = "--auto-compaction-retention 2h --max-request-bytes=4194304"
        return environment_file(settings, quote='"') + f'DAEMON_ARGS="{arguments}"\n'

    def start(self):
        super().start()
        if len(self.hosts) == 1:
            self.hosts[0].forward(2379)

    def client(self, port=2379):
        if len(self.hosts) > 1:
            return super().client(port)
        return GrpcCluster([DEFAULT_URL], routes={DEFAULT_URL: self.hosts[0].url(FORWARDER_PORT, "http")})
