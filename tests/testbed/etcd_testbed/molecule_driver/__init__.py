# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The Molecule driver `molecule-etcd`, for scenarios in other projects.

Its playbooks create and destroy the hosts. :mod:`etcd_testbed.docker.lab` describes and validates `driver.options`.
"""

from __future__ import annotations

import shlex
import shutil
from pathlib import Path

from molecule.config import Config
from molecule.driver.delegated import Delegated
from molecule.util import sysexit_with_message

from ..docker.molecule_config import LOGIN_SCRIPT
from .provisioner import Provisioner


class Driver(Delegated):
    def __init__(self, config: Config) -> None:
        super().__init__(config)
        # Molecule accepts a third-party driver only if its name starts with `molecule-` or `custom-`.
        self._name = "molecule-etcd"

    @property
    def name(self) -> str:
        return self._name

    @name.setter
    def name(self, value: str) -> None:
        """Installs the provisioner. Molecule constructs every driver, but sets the name only of the selected one."""
        self._name = value
        self._config.provisioner = Provisioner(self._config)

    @property
    def testinfra_options(self) -> dict[str, str]:
        # testinfra's option takes only one source, so it gets the inventory from the environment instead.
        return {"connection": "ansible"}

    @property
    def login_cmd_template(self) -> str:
        if "login_cmd_template" in self.options:
            return super().login_cmd_template
        if not shutil.which("docker"):
            sysexit_with_message("molecule login needs the docker command in PATH; install the Docker client", code=1)
        script = Path(self._config.scenario.ephemeral_directory, LOGIN_SCRIPT)
        return f"sh {shlex.quote(str(script))} {{instance}}"

    def login_options(self, instance_name: str) -> dict[str, str]:
        if "login_cmd_template" in self.options:
            return super().login_options(instance_name)
        # Older versions of Molecule would fail on a file that this driver does not write.
        return {"instance": shlex.quote(instance_name)}

    def schema_file(self) -> str:
        return str(Path(__file__).with_name("schema.json"))
