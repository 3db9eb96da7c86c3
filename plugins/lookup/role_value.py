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
    description: The name of the value, followed by its arguments if it has any.
    type: list
    elements: raw
    required: true
"""

EXAMPLES = r"""
- name: Show the changes that the role has yet to make
  ansible.builtin.debug:
    msg: "{{ lookup('quorum.etcd.role_value', 'remaining_moves') }}"
"""

RETURN = r"""
_raw:
  description: The value.
  type: list
  elements: raw
"""

import typing as t

from ansible.plugins.lookup import LookupBase
from ansible_collections.quorum.etcd.plugins.plugin_utils._inventory_paths import inventory_paths


class LookupModule(LookupBase):  # type: ignore[misc]
    def run(self, terms: list[t.Any], variables: t.Any = None, **_options: t.Any) -> list[t.Any]:
        name, *arguments = terms
        # The role's defaults need this value before there are options.
        if name == "inventory_paths":
            return [inventory_paths(*arguments)]
        # Imported lazily, because the workers that validate the role's arguments need none of its rules.
        from ansible_collections.quorum.etcd.plugins.plugin_utils._role_values import role_value

        return [role_value(name, self._loader, self._templar, variables)]
