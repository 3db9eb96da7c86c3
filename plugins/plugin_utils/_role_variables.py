# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The evaluation of the role's variables for one host, with discovered values in place of the defaults."""

from __future__ import annotations

import json
import os
import typing as t
from collections import Counter
from pathlib import Path

from ansible.errors import AnsibleActionFail, AnsibleError

from ..module_utils._core.options import parser, sources, validation
from ..module_utils._core.options.command_line import repeat_for_restore
from ..module_utils._core.options.converters import is_literal_empty_list
from ..module_utils._core.options.variables import PREFIX, RECIPIENTS
from ..module_utils._core.records.options import CommandLine
from ..module_utils._core.role.run.state import OPTIONS
from ..module_utils._functions.results import Failed
from ._compat import as_data, extra_variables, inventory_variables, parsed_command_line, play_of

DEFAULT_ADDRESS = "etcd_cluster__default_address"
_DEFAULTS = Path(__file__).parents[2] / "roles" / "etcd_cluster" / "defaults" / "main.yml"
_PLAYBOOKS = Path(__file__).resolve().parents[2] / "playbooks"


class RoleVariables:
    """The role's variables for one host, which are evaluated on demand.

    `raw` has all variables of the task. `discovered` replaces some of them, by their full names.
    """

    def __init__(self, raw: t.Mapping[str, t.Any], templar: t.Any, loader: t.Any) -> None:
        self._raw = raw
        self._templar = templar
        self._loader = loader
        self.discovered: dict[str, t.Any] = {}

    def parse(self, default_address: str) -> parser.Parsed:
        """Evaluates and converts all variables. `default_address` is for a member whose address is not set."""

        def read(name: str, values: t.Mapping[str, t.Any]) -> t.Any:
            if name in self.discovered:
                return self.discovered[name]
            return self.evaluate(name, {**values, DEFAULT_ADDRESS: default_address})

        return parser.parse(self._raw, read)

    def secrets(self, values: t.Mapping[str, t.Any]) -> dict[str, t.Any]:
        """Returns the values of the secret variables. Their templates see the parsed variables in `values`."""
        return {name: self.evaluate(name, values) for name in parser.SECRETS}

    def evaluate(self, name: str, values: t.Mapping[str, t.Any]) -> t.Any:
        """Returns a variable as plain data. `values` replace other variables, and are not templated again."""
        if name not in self._raw:
            raise AnsibleActionFail(f"{name} is undefined. This action works only in the role etcd_cluster.")
        value = self._raw[name]
        original = self._templar.available_variables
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

    def outside_role(self, short_name: str) -> t.Any:
        """Returns a variable or its default, converted, for a task that is not in the role. Raises Failed."""
        name = PREFIX + short_name
        if name not in self._raw:
            return self._defaults()[name]
        parsed = parser.parse([name], self.evaluate)
        problems = validation.typed_problems(parsed.values, parsed.errors)
        if problems:
            raise Failed(" ".join(problems))
        return parsed.values[name]

    def derive(self, name: str, parsed: parser.Parsed, options: t.Mapping[str, t.Any]) -> t.Any:
        """Evaluates an internal variable of the role, as tasks will see it once the options are registered."""
        return self.evaluate(name, {**parsed.values, OPTIONS: options})

    def explicit(self, task: t.Any) -> list[str]:
        """Returns the names of the variables that the user has set, without their prefix.

        Ansible merges them with the defaults. A variable that equals its default is recognized only by its source.
        """
        defaults = self._defaults()
        defined = {*self._raw["hostvars"][self._raw["inventory_hostname"]], *task.get_vars(), *play_of(task).get_vars()}
        names = (name for name in parser.TYPES if name in defined or self._raw.get(name) != defaults.get(name))
        return [name[len(PREFIX) :] for name in names]

    def requests_plaintext(self) -> bool:
        """Returns whether the user asks for unencrypted backups, by setting the recipients to a literal []."""
        # A template does not count: it may be a failed lookup, and the default is a template too.
        return is_literal_empty_list(self._raw.get(RECIPIENTS))

    def _defaults(self) -> t.Mapping[str, t.Any]:
        return t.cast("dict[str, t.Any]", self._loader.load_from_file(str(_DEFAULTS), unsafe=True))

    def sources_of(
        self, task: t.Any, variables: t.Mapping[str, t.Any], adopted: t.Mapping[str, t.Any]
    ) -> sources.Sources:
        """Returns where the role's variables come from: the inventory, a playbook or the command line.

        `variables` are the task's, without the role's own overrides. `adopted` is the result of `unsaved`.
        """
        paths = variables.get("ansible_inventory_sources", ())
        defaults = self._defaults()
        if self.requests_plaintext():
            # An empty list is also the value of the default, so later runs need not load it.
            defaults = {**defaults, RECIPIENTS: self._raw[RECIPIENTS]}
        inventory = inventory_variables(task, self._loader, variables["inventory_hostname"], paths)
        files = _extra_files(self._loader)
        in_files: set[str] = set()
        for _file, names in files:
            in_files.update(names)
        in_inventory: Counter[str] = Counter()
        for source in inventory:
            in_inventory.update(name for name in source if name in sources.RECORDED)
        definitions = sources.Definitions(variables, defaults, inventory, extra_variables(self._loader), in_files)
        values = {PREFIX + name: variable["value"] for name, variable in adopted.items()}
        return sources.Sources(
            origins=sources.origins_of(definitions, _is_same),
            in_inventory=dict(in_inventory),
            playbooks=_own_playbooks(task),
            inventories=[_inventory_name(path) for path in paths],
            extra_files=files,
            adoptable=[name for name in sources.RECORDED if name in values and values[name] != defaults.get(name)],
        )

    def command_line(self, values: t.Mapping[str, t.Any], is_whole: bool = False) -> CommandLine:
        """Returns the arguments of this run's command line that a suggested command must repeat."""
        in_files: dict[str, t.Any] = {}
        for _path, variables in _load_extra_files(self._loader):
            in_files.update(variables)
        # An inline variable may override one from a file.
        inline = [
            name
            for name in extra_variables(self._loader)
            if name not in in_files or not _is_same(in_files[name], self._raw.get(name))
        ]
        return repeat_for_restore(parsed_command_line(), inline, values, is_whole)

    def unsaved(
        self, short_names: t.Iterable[str], parsed: parser.Parsed, overrides: t.Iterable[str]
    ) -> dict[str, t.Any]:
        """Returns the named variables whose values come from discovery, extra variables or the role's `overrides`.

        The inventory lacks those values. Each entry has `value` and `is_default`. Names have no role prefix.
        """
        extra = {*extra_variables(self._loader), *(PREFIX + name for name in overrides)}
        values = {**parsed.values, DEFAULT_ADDRESS: ""}
        unsaved = {}
        for short_name in short_names:
            name = PREFIX + short_name
            if name in values and (name in self.discovered or name in extra):
                is_default = name not in extra and parser.TYPES[name](self.evaluate(name, values)) == values[name]
                unsaved[short_name] = {"value": values[name], "is_default": is_default}
        return unsaved


def _inventory_name(path: str) -> str:
    """Returns the base name of an inventory source, with a trailing slash for a directory."""
    if os.path.isdir(path):
        return f"{Path(path).name}/"
    return Path(path).name


def _load_extra_files(loader: t.Any) -> list[tuple[str, t.Mapping[str, t.Any]]]:
    """Returns the path and the variables of each file that is given with `-e @FILE`."""
    arguments = parsed_command_line().get("extra_vars", ())
    paths = [argument[1:] for argument in arguments if argument.startswith("@")]
    # The loader has cached the files, so a pipe is not read twice.
    return [(path, loader.load_from_file(path) or {}) for path in paths]


def _extra_files(loader: t.Any) -> list[tuple[str, list[str]]]:
    """Returns the name of each file of extra variables, with the variables in it whose source a deployment records."""
    contents = _load_extra_files(loader)
    return [(Path(path).name, [name for name in sources.RECORDED if name in defined]) for path, defined in contents]


def _own_playbooks(task: t.Any) -> list[str]:
    """Returns the file names of the user's playbooks in this run, without those of the collection."""
    play_file = play_of(task).get_path().rpartition(":")[0]
    # The playbooks on the command line may import the play's file with variables.
    paths = map(Path, (play_file, *parsed_command_line().get("args", ())))
    own = (path for path in paths if not path.name.startswith("quorum.etcd.") and path.resolve().parent != _PLAYBOOKS)
    return list(dict.fromkeys(path.name for path in own if path.name))


def _is_same(first: t.Any, second: t.Any) -> bool:
    """Returns whether two values of a variable are equal. A value that cannot be decrypted counts as different."""
    try:
        return bool(first is second or first == second)
    except AnsibleError:
        # A value that is overridden may be encrypted with a vault password that this run lacks.
        return False


def _serializable(value: t.Any) -> t.Any:
    """Converts a value that JSON cannot encode: a mapping to a dict, and dates and vault-encrypted values to text."""
    return dict(value) if isinstance(value, t.Mapping) else str(value)
