# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
name: log_complaints
short_description: "Internal: Extract the latest errors and warnings from an etcd log"
version_added: 0.1.0
deprecated:
  removed_in: 10.0.0
  why: The role no longer uses it.
  alternative: Read the log with C(journalctl). The role reports the cause of a failed start itself.
author:
  - The quorum.etcd founders (@quorum-etcd)
description:
  - Returns the last errors and warnings that etcd logged before it exited, omitting routine startup warnings.
  - Supports the JSON and console formats of etcd 3.5 and later, the log format of earlier versions, and Go panics and
    fatal errors. Other lines, such as systemd messages, are ignored.
extends_documentation_fragment:
  - quorum.etcd._building_block
options:
  _input:
    description:
      - The log lines.
    type: list
    elements: str
    required: true
  most:
    description:
      - The maximum number of messages to return. Duplicates are returned once.
    type: int
    default: 4
seealso:
  - plugin: quorum.etcd.status_table
    plugin_type: filter
"""

EXAMPLES = r"""
- name: Read the etcd log
  ansible.builtin.command: journalctl --unit etcd --lines 40 --output cat --no-pager
  register: log
  changed_when: false

- name: Show the latest errors and warnings
  quorum.etcd.show:
    text: "{{ log.stdout_lines | quorum.etcd.log_complaints | join('; ') }}"
"""

RETURN = r"""
_value:
  description: The errors and warnings, the oldest first.
  type: list
  elements: str
  sample: ["discovery failed: member count is unequal"]
"""

import typing as t

from ansible.errors import AnsibleFilterError
from ansible.utils.display import Display
from ansible_collections.quorum.etcd.plugins.module_utils._core.service.etcd_log import complaints


def log_complaints(lines: t.Sequence[str], most: int = 4) -> list[str]:
    """Returns the last `most` distinct errors and warnings in lines of etcd's log, the oldest first."""
    # Not in meta/runtime.yml: Ansible would warn whenever it loads any filter of the collection.
    message = "The filter log_complaints is deprecated. Read the log with journalctl."
    Display().deprecated(message, version="10.0.0", collection_name="quorum.etcd")
    if isinstance(lines, str) or not isinstance(lines, t.Sequence):
        raise AnsibleFilterError(f"log_complaints requires a list of log lines, not {type(lines).__name__}")
    return complaints(lines)[-most:]


class FilterModule:
    def filters(self) -> dict[str, t.Callable[..., t.Any]]:
        return {"log_complaints": log_complaints}
