# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Note that this module util is **PRIVATE** to the collection. It can have breaking changes at any time.
# Do not use this from other collections or standalone plugins/modules!
"""Deprecated options of modules."""

from __future__ import annotations

import typing as t

if t.TYPE_CHECKING:
    from ansible.module_utils.basic import AnsibleModule

# In the specification of an option, this makes Ansible warn when the option is used.
DEPRECATED = {"removed_in_version": "10.0.0", "removed_from_collection": "quorum.etcd"}


def require_either(module: AnsibleModule, option: str, deprecated: str) -> None:
    """Fails unless one of the two has a value. `required_one_of` accepts null, and would advertise the old option."""
    if module.params[option] is None and module.params[deprecated] is None:
        module.fail_json(msg=f"missing required arguments: {option}")
