# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""`python -m tests.support.role_options`: validates variables as Ansible and the role do, without any host.

Each input line is a JSON dictionary of variables, and each output line is a JSON list of error messages. Ansible
validates the variables against the role's argument specification, then the role checks its options. Both use the
role's own files. This needs a separate process, because Ansible has to find the collection's filters before anything
else imports the collection.
"""

from __future__ import annotations

import json
import sys
from collections import ChainMap
from collections.abc import Mapping
from pathlib import Path
from typing import Any
from unittest import mock

from ansible.module_utils.common.arg_spec import ArgumentSpecValidator
from ansible.parsing.dataloader import DataLoader
from ansible.playbook.block import Block
from ansible.playbook.play import Play
from ansible.playbook.task import Task
from ansible.plugins.loader import action_loader, init_plugin_loader
from ansible.template import Templar

ROLE = Path(__file__).resolve().parents[2] / "roles" / "etcd_cluster"
HOSTS = ["n1", "n2", "n3"]
PLAY_VARIABLES = {
    "inventory_hostname": "n1",
    "groups": {"all": HOSTS, "etcd": HOSTS},
    **{f"ansible_play_{name}": HOSTS for name in ("hosts_all", "hosts", "batch")},
    "hostvars": {name: {"inventory_dir": "/srv/inventory"} for name in HOSTS},
    "playbook_dir": "/srv/inventory",
    "ansible_inventory_sources": ["/srv/inventory/hosts.yml"],
    "ansible_facts": {"default_ipv4": {"address": "10.0.0.1"}},
}
"""The magic variables and facts that Ansible would supply in a real run."""
ENTRY_POINTS = {"etcd_cluster_upgrade_to": "upgrade", "etcd_cluster_downgrade_to": "downgrade"}
"""The entry points that a variable selects."""
TARGET = "ansible_collections.quorum.etcd.plugins.plugin_utils._target.Target"


class Role:
    """The role's options and variables, loaded as Ansible loads them, so that their templates can be evaluated."""

    def __init__(self) -> None:
        self._loader = DataLoader()
        specs = self._read("meta/argument_specs.yml")["argument_specs"].values()
        self._options = {name: option for spec in specs for name, option in spec.get("options", {}).items()}
        internal = [self._read(f"vars/main/{path.name}") for path in sorted((ROLE / "vars" / "main").glob("*.yml"))]
        self._variables = {**self._read("defaults/main.yml"), **dict(ChainMap(*internal)), **PLAY_VARIABLES}

    def _read(self, path: str) -> Any:
        try:
            return self._loader.load_from_file(str(ROLE / path), trusted_as_template=True)
        except TypeError:  # ansible-core 2.18 trusts every string
            return self._loader.load_from_file(str(ROLE / path))

    def complaints(self, variables: Mapping[str, Any]) -> list[str]:
        """Returns Ansible's error messages for these variables, or else the role's. Empty if they are valid."""
        options = {name: {**self._options[name], "required": False} for name in variables if name in self._options}
        role_variables = {name: variables[name] for name in options}
        ansible_errors = ArgumentSpecValidator(options).validate(role_variables).error_messages
        if ansible_errors:
            return list(ansible_errors)
        result = self._parse(variables)
        return f"{result['refusal']['message']}.".splitlines() if result.get("failed") else []

    def _parse(self, variables: Mapping[str, Any]) -> dict[str, Any]:
        """Runs the role's action for a host that has no member yet."""
        task_vars = {**self._variables, **variables}
        task = Task(block=Block(play=Play()))
        entry_point = next((ENTRY_POINTS[name] for name in variables if name in ENTRY_POINTS), "main")
        task.args = {"entry_point": entry_point}
        task.get_search_path = lambda: [str(ROLE)]
        templar = Templar(loader=self._loader, variables=task_vars)
        action = action_loader.get("quorum.etcd.role_options", task, mock.Mock(), None, self._loader, templar, None)
        with mock.patch.multiple(
            TARGET, call=mock.Mock(return_value=[{"address": None}]), run=mock.Mock(return_value={})
        ):
            return action.run(task_vars=task_vars)


def main() -> None:
    init_plugin_loader()
    role = Role()
    for line in sys.stdin:
        print(json.dumps(role.complaints(json.loads(line))), flush=True)


if __name__ == "__main__":
    main()
