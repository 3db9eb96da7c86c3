# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A stand-in for k3s with embedded etcd.

The process is etcd itself, under the name and command line of k3s. It finds the generated configuration file through
`ETCD_CONFIG_FILE`, which is erased from `/proc/PID/environ` after the start because k3s has no such variable.
"""

from __future__ import annotations

import hashlib

import yaml

from tests.integration.existing.layout import Layout, unit_file
from tests.integration.existing.pki import CLIENT, LOOPBACK, Authority

DATA = "/var/lib/rancher/k3s/server/db/etcd"
TLS = "/var/lib/rancher/k3s/server/tls/etcd"
BIN = "/var/lib/rancher/k3s/data/current/bin"
LAUNCHER = f"""\
#!/bin/bash
[ "$1" = server ] || exec echo "k3s version v1.34.3+k3s1 (stand-in)"
ETCD_CONFIG_FILE={DATA}/config exec -a "/usr/local/bin/k3s server" {BIN}/k3s-server
"""
ERASE_VARIABLE = """\
#!/usr/bin/python3
import os, pathlib, re
process = pathlib.Path("/proc", os.environ["MAINPID"])
environment_start = int((process / "stat").read_text().split()[49])
variable = re.search(b"ETCD_CONFIG_FILE=[^\\0]*", (process / "environ").read_bytes())
with open(process / "mem", "r+b", buffering=0) as memory:
    memory.seek(environment_start + variable.start())
    memory.write(bytes(len(variable[0])))
"""


class K3s(Layout):
    group = "server"
    unit = "k3s"
    data_dir = DATA
    configuration_dirs = (TLS,)

    def __init__(self, hosts, release):
        super().__init__(hosts, release)
        self.ca = Authority("etcd-server-ca@1700000000")
        self.peer_ca = Authority("etcd-peer-ca@1700000000")

    def member_name(self, host):
        return f"{host.name}-{hashlib.sha256(host.name.encode()).hexdigest()[:8]}"

    def install_programs(self, host):
        host.copy(self.release.etcd, f"{BIN}/k3s-server")
        host.file("/usr/local/bin/k3s", LAUNCHER, mode="0755")
        host.file(f"{BIN}/erase-variable", ERASE_VARIABLE, mode="0755")

    def install(self, host):
        self.install_programs(host)
        names = [*LOOPBACK, host.name, host.address]
        pairs = {
            "server-ca": (self.ca.cert, self.ca.key),
            "peer-ca": (self.peer_ca.cert, self.peer_ca.key),
            "server-client": self.ca.issue("etcd-server", names, years=1),
            "peer-server-client": self.peer_ca.issue("etcd-peer", names, years=1),
            "client": self.ca.issue("etcd-client", usages=CLIENT, years=1),
        }
        for name, (cert, key) in pairs.items():
            host.file(f"{TLS}/{name}.crt", cert)
            host.file(f"{TLS}/{name}.key", key, mode="0600")
        host.directory(DATA, mode="0700")
        host.file(f"{DATA}/name", self.member_name(host), mode="0600")
        host.file(f"{DATA}/config", yaml.safe_dump(self.settings(host)), mode="0600")
        service = unit_file(
            "Lightweight Kubernetes",
            "Type=notify",
            "ExecStart=/usr/local/bin/k3s server",
            f"ExecStartPost={BIN}/erase-variable",
            "KillMode=process",
            "Restart=always",
            "RestartSec=5s",
        )
        host.file("/etc/systemd/system/k3s.service", service)

    def settings(self, host):
        def security(pair, ca):
            files = {"cert-file": f"{pair}.crt", "key-file": f"{pair}.key", "trusted-ca-file": f"{ca}.crt"}
            return {"client-cert-auth": True, **{setting: f"{TLS}/{name}" for setting, name in files.items()}}

        return {
            "name": self.member_name(host),
            "data-dir": DATA,
            "advertise-client-urls": host.url(2379),
            "initial-advertise-peer-urls": host.url(2380),
            "initial-cluster": self.initial_cluster(),
            "initial-cluster-state": "new",
            "listen-client-urls": f"https://127.0.0.1:2379,{host.url(2379)}",
            "listen-client-http-urls": "https://127.0.0.1:2382",
            "listen-metrics-urls": "http://127.0.0.1:2381",
            "listen-peer-urls": f"https://127.0.0.1:2380,{host.url(2380)}",
            "client-transport-security": security("server-client", "server-ca"),
            "peer-transport-security": security("peer-server-client", "peer-ca"),
            "heartbeat-interval": 500,
            "election-timeout": 5000,
            "snapshot-count": 10000,
            "logger": "zap",
            "log-outputs": ["stderr"],
            **self.corruption_check_and_watch_progress(interval=5 * 10**9),
        }
