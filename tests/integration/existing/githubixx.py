# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""githubixx.etcd, which has all flags in the unit."""

from __future__ import annotations

from tests.integration.existing.autobase import Autobase
from tests.integration.existing.layout import unit_file


class Githubixx(Autobase):
    """The certificates and the settings are those of the autobase layout, plus `flags`."""

    group = "k8s_etcd"

    def __init__(self, hosts, release, flags=None):
        super().__init__(hosts, release)
        self.flags = flags or {}

    def install(self, host):
        super().install(host)
        flags = {**self.settings(host), "wal-dir": "", "client-cert-auth": "true", **self.flags}
        arguments = "".join(f' \\\n  --{name}="{value}"' for name, value in sorted(flags.items()))
        restrictions = ("ProtectHome=true", "PrivateTmp=true", "ProtectSystem=full")
        service = ("User=etcd", *restrictions, f"ExecStart=/usr/local/bin/etcd{arguments}", "Type=notify")
        host.file("/etc/systemd/system/etcd.service", unit_file("etcd", *service, "Restart=on-failure"))
