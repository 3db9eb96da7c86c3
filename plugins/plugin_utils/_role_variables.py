# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Evaluates the role's variables for one host, with discovered values in place of the defaults."""

from __future__ import annotations

import json
import os
import typing as t
from collections import Counter
from pathlib import Path

from ansible.errors import AnsibleActionFail, AnsibleError

from ..module_utils._core.options import parser, sources
from ..module_utils._core.options.command_line import repeated
from ..module_utils._core.options.converters import is_literal_empty_list
from ..module_utils._core.options.variables import PREFIX, RECIPIENTS
from ..module_utils._core.records.options import CommandLine
from ..module_utils._core.role.run.state import OPTIONS
from ._compat import as_data, command_line, extra_variables, inventory_variables, parsed_command_line, play_of

DEFAULT_ADDRESS = "etcd_cluster__default_address"
_DEFAULTS = Path(__file__).parents[2] / "roles" / "etcd_cluster" / "defaults" / "main.yml"
_PLAYBOOKS = Path(__file__).resolve().parents[2] / "playbooks"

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
                # Not a copy of the templar: before ansible-core 2.19, its lookups would read the original variables.
                self._templar.available_variables = {**self._raw, **as_data(dict(values))}
                value = self._templar.template(value)
            return json.loads(json.dumps(value, default=_serializable))
        except (AnsibleError, TypeError) as error:
            raise parser.EvaluationError(str(error)) from None
        finally:
            self._templar.available_variables = original

    def derive(self, name: str, parsed: parser.Parsed, options: t.Mapping[str, t.Any]) -> t.Any:
        """Evaluates an internal variable of the role, as tasks will see it once the options are registered."""
        return self.evaluate(name, {**parsed.values, OPTIONS: options})

    def explicit(self, task: t.Any) -> list[str]:
        """The variables that the user has set, without their prefix.

        Ansible merges them with the defaults. One that equals its default is recognized only by its source.
        """
        defaults = self._defaults()
        named = {*self._raw["hostvars"][self._raw["inventory_hostname"]], *task.get_vars(), *play_of(task).get_vars()}
        found = (name for name in parser.TYPES if name in named or self._raw.get(name) != defaults.get(name))
        return [name[len(PREFIX) :] for name in found]

    def requests_plaintext(self) -> bool:
        """Whether the recipients are a literal []. A template may be a failed lookup, and the default is one too."""
        return is_literal_empty_list(self._raw.get(RECIPIENTS))

    def _defaults(self) -> t.Mapping[str, t.Any]:
        return t.cast("dict[str, t.Any]", self._loader.load_from_file(str(_DEFAULTS), unsafe=True))

    def sources_of(
        self, task: t.Any, variables: t.Mapping[str, t.Any], adopted: t.Mapping[str, t.Any]
    ) -> sources.Sources:
        """`variables` are the task's, without the role's own overrides. `adopted` is the result of `unsaved`."""
        paths, defaults = variables.get("ansible_inventory_sources", ()), self._defaults()
        if self.requests_plaintext():
            # It has the value of the default, so later runs need not load it.
            defaults = {**defaults, RECIPIENTS: self._raw[RECIPIENTS]}
        inventory = inventory_variables(task, self._loader, variables["inventory_hostname"], paths)
        files = _extra_files(self._loader)
        in_files = {name for _file, names in files for name in names}
        found = sources.Definitions(variables, defaults, inventory, extra_variables(self._loader), in_files)
        values = {PREFIX + name: one["value"] for name, one in adopted.items()}
        return sources.Sources(
            origins=sources.origins_of(found, _is_same),
            in_inventory=dict(Counter(name for one in inventory for name in one if name in sources.RECORDED)),
            playbooks=_own_playbooks(task),
            inventories=[Path(path).name + ("/" if os.path.isdir(path) else "") for path in paths],
            extra_files=files,
            adoptable=[name for name in sources.RECORDED if name in values and values[name] != defaults.get(name)],
        )

    def command_line(self, values: t.Mapping[str, t.Any]) -> CommandLine:
        """Returns what a printed command must repeat. An inline variable may override one from a file."""
        in_files = {name: value for _path, found in _file_contents(self._loader) for name, value in found.items()}
        inline = [
            name
            for name in extra_variables(self._loader)
            if name not in in_files or not _is_same(in_files[name], self._raw.get(name))
        ]
        return repeated(parsed_command_line(), inline, values)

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


def _file_contents(loader: t.Any) -> list[tuple[str, t.Mapping[str, t.Any]]]:
    """Returns the files of extra variables. The loader has cached them, so a pipe is not read twice."""
    paths = [one[1:] for one in command_line("extra_vars") if one.startswith("@")]
    return [(path, loader.load_from_file(path) or {}) for path in paths]


def _extra_files(loader: t.Any) -> list[tuple[str, list[str]]]:
    contents = _file_contents(loader)
    return [(Path(path).name, [name for name in sources.RECORDED if name in found]) for path, found in contents]


def _own_playbooks(task: t.Any) -> list[str]:
    """The file of the play, and those on the command line, which may import it with variables."""
    paths = map(Path, (play_of(task).get_path().rpartition(":")[0], *command_line("args")))
    own = (one for one in paths if not one.name.startswith("quorum.etcd.") and one.resolve().parent != _PLAYBOOKS)
    return list(dict.fromkeys(one.name for one in own if one.name))


def _is_same(one: t.Any, other: t.Any) -> bool:
    """A value that is overridden may be encrypted with a vault password that this run lacks."""
    try:
        return bool(one is other or one == other)
    except AnsibleError:
        return False


def _serializable(value: t.Any) -> t.Any:
    """Dates and vault-encrypted values become text."""
    return dict(value) if isinstance(value, t.Mapping) else str(value)
