# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Note that this module util is **PRIVATE** to the collection. It can have breaking changes at any time.
# Do not use this from other collections or standalone plugins/modules!
"""How the `main` of a module that role_host can call gets its AnsibleModule class."""

from __future__ import annotations

import typing as t

# Takes the class that the module uses on its own, and returns the class to instantiate.
Adapter = t.Callable[[type], t.Callable[..., t.Any]]


def standalone(module_class: type) -> type:
    return module_class
