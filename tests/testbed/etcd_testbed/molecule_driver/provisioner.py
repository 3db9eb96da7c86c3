# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Molecule's provisioner, with the environment in which Ansible and testinfra reach only the scenario's containers."""

from __future__ import annotations

import argparse
import functools
import json
import os
import subprocess
from pathlib import Path
from typing import Any

from molecule.provisioner.ansible import Ansible
from molecule.util import sysexit_with_message

VARS_PLUGIN = Path(__file__).with_name("vars_plugins") / "etcd_testbed_hosts.py"
SECONDS = 120


class Provisioner(Ansible):
    @property
    def env(self) -> dict[str, str]:
        """The environment of the playbooks and the verifier. The last vars plugin has the highest precedence."""
        return {
            **super().env,
            "ANSIBLE_INVENTORY": ",".join([self.inventory_directory, *self._other_inventories()]),
            "ANSIBLE_VARS_PLUGINS": os.pathsep.join(
                [*self._settings["DEFAULT_VARS_PLUGIN_PATH"], str(VARS_PLUGIN.parent)]
            ),
            "ANSIBLE_VARS_ENABLED": ",".join([*self._settings["VARIABLE_PLUGINS_ENABLED"], VARS_PLUGIN.stem]),
        }

    def manage_inventory(self) -> None:
        """Writes the inventory. Every step calls this, so it also ends a run without `create` and `destroy`."""
        has_workers = self._config.command_args.get("workers", 1) > 1
        if has_workers and not self._config.shared_state:
            sysexit_with_message(
                "with --workers, Molecule neither creates nor destroys the hosts of a scenario; omit it, or add "
                "--shared-state to use the hosts of the scenario default",
                code=1,
            )
        super().manage_inventory()

    def _other_inventories(self) -> list[str]:
        """Returns the paths of the inventories that the scenario or the command line passes to ansible-playbook."""
        parser = argparse.ArgumentParser(add_help=False, allow_abbrev=False)
        parser.add_argument("-i", "--inventory", "--inventory-file", action="append", default=[])
        arguments, _others = parser.parse_known_args([*self.ansible_args, *self._config.ansible_args])
        return [self.abs_path(os.path.expanduser(source)) for source in arguments.inventory]

    @functools.cached_property
    def _settings(self) -> dict[str, Any]:
        """The scenario's own Ansible settings, which may come from its environment or from any configuration file."""
        dump = subprocess.run(
            ["ansible-config", "dump", "--format=json"],
            env={**super().env, "ANSIBLE_VERBOSITY": "0"},
            cwd=self._config.scenario.directory,
            stdin=subprocess.DEVNULL,
            capture_output=True,
            text=True,
            timeout=SECONDS,
            check=False,
        )
        if dump.returncode:
            sysexit_with_message(f"cannot read the Ansible configuration; correct it: {dump.stderr.strip()}", code=1)
        return {setting["name"]: setting["value"] for setting in json.loads(dump.stdout) if "name" in setting}
