#!/usr/bin/python
# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: expired_certificates
short_description: "Internal: Sign another tool's expired certificates again, or install the results"
version_added: 0.3.0
description:
  - This module is private to the role P(quorum.etcd.etcd_cluster#role), and can change in any release.
author:
  - The quorum.etcd founders (@quorum-etcd)
extends_documentation_fragment:
  - quorum.etcd._attributes
  - quorum.etcd._attributes.full_support
options:
  sign:
    description: Expired certificates in PEM format. Each is returned with new dates, if O(ca_key) has signed it.
    type: list
    elements: str
    default: []
  known_cas:
    description: CA certificates in PEM format. One that is a valid copy of an expired CA is returned in its place.
    type: list
    elements: str
    default: []
  ca_key:
    description: The path of the CA's key. Required with O(sign).
    type: str
  ca_key_content:
    description: Replaces the contents of O(ca_key).
    type: str
  passphrase:
    description: The passphrase of the key.
    type: str
  paths:
    description: The files in which to apply O(renewals). Each one that changes is kept as C(PATH.before-renewal).
    type: list
    elements: str
    default: []
  renewals:
    description: Maps each expired certificate to its replacement.
    type: dict
    default: {}
"""

EXAMPLES = r"""
# Use the quorum.etcd.etcd_cluster role instead.
"""

RETURN = r"""
signed:
  description: For each item of O(sign), the new C(certificate) or the C(problem).
  type: list
  elements: dict
  returned: success
"""

from ansible_collections.quorum.etcd.plugins.module_utils._module import expired_certificates


def main() -> None:
    expired_certificates.main()


if __name__ == "__main__":
    main()
