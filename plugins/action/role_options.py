# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import contextlib
import json
import os
import typing as t
from pathlib import Path

from ansible.errors import AnsibleActionFail, AnsibleConnectionFailure, AnsibleError
from ansible.plugins.action import ActionBase
from ansible.utils.display import Display
from ansible.utils.unsafe_proxy import wrap_var
from ansible_collections.quorum.etcd.plugins.module_utils._core.config.member_address import PLACEHOLDER
from ansible_collections.quorum.etcd.plugins.module_utils._core.options import controller as role_controller
from ansible_collections.quorum.etcd.plugins.module_utils._core.options import deprecated_names, entry_points, parser
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.context import OPTIONS
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.desired import address_query, desired_state

ARGUMENTS = {
    "entry_point": {"type": "str", "required": True},
    "overrides": {"type": "dict", "default": {}},
    "unreachable": {"type": "list", "elements": "str", "default": []},
    "evaluate": {"type": "list", "elements": "str", "default": []},
}
DEFAULT_ADDRESS = "etcd_cluster__default_address"


class ActionModule(ActionBase):  # type: ignore[misc]
    """Gives the parser the role's variables, the member's address and the controller's files."""

    TRANSFERS_FILES = False

    def run(self, tmp: str | None = None, task_vars: dict[str, t.Any] | None = None) -> dict[str, t.Any]:
        result = super().run(tmp, task_vars)
        _valid, arguments = self.validate_argument_spec(argument_spec=ARGUMENTS)
        self._task_vars = task_vars or {}
        self._facts: dict[str, t.Any] = {}
        self._variables = {
            **self._task_vars,
            **{parser.PREFIX + name: wrap_var(value) for name, value in arguments["overrides"].items()},
            "ansible_search_path": self._task.get_search_path(),
            # Hides the result of an earlier use of the role.
            OPTIONS: {},
        }
        # The placeholder shows whether the address is unset, and which URLs are derived from it.
        parsed = self._parse(PLACEHOLDER)
        scope = entry_points.scope_of(arguments["entry_point"], parsed.values)
        address = ""
        if parsed.values.get("etcd_cluster_address") == PLACEHOLDER:
            address = self._default_address(parsed, scope, ignore_errors=arguments["entry_point"] == "monitor")
            parsed = self._parse(address)
        try:
            return {**result, **self._check(parsed, scope, arguments), "default_address": address}
        except parser.EvaluationError as error:
            raise AnsibleActionFail("\n".join(parsed.errors.values()) or str(error)) from None

    def _check(self, parsed: parser.Parsed, scope: entry_points.Scope, arguments: dict[str, t.Any]) -> dict[str, t.Any]:
        controller = self._controller(parsed, arguments["unreachable"])
        parsed.values.update(role_controller.absolute_paths(parsed.values, controller))
        secrets = {name: self._evaluate(name, parsed.values) for name in parser.SECRETS}
        options = _options(parsed)
        options["desired"] = desired_state(options, arguments["entry_point"], self._task_vars["ansible_check_mode"])
        all_settings = options["desired"]["settings"] if scope.needs_all_hosts and not parsed.errors else {}
        for warning in parser.unknown_variables(map(str, self._task_vars)):
            Display().warning(warning)
        used = {**parsed.values, deprecated_names.ENTRY_POINT: arguments["entry_point"]}
        for message in deprecated_names.deprecations(used):
            Display().deprecated(message, version="10.0.0", collection_name="quorum.etcd")
        problems = entry_points.problems(scope, parsed, secrets, all_settings, controller)
        if problems:
            return {"failed": True, "msg": "\n".join(problems)}
        for warning in entry_points.warnings(scope, parsed, secrets):
            Display().warning(warning)
        return {
            **options,
            "evaluated": {
                name: self._evaluate(name, {**parsed.values, OPTIONS: options})
                for name in arguments["evaluate"]
                if scope.needs_all_hosts
            },
            "changed": False,
            "ansible_facts": self._facts,
            "_ansible_verbose_override": True,
        }

    def _parse(self, default_address: str) -> parser.Parsed:
        return parser.parse(
            self._variables, lambda name, values: self._evaluate(name, {**values, DEFAULT_ADDRESS: default_address})
        )

    def _evaluate(self, name: str, values: t.Mapping[str, t.Any]) -> t.Any:
        """A variable as plain data. `values` replace the variables of the same names and are not templated again."""
        if name not in self._variables:
            raise AnsibleActionFail(f"{name} is undefined. This action works only in the role etcd_cluster.")
        value, original = self._variables[name], self._templar.available_variables
        try:
            if not isinstance(value, (int, str)) or "{" in str(value):
                # Not a copy of the templar: in ansible-core 2.18 its lookups would read the original variables.
                self._templar.available_variables = {**self._variables, **wrap_var(dict(values))}
                value = self._templar.template(value)
            return json.loads(json.dumps(value, default=_serializable))
        except (AnsibleError, TypeError) as error:
            raise parser.EvaluationError(str(error)) from None
        finally:
            self._templar.available_variables = original

    def _derive(self, name: str, parsed: parser.Parsed) -> t.Any:
        """An internal variable of the role, as tasks will see it."""
        return self._evaluate(name, {**parsed.values, OPTIONS: _options(parsed)})

    def _default_address(self, parsed: parser.Parsed, scope: entry_points.Scope, ignore_errors: bool) -> str:
        """The address of the existing member, else the one in the inventory, else that of the default route."""
        address: str = self._evaluate(DEFAULT_ADDRESS, {})
        try:
            address = self._existing_address(parsed, ignore_errors) or address
            if not address:
                subset = {"gather_subset": ["!all", "!min", "network"], "filter": ["ansible_default_ipv[46]"]}
                self._run_module("ansible.legacy.setup", subset)
                facts = {name.replace("ansible_", "", 1): value for name, value in self._facts.items()}
                address = self._evaluate(DEFAULT_ADDRESS, {"ansible_facts": facts})
        except AnsibleConnectionFailure:
            if scope.needs_all_hosts:
                raise
        return address

    def _existing_address(self, parsed: parser.Parsed, ignore_errors: bool) -> str:
        query = address_query(_options(parsed))
        if not query:
            return ""  # The invalid option is reported later.
        try:
            return str(self._run_module("quorum.etcd.member_address_info", query)["address"] or "")
        except AnsibleError as error:
            if not ignore_errors or isinstance(error, AnsibleConnectionFailure):
                raise
            Display().warning(f"Cannot read the member's address on {self._task_vars['inventory_hostname']}: {error}")
            # Privilege escalation may be what failed, and gathering facts does not need it.
            self._connection.set_become_plugin(None)
            return ""

    def _run_module(self, name: str, arguments: dict[str, t.Any]) -> dict[str, t.Any]:
        result: dict[str, t.Any] = self._execute_module(name, arguments, task_vars=self._task_vars)
        if result.get("failed"):
            raise AnsibleActionFail(f"{result.get('msg', '')} {result.get('module_stderr', '')}".strip())
        self._facts.update(result.get("ansible_facts", {}))
        return result

    def _controller(self, parsed: parser.Parsed, unreachable: list[str]) -> role_controller.Controller:
        return role_controller.Controller(
            host=self._task_vars["inventory_hostname"],
            groups=self._task_vars["groups"],
            hosts_in_run=[*self._task_vars["ansible_play_batch"], *unreachable],
            find_file=self._find_file,
            absolute_path=_absolute_path,
            inventory_dirs=lambda: self._derive("etcd_cluster__inventory_dirs", parsed),
            former_ca_dirs=lambda: list(filter(os.path.exists, self._derive("etcd_cluster__former_ca_dirs", parsed))),
        )

    def _find_file(self, path: str) -> str:
        """Searches where the copy module does, then in the working directory."""
        if not path:
            return ""
        with contextlib.suppress(AnsibleError):
            path = self._find_needle("files", path)
        path = _absolute_path(path)
        return path if os.path.isfile(path) else ""


def _absolute_path(path: str) -> str:
    return str(Path(os.path.expanduser(path)).absolute())


def _options(parsed: parser.Parsed) -> dict[str, t.Any]:
    return {name[len(parser.PREFIX) :]: value for name, value in parsed.values.items()}


def _serializable(value: t.Any) -> t.Any:
    """Dates and vault-encrypted values become text."""
    return dict(value) if isinstance(value, t.Mapping) else str(value)
