# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import contextlib
import os
import typing as t

from ansible.errors import AnsibleError
from ansible.plugins.action import ActionBase
from ansible.plugins.loader import lookup_loader

from ..module_utils._functions.ca_info import ARGUMENTS, Result, read_cas
from ..plugin_utils._secrecy import conceal_commands
from ..plugin_utils._target import CONTROLLER_CONNECTION


class ActionModule(ActionBase):  # type: ignore[misc]
    """The action of etcd_ca_info. It decrypts ansible-vault keys for the module, which only the controller can do."""

    _supports_check_mode = True

    def run(self, tmp: str | None = None, task_vars: dict[str, t.Any] | None = None) -> dict[str, t.Any]:
        """Reads the CAs. If they are on the controller with ansible-vault keys, reads them again, decrypted."""
        conceal_commands(self._connection)
        result = super().run(tmp, task_vars)
        ca_info = self._read_cas(self._task.args, task_vars)
        vaulted = [name for name, protection in ca_info.get("keys", {}).items() if protection == "vault"]
        if vaulted and self._connection.transport == "local":
            # Without the vault password, the module reports the problem.
            with contextlib.suppress(AnsibleError):
                decrypted = {name: self._decrypt_key(name, task_vars) for name in vaulted}
                ca_info = self._read_cas({**self._task.args, "decrypted_keys": decrypted}, task_vars)
        return {**result, **ca_info}

    def _read_cas(self, arguments: Result, task_vars: Result | None) -> Result:
        """Returns the result of the module etcd_ca_info. For the role's CAs on the controller, runs it in process."""
        if self._connection.ansible_name != CONTROLLER_CONNECTION:
            return t.cast(Result, self._execute_module(module_args=arguments, task_vars=task_vars))
        # The role's connection to the controller has the user and the Python of this process.
        defaults = {name: option.get("default") for name, option in ARGUMENTS.items()}
        return read_cas({**defaults, **arguments})

    def _decrypt_key(self, name: str, task_vars: dict[str, t.Any] | None) -> str:
        """Returns the text of a CA's ansible-vault key, which is decrypted in memory only."""
        file = os.path.join(str(self._task.args["path"]).strip(), f"{name}.key")
        lookup = lookup_loader.get("ansible.builtin.file", loader=self._loader, templar=self._templar)
        (text,) = lookup.run([file], variables=task_vars, rstrip=False)
        return str(text)
