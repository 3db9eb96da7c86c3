# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The discovery of a host's etcd instances and addresses, on which the defaults of the role's variables depend."""

from __future__ import annotations

import io
import json
import typing as t

import yaml
from ansible.errors import AnsibleActionFail, AnsibleConnectionFailure, AnsibleError
from ansible.utils.display import Display

from ..module_utils._core.config.host_network import HostNetwork
from ..module_utils._core.output.report import refusal_result
from ..module_utils._core.records.discovery import Data, Discovery
from ..module_utils._core.refusals.refusal import Refusal
from ..module_utils._core.refusals.refused import Refused
from ..module_utils._core.role.run.operations import Operation
from ..module_utils._formats.bounded import MAX_YAML_BYTES, require_depth, require_size
from ..module_utils._functions import host_discovery
from ._call import Call
from ._role_variables import DEFAULT_ADDRESS, RoleVariables
from ._target import Target

_DEFAULT_ROUTES = {"gather_subset": ["!all", "!min", "network"], "filter": ["ansible_default_ipv[46]"]}


class HostDiscovery:
    """A reader of one host's etcd instances and addresses.

    `facts` collects the facts that it gathers. `failure` is the result of a failed discovery that a diagnosis reports.
    """

    def __init__(self, target: Target) -> None:
        self._target = target
        self.facts: Data = {}
        self.failure: Data = {}

    def instances(self, query: Data, operation: Operation, is_required: bool) -> Discovery:
        """Returns the result of a discovery, which is empty if the run continues without this host."""
        try:
            return discover(self._call, query)
        except AnsibleConnectionFailure:
            if is_required:
                raise
            return {}
        except (AnsibleError, Refused) as error:
            if operation.diagnoses:
                self.failure = refusal_result(error.refusal) if isinstance(error, Refused) else {"msg": str(error)}
                return {}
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

        gathered = _unless_failed(self._target.run("ansible.legacy.setup", _DEFAULT_ROUTES, check_mode=True))
        self.facts.update(gathered.get("ansible_facts", {}))
        facts = {name.replace("ansible_", "", 1): value for name, value in self.facts.items()}
        gathered_address = variables.evaluate(DEFAULT_ADDRESS, {"ansible_host": "", "ansible_facts": facts})
        return HostNetwork(interfaces, login_address, gathered_address)

    def _call(self, call: Call[t.Mapping[str, t.Any]]) -> Data:
        return _unless_failed(self._target.call([call.request(may_write=False)])[0])


def discover(run: t.Callable[[Call[t.Mapping[str, t.Any]]], t.Mapping[str, t.Any]], query: Data) -> Discovery:
    """Discovers a host's etcd instances with `run`, and parses the YAML files that it finds, which a host cannot.

    A manifest can name another file, so the call is repeated until no file is left unparsed.
    """
    arguments = {name: value for name, value in query.items() if value is not None}
    documents: Data = {}
    while True:
        found = run(Call(host_discovery.discover, **arguments, documents=documents))
        if not found.get("unparsed"):
            return t.cast(Discovery, found)
        documents.update({path: _parse_yaml(path, text) for path, text in found["unparsed"].items()})


def _parse_yaml(path: str, text: str) -> t.Any:
    """Returns a YAML document as JSON-compatible values, or None if it is invalid. Raises LimitExceeded."""
    require_size(path, len(text), MAX_YAML_BYTES)
    try:
        depth = 0
        for event in yaml.parse(text.encode()):
            depth += isinstance(event, yaml.CollectionStartEvent) - isinstance(event, yaml.CollectionEndEvent)
            require_depth(path, depth)
        expanded = io.StringIO()
        # Aliases can multiply a document's size.
        for part in json.JSONEncoder(default=str).iterencode(yaml.safe_load(text.encode())):
            expanded.write(part)
            require_size(path, expanded.tell(), MAX_YAML_BYTES)
        return json.loads(expanded.getvalue())
    except (yaml.YAMLError, TypeError, ValueError):
        # etcd and the kubelet cannot start with an invalid file either, so it counts as empty.
        return None


def _unless_failed(result: Data) -> Data:
    """Returns a result. Raises Refused for a refusal, and AnsibleActionFail for another failure."""
    if result.get("refusal"):
        raise Refused(Refusal(*(result["refusal"][name] for name in ("code", "message", "next_step"))))
    if result.get("failed"):
        raise AnsibleActionFail(f"{result.get('msg', '')} {result.get('module_stderr', '')}".strip())
    return result
