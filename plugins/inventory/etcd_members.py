# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
name: etcd_members
short_description: Use the members of a running etcd cluster as an inventory source
version_added: 0.1.0
description:
  - Queries the members of a cluster and their health in the same way as M(quorum.etcd.etcd_cluster_info), and creates a
    host for each member. The cluster is not modified.
  - Always creates the groups C(etcd) (all members), C(etcd_leader), C(etcd_learners) and C(etcd_unhealthy), which
    includes unresponsive and unstarted members. Use O(group) to rename them.
  - Each key in RV(quorum.etcd.etcd_cluster_info#module:members) becomes a host variable with the prefix C(etcd_), for
    example C(etcd_id), C(etcd_role), C(etcd_version), C(etcd_healthy), C(etcd_reason) and C(etcd_raft_lag).
    C(etcd_cluster_id), C(etcd_has_quorum) and C(etcd_quorum) describe the cluster and are the same on every host.
  - One responding endpoint is enough. If the cluster has lost quorum, the member list is read from a single voting
    member, and the plugin warns that it may be stale.
  - The plugin fails if the responding endpoints belong to several clusters, or to a cluster with a split brain.
author:
  - The quorum.etcd founders (@quorum-etcd)
extends_documentation_fragment:
  - constructed
  - inventory_cache
  - quorum.etcd._connection.plugins
  - quorum.etcd._connection
options:
  plugin:
    description:
      - The name of this plugin, which marks the file as its configuration.
    type: str
    required: true
    choices:
      - quorum.etcd.etcd_members
  hostname_from:
    description:
      - The source of the inventory host name.
      - V(name) uses the member name, with characters that are special in host patterns replaced by V(_). An unstarted
        member has no name, so the host in its peer URL is used.
      - V(peer_url) uses the host in the first peer URL, and V(client_url) the host in the first advertised client URL.
      - If a name conflicts with another host or a group, the member ID is appended, as in C(n1-8211f1d0f64f3269).
    type: str
    choices:
      - name
      - peer_url
      - client_url
    default: name
  ansible_host_from:
    description:
      - The source of the C(ansible_host) variable.
      - V(peer_url) uses the host in the first peer URL.
      - V(client_url) uses the host in the first advertised client URL, and falls back to the peer URL.
      - V(none) leaves C(ansible_host) unset. Ansible then connects to the inventory host name, unless O(compose) or
        another inventory sets the variable.
    type: str
    choices:
      - peer_url
      - client_url
      - none
    default: peer_url
  group:
    description:
      - The name of the group that contains all members, and the prefix of the other three groups.
      - Use a different name for each cluster in an inventory.
    type: str
    default: etcd
notes:
  - The configuration file name must end with C(.etcd_members.yml) or C(.etcd_members.yaml).
  - The connection options support templates, including lookups and extra variables (C(-e)).
  - With O(cache=true), members and their health are read from the cache, which contains no credentials. Use
    C(--flush-cache) to refresh it. Changing O(endpoints) invalidates the cache.
seealso:
  - module: quorum.etcd.etcd_cluster_info
"""

EXAMPLES = r"""
# Minimal cluster.etcd_members.yml
plugin: quorum.etcd.etcd_members
endpoints:
  - http://10.0.0.1:2379
  - http://10.0.0.2:2379

---
# TLS and authentication, with the password from the environment
plugin: quorum.etcd.etcd_members
endpoints:
  - https://10.0.0.1:2379
  - https://10.0.0.2:2379
ca_cert: /etc/etcd/ca.crt
username: root
password: "{{ lookup('ansible.builtin.env', 'ETCD_ROOT_PASSWORD') }}"

---
# Group members by version and lag, and set connection variables
plugin: quorum.etcd.etcd_members
endpoints:
  - http://10.0.0.1:2379
strict: true
keyed_groups:
  - prefix: etcd_version
    key: etcd_version
    default_value: unknown
groups:
  etcd_lagging: (etcd_raft_lag or 0) > 1000
  etcd_unstarted: not etcd_started
compose:
  ansible_user: "'core'"
  etcdctl_endpoint: etcd_client_urls | first | default(none)

---
# Cache the member list for ten minutes
plugin: quorum.etcd.etcd_members
endpoints:
  - http://10.0.0.1:2379
cache: true
cache_plugin: ansible.builtin.jsonfile
cache_connection: ~/.cache/ansible-inventory
cache_timeout: 600

---
# A second cluster, with separate group and host names
plugin: quorum.etcd.etcd_members
endpoints:
  - http://10.1.0.1:2379
group: events_etcd
hostname_from: peer_url
"""

import os
import re
import typing as t

from ansible.errors import AnsibleError, AnsibleParserError
from ansible.plugins.inventory import BaseInventoryPlugin, Cacheable, Constructable
from ansible_collections.quorum.etcd.plugins.module_utils._core.output.inventory import InventoryHost, Naming, hosts_of
from ansible_collections.quorum.etcd.plugins.module_utils._module.arguments import CONNECTION, environment_warnings
from ansible_collections.quorum.etcd.plugins.module_utils._module.etcd_members import (
    InventoryError,
    ambiguities,
    describe_members,
    inventory_warnings,
    validate_connection,
)
from ansible_collections.quorum.etcd.plugins.module_utils._module.option_forms import InvalidOption, parse_options
from ansible_collections.quorum.etcd.plugins.plugin_utils._compat import as_data, has_default_value

try:
    from ansible.template import trust_as_template
except ImportError:  # before ansible-core 2.19, strings are trusted unless marked unsafe

    def trust_as_template(value: str) -> str:
        return value


ENDINGS = (".etcd_members.yml", ".etcd_members.yaml")
# Every template, and every expression with side effects, contains one of these characters.
_TEMPLATE_CHARACTERS = re.compile(r"[{}()|]")


class InventoryModule(BaseInventoryPlugin, Constructable, Cacheable):  # type: ignore[misc]
    NAME = "quorum.etcd.etcd_members"

    def verify_file(self, path: str) -> bool:
        return super().verify_file(path) and path.endswith(ENDINGS)

    def parse(self, inventory: t.Any, loader: t.Any, path: str, cache: bool = True) -> None:
        super().parse(inventory, loader, path, cache)
        self.templar.available_variables = self._vars
        config = self._read_config_data(path)
        self._refuse_unknown(config)
        naming = self._naming()
        try:
            connection = validate_connection(self._configured_connection(config))
            for warning in environment_warnings(connection):
                self.display.warning(f"{path}: {warning}")
            cluster = self._load_cluster(path, connection, cache)
        except InventoryError as problem:
            raise AnsibleParserError(str(problem)) from None
        for message in inventory_warnings(cluster):
            self.display.warning(f"{path}: {message}")
        for group in naming.groups:
            self.inventory.add_group(group)
        for host in hosts_of(cluster, naming):
            self._add_member_host(host)

    def set_options(
        self, task_keys: t.Any = None, var_options: t.Any = None, direct: dict[str, t.Any] | None = None
    ) -> None:
        # Render templates before Ansible's type conversion, which would split a list template at its commas.
        super().set_options(task_keys=task_keys, var_options=var_options, direct=direct and self._parse_config(direct))

    def _parse_config(self, config: dict[str, t.Any]) -> dict[str, t.Any]:
        """Parses the inventory file like a module's options. Ansible alone would read a misspelled boolean as false."""
        definitions = self.option_definitions
        booleans = [name for name, option in definitions.items() if option.get("type") in ("bool", "boolean")]
        spec = {
            **{name: {"type": "bool"} for name in booleans},
            **{name: definitions[name] for name in ("hostname_from", "ansible_host_from", "group")},
            **CONNECTION,
        }
        try:
            return parse_options(spec, {**config, **self._render_connection(config)}, self.display.warning)
        except InvalidOption as problem:
            raise AnsibleParserError(str(problem)) from None

    def _render_connection(self, config: dict[str, t.Any]) -> dict[str, t.Any]:
        """Returns the inventory file's connection options, with templates rendered."""
        return {name: self._render_option(name, config[name]) for name in CONNECTION if name in config}

    def _render_option(self, name: str, value: t.Any) -> t.Any:
        try:
            return self.templar.template(value)
        except AnsibleError as error:
            raise AnsibleParserError(f"the template in {name} cannot be rendered: {error}") from None

    def _refuse_unknown(self, config: dict[str, t.Any]) -> None:
        """Raises AnsibleParserError if the inventory file has an unknown option."""
        # A misspelled option would keep its default, which for `endpoints` could list a different cluster.
        unknown = sorted(set(config) - set(self.option_definitions))
        if unknown:
            known = ", ".join(sorted(self.option_definitions))
            raise AnsibleParserError(f"unknown option {', '.join(unknown)}. Use one of: {known}")

    def _configured_connection(self, config: dict[str, t.Any]) -> dict[str, t.Any]:
        """Returns the connection options from the inventory file and ansible.cfg.

        Environment variables and defaults are left to the argument specification, which interprets them as etcdctl
        does.
        """
        return {
            name: self.get_option(name)
            for name, spec in CONNECTION.items()
            if name in config or not (_is_in_environment(spec) or has_default_value(self, name))
        }

    def _naming(self) -> Naming:
        """Returns how to name the hosts and their group. Raises AnsibleParserError for an invalid group name."""
        group = self.get_option("group")
        if not group or self._sanitize_group_name(group) != group:
            raise AnsibleParserError(
                f"group is {group!r}, which is not a valid group name. Use only letters, digits and underscores, "
                "and do not start with a digit."
            )
        return Naming(self.get_option("hostname_from"), self.get_option("ansible_host_from"), group)

    def _load_cluster(self, path: str, connection: dict[str, t.Any], cache: bool) -> dict[str, t.Any]:
        """Returns the cluster state from the cache if that is enabled and valid, or else queries the cluster."""
        if not self.get_option("cache"):
            return describe_members(connection)
        key = self.get_cache_key(path)
        endpoints = connection["endpoints"]
        cached = self._cache.get(key) if cache else None
        # Earlier releases also cached the response of endpoints that belong to several clusters.
        if cached and cached["endpoints"] == endpoints and not ambiguities(cached["cluster"]):
            return cached["cluster"]
        cluster = describe_members(connection)
        self._cache[key] = {"endpoints": endpoints, "cluster": cluster}
        return cluster

    def _add_member_host(self, host: InventoryHost) -> None:
        """Adds a host with its groups and variables, and applies `compose`, `groups` and `keyed_groups` to it."""
        for group in host.groups:
            self.inventory.add_host(host.name, group=group)
        variables = _prevent_templating(host.variables)
        self._set_host_variables(host.name, variables)
        strict = self.get_option("strict")
        composed = self.get_option("compose")
        self._set_composite_vars(composed, variables, host.name, strict)
        host_vars = self.inventory.get_host(host.name).vars
        composed_vars = {name: _prevent_templating(value) for name, value in host_vars.items() if name in composed}
        self._set_host_variables(host.name, composed_vars)
        self._add_host_to_composed_groups(self.get_option("groups"), variables, host.name, strict)
        self._add_host_to_keyed_groups(self.get_option("keyed_groups"), variables, host.name, strict)

    def _set_host_variables(self, host: str, variables: dict[str, t.Any]) -> None:
        for name, value in variables.items():
            self.inventory.set_variable(host, name, value)


def _is_in_environment(spec: dict[str, t.Any]) -> bool:
    """Returns whether one of the environment variables that an option falls back to has a value."""
    _function, variables = spec.get("fallback", (None, ()))
    return any(os.environ.get(variable) for variable in variables)


def _prevent_templating(value: t.Any) -> t.Any:
    """Returns a value that is protected from templating, so that a member name cannot run code on the controller.

    Text that cannot be code is trusted, since Ansible writes any other as a dictionary (`__ansible_unsafe`) into
    `ansible-inventory --list`.
    """
    if isinstance(value, str):
        return as_data(value) if _TEMPLATE_CHARACTERS.search(value) else trust_as_template(value)
    if isinstance(value, list):
        return [_prevent_templating(part) for part in value]
    if isinstance(value, dict):
        return {key: _prevent_templating(part) for key, part in value.items()}
    return value
