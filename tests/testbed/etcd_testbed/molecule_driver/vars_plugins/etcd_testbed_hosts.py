# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Connects each host of a Molecule scenario to its container, and a host without a container to nothing.

A scenario often shares its inventory, or the `host_vars` beside its playbook, with real machines. The last vars plugin
overrides all of these, also in `ansible-inventory`, which testinfra reads. Every Ansible command of a scenario loads
this file, so it does not import the test bed.
"""

from __future__ import annotations

import functools
import os
import shlex
from collections.abc import Mapping
from pathlib import Path
from typing import Any

import ansible.template
import yaml
from ansible.constants import LOCALHOST
from ansible.inventory.host import Host
from ansible.plugins.vars import BaseVarsPlugin

DOCUMENTATION = """
name: etcd_testbed_hosts
short_description: Keep the connections of a Molecule scenario in its containers
description: Overrides the inventory's connection variables, and those that describe the test bed's cluster.
options:
  stage:
    description: The plugin runs at every stage, so that no setting lets another source override it.
    default: all
"""
DOCKER = "community.docker.docker"
NOWHERE = "no-container.invalid"
REFUSAL = "This host has no container. Run molecule create, or add it to the hosts of the scenario."
ALIASES = {
    "ansible_host": ("ansible_ssh_host", "ansible_docker_host"),
    "ansible_port": ("ansible_ssh_port",),
    "ansible_user": ("ansible_ssh_user", "ansible_docker_user"),
}
"""The variables that the connection plugins prefer to the general ones."""
PLAIN_SSH = {
    "ansible_ssh_args": "-C -o ControlMaster=auto -o ControlPersist=60s",
    "ansible_ssh_executable": "ssh",
    "ansible_scp_executable": "scp",
    "ansible_sftp_executable": "sftp",
    "ansible_ssh_extra_args": "",
    "ansible_scp_extra_args": "",
    "ansible_sftp_extra_args": "",
}
"""Ansible's defaults for the other variables through which SSH can be redirected."""
NO_SSH = {
    **PLAIN_SSH,
    # A persistent connection would discard the message.
    "ansible_ssh_args": "",
    "ansible_ssh_common_args": shlex.join(
        ["-F", os.devnull, "-o", "ControlPath=none", "-o", f"ProxyCommand=sh -c 'echo {REFUSAL} >&2'"]
    ),
}


class VarsModule(BaseVarsPlugin):
    REQUIRES_ENABLED = True
    """Only enabled plugins run after `host_group_vars`."""

    def get_vars(self, loader: Any, path: str, entities: list[Any]) -> dict[str, Any]:
        variables: dict[str, Any] = {}
        for entity in entities:
            if isinstance(entity, Host):
                variables |= _trusted_variables_of(entity.name)
        return variables


@functools.cache
def _trusted_variables_of(name: str) -> dict[str, Any]:
    return _trusted(_variables_of(name))


def _trusted(value: Any) -> Any:
    """Marks all strings as trusted. `ansible-inventory` wraps others in an object, which testinfra cannot read."""
    if isinstance(value, dict):
        return {key: _trusted(item) for key, item in value.items()}
    if isinstance(value, list):
        return [_trusted(item) for item in value]
    # Before ansible-core 2.19, every string is trusted.
    return getattr(ansible.template, "trust_as_template", str)(value) if isinstance(value, str) else value


def _variables_of(name: str) -> dict[str, Any]:
    containers, shared = _created()
    if name in containers:
        return {**shared, **_with_aliases(_confined(containers[name]))}
    if name in LOCALHOST:
        # It keeps its connection, which is local unless the inventory says otherwise.
        return {**shared, **NO_SSH}
    return {**shared, **_with_aliases({**NO_SSH, "ansible_connection": "ssh", "ansible_host": NOWHERE})}


@functools.cache
def _created() -> tuple[dict[str, Any], dict[str, Any]]:
    """Returns the variables of each host that has a container, and those that all hosts share."""
    lab = Path(os.environ["MOLECULE_EPHEMERAL_DIRECTORY"], "inventory", "lab.yml")
    if lab.exists():
        inventory = yaml.safe_load(lab.read_text())["all"]
        return {name: {"ansible_user": "root", **host} for name, host in inventory["hosts"].items()}, inventory["vars"]
    if os.environ["MOLECULE_DRIVER_NAME"] != "docker":
        return {}, {}
    # Molecule's Docker driver names each container after its platform.
    platforms = yaml.safe_load(Path(os.environ["MOLECULE_FILE"]).read_text())["platforms"]
    names = [platform["name"] for platform in platforms]
    return {name: {"ansible_connection": DOCKER, "ansible_host": name} for name in names}, {}


def _confined(host: Mapping[str, Any]) -> dict[str, Any]:
    """Returns a container's variables, with a value for each one that could redirect its connection."""
    if host["ansible_connection"] == DOCKER:
        # Without arguments, the client uses the engine of DOCKER_HOST. testinfra would append a port to the name.
        return {**NO_SSH, "ansible_docker_extra_args": "", "ansible_port": None, **host}
    # With HostName, SSH reaches the container even if a play or an extra variable sets ansible_host.
    options = f"-F {os.devnull} -o HostName={host['ansible_host']} {host['ansible_ssh_common_args']}"
    return {**PLAIN_SSH, **host, "ansible_port": 22, "ansible_ssh_common_args": options}


def _with_aliases(variables: Mapping[str, Any]) -> dict[str, Any]:
    return {
        **variables,
        **{alias: variables[name] for name in ALIASES.keys() & variables.keys() for alias in ALIASES[name]},
    }
