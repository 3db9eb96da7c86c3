# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Members on a secondary address, on hosts that resolve their own name to 127.0.1.1 as Debian does."""

from __future__ import annotations

import ipaddress

import pytest

from tests.integration.playbooks.deployment import NAMES, prepared

pytestmark = [pytest.mark.slow, pytest.mark.expensive, pytest.mark.timeout(900)]


def test_deploy_and_renewal_succeed(tmp_path):
    with prepared(tmp_path, tls=True, capabilities=("NET_ADMIN",), certificates="private_ca") as site:
        hosts = site.hostvars
        for name, host in hosts.items():
            host["etcd_cluster_address"] = str(ipaddress.ip_address(host["etcd_address"]) + 8)
            prefix = "$(ip -4 -o address show eth0 | grep -o '/[0-9]*')"
            lines = [f"{'127.0.1.1' if other == name else hosts[other]['etcd_address']} {other}" for other in NAMES]
            names = "\n".join(["127.0.0.1 localhost", *lines])
            site.shell(
                name, f"ip address add {host['etcd_cluster_address']}{prefix} dev eth0 && echo '{names}' >/etc/hosts"
            )
        assert site.failures("deploy") == []
        assert site.failures("rotate_certificates") == []
