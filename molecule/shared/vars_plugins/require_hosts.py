# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Ends a scenario at once if Molecule has skipped its step `create`, as it does with `--workers`.

This is a plugin because a step of its own would cost every run another start of Ansible. For the same reason,
it does not import the test bed.
"""

from __future__ import annotations

import functools
import os
import sys
from pathlib import Path
from typing import Any

import yaml
from ansible.errors import AnsibleError
from ansible.plugins.vars import BaseVarsPlugin

DOCUMENTATION = """
name: require_hosts
short_description: Fail if the hosts of the scenario were not created
description: Defines no variables.
options:
  stage:
    description: The inventory is loaded before the playbook, which needs the collection that the step create links.
    default: inventory
"""
MESSAGE = (
    "The hosts of this scenario were not created. Molecule skips that step with --workers; to run scenarios in "
    'parallel, use make molecule SCENARIO="NAME ...". For one scenario, run molecule create first.'
)


class VarsModule(BaseVarsPlugin):
    def get_vars(self, *_arguments: Any, **_keywords: Any) -> dict[str, Any]:
        if _lacks_hosts():
            raise AnsibleError(MESSAGE)
        return {}


@functools.cache
def _lacks_hosts() -> bool:
    """Returns whether Ansible's playbook prepares or converges a scenario whose hosts were not created."""
    variables = os.environ
    playbook = Path(sys.argv[-1])
    if "MOLECULE_STATE_FILE" not in variables or _read(variables["MOLECULE_STATE_FILE"]).get("created"):
        return False
    config = _read(variables["MOLECULE_FILE"])
    # Newer versions of Molecule move them from `provisioner` to `ansible`.
    playbooks = {**config.get("provisioner", {}).get("playbooks", {}), **config.get("ansible", {}).get("playbooks", {})}
    names = (playbooks.get(step) or f"{step}.yml" for step in ("prepare", "converge"))
    return playbook.resolve() in (Path(variables["MOLECULE_SCENARIO_DIRECTORY"], name).resolve() for name in names)


def _read(path: str) -> dict[str, Any]:
    return yaml.safe_load(Path(path).read_text()) or {}
