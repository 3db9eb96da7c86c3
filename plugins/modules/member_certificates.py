#!/usr/bin/python
# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: member_certificates
short_description: "Internal: Issue keys and certificates from the private CAs"
version_added: 0.2.0
description:
  - Creates a key and a certificate for each item of O(certificates), and returns them. It writes no file.
  - Run it on the host that has the CA keys, with C(no_log), because the result contains private keys. The cause of a
    failure is also reported as a warning.
requirements:
  - cryptography
author:
  - The quorum.etcd founders (@quorum-etcd)
extends_documentation_fragment:
  - quorum.etcd._attributes
  - quorum.etcd._building_block
attributes:
  check_mode:
    support: full
  diff_mode:
    support: none
  idempotent:
    support: none
    details:
      - Every call returns new keys.
options:
  certificates:
    description:
      - The certificates to issue.
    type: list
    elements: dict
    required: true
    suboptions:
      unit:
        description: The organizational unit in the subject.
        type: str
        required: true
      common_name:
        description: The common name in the subject. etcd treats that of a client as its user name.
        type: str
        default: ""
      names:
        description: The host names and IP addresses.
        type: list
        elements: str
        default: []
      usages:
        description: The extended key usages.
        type: list
        elements: str
        choices: [serverAuth, clientAuth]
        required: true
      key_type:
        description: ECDSA keys use the curve P-256, and RSA keys have 2048 bits.
        type: str
        choices: [ECDSA, RSA]
        default: ECDSA
      ca_cert:
        description: The certificate of the CA.
        type: path
        required: true
      ca_key:
        description: The key of the CA.
        type: path
        required: true
  organization:
    description:
      - The organization in the subjects.
    type: str
    required: true
  days:
    description:
      - The validity period. It starts ten minutes ago, because the clock of a host may be behind.
    type: int
    required: true
  minutes:
    description:
      - Added to O(days), for a short-lived certificate.
    type: int
    default: 0
    version_added: 0.3.0
  passphrase:
    description:
      - The passphrase of encrypted CA keys.
    type: str
  ca_keys:
    description:
      - The contents of CA keys by path, which are used instead of the files.
    type: dict
    default: {}
"""

EXAMPLES = r"""
# Use the quorum.etcd.etcd_cluster role instead.
"""

RETURN = r"""
certificates:
  description: The certificates in PEM format, in the order of O(certificates).
  type: list
  elements: str
  returned: success
private_keys:
  description: Their keys in PEM format.
  type: list
  elements: str
  returned: success
"""

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.quorum.etcd.plugins.module_utils._module.member_certificates import OPTIONS, issue_certificates


def main() -> None:
    issue_certificates(AnsibleModule(argument_spec=OPTIONS, supports_check_mode=True))


if __name__ == "__main__":
    main()
