# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The installed ansible-core's warnings are recognized, and no YAML file causes one."""

from __future__ import annotations

import subprocess
import sys

import pytest

from tests.support.ansible_playbook import ROOT, run
from tools import ansible_warnings

pytestmark = pytest.mark.slow

PLAYBOOK = """
- import_playbook: my venv/site-packages/other.yml
- hosts: localhost
  gather_facts: false
  vars: {ours: 1, ours: 2}
  tasks:
    - outdated:
"""
OUTDATED_MODULE = """#!/usr/bin/python
from ansible.module_utils.basic import AnsibleModule
module = AnsibleModule({})
module.deprecate("This module is outdated.", version="99.0.0", collection_name="quorum.etcd")
module.exit_json()
"""
LOAD = """
import sys
from ansible.parsing.dataloader import DataLoader
for path in sys.argv[1:]:
    DataLoader().load_from_file(path)
"""


@pytest.mark.parametrize("callback", ["ansible.builtin.default", "ansible.posix.jsonl"])
def test_only_our_warnings_are_found(callback, tmp_path, ansible_log):
    packages = tmp_path / "my venv/site-packages"
    packages.mkdir(parents=True)
    (packages / "other.yml").write_text("- {hosts: localhost, gather_facts: false, vars: {a: 1, a: 2}}")
    (tmp_path / "play.yml").write_text(PLAYBOOK)
    (tmp_path / "library").mkdir()
    (tmp_path / "library/outdated.py").write_text(OUTDATED_MODULE)
    run([str(tmp_path / "play.yml")], tmp_path, {"ANSIBLE_STDOUT_CALLBACK": callback})

    printed = ansible_warnings.printed(ansible_log.read_text())
    deprecation, duplicate = ansible_warnings.take(ansible_log)
    assert printed == [deprecation, duplicate]
    assert ("outdated" in deprecation, "ours" in duplicate) == (True, True)


def test_yaml_files_load_without_a_warning(tmp_path, ansible_log):
    """This includes the task files that only `make test-all` runs."""
    control = tmp_path / "control.yml"
    control.write_text("{a: 1, a: 2}")
    directories = ("examples", "extensions", "molecule", "playbooks", "roles", "tests/integration", "tools")
    files = [path for directory in directories for path in (ROOT / directory).rglob("*.yml")]
    subprocess.run([sys.executable, "-c", LOAD, control, *files], check=True)
    warnings = ansible_warnings.take(ansible_log)
    assert [control.name in warning for warning in warnings] == [True], "\n".join(warnings)
