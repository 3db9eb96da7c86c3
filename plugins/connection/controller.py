# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
name: controller
short_description: "Internal: Run tasks on the controller as the user who runs Ansible"
version_added: 0.2.0
author:
  - The quorum.etcd founders (@quorum-etcd)
description:
  - Works like P(ansible.builtin.local#connection), but never escalates privileges.
  - The keyword C(become) cannot ensure that, because the variable C(ansible_become) overrides it, and nothing overrides
    an extra variable.
extends_documentation_fragment:
  - ansible.builtin.connection_pipelining
  - quorum.etcd._building_block
"""

import typing as t

from ansible.plugins.connection.local import Connection as LocalConnection


class Connection(LocalConnection):  # type: ignore[misc]
    def set_become_plugin(self, plugin: t.Any) -> None:  # noqa: ARG002
        """Ignores the plugin, so that tasks on the controller never use `become`."""
        super().set_become_plugin(None)
