# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
name: role_value
short_description: "Internal: derive a value from the state of the etcd_cluster role"
version_added: 0.2.0
author:
  - The quorum.etcd founders (@quorum-etcd)
description:
  - Computes a value from the options and registered results of the role P(quorum.etcd.etcd_cluster#role).
  - It works only inside that role. The names and contents of the values are private and can change in any release.
options:
  _terms:
    description: The names of the values.
    type: list
    elements: str
    required: true
"""

EXAMPLES = r"""
- name: Show the host from which the role queries the cluster
  ansible.builtin.debug:
    msg: "{{ lookup('quorum.etcd.role_value', 'remaining_moves') }}"
"""

RETURN = r"""
_raw:
  description: The values.
  type: list
  elements: raw
"""

import typing as t

from ansible.errors import AnsibleLookupError
from ansible.plugins.lookup import LookupBase
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.run.state import OPTIONS, Run
from ansible_collections.quorum.etcd.plugins.plugin_utils._role_values import VALUES


class LookupModule(LookupBase):  # type: ignore[misc]
    def run(self, terms: list[str], variables: t.Any = None, **_options: t.Any) -> list[t.Any]:
        if OPTIONS not in variables or not set(terms) <= set(VALUES):
            raise AnsibleLookupError(f"No value for {terms}. This lookup works only in the role etcd_cluster.")
        # Ansible evaluates a task's loop even on a host that skips the role.
        if variables[OPTIONS].get("skipped"):
            return [[] for _name in terms]
        run = Run(variables, self._templar.template)
        return [VALUES[name](run) for name in terms]
