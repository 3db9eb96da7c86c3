# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The variables that an adoption saves, checked with what Ansible then reads."""

from __future__ import annotations

import json

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._operations.cluster.exceptions import Refused
from ansible_collections.quorum.etcd.plugins.plugin_utils._inventory_variables import save_variables

from tests.support.ansible_playbook import run

pytestmark = pytest.mark.slow

VALUE = {"template": "{{ 1 + 1 }}", "number": "010", "switch": "off"}
EXISTING = {
    "new": {},
    "plain": {"plain.yaml": "---\n# comment\nkept: 1"},
    "empty": {"empty.yml": "---\n"},
    "directory": {"directory/main.yml": "kept: 1\n"},
    "defined": {"defined": "kept: 1\nadded: other\n"},
}
UNUSABLE = {"flow": '{"kept": 1}\n', "ended": "kept: 1\n...\n"}


def play(folder, hosts, task):
    (folder / "hosts").write_text("".join(f"{host} ansible_connection=local\n" for host in hosts))
    (folder / "play.yml").write_text(json.dumps([{"hosts": "all", "gather_facts": False, "tasks": [task]}]))
    return {one.host: one for one in run(["-i", str(folder / "hosts"), str(folder / "play.yml")], folder)}


def save(folder, host):
    return save_variables(str(folder), {}, {host: {"added": VALUE}}, check_mode=False)


def write(folder, files):
    for name, text in files.items():
        (folder / "host_vars" / name).parent.mkdir(parents=True, exist_ok=True)
        (folder / "host_vars" / name).write_text(text)


def test_variables_are_added_as_text_and_hide_none(tmp_path):
    for files in EXISTING.values():
        write(tmp_path, files)
    changed = {host for host in EXISTING if save(tmp_path, host)["changed"]}
    assert changed == set(EXISTING) - {"defined"}
    read = play(tmp_path, EXISTING, {"ansible.builtin.debug": {"msg": ["{{ kept | default(0) }}", "{{ added }}"]}})
    assert {host: [int(task.result["msg"][0]), task.result["msg"][1]] for host, task in read.items()} == {
        "new": [0, VALUE],
        "plain": [1, VALUE],
        "empty": [0, VALUE],
        "directory": [1, VALUE],
        "defined": [1, "other"],
    }


def test_a_file_that_cannot_be_extended_is_left_alone(tmp_path):
    write(tmp_path, UNUSABLE)
    for host in UNUSABLE:
        with pytest.raises(Refused, match="cannot be appended"):
            save(tmp_path, host)
    assert {path.name: path.read_text() for path in (tmp_path / "host_vars").iterdir()} == UNUSABLE
