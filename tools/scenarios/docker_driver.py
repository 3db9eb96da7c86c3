# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Names and removes the containers of the scenarios that use Molecule's Docker driver.

`molecule destroy` is no substitute after an interruption: it is slow, and stops at a `cleanup.yml` that fails.
"""

from __future__ import annotations

import hashlib
from pathlib import Path

from etcd_testbed.docker import molecule_config, ownership, preflight
from etcd_testbed.docker.engine import asking

from .catalogue import DOCKER_DRIVER_CREATE

SUFFIX = "ETCD_TEST_SUFFIX"
"""The scenarios append this variable to their platform names, which are also the names of the containers."""
CREATED_BY_MOLECULE = {"label": "owner=molecule"}


def suffix_of(checkout: Path) -> str:
    """Returns a suffix that separates the containers of this checkout from those of others."""
    return f"-{hashlib.sha256(bytes(checkout)).hexdigest()[:6]}"


def remove(ephemeral_directory: Path) -> None:
    """Removes the containers and networks of the platforms in Molecule's copy of the configuration.

    Molecule deletes that copy after its last destroy step.
    """
    resolved = ephemeral_directory / "molecule.yml"
    if not resolved.exists():
        return
    config = molecule_config.read(resolved)
    if molecule_config.playbooks(config).get("create") != DOCKER_DRIVER_CREATE:
        return
    platforms = config["platforms"]
    container_names = {f"/{platform['name']}" for platform in platforms}
    network_names = {
        network["name"]
        for platform in platforms
        for network in (*platform.get("networks", ()), *platform.get("docker_networks", ()))
    }
    client = preflight.engine_with([]).client
    with asking("remove the containers and networks of the scenario"):
        for container in client.api.containers(all=True, filters=CREATED_BY_MOLECULE):
            if container_names.intersection(container["Names"]):
                ownership.remove_container(client, container["Id"])
        for network in client.api.networks(filters=CREATED_BY_MOLECULE):
            if network["Name"] in network_names:
                ownership.remove_network(client, network["Id"])
