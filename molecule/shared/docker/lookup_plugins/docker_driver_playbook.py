# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""`lookup('docker_driver_playbook', 'create.yml')` returns the path of a playbook of Molecule's Docker driver.

Ansible resolves the modules of an imported playbook before it runs any task, so no task can fetch the collections that
these playbooks need. If they are missing, the lookup fetches them.
"""

from __future__ import annotations

import importlib.resources
import os
import sys
from pathlib import Path
from typing import Any

from ansible.errors import AnsibleError
from ansible.plugins.lookup import LookupBase
from ansible.utils.collection_loader import AnsibleCollectionConfig
from ansible.utils.display import Display

CHECKOUT = Path(__file__).resolve().parents[4]


class LookupModule(LookupBase):
    def run(self, terms: list[str], *_variables: Any, **_options: Any) -> list[str]:
        provide_collections()
        playbooks = importlib.resources.files("molecule_plugins") / "docker" / "playbooks"
        return [str(playbooks / term) for term in terms]


def provide_collections() -> None:
    """Makes community.docker and ansible.posix available to this run of Ansible, and to the scenario's later ones."""
    sys.path.insert(0, str(CHECKOUT))
    from etcd_testbed.cache import CacheUnusable
    from tools.environment import Missing
    from tools.scenarios import packages

    if packages.are_importable():
        return
    if not packages.directory().is_dir():
        Display().display(f"Fetching {packages.description()}")
    ephemeral_directory = Path(os.environ["MOLECULE_EPHEMERAL_DIRECTORY"])
    try:
        packages.fetch()
        packages.link_into(ephemeral_directory)
        packages.link_into(ephemeral_directory, "collections")
    except (CacheUnusable, Missing, OSError) as problem:
        raise AnsibleError(f"cannot fetch the collections of the Docker driver: {problem}") from None
    # Ansible scanned its search path when it started. This adds the subdirectory `collections`, as for a playbook.
    AnsibleCollectionConfig.playbook_paths = [str(ephemeral_directory)]
