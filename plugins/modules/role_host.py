#!/usr/bin/python
# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: role_host
short_description: "Internal: Run several modules of the collection in one process"
version_added: 0.2.0
description:
  - Runs the calls in order, and stops after the first required call that fails. A failed call does not fail the task.
  - Each call validates, logs and masks its arguments as the module does on its own. Action plugins do not run.
  - This module is private to the role. It can change or be removed in any release.
author:
  - The quorum.etcd founders (@quorum-etcd)
extends_documentation_fragment:
  - quorum.etcd._attributes
attributes:
  check_mode:
    support: full
  diff_mode:
    support: full
  idempotent:
    support: partial
    details:
      - It depends on the called modules.
options:
  calls:
    description:
      - The modules to run. This option is neither logged nor returned.
    type: list
    elements: dict
    required: true
    suboptions:
      module:
        description:
          - The short name of the module. A module that is not supported fails the call, with a list of those that are.
        type: str
        required: true
      args:
        description:
          - The arguments of the module. An argument that is null counts as omitted.
        type: dict
      check_mode:
        description:
          - Whether the call runs in check mode. The default is the mode of the task.
        type: bool
      required:
        description:
          - Whether a failure of this call skips the remaining calls.
        type: bool
        default: true
  code:
    description:
      - The called modules and their imports, as a Base64-encoded zip archive. The role's action plugins build it.
    type: str
    required: true
"""

EXAMPLES = r"""
- name: Enable and start etcd
  quorum.etcd.role_host:
    code: "{{ archive }}"
    calls:
      - module: member_service
        args: {state: enabled}
      - module: member_service
        args: {state: started}
"""

RETURN = r"""
results:
  description:
    - The result of each call that ran, without C(invocation).
    - C(warnings) is the list of the call's warnings. C(failed) is V(true) if the call failed.
  type: list
  elements: dict
  returned: success
  sample: [{changed: false, warnings: []}]
time:
  description: The host's time after the last call, in seconds since the epoch.
  type: float
  returned: success
  sample: 1767225600.25
"""

from ansible_collections.quorum.etcd.plugins.module_utils._module import role_host


def main() -> None:
    role_host.main()


if __name__ == "__main__":
    main()
