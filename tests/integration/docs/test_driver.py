# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The driver `molecule-etcd` in another project, with the oldest and the newest Molecule that the test bed allows."""

from __future__ import annotations

import re
import shlex
import sys
from pathlib import Path

import pytest
import yaml

from tests.integration.docs.molecule_shell import SECONDS, containers_of, login, shell
from tests.integration.docs.readme import README

pytestmark = pytest.mark.timeout(2 * SECONDS)

TESTBED = README.parent / "tests/testbed"
(OLDEST,) = re.findall(r"^molecule>=(.+)", (README.parent / "tests/requirements.in").read_text(), re.MULTILINE)
# A role's name, a name that needs quotes, and one that is too long for a host.
NAMES = ["db-2.example.com", "leader", "Node_1 (east)", "spare-" + "x" * 70]
CONVERGE = """
- hosts: all
  gather_facts: false
  tasks:
    - ansible.builtin.command: etcdctl member list
      environment: "{{ etcdctl_environment }}"
      register: listed
      changed_when: false
      failed_when: (inventory_hostname in listed.stdout) == inventory_hostname.startswith('spare')
"""


@pytest.fixture(scope="module", params=[f"molecule=={OLDEST}", "molecule"], ids=["oldest", "newest"])
def activate(request, tmp_path_factory):
    """The command that activates an environment with this Molecule and the test bed."""
    folder = tmp_path_factory.mktemp("driver")
    packages = shlex.join([request.param, "ansible-core", f"{TESTBED}[docker]"])
    command = f". {shlex.quote(str(folder / 'venv/bin/activate'))}"
    exit_code, output = shell(["python3 -m venv venv", command, f"pip install {packages}"], folder)
    assert exit_code == 0, output
    return command


@pytest.fixture
def project(tmp_path):
    """A collection, because Molecule has workers only there."""
    directory = tmp_path / "project"
    directory.mkdir()
    (directory / "galaxy.yml").write_text("{namespace: example, name: project, version: 1.0.0}")
    return directory


def write_scenario(project, names=NAMES, **options):
    directory = project / "extensions/molecule/default"
    directory.mkdir(parents=True, exist_ok=True)
    config = {
        "prerun": False,
        "dependency": {"enabled": False},
        "driver": {"name": "molecule-etcd", "options": options},
        "platforms": [{"name": name} for name in names],
        # The oldest Molecule must also override this.
        "provisioner": {"name": "ansible", "inventory": {"group_vars": {"all": {"ansible_docker_host": "missing"}}}},
    }
    (directory / "molecule.yml").write_text(yaml.safe_dump(config))
    (directory / "converge.yml").write_text(CONVERGE)


def molecule(activate, project, *commands):
    (collections,) = (entry for entry in sys.path if Path(entry, "ansible_collections/community/docker").is_dir())
    variables = {"ANSIBLE_COLLECTIONS_PATH": collections, "MOLECULE_GLOB": "extensions/molecule/*/molecule.yml"}
    return shell([activate, *commands], project, **variables)


def test_any_names_are_created_and_are_destroyed_with_an_invalid_configuration(engine, activate, project):
    write_scenario(project, cluster={"size": 3})
    try:
        exit_code, output = molecule(activate, project, "molecule converge", login("default", NAMES[0]))
        assert exit_code == 0, output
        assert f"shell on {NAMES[0]}" in output
    finally:
        write_scenario(project, names=["renamed"], clutser={"size": 9})
        exit_code, output = molecule(activate, project, "molecule destroy")
    assert (exit_code, containers_of(engine, project)) == (0, []), output


@pytest.mark.parametrize("activate", ["molecule"], ids=["newest"], indirect=True)
@pytest.mark.parametrize("command", ["test", "destroy"])
@pytest.mark.parametrize("names", [NAMES, []], ids=["platforms", "inventory"])
def test_workers_without_hosts_are_refused(engine, activate, project, command, names):
    write_scenario(project, names, cluster={"size": 1})
    exit_code, output = molecule(activate, project, f"molecule {command} --workers 2")
    assert (exit_code != 0, "--shared-state" in output, containers_of(engine, project)) == (True, True, []), output
