# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
name: option_problems
short_description: "Internal: Validate variables of the etcd_cluster role"
version_added: 0.1.0
author:
  - The quorum.etcd founders (@quorum-etcd)
description:
  - Validates variables of the P(quorum.etcd.etcd_cluster#role) role, individually and in combination, without
    contacting any host.
  - Accepts the same value formats as the role. Values that only etcd or systemd can validate, such as flag values, are
    not checked.
  - Rejects settings that are not flags of etcd 3.4 to 3.7 or that would override settings managed by the role.
  - Warns about deprecated variable names and, with O(release), about settings that are deprecated in that version.
extends_documentation_fragment:
  - quorum.etcd._building_block
options:
  _input:
    description:
      - The role variables, indexed by name. Omitted variables are not checked.
    type: dict
    required: true
  release:
    description:
      - The etcd version to validate C(etcd_cluster_settings) against, for example V(3.5.37). It must support every
        flag, possibly under another name. If empty, the flags of all supported versions are accepted.
    type: str
    default: ''
  secrets:
    description:
      - The secret role variables, indexed by name. They are never shown.
      - Ansible masks secrets in task results, so they must not occur in any value that the role reads from a result.
    type: dict
    default: {}
seealso:
  - plugin: quorum.etcd.settings_as_environment
    plugin_type: filter
"""

EXAMPLES = r"""
- name: Validate the etcd settings
  ansible.builtin.debug:
    msg: "{{ {'etcd_cluster_settings': {'quota-backend-byte': 1}} | quorum.etcd.option_problems('3.5.30') }}"
"""

RETURN = r"""
_value:
  description: One message per problem. Empty if all variables are valid.
  type: list
  elements: str
  sample:
    - etcd_cluster_settings sets quota-backend-byte, which is not a flag of etcd 3.5.30. Did you mean
      quota-backend-bytes?
"""

import typing as t

from ansible.errors import AnsibleFilterError
from ansible.utils.display import Display


def option_problems(
    options: t.Any, release: str | None = "", secrets: t.Mapping[str, t.Any] | None = None
) -> list[str]:
    """Returns a message for each problem with the role's variables, and warns about deprecated ones.

    Raises AnsibleFilterError unless the input is a dictionary.
    """
    # Imported lazily, because an Ansible worker that uses one filter loads all filters in the collection.
    from ansible_collections.quorum.etcd.plugins.module_utils._core.config import settings
    from ansible_collections.quorum.etcd.plugins.module_utils._core.options import deprecated_names, validation

    if not isinstance(options, t.Mapping):
        raise AnsibleFilterError(f"option_problems needs a dictionary of variables, not {options!r}")
    etcd_settings = options.get(settings.SETTINGS)
    if isinstance(etcd_settings, t.Mapping):
        for deprecation in settings.deprecations(etcd_settings, str(release or "")):
            Display().warning(deprecation)
    for message in deprecated_names.deprecations(options):
        Display().deprecated(message, version="10.0.0", collection_name="quorum.etcd")
    return [*validation.problems(options, str(release or "")), *validation.secret_problems(secrets or {}, options)]


class FilterModule:
    def filters(self) -> dict[str, t.Callable[..., t.Any]]:
        return {"option_problems": option_problems}
