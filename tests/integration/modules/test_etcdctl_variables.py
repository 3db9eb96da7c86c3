# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A module and the inventory plugin, configured only by the variables with which etcdctl works."""

from __future__ import annotations

import os
import subprocess
from pathlib import Path

import pytest

from etcd_testbed import Cluster, releases
from tests.integration.inventory_plugin.listing import InventoryFile

from .driver import run_main


@pytest.mark.etcd(size=1, tls=True, auth=True)
def test_the_variables_of_etcdctl_are_enough(cluster: Cluster, monkeypatch: pytest.MonkeyPatch, tmp_path: Path):
    given = cluster.connection
    variables = {
        "ETCDCTL_ENDPOINTS": cluster.endpoints[0].removeprefix("https://"),
        "ETCDCTL_CACERT": given["ca_cert"],
        "ETCDCTL_CERT": given["client_cert"],
        "ETCDCTL_KEY": given["client_key"],
        "ETCDCTL_USER": f"{given['username']}:{given['password']}",
        "ETCDCTL_COMMAND_TIMEOUT": "0m15s",
        "ETCDCTL_DIAL_TIMEOUT": "5000ms",
        "ETCDCTL_INSECURE_SKIP_TLS_VERIFY": "true",
    }
    subprocess.run([releases.find(cluster.version).etcdctl, "member", "list"], env=variables, check=True)

    inventory = InventoryFile(tmp_path)
    inventory.write({})
    listing = inventory.list(environment=variables)
    assert (listing.hosts, "ETCDCTL_INSECURE_SKIP_TLS_VERIFY" in listing.said) == ({"etcd1"}, True)

    monkeypatch.setattr(os, "environ", {**os.environ, **variables})
    assert run_main("etcd_cluster_info", {})["healthy"]
    untrusted = run_main("etcd_cluster_info", {"ca_cert": None})
    assert (untrusted.error, "ETCDCTL_INSECURE_SKIP_TLS_VERIFY" in untrusted.warnings) == ("tls_error", True)
