# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Note that this module util is **PRIVATE** to the collection. It can have breaking changes at any time.
# Do not use this from other collections or standalone plugins/modules!
"""The input of the role's rules: one host's variables and the registered results of its group."""

from __future__ import annotations

import typing as t
from functools import cached_property

Data = t.Dict[str, t.Any]
PREFIX = "etcd_cluster__"
OPTIONS = f"{PREFIX}options"


class Context:
    """Reads the role's private variables by their names without the prefix. An undefined one is an empty dictionary.

    Ansible evaluates `loop`, `delegate_to` and `module_defaults` even for some tasks that it skips, so values that
    these use must not fail on a missing result.
    """

    def __init__(self, variables: t.Mapping[str, t.Any], evaluate: t.Callable[[str], t.Any]) -> None:
        self.variables = variables
        self._evaluate = evaluate
        self.host: str = variables["inventory_hostname"]
        self.check_mode: bool = variables["ansible_check_mode"]
        self.options: Data = self["options"]
        self.desired: Data = self.options["desired"]
        self.entry_point: str = self.desired["entry_point"]
        self.member_name: str = self.options["member_name"]
        self.observed: Data = self["observed"]
        self.plan: Data = self["plan"]

    def __getitem__(self, name: str) -> t.Any:
        value = self.variables.get(PREFIX + name, {})
        return self._evaluate(value) if isinstance(value, str) else value

    @property
    def group(self) -> list[str]:
        """The inventory hostnames of the cluster's group."""
        return list(self.variables["groups"].get(self.options["group"], ()))

    @cached_property
    def _hostvars(self) -> Data:
        return {host: self.variables["hostvars"][host] for host in self.group}

    def results(self, name: str) -> dict[str, Data]:
        """A registered result of each host in the group."""
        return {host: variables.get(PREFIX + name, {}) for host, variables in self._hostvars.items()}

    @cached_property
    def reachable(self) -> dict[str, Data]:
        """The result of etcd_host_info for each host that responded."""
        return {host: result for host, result in self.results("observed").items() if "host" in result}

    @property
    def reachable_options(self) -> list[Data]:
        """The options of the reachable hosts. `recover` has none for the others."""
        options = self.results("options")
        return [options[host] for host in self.reachable]

    @cached_property
    def hosts(self) -> list[Data]:
        """The reachable hosts in the form that etcd_cluster_plan takes."""
        return [result["host"] for result in self.reachable.values()]

    @cached_property
    def host_of(self) -> dict[str, str]:
        """Inventory hostnames by member name."""
        return {result["host"]["name"]: host for host, result in self.reachable.items()}


def is_foreign(options: Data) -> bool:
    """Whether another tool manages the host's member, which is so until an adoption has finished."""
    desired = options.get("desired", {})
    return bool(desired.get("is_foreign") or (desired.get("entry_point") == "adopt" and options["instance"]))


def find_named(items: t.Iterable[Data], name: str) -> Data:
    """The first item with this name, or an empty dictionary."""
    return next((item for item in items if item["name"] == name), {})


def unique(items: t.Iterable[str]) -> list[str]:
    """Removes duplicate host names or URLs, ignoring case."""
    first: dict[str, str] = {}
    for item in items:
        first.setdefault(item.lower(), item)
    return list(first.values())
