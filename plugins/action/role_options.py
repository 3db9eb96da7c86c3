# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import contextlib
import os
import typing as t
from pathlib import Path

from ansible.errors import AnsibleActionFail, AnsibleConnectionFailure, AnsibleError
from ansible.utils.display import Display

from ..module_utils._core.config.host_network import HostNetwork
from ..module_utils._core.config.member_address import PLACEHOLDER
from ..module_utils._core.options import controller as role_controller
from ..module_utils._core.options import deprecated_names, entry_points, parser
from ..module_utils._core.options.variables import PREFIX as PUBLIC_PREFIX
from ..module_utils._core.output.report import refusal_result
from ..module_utils._core.records.discovery import Discovery
from ..module_utils._core.records.options import Options, Variables
from ..module_utils._core.refusals.refusal import Refusal, combined, invalid_variables
from ..module_utils._core.role.existing.adopted_variables import adopted_variables
from ..module_utils._core.role.existing.ownership import check_ownership, unclaimed_data
from ..module_utils._core.role.existing.selection import (
    discovered_variables,
    host_facts,
    operates,
    reclaim_unit,
    select_instance,
)
from ..module_utils._core.role.existing.takeover import replaces_unit, takeover_notes
from ..module_utils._core.role.identity.directories import backup_warnings
from ..module_utils._core.role.install import addresses
from ..module_utils._core.role.install.installation import host_defaults
from ..module_utils._core.role.run.desired import desired_state, discovery_query
from ..module_utils._core.role.run.operations import OPERATIONS, operation_of
from ..module_utils._core.role.run.state import EXCLUDED_HOST, OPTIONS, PREFIX, Run, outside_limit
from ..module_utils._core.role.tls.certificates import given_certificate_checks
from ..module_utils._operations.cluster.exceptions import Refused
from ..plugin_utils._action import IN_PLAYBOOK, ROLE, Action, Result
from ..plugin_utils._compat import as_data, is_extra_variable
from ..plugin_utils._given_certificates import check_given
from ..plugin_utils._role_variables import DEFAULT_ADDRESS, RoleVariables
from ..plugin_utils._survey import default_directories, survey
from ..plugin_utils._target import CALLER_CONTEXT

_UNIT_MARK = f"{PREFIX}unit_mark"
_UNIT = f"{PREFIX}unmarked_unit"
ARGUMENTS = {
    "entry_point": {"type": "str", "required": True},
    "overrides": {"type": "dict", "default": {}},
    "unreachable": {"type": "list", "elements": "str", "default": []},
    "selected_address": {"type": "str", "default": ""},
    "check_mode": {"type": "bool"},
    "evaluate": {"type": "list", "elements": "str", "default": []},
}


class ActionModule(Action):
    """Gives the parser the role's variables, what is discovered on the host, and the controller's files."""

    TRANSFERS_FILES = False

    def execute(self, task_vars: dict[str, t.Any]) -> Result:
        _valid, arguments = self.validate_argument_spec(argument_spec=ARGUMENTS)
        arguments["entry_point"] = entry_points.selected(arguments["entry_point"], task_vars)
        self._task_vars = task_vars
        self._facts: dict[str, t.Any] = {}
        self._parsed: t.Mapping[str, t.Any] = {}
        raw = {
            **self._task_vars,
            **{PUBLIC_PREFIX + name: as_data(value) for name, value in arguments["overrides"].items()},
            "ansible_search_path": self._task.get_search_path(),
            # Hides the result of an earlier use of the role.
            OPTIONS: {},
        }
        self._variables = RoleVariables(raw, self._templar, self._loader)
        try:
            self._require_group()
            return self._run(arguments)
        except Refused as refused:
            return {"failed": True, **refusal_result(refused.refusal)}
        except AnsibleConnectionFailure as error:
            # The role's next task refuses once for all such hosts.
            if task_vars.get("ansible_role_name") != ROLE or CALLER_CONTEXT in task_vars:
                raise
            return {"changed": False, "connection_error": str(error)}

    def options(self, _task_vars: dict[str, t.Any]) -> t.Mapping[str, t.Any]:
        return self._parsed

    def _require_group(self) -> None:
        """A playbook runs on localhost if its group has no hosts."""
        host, groups = self._task_vars["inventory_hostname"], self._task_vars["groups"]
        if host != "localhost" or IN_PLAYBOOK not in self._task_vars:
            return
        group = str(self._variables.evaluate("etcd_cluster_group", {}))
        if host in groups.get(group, ()):
            return
        named = (self._task_vars["hostvars"][other].get("etcd_cluster_group") for other in groups["all"])
        raise Refused(role_controller.missing_group(group, groups, named))

    def _run(self, arguments: dict[str, t.Any]) -> dict[str, t.Any]:
        entry_point = arguments["entry_point"]
        operation = OPERATIONS[entry_point]
        # The placeholder shows whether the address is unset, and which URLs are derived from it.
        parsed = self._variables.parse(PLACEHOLDER)
        missing = entry_points.missing_variable(entry_point, parsed)
        if missing:
            raise Refused(missing)
        scope = entry_points.scope_of(entry_point, parsed.values)
        needs_address = parsed.values.get("etcd_cluster_address") == PLACEHOLDER
        explicit = self._variables.explicit(self._task)
        query = discovery_query(_options(parsed), needs_address, entry_point, explicit)
        found, warnings = reclaim_unit(self._discover(query, scope, entry_point), _options(parsed), entry_point)
        for warning in warnings:
            Display().warning(warning)
        instances = found.get("instances", [])
        unknown, was_uninstalled = found.get("unknown", []), found.get("was_uninstalled", False)
        instance = select_instance(instances, _options(parsed), explicit, entry_point, unknown, was_uninstalled)
        if isinstance(instance, Refusal):
            raise Refused(instance)
        host = host_facts(found, _options(parsed).get("service", ""), instance)
        adoptable = adopted_variables(instance, _options(parsed)) if instance and operation.takes_over else {}
        discovered = {
            **host_defaults(_options(parsed), host, entry_point),
            **discovered_variables(instance, entry_point),
            **adoptable,
        }
        self._variables.discovered = {
            PUBLIC_PREFIX + name: value for name, value in discovered.items() if name not in explicit
        }
        if operates(instance, entry_point):
            scope = entry_points.foreign_scope(entry_point, self._variables.discovered)
        kept = discovered.get("address") or found.get("address") or addresses.replaced_address(instance, found)
        network = self._host_network(found, needs_address and not kept)
        addressing = addresses.describe_addressing(
            _options(parsed), entry_point, network, kept, arguments["selected_address"]
        )
        address = addresses.first_guess(addressing, _options(parsed).get("network", ""))
        if needs_address or self._variables.discovered:
            parsed = self._variables.parse(address)
        try:
            adopted = self._variables.unsaved(adoptable, parsed, arguments["overrides"])
            facts = {
                **host,
                "instance": instance,
                "explicit": explicit,
                "requests_plaintext": self._variables.requests_plaintext(),
                "accept_is_extra": is_extra_variable(self._task, "etcd_cluster_accept"),
                "other_data": unclaimed_data(_options(parsed), instances, found.get("data_dirs", ())),
                "adopted": adopted,
                "sources": self._variables.sources_of(self._task, self._task_vars, adopted)._asdict(),
                "command_line": self._variables.command_line(parsed.values),
                "default_address": address,
                "addressing": addressing,
            }
            return self._check(parsed, scope, arguments, facts, found)
        except parser.EvaluationError as error:
            raise Refused(combined(invalid_variables([*parsed.errors.values()] or [str(error)]))) from None

    def _check(
        self,
        parsed: parser.Parsed,
        scope: entry_points.Scope,
        arguments: dict[str, t.Any],
        facts: dict[str, t.Any],
        found: Discovery,
    ) -> dict[str, t.Any]:
        group = _options(parsed).get("group", "")
        excluded = outside_limit(self._task_vars, OPERATIONS[arguments["entry_point"]], group)
        controller = self._controller(parsed, [*arguments["unreachable"], *excluded])
        parsed.values.update(role_controller.absolute_paths(parsed.values, controller))
        secrets = self._variables.secrets(parsed.values)
        self._parsed = options = t.cast(Options, {**_options(parsed), **facts})
        check_mode = self._task.check_mode if arguments["check_mode"] is None else arguments["check_mode"]
        options["desired"] = desired_state(options, arguments["entry_point"], check_mode)
        all_settings = options["desired"]["settings"] if scope.needs_all_hosts and not parsed.errors else {}
        for warning in parser.unknown_variables(map(str, self._task_vars)):
            Display().warning(warning)
        used = {**parsed.values, deprecated_names.ENTRY_POINT: arguments["entry_point"]}
        for message in deprecated_names.deprecations(used):
            Display().deprecated(message, version="10.0.0", collection_name="quorum.etcd")
        problems = [
            *(role_controller.absent_hosts(group, controller) if scope.needs_all_hosts else ()),
            *invalid_variables(entry_points.problems(scope, parsed, secrets, all_settings, controller)),
        ]
        # In an adoption, a refusal explains why a discovered value is invalid. Otherwise bad input comes first.
        is_parsed = parsed.errors.keys().isdisjoint(scope.read + scope.checked)
        has_password = bool(secrets["etcd_cluster_root_password"])
        is_checked = not problems or (is_parsed and facts["adopted"])
        is_takeover = is_checked and replaces_unit(options)
        unit = self._variables.evaluate(_UNIT, {**parsed.values, OPTIONS: options}) if is_takeover else ""
        verdict = check_ownership(options, found, has_password, unit) if is_checked else ()
        if isinstance(verdict, Refusal):
            raise Refused(verdict)
        if problems:
            raise Refused(combined(problems))
        for warning in (*entry_points.warnings(scope, parsed, secrets), *verdict, *addresses.address_warnings(options)):
            Display().warning(warning)
        if scope.needs_all_hosts and not addresses.is_tentative(options["addressing"]):
            self._check_given_certificates(options)
        options["survey"] = self._survey(options, parsed)
        compares, is_foreign = OPERATIONS[arguments["entry_point"]].compares, options["desired"]["is_foreign"]
        mistakes = (
            entry_points.comparison_problems(parsed, self._variables.discovered, is_foreign)
            if compares and found
            else []
        )
        return {
            **options,
            "problems": mistakes,
            "takeover": takeover_notes(options, unit) if unit else [],
            "evaluated": {
                name: self._variables.evaluate(name, {**parsed.values, OPTIONS: options})
                for name in (_UNIT_MARK, *arguments["evaluate"])
                if scope.needs_all_hosts or (compares and found and not (is_foreign or mistakes))
            },
            "changed": False,
            "ansible_facts": {} if EXCLUDED_HOST in self._task_vars else self._facts,
            "_ansible_verbose_override": True,
        }

    def _survey(self, options: Options, parsed: parser.Parsed) -> dict[str, t.Any]:
        if not default_directories(options):
            return {}
        found = survey(options, self._task_vars, self._derive(f"{PREFIX}inventory_paths", parsed))
        is_backup = operation_of(options).only_backs_up
        for warning in backup_warnings({**options, "survey": found}) if is_backup else ():
            Display().warning(warning)
        return found

    def _check_given_certificates(self, options: Options) -> None:
        if not (options["desired"]["given_certificates"] and options["desired"]["manages_certificates"]):
            return
        variables = {**self._task_vars, OPTIONS: options, f"{PREFIX}plan": None}
        certificates = given_certificate_checks(Run(variables, self._templar.template))
        check_given(certificates, self._loader, self._templar, variables)

    def _derive(self, name: str, parsed: parser.Parsed) -> t.Any:
        """An internal variable of the role, as tasks will see it."""
        return self._variables.evaluate(name, {**parsed.values, OPTIONS: _options(parsed)})

    def _discover(self, query: dict[str, t.Any], scope: entry_points.Scope, entry_point: str) -> Discovery:
        """Empty if the host is unreachable and the entry point can do without it."""
        try:
            return t.cast(Discovery, self._run_module("quorum.etcd.member_discovery_info", query))
        except AnsibleConnectionFailure:
            if scope.needs_all_hosts:
                raise
            return {}
        except AnsibleError as error:
            if not OPERATIONS[entry_point].tolerates_unreadable_hosts:
                raise
            Display().warning(f"Cannot read the etcd configuration on {self._task_vars['inventory_hostname']}: {error}")
            # Privilege escalation may be what failed, and gathering facts does not need it.
            self._connection.set_become_plugin(None)
            return {"address": None}

    def _host_network(self, found: Discovery, needs_address: bool) -> HostNetwork:
        """Gathers facts only if neither the inventory nor the host's routes give an address."""
        # Outside the role, which defines the default address.
        if DEFAULT_ADDRESS not in self._task_vars:
            return HostNetwork(found.get("interfaces"), "", "")
        login = self._variables.evaluate(DEFAULT_ADDRESS, {"ansible_facts": {}})
        without_login = {"ansible_host": ""}
        host = HostNetwork(found.get("interfaces"), login, self._variables.evaluate(DEFAULT_ADDRESS, without_login))
        if not (found and needs_address) or host.default_address(must_be_local=True):
            return host
        subset = {"gather_subset": ["!all", "!min", "network"], "filter": ["ansible_default_ipv[46]"]}
        self._run_module("ansible.legacy.setup", subset)
        facts = {name.replace("ansible_", "", 1): value for name, value in self._facts.items()}
        gathered = self._variables.evaluate(DEFAULT_ADDRESS, {**without_login, "ansible_facts": facts})
        return HostNetwork(host.interfaces, login, gathered)

    def _run_module(self, name: str, arguments: dict[str, t.Any]) -> dict[str, t.Any]:
        given = {option: value for option, value in arguments.items() if value is not None}
        result = self.target(self._task_vars["inventory_hostname"]).run(name, given, check_mode=True)
        if result.get("failed"):
            raise AnsibleActionFail(f"{result.get('msg', '')} {result.get('module_stderr', '')}".strip())
        self._facts.update(result.get("ansible_facts", {}))
        return result

    def _controller(self, parsed: parser.Parsed, may_be_absent: list[str]) -> role_controller.Controller:
        return role_controller.Controller(
            host=self._task_vars["inventory_hostname"],
            groups=self._task_vars["groups"],
            hosts_in_run=[*self._task_vars["ansible_play_batch"], *may_be_absent],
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


def _options(parsed: parser.Parsed) -> Variables:
    return t.cast(Variables, {name[len(PUBLIC_PREFIX) :]: value for name, value in parsed.values.items()})
