#!/usr/bin/python
# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: etcd_ca_extend
short_description: Extend the validity of a private CA with the same key
version_added: 0.1.0
description:
  - Signs a self-signed CA certificate again with a later expiry date, if it has expired or expires soon.
  - The key, subject, serial number and extensions are kept, so the certificates that the CA has signed stay valid.
  - Members and clients need the new file. The playbooks C(quorum.etcd.deploy) and C(quorum.etcd.rotate_certificates)
    install it on the members.
author:
  - The quorum.etcd founders (@quorum-etcd)
requirements:
  - cryptography
extends_documentation_fragment:
  - quorum.etcd._attributes
attributes:
  check_mode:
    support: full
  diff_mode:
    support: none
  idempotent:
    support: full
options:
  path:
    description:
      - Path to the CA certificate, which is replaced atomically. The private key is read from the same path with the
        extension C(.key).
    type: path
    required: true
  days:
    description:
      - The validity period of the extended certificate, in days from now.
    type: int
    default: 3650
  expires_within_days:
    description:
      - Extend the certificate only if it has expired, or expires within this many days. Must be less than O(days).
    type: float
    default: 30
  passphrase:
    description:
      - The passphrase for the private key.
    type: str
  key_content:
    description:
      - The private key in PEM format, to use instead of the key file. Use this for a key that is encrypted with Ansible
        Vault.
    type: str
"""

EXAMPLES = r"""
- name: Extend the CA for servers and clients if it expires within 90 days
  quorum.etcd.etcd_ca_extend:
    path: /home/ops/etcd-ca/orders/ca.crt
    expires_within_days: 90
  delegate_to: localhost
  run_once: true
"""

RETURN = r"""
not_after:
  description: The certificate's expiry time after the task, in UTC.
  type: str
  returned: success
  sample: "2036-01-31T12:00:00Z"
"""

from ansible_collections.quorum.etcd.plugins.module_utils._functions.etcd_ca_extend import extend_ca
from ansible_collections.quorum.etcd.plugins.module_utils._module.etcd_module import VERBATIM, EtcdModule
from ansible_collections.quorum.etcd.plugins.module_utils._module.run import run_module


def main() -> None:
    module = EtcdModule(
        argument_spec={
            "path": {"type": "path", "required": True},
            "days": {"type": "int", "default": 3650},
            "expires_within_days": {"type": "float", "default": 30.0},
            "passphrase": {"type": "str", "no_log": True},
            "key_content": {"type": "str", "no_log": True, **VERBATIM},
        },
        supports_check_mode=True,
    )
    run_module(module, extend_ca)


if __name__ == "__main__":
    main()
