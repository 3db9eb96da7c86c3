# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The example inventories, merged and pointed at the test's hosts."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from pathlib import Path
from typing import Any

import yaml

from tests.integration.existing.host import Host

PATRONI = Path(__file__).with_name("patroni.yml")
EXAMPLES = [Path(__file__).with_name("kubernetes.yml"), PATRONI]


def merged_examples() -> dict[str, Any]:
    """One etcd group with the clients of both examples."""
    kubernetes, patroni = (yaml.safe_load(file.read_text()) for file in EXAMPLES)
    clients = [client for one in (kubernetes, patroni) for client in one["etcd"]["vars"]["etcd_cluster_clients"]]
    variables = {**kubernetes["etcd"]["vars"], **patroni["etcd"]["vars"], "etcd_cluster_clients": clients}
    return {**kubernetes, **patroni, "etcd": {"hosts": kubernetes["etcd"]["hosts"], "vars": variables}}


def connected(groups: Mapping[str, Any], hosts: Mapping[str, Host]) -> dict[str, Any]:
    """The groups with each example address replaced by the connection variables of a real host."""

    def variables(names: Sequence[str]) -> dict[str, Any]:
        return {
            name: {**hosts[name].connection, "ansible_become": False, "etcd_cluster_address": hosts[name].address}
            for name in names
        }

    return {name: {**group, "hosts": variables(group["hosts"])} for name, group in groups.items()}
