# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Note that this plugin util is **PRIVATE** to the collection. It can have breaking changes at any time.
# Do not use this from other collections or standalone plugins/modules!
"""Evaluates the role's variables for one host, with discovered values in place of the defaults."""

from __future__ import annotations

import json
import typing as t
from pathlib import Path

from ansible.errors import AnsibleActionFail, AnsibleError
from ansible_collections.quorum.etcd.plugins.module_utils._core.options import parser
from ansible_collections.quorum.etcd.plugins.module_utils._core.options.variables import PREFIX
from ansible_collections.quorum.etcd.plugins.plugin_utils._compat import as_data, extra_variables

DEFAULT_ADDRESS = "etcd_cluster__default_address"
_DEFAULTS = Path(__file__).parents[2] / "roles" / "etcd_cluster" / "defaults" / "main.yml"

_PREVIOUS_PASSWORD = "etcd_cluster_previous_root_password"


class RoleVariables:
    """`raw` has all variables of the task. `discovered` replaces some of them, by their full names."""

    def __init__(self, raw: t.Mapping[str, t.Any], templar: t.Any, loader: t.Any) -> None:
        self._raw, self._templar, self._loader = raw, templar, loader
        self.discovered: dict[str, t.Any] = {}

    def parse(self, default_address: str) -> parser.Parsed:
        def read(name: str, values: t.Mapping[str, t.Any]) -> t.Any:
            if name in self.discovered:
                return self.discovered[name]
            return self.evaluate(name, {**values, DEFAULT_ADDRESS: default_address})

        return parser.parse(self._raw, read)

    def secrets(self, values: t.Mapping[str, t.Any]) -> dict[str, t.Any]:
        """Outside the role, the previous password need not be defined."""
        unset = () if _PREVIOUS_PASSWORD in self._raw else (_PREVIOUS_PASSWORD,)
        return {name: "" if name in unset else self.evaluate(name, values) for name in parser.SECRETS}

    def evaluate(self, name: str, values: t.Mapping[str, t.Any]) -> t.Any:
        """A variable as plain data. `values` replace the variables of the same names and are not templated again."""
        if name not in self._raw:
            raise AnsibleActionFail(f"{name} is undefined. This action works only in the role etcd_cluster.")
        value, original = self._raw[name], self._templar.available_variables
        try:
            if not isinstance(value, (int, str)) or "{" in str(value):
                # Not a copy of the templar: in ansible-core 2.18 its lookups would read the original variables.
                self._templar.available_variables = {**self._raw, **as_data(dict(values))}
                value = self._templar.template(value)
            return json.loads(json.dumps(value, default=_serializable))
        except (AnsibleError, TypeError) as error:
            raise parser.EvaluationError(str(error)) from None
        finally:
            self._templar.available_variables = original

    def explicit(self, task: t.Any) -> list[str]:
        """The variables that the user has set, without their prefix.

        Ansible merges them with the defaults. One that equals its default is recognized only by its source.
        """
        defaults = self._loader.load_from_file(str(_DEFAULTS), unsafe=True)
        named = {*self._raw["hostvars"][self._raw["inventory_hostname"]], *task.get_vars(), *task.get_play().get_vars()}
        found = (name for name in parser.TYPES if name in named or self._raw.get(name) != defaults.get(name))
        return [name[len(PREFIX) :] for name in found]

    def unsaved(
        self, short_names: t.Iterable[str], parsed: parser.Parsed, overrides: t.Iterable[str]
    ) -> dict[str, t.Any]:
        """Those of the variables that the inventory lacks, each with its value and whether that is the default."""
        extra = {*extra_variables(self._loader), *(PREFIX + name for name in overrides)}
        values = {**parsed.values, DEFAULT_ADDRESS: ""}
        found = {}
        for short_name in short_names:
            name = PREFIX + short_name
            if name in values and (name in self.discovered or name in extra):
                is_default = name not in extra and parser.TYPES[name](self.evaluate(name, values)) == values[name]
                found[short_name] = {"value": values[name], "is_default": is_default}
        return found


def _serializable(value: t.Any) -> t.Any:
    """Dates and vault-encrypted values become text."""
    return dict(value) if isinstance(value, t.Mapping) else str(value)
