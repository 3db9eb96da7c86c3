# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The Molecule driver `molecule-etcd`, for scenarios in other projects.

Its playbooks create and destroy the hosts. :mod:`etcd_testbed.docker.lab` describes and validates `driver.options`.
"""

from __future__ import annotations

from pathlib import Path

from molecule.config import Config
from molecule.driver.delegated import Delegated


class Driver(Delegated):
    def __init__(self, config: Config) -> None:
        super().__init__(config)
        # Molecule accepts a third-party driver only if its name starts with `molecule-` or `custom-`.
        self.name = "molecule-etcd"

    def schema_file(self) -> str:
        return str(Path(__file__).with_name("schema.json"))
