# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The discovery of a host's etcd instances and addresses, on which the defaults of the role's variables depend."""

from __future__ import annotations

import typing as t

from ansible.errors import AnsibleActionFail, AnsibleConnectionFailure, AnsibleError
from ansible.utils.display import Display

from ..module_utils._core.config.host_network import HostNetwork
from ..module_utils._core.records.discovery import Data, Discovery
from ..module_utils._core.role.run.operations import Operation
from ._role_variables import DEFAULT_ADDRESS, RoleVariables
from ._target import Target

_DEFAULT_ROUTES = {"gather_subset": ["!all", "!min", "network"], "filter": ["ansible_default_ipv[46]"]}


class HostDiscovery:
    """A reader of one host's etcd instances and addresses. `facts` collects the facts that its modules return."""

    def __init__(self, target: Target) -> None:
        self._target = target
        self.facts: Data = {}

    def instances(self, query: Data, operation: Operation, is_required: bool) -> Discovery:
        """Returns the result of member_discovery_info, which is empty if the host is unreachable and not required."""
        try:
            return t.cast(Discovery, self._run("quorum.etcd.member_discovery_info", query))
        except AnsibleConnectionFailure:
            if is_required:
                raise
            return {}
        except AnsibleError as error:
            if not operation.tolerates_unreadable_hosts:
                raise
            host = self._target.variables["inventory_hostname"]
            Display().warning(f"Cannot read the etcd configuration on {host}: {error}")
            # Privilege escalation may be what failed, and gathering facts does not need it.
            self._target.connection.set_become_plugin(None)
            return {"address": None}

    def network(self, variables: RoleVariables, discovery: Discovery, needs_address: bool) -> HostNetwork:
        """Returns the host's addresses. Gathers facts only if neither the inventory nor the routes give one."""
        interfaces = discovery.get("interfaces")
        # Only the role defines the default address.
        if DEFAULT_ADDRESS not in self._target.variables:
            return HostNetwork(interfaces, "", "")
        login_address = variables.evaluate(DEFAULT_ADDRESS, {"ansible_facts": {}})
        network = HostNetwork(interfaces, login_address, variables.evaluate(DEFAULT_ADDRESS, {"ansible_host": ""}))
        if not (discovery and needs_address) or network.default_address(must_be_local=True):
            return network

        self._run("ansible.legacy.setup", _DEFAULT_ROUTES)
        facts = {name.replace("ansible_", "", 1): value for name, value in self.facts.items()}
        gathered_address = variables.evaluate(DEFAULT_ADDRESS, {"ansible_host": "", "ansible_facts": facts})
        return HostNetwork(interfaces, login_address, gathered_address)

    def _run(self, module: str, arguments: Data) -> Data:
        """Runs a module in check mode, and collects its facts. Raises AnsibleActionFail if it fails."""
        set_arguments = {name: value for name, value in arguments.items() if value is not None}
        result = self._target.run(module, set_arguments, check_mode=True)
        if result.get("failed"):
            raise AnsibleActionFail(f"{result.get('msg', '')} {result.get('module_stderr', '')}".strip())
        self.facts.update(result.get("ansible_facts", {}))
        return result
