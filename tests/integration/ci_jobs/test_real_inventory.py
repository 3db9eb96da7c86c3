# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A scenario that shares its inventory with real machines connects only to its containers.

A listener on 127.0.0.1 stands for the real machines, their jump host and their etcd.
"""

from __future__ import annotations

import socketserver
import sys
import threading
from pathlib import Path

import pytest
import yaml

from tests.integration.docs.molecule_shell import SECONDS, containers_of, login, shell
from tools.scenarios.docker_driver import suffix_of

ACTIVATE = f'PATH="{Path(sys.executable).parent}:$PATH"'
CONVERGE = """
- hosts: etcd
  gather_facts: false
  tasks:
    - ansible.builtin.copy: {content: "{{ ansible_host }}", dest: /root/address, mode: "0600"}
    - ansible.builtin.command: hostname
      delegate_to: etcd1
      register: delegated
      failed_when: delegated.stdout != 'etcd1'
    - ansible.builtin.command: hostname
      vars: {ansible_host: 127.0.0.1}
      register: overridden
      failed_when: overridden.stdout != inventory_hostname
    - ansible.builtin.ping:
      delegate_to: 127.0.0.2
      ignore_unreachable: true
      register: stranger
    - ansible.builtin.assert:
        that:
          - stranger is unreachable and 'molecule create' in stranger.msg
          - etcd_connection.endpoints == [hostvars.etcd3.etcd_client_url]
          - from_own_plugin
"""
OWN_PLUGIN = """
from ansible.plugins.vars import BaseVarsPlugin

class VarsModule(BaseVarsPlugin):
    REQUIRES_ENABLED = True

    def get_vars(self, loader, path, entities):
        return {"from_own_plugin": True, "ansible_docker_host": "missing"}
"""
CLEANUP = "[{hosts: all, gather_facts: false, ignore_unreachable: true, tasks: [ansible.builtin.ping: {}]}]"
TESTS = """
import testinfra

def test_host(host):
    assert host.check_output("hostname") == host.backend.host
    assert host.check_output(f"getent hosts {host.file('/root/address').content_string}").split()[0] != "127.0.0.1"
    assert host.ansible("command", "hostname", check=False)["stdout"] == host.backend.host

def test_members_are_the_first_hosts():
    running = [testinfra.get_host(f"ansible://etcd{number}").run("pgrep -x etcd").succeeded for number in (1, 2, 3)]
    assert running == [False, False, True]
"""

pytestmark = pytest.mark.timeout(2 * SECONDS)


@pytest.fixture
def real_machine():
    """Yields the port of a listener that must get no connection."""
    callers = []
    with socketserver.TCPServer(("127.0.0.1", 0), lambda _request, caller, _server: callers.append(caller)) as server:
        threading.Thread(target=server.serve_forever).start()
        yield server.server_address[1]
        server.shutdown()
    assert callers == []


def write(path, content):
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_text(content if isinstance(content, str) else yaml.safe_dump(content, sort_keys=False))


def write_project(project, port):
    """Writes a playbook and an inventory, with another way to the real machine in each place."""
    address = {"ansible_host": "127.0.0.1", "ansible_port": port}
    hosts = {"etcd3": address | {"ansible_connection": "ssh"}, "etcd1": None, "etcd2": None}
    write(project / "inventory/hosts.yml", {"etcd": {"hosts": hosts}, "web": {"hosts": {"web1": address}}})
    shared = {
        "ansible_become": True,
        "ansible_ssh_host": "127.0.0.1",
        "ansible_ssh_port": port,
        "ansible_ssh_args": f"-o ProxyJump=127.0.0.1:{port}",
        "etcd_connection": {"endpoints": [f"http://127.0.0.1:{port}"]},
    }
    write(project / "inventory/group_vars/all.yml", shared)
    write(project / "inventory/host_vars/etcd1.yml", address | {"ansible_connection": "ssh", "ansible_user": "admin"})
    write(project / "host_vars/etcd2.yml", address | {"ansible_connection": "ssh", "ansible_ssh_common_args": ""})
    write(project / "plugins/own.py", OWN_PLUGIN)
    write(project / "inventory/host_vars/localhost.yml", {"ansible_become": True, "ansible_become_user": "nobody"})
    write(project / "site.yml", CONVERGE)
    write(project / "molecule/default/cleanup.yml", CLEANUP)
    write(project / "molecule/default/tests/test_hosts.py", TESTS)


LINKS = {"hosts": "../../inventory/hosts.yml"} | {
    name: f"../../inventory/{name}" for name in ("group_vars", "host_vars")
}
SETTINGS = {"defaults": {"vars_plugins": "${MOLECULE_PROJECT_DIRECTORY}/plugins"}}
VARIABLES = {"ANSIBLE_VARS_ENABLED": "host_group_vars,own"}
STYLES = {
    "inventory": {
        "ansible": {
            "cfg": SETTINGS,
            "env": VARIABLES,
            "executor": {"args": {"ansible_playbook": ["--inventory=../../inventory/hosts.yml"]}},
            "playbooks": {"converge": "../../site.yml"},
        }
    },
    "platforms": {
        "platforms": [{"name": f"etcd{number}", "groups": ["etcd"]} for number in (3, 1, 2)],
        "provisioner": {
            "name": "ansible",
            "playbooks": {"converge": "../../site.yml"},
            "inventory": {"links": LINKS},
            "config_options": SETTINGS,
            "env": VARIABLES,
        },
    },
}


@pytest.mark.parametrize(
    ("style", "kind", "containers"),
    [("inventory", "systemd", 4), ("platforms", "systemd", 3), ("inventory", "node", 4)],
)
def test_driver(engine, tmp_path, real_machine, style, kind, containers):
    project = tmp_path / "project"
    write_project(project, real_machine)
    config = {
        "prerun": False,
        "dependency": {"enabled": False},
        "driver": {"name": "molecule-etcd", "options": {"kind": kind, "cluster": {"size": 1}}},
        "verifier": {"name": "testinfra", "options": {"hosts": "ansible://etcd"}},
    }
    write(project / "molecule/default/molecule.yml", config | STYLES[style])
    try:
        steps = ["molecule cleanup", "molecule converge", "molecule verify", login("default", "etcd2")]
        exit_code, output = shell([ACTIVATE, *steps], project)
        assert (exit_code, len(containers_of(engine, project))) == (0, containers), output
        assert "= 4 passed" in output
        assert "shell on etcd2" in output
    finally:
        # This runs cleanup.yml on all hosts, first with the containers and then without.
        exit_code, output = shell([ACTIVATE, "molecule destroy", "molecule cleanup"], project)
    assert (exit_code, containers_of(engine, project)) == (0, []), output


def test_main_scenario(engine, clone, real_machine):
    redirection = {"ansible_connection": "ssh", "ansible_ssh_host": "127.0.0.1", "ansible_port": real_machine}
    write(clone / "molecule/shared/docker_vars/etcd.yml", redirection)
    write(clone / f"molecule/default/host_vars/default-etcd1{suffix_of(clone)}.yml", redirection)
    exit_code, output = shell([ACTIVATE, "molecule test"], clone)
    assert (exit_code, containers_of(engine, clone)) == (0, []), output
