# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
name: settings_as_environment
short_description: "Internal: Convert etcd settings to environment variables"
version_added: 0.1.0
author:
  - The quorum.etcd founders (@quorum-etcd)
description:
  - Converts etcd flags to the equivalent environment variables, for example C(--snapshot-count) to
    E(ETCD_SNAPSHOT_COUNT).
  - Flag names differ between versions, and etcd only logs a warning for an unknown variable. With O(release), each
    setting is translated for that version. For example, C(experimental-initial-corrupt-check) becomes an entry in
    C(feature-gates) for etcd 3.6 and later, and C(feature-gates) is split into individual flags for earlier versions.
extends_documentation_fragment:
  - quorum.etcd._building_block
options:
  _input:
    description:
      - The settings, indexed by flag name without leading dashes. Underscores can be used instead of dashes.
      - Lists become comma-separated strings, and booleans become V(true) or V(false). Settings with the value V(null)
        are omitted.
      - If two settings are equivalent, the later one takes precedence.
    type: dict
    required: true
  release:
    description:
      - The target etcd version, for example V(3.7.5). Settings that it does not support are omitted.
      - If empty, setting names are not translated.
    type: str
    default: ''
"""

EXAMPLES = r"""
- name: Convert settings to environment variables
  ansible.builtin.debug:
    msg: "{{ {'snapshot-count': 10000, 'pre-vote': true} | quorum.etcd.settings_as_environment }}"
    # ETCD_SNAPSHOT_COUNT is '10000', and ETCD_PRE_VOTE is 'true'

- name: Convert settings for etcd 3.7
  ansible.builtin.debug:
    msg: "{{ {'experimental-initial-corrupt-check': true} | quorum.etcd.settings_as_environment('3.7.5') }}"
    # ETCD_FEATURE_GATES is 'InitialCorruptCheck=true'
"""

RETURN = r"""
_value:
  description: The environment variables, with all values as strings.
  type: dict
"""

import typing as t

from ansible.errors import AnsibleFilterError


def settings_as_environment(settings: t.Any, release: str | None = "") -> dict[str, str]:
    """Returns etcd settings as the ETCD_* environment variables of an etcd release.

    Raises AnsibleFilterError unless the input is a dictionary of plain values.
    """
    # Imported lazily, because an Ansible worker that uses one filter loads all filters in the collection.
    from ansible_collections.quorum.etcd.plugins.module_utils._core.config import environment
    from ansible_collections.quorum.etcd.plugins.module_utils._core.options import etcd_settings

    if not isinstance(settings, t.Mapping):
        raise AnsibleFilterError(f"settings_as_environment needs a dictionary of settings, not {settings!r}")
    settings = etcd_settings.convert(settings)
    for name, value in settings.items():
        elements = value if isinstance(value, (list, tuple)) else [value]
        if not all(map(environment.is_one_line, elements)):
            raise AnsibleFilterError(f"the setting {name} must be a plain value on a single line, not {value!r}")
    return environment.environment_of(settings, str(release or ""))


class FilterModule:
    def filters(self) -> dict[str, t.Callable[..., t.Any]]:
        return {"settings_as_environment": settings_as_environment}
