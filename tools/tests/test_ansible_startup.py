# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The cache that speeds up repeated Ansible runs."""

from __future__ import annotations

import os
from pathlib import Path

import pytest

from tests.ansible_playbook import run
from tools.ansible_startup import CACHE_VARIABLE, shared_cache

MODULE = """\
from ansible.module_utils.basic import AnsibleModule
AnsibleModule({{}}).exit_json(said={said!r})
"""
PLAYBOOK = """\
- hosts: localhost
  gather_facts: false
  tasks:
    - name: "{{ 'ask' }}"
      tests.kept.ask:
"""


class Collections:
    """A collections directory with one module that returns a word."""

    def __init__(self, directory: Path, said: str) -> None:
        self._folder = directory
        self._module = directory / "ansible_collections/tests/kept/plugins/modules/ask.py"
        self._module.parent.mkdir(parents=True)
        self.say(said)

    def say(self, said: str) -> None:
        self._module.write_text(MODULE.format(said=said))

    def asked(self) -> str:
        playbook = self._folder / "ask.yml"
        playbook.write_text(PLAYBOOK)
        environment = {"ANSIBLE_COLLECTIONS_PATH": str(self._folder)}
        (task,) = run([str(playbook), "-i", "localhost,", "-c", "local"], self._folder, environment)
        return task.result["said"]


@pytest.mark.slow
def test_module_is_packed_once_per_collections_path_and_cache(tmp_path, monkeypatch):
    monkeypatch.delenv(CACHE_VARIABLE, raising=False)
    checkout, installed = Collections(tmp_path / "checkout", "old"), Collections(tmp_path / "installed", "other")
    with shared_cache():
        assert checkout.asked() == "old"
        checkout.say("new")
        assert checkout.asked() == "old"
        assert installed.asked() == "other"
    assert checkout.asked() == "new"
    assert CACHE_VARIABLE not in os.environ
