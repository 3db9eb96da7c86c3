# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import typing as t

from ansible.errors import AnsibleConnectionFailure

from ..plugin_utils import _preload  # noqa: F401  # pylint: disable=unused-import

# isort: split
from ..module_utils._core.config.member_address import PLACEHOLDER
from ..module_utils._core.options import entry_points, misspellings, parser
from ..module_utils._core.options.controller import Controller, absolute_paths
from ..module_utils._core.options.play_hosts import play_hosts_of
from ..module_utils._core.options.variables import with_prefix
from ..module_utils._core.output.report import refusal_result
from ..module_utils._core.records.discovery import Data
from ..module_utils._core.records.options import Addressing, Options
from ..module_utils._core.refusals.refusal import Refusal, combine_refusals, invalid_variables
from ..module_utils._core.role.existing.ownership import unclaimed_data
from ..module_utils._core.role.existing.selection import reclaim_unit
from ..module_utils._core.role.identity.directories import backup_warnings, directory_name
from ..module_utils._core.role.install import addresses
from ..module_utils._core.role.options.discovered import Discovered, interpret
from ..module_utils._core.role.options.limits import check_spelling, check_stray_text, limits_of
from ..module_utils._core.role.options.verification import Inputs, verify_options
from ..module_utils._core.role.run.desired import desired_state, discovery_query
from ..module_utils._core.role.run.operations import OPERATIONS
from ..module_utils._core.role.run.requirements import ansible_core_warnings
from ..module_utils._core.role.run.state import EXCLUDED_HOST, OPTIONS, PREFIX, outside_limit
from ..module_utils._operations.cluster.exceptions import Refused
from ..plugin_utils._action import ROLE, Action, Result, show_warnings
from ..plugin_utils._compat import ANSIBLE_VERSION, as_data, extra_variables, is_extra_variable
from ..plugin_utils._controller_files import describe_controller
from ..plugin_utils._given_certificates import check_given_options
from ..plugin_utils._host_discovery import HostDiscovery
from ..plugin_utils._play import check_task
from ..plugin_utils._role_variables import RoleVariables
from ..plugin_utils._survey import default_directories, survey
from ..plugin_utils._target import CALLER_CONTEXT

T = t.TypeVar("T")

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
    """The action that parses the role's variables into a host's options, adds discovered values, and verifies them."""

    TRANSFERS_FILES = False

    def execute(self, task_vars: dict[str, t.Any]) -> Result:
        """Returns the role's options for this host, a refusal, or in the role a `connection_error` for the host."""
        # Ansible prints the same warning only once in a run.
        show_warnings(ansible_core_warnings(ANSIBLE_VERSION))
        _valid, self._arguments = self.validate_argument_spec(argument_spec=ARGUMENTS)
        self._entry_point = entry_points.selected_operation(self._arguments["entry_point"], task_vars)
        self._operation = OPERATIONS[self._entry_point]
        self._task_vars = task_vars
        self._role_id = task_vars.get("role_uuid", "")
        self._known_options: t.Mapping[str, t.Any] = {}
        self._host = HostDiscovery(self.target(task_vars["inventory_hostname"]))
        raw_variables = {
            **task_vars,
            **as_data(with_prefix(self._arguments["overrides"])),
            "ansible_search_path": self._task.get_search_path(),
            # Hides the result of an earlier use of the role.
            OPTIONS: {},
        }
        self._variables = RoleVariables(raw_variables, self._templar, self._loader)
        try:
            return self._build_options()
        except Refused as refused:
            return {"failed": True, **refusal_result(refused.refusal)}
        except AnsibleConnectionFailure as error:
            # The role's next task refuses once for all such hosts.
            if task_vars.get("ansible_role_name") != ROLE or CALLER_CONTEXT in task_vars:
                raise
            return {"changed": False, "connection_error": str(error), "role_id": self._role_id}

    def options(self, _task_vars: dict[str, t.Any]) -> t.Mapping[str, t.Any]:
        """Returns the role's options for this host; empty until this action has built them."""
        return self._known_options

    def _build_options(self) -> Result:
        """Parses the role's variables, adds defaults from the host, and verifies them. Raises Refused."""
        # The placeholder shows whether the address is unset, and which URLs are derived from it.
        parsed = self._variables.parse(PLACEHOLDER)
        needs_address = parsed.variables.get("address") == PLACEHOLDER
        needs_host = needs_address or not self._operation.tolerates_unreadable_hosts
        _raise_if_refusal(check_task(self._task, self._task_vars, parsed.variables.get("group", ""), needs_host))
        _raise_if_refusal(entry_points.check_required_variable(self._entry_point, parsed))
        explicit = self._variables.explicit(self._task)

        discovered = self._discover(parsed, explicit, needs_address)
        self._variables.discovered = discovered.defaults
        addressing = self._describe_addressing(parsed, discovered, needs_address)
        address = addresses.first_guess(addressing, parsed.variables.get("network", ""))
        if needs_address or discovered.defaults:
            parsed = self._variables.parse(address)

        facts = {"explicit": explicit, "addressing": addressing, "default_address": address}
        try:
            return self._verify(self._verification_inputs(parsed, discovered, facts))
        except parser.EvaluationError as error:
            causes = list(parsed.errors.values()) or [str(error)]
            raise Refused(combine_refusals(invalid_variables(causes))) from None

    def _discover(self, parsed: parser.Parsed, explicit: list[str], needs_address: bool) -> Discovered:
        """Finds the host's etcd instances, and derives defaults from them. `explicit` names the user's variables."""
        query = discovery_query(parsed.variables, needs_address, self._entry_point, explicit)
        scope = entry_points.scope_of(self._entry_point, parsed.values)
        discovery = self._host.instances(query, self._operation, is_required=scope.needs_all_hosts)
        discovery, warnings = reclaim_unit(discovery, parsed.variables, self._entry_point)
        show_warnings(warnings)
        return _raise_if_refusal(interpret(discovery, parsed.variables, explicit, self._entry_point))

    def _describe_addressing(self, parsed: parser.Parsed, discovered: Discovered, needs_address: bool) -> Addressing:
        """Returns the network facts from which the member's address is selected."""
        network = self._host.network(self._variables, discovered.found, needs_address and not discovered.address)
        return addresses.describe_addressing(
            parsed.variables, self._entry_point, network, discovered.address, self._arguments["selected_address"]
        )

    def _verification_inputs(self, parsed: parser.Parsed, discovered: Discovered, facts: Data) -> Inputs:
        """Combines the variables, the host's facts and the desired state into the options that are to be verified."""
        discovery = discovered.found
        adopted = self._variables.unsaved(discovered.adoptable, parsed, self._arguments["overrides"])
        facts = {
            **facts,
            **discovered.facts,
            "role_id": self._role_id,
            "instance": discovered.instance,
            "discovery_failure": self._host.failure,
            "requests_plaintext": self._variables.requests_plaintext(),
            "accept_is_extra": is_extra_variable(self._task, "etcd_cluster_accept"),
            "other_data": unclaimed_data(
                parsed.variables, discovery.get("instances", []), discovery.get("data_dirs", ())
            ),
            "adopted": adopted,
            "sources": self._variables.sources_of(self._task, self._task_vars, adopted)._asdict(),
            "command_line": self._variables.command_line(parsed.values),
            "whole_command_line": self._variables.command_line(parsed.values, is_whole=True),
        }
        controller = self._describe_controller(parsed)
        parsed.values.update(absolute_paths(parsed.values, controller))
        secrets = self._variables.secrets(parsed.values)

        options = t.cast(Options, {**parsed.variables, **facts})
        check_mode = self._arguments["check_mode"]
        if check_mode is None:
            check_mode = self._task.check_mode
        options["desired"] = desired_state(options, self._entry_point, check_mode)
        self._known_options = options
        return Inputs(options, parsed, secrets, discovered, controller)

    def _describe_controller(self, parsed: parser.Parsed) -> Controller:
        """Returns the access to the inventory, the play and the controller's files that verification needs."""
        excluded = outside_limit(self._task_vars, self._operation, parsed.variables.get("group", ""))
        # The role's next task finds out whether these are reachable, and refuses accordingly.
        dropped = play_hosts_of(self._task_vars).dropped if self._task_vars.get("ansible_role_name") == ROLE else []
        return describe_controller(
            self._task_vars,
            may_be_absent=[*self._arguments["unreachable"], *excluded, *dropped],
            search=self._find_needle,
            derive=lambda name: self._variables.derive(PREFIX + name, parsed, parsed.variables),
        )

    def _verify(self, inputs: Inputs) -> Result:
        """Verifies the options, prints their warnings, and returns them as the task's result. Raises Refused."""
        options = inputs.options

        def derive(name: str) -> t.Any:
            return self._variables.derive(name, inputs.parsed, options)

        self._refuse_misspellings(options, inputs.secrets)
        show_warnings(misspellings.unknown_variables(map(str, self._task_vars)))
        verified = _raise_if_refusal(verify_options(inputs, lambda: derive(_UNIT)))
        show_warnings(verified.warnings)
        if inputs.discovered.scope.needs_all_hosts:
            check_given_options(options, self._loader, self._templar, self._task_vars)
        options["survey"] = self._survey_directories(inputs)
        if self._operation.only_backs_up:
            show_warnings(backup_warnings(options))

        evaluated = {}
        if verified.can_render:
            evaluated = {name: derive(name) for name in (_UNIT_MARK, *self._arguments["evaluate"])}
        return {
            **options,
            "problems": verified.problems,
            "takeover": verified.takeover,
            "evaluated": evaluated,
            "changed": False,
            "ansible_facts": {} if EXCLUDED_HOST in self._task_vars else self._host.facts,
            "_ansible_verbose_override": True,
        }

    def _refuse_misspellings(self, options: Options, secrets: t.Mapping[str, t.Any]) -> None:
        """Raises Refused if a variable that would limit a loss appears to be misspelled, or a value to be cut off."""
        extra = extra_variables(self._loader)
        refusals = list(check_stray_text(options)) if misspellings.STRAY_TEXT in extra else []
        limits = limits_of(options, secrets)
        if limits:
            refusals += check_spelling(options, limits, misspellings.misspellings(map(str, self._task_vars), extra))
        if refusals:
            raise Refused(combine_refusals(refusals))

    def _survey_directories(self, inputs: Inputs) -> Data:
        """Returns the controller's directories that may hold the CAs and backups; empty if there is no choice."""
        if not default_directories(inputs.options):
            return {}
        values = {**inputs.parsed.values, "etcd_cluster_name": directory_name(inputs.options)}
        paths = self._variables.evaluate(f"{PREFIX}inventory_paths", values)
        return survey(inputs.options, self._task_vars, paths)


def _raise_if_refusal(result: T | Refusal) -> T:
    if isinstance(result, Refusal):
        raise Refused(result)
    return result
