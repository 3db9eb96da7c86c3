#!/usr/bin/python
# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: root_password_reset
short_description: "Internal: Reset the root password with a certificate"
version_added: 0.3.0
description:
  - This module is private to the role P(quorum.etcd.etcd_cluster#role), and can change in any release.
author:
  - The quorum.etcd founders (@quorum-etcd)
extends_documentation_fragment:
  - quorum.etcd._attributes
  - quorum.etcd._attributes.full_support
options:
  endpoints:
    description: The members' own client URLs.
    type: list
    elements: str
    required: true
  ca_cert:
    description: The CA bundle that verifies the members.
    type: path
    required: true
  identity:
    description: A certificate with the common name V(root) and its key, as PEM text. They are not stored.
    type: str
    required: true
  cluster_id:
    description: The hexadecimal ID of the cluster. Any other cluster is refused.
    type: str
    required: true
  root_password:
    description: The new password. A login verifies it.
    type: str
    required: true
  request_timeout:
    description: Timeout in seconds for a single request.
    type: float
    default: 5
  wait_timeout:
    description: The maximum number of seconds to wait for quorum.
    type: float
    default: 120
"""

EXAMPLES = r"""
# Use the quorum.etcd.etcd_cluster role instead.
"""

RETURN = r"""
diff:
  description: The authentication state before and after the task.
  type: dict
  returned: success
"""

from ansible_collections.quorum.etcd.plugins.module_utils._module import root_password_reset


def main() -> None:
    root_password_reset.main()


if __name__ == "__main__":
    main()
