#!/usr/bin/python
# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: etcd_certificate_check
short_description: Check keys and certificates before etcd uses them
version_added: 0.1.0
description:
  - Verifies that etcd can use the given certificates. A refusal lists every problem with the file, the actual value and
    the expected value.
  - Each certificate must be currently valid, cover the required host names, match its private key, allow the required
    key usages, and be signed by a CA in the bundle. The bundle must contain only CA certificates.
  - Files are checked unmodified, and content that etcd cannot parse is reported, such as a byte order mark, a CRL in
    the bundle or an RSA-PSS key. Use M(quorum.etcd.given_certificate_check) to normalize the files first, as the role
    does.
  - If these checks pass, the module performs an in-memory TLS handshake with each certificate, which also verifies the
    signatures. It opens no network connection. The signature of a client certificate that has the same subject as its
    CA is only verified later, by etcd.
author:
  - The quorum.etcd founders (@quorum-etcd)
extends_documentation_fragment:
  - quorum.etcd._attributes
  - quorum.etcd._attributes.info_module
options:
  certificates:
    description:
      - The certificates to check.
    type: list
    elements: dict
    required: true
    suboptions:
      certificate:
        description:
          - Path to the certificate in PEM format.
        type: path
        required: true
      key:
        description:
          - Path to the unencrypted private key for O(certificates[].certificate).
        type: path
        required: true
      ca_cert:
        description:
          - Path to the CA bundle to verify O(certificates[].certificate) against.
        type: path
        required: true
      names:
        description:
          - Host names and IP addresses that the certificate must be valid for.
        type: list
        elements: str
        default: []
      usages:
        description:
          - The required extended key usages. etcd uses a member's certificates both as a server and as a client.
        type: list
        elements: str
        choices: [serverAuth, clientAuth]
        default: [serverAuth, clientAuth]
      anonymous:
        description:
          - Whether the certificate must not have a common name. If authentication is enabled, etcd treats a client
            certificate's common name as the user name.
        type: bool
        default: false
seealso:
  - module: quorum.etcd.given_certificate_check
"""

EXAMPLES = r"""
- name: Check a host's certificates before installing them
  quorum.etcd.etcd_certificate_check:
    certificates:
      - certificate: files/n1.crt
        key: files/n1.key
        ca_cert: files/ca.crt
        names: [10.0.0.1]
      - certificate: files/admin.crt
        key: files/admin.key
        ca_cert: files/ca.crt
        usages: [clientAuth]
        anonymous: true
  delegate_to: localhost
"""

RETURN = r"""
refusal:
  description: All problems found. See RV(quorum.etcd.etcd_member#module:refusal) for the structure.
  type: dict
  returned: when a certificate cannot be used
  sample:
    code: unusable_certificate
    message: "files/n1.crt expired 12 days ago: renew it"
    arithmetic: {before: null, after: null}
    next_step: Nothing uses these files yet. Correct them first.
"""

from ansible_collections.quorum.etcd.plugins.module_utils._functions.etcd_certificate_check import check_certificates
from ansible_collections.quorum.etcd.plugins.module_utils._module.certificate_options import CERTIFICATE
from ansible_collections.quorum.etcd.plugins.module_utils._module.etcd_module import EtcdModule
from ansible_collections.quorum.etcd.plugins.module_utils._module.run import run_module


def main() -> None:
    module = EtcdModule(
        argument_spec={
            "certificates": {"type": "list", "elements": "dict", "required": True, "options": CERTIFICATE},
        },
        supports_check_mode=True,
    )
    run_module(module, check_certificates)


if __name__ == "__main__":
    main()
