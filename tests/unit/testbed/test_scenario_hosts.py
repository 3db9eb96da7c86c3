# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The hosts of a scenario, as `ansible-inventory` reports them to testinfra. Nothing connects to them."""

from __future__ import annotations

import json
import os
import shlex
import subprocess
import sys
from pathlib import Path

import pytest
import yaml

import etcd_testbed
from etcd_testbed.docker.lab import Scenario, WrongScenario

VARS_PLUGIN = Path(etcd_testbed.__file__).parent / "molecule_driver/vars_plugins/etcd_testbed_hosts.py"
REAL = "real.invalid"
REDIRECTIONS = dict.fromkeys(
    (
        "ansible_connection", "ansible_host", "ansible_ssh_host", "ansible_docker_host", "ansible_ssh_args",
        "ansible_ssh_common_args", "ansible_ssh_extra_args", "ansible_scp_extra_args", "ansible_sftp_extra_args",
        "ansible_ssh_executable", "ansible_scp_executable", "ansible_sftp_executable",
    ),
    REAL,
)  # fmt: skip
LAB = {
    "hosts": {
        "over_ssh": {"ansible_connection": "ssh", "ansible_host": "127.0.0.2", "ansible_ssh_common_args": ""},
        "over_docker": {"ansible_connection": "community.docker.docker", "ansible_host": "container"},
    },
    "vars": {"etcd_connection": {"endpoints": ["http://127.0.0.2:2379"]}},
}
HOSTS = ("over_ssh", "over_docker", "other", "localhost")


@pytest.fixture
def variables(tmp_path):
    """The environment of a scenario without platforms."""
    (tmp_path / "inventory/host_vars").mkdir(parents=True)
    (tmp_path / "inventory/hosts").write_text("[etcd]\n" + "\n".join(HOSTS))
    (tmp_path / "molecule.yml").write_text("{driver: {}, platforms: []}")
    return {
        **os.environ,
        "ANSIBLE_HOME": str(tmp_path),
        "ANSIBLE_INVENTORY": str(tmp_path / "inventory"),
        "ANSIBLE_VARS_PLUGINS": str(VARS_PLUGIN.parent),
        "ANSIBLE_VARS_ENABLED": f"host_group_vars,{VARS_PLUGIN.stem}",
        "MOLECULE_DRIVER_NAME": "molecule-etcd",
        "MOLECULE_EPHEMERAL_DIRECTORY": str(tmp_path),
        "MOLECULE_FILE": str(tmp_path / "molecule.yml"),
        "MOLECULE_SCENARIO_NAME": "default",
    }


def redirected_hosts(tmp_path, variables):
    """The variables of each host, if its `host_vars` name a real machine."""
    for name in HOSTS:
        own = {**REDIRECTIONS, "ansible_port": 2222, "etcd_connection": {"endpoints": [REAL]}, "kept": name}
        (tmp_path / f"inventory/host_vars/{name}.yml").write_text(yaml.safe_dump(own))
    command = [sys.executable, "-m", "ansible", "inventory", "--list"]
    return json.loads(subprocess.check_output(command, env=variables, stdin=subprocess.DEVNULL))["_meta"]["hostvars"]


def ssh_settings(host):
    """What SSH would use for the host, even with another address."""
    arguments = shlex.split(f"{host['ansible_ssh_args']} {host['ansible_ssh_common_args']}")
    printed = subprocess.check_output(["ssh", "-G", *arguments, REAL], text=True, stdin=subprocess.DEVNULL)
    return dict(line.split(maxsplit=1) for line in printed.splitlines())


def test_the_containers_replace_every_address_and_nothing_else(tmp_path, variables):
    (tmp_path / "inventory/lab.yml").write_text(yaml.safe_dump({"all": LAB}))
    hosts = redirected_hosts(tmp_path, variables)
    assert [hosts[name]["kept"] for name in HOSTS] == list(HOSTS)
    assert REAL not in json.dumps([hosts["over_ssh"], hosts["over_docker"], hosts["other"]])
    assert (ssh_settings(hosts["over_ssh"])["hostname"], hosts["over_ssh"]["ansible_port"]) == ("127.0.0.2", 22)
    assert (hosts["over_docker"]["ansible_docker_host"], hosts["over_docker"]["ansible_port"]) == ("container", None)
    for name in ("other", "localhost"):
        assert ssh_settings(hosts[name])["proxycommand"].startswith("sh -c 'echo ")


def test_no_host_is_reachable_before_it_is_created(tmp_path, variables):
    hosts = redirected_hosts(tmp_path, variables)
    assert {hosts[name]["ansible_connection"] for name in HOSTS[:-1]} == {"ssh"}
    assert all(ssh_settings(host)["proxycommand"].startswith("sh -c 'echo ") for host in hosts.values())


def test_without_platforms_the_hosts_are_those_of_the_inventory_in_its_order(variables):
    assert Scenario.from_environment(variables).hosts == ("over_ssh", "over_docker", "other")


def test_a_scenario_without_any_host_is_refused(tmp_path, variables):
    (tmp_path / "inventory/hosts").write_text("[etcd]\n")
    with pytest.raises(WrongScenario, match="--inventory"):
        Scenario.from_environment(variables)
