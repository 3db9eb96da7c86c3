# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations


class ModuleDocFragment:
    DOCUMENTATION = r"""
options:
  disks:
    description:
      - The free space next to each member's database, which etcd does not report. By default, it is not checked.
      - The module refuses with V(disk_full), before its first step, if a member lacks room for a copy of its data.
    type: list
    elements: dict
    version_added: 0.3.0
    suboptions:
      name:
        description: The name of the member.
        type: str
        required: true
      path:
        description: Its data directory, for the message.
        type: str
        required: true
      free:
        description: The bytes that are available to etcd there.
        type: int
        required: true
"""
