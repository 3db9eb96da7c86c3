#!/usr/bin/python
# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: given_certificate_check
short_description: Check user-provided certificates on the controller
version_added: 0.1.0
description:
  - Reads files on the controller, decrypts and normalizes them, and applies the checks of
    M(quorum.etcd.etcd_certificate_check) to the result.
  - It changes nothing and returns no keys.
author:
  - The quorum.etcd founders (@quorum-etcd)
extends_documentation_fragment:
  - quorum.etcd._attributes
  - quorum.etcd._attributes.info_module
options:
  certificates:
    description:
      - The certificates to check, as in O(quorum.etcd.etcd_certificate_check#module:certificates).
    type: list
    elements: dict
    required: true
seealso:
  - module: quorum.etcd.etcd_certificate_check
"""

EXAMPLES = r"""
- name: Check a certificate whose key is encrypted with ansible-vault
  quorum.etcd.given_certificate_check:
    certificates:
      - certificate: n1.crt
        key: n1.key
        ca_cert: ca.crt
        names: [10.0.0.1]
"""

RETURN = r"""
refusal:
  description: All problems found. See RV(quorum.etcd.etcd_member#module:refusal) for the structure.
  type: dict
  returned: when a certificate cannot be used
  sample:
    code: unusable_certificate
    message: "n1.key is encrypted: etcd needs a key without a passphrase"
    arithmetic: {before: null, after: null}
    next_step: Nothing uses these files yet. Correct them first.
"""

from ansible.module_utils.basic import AnsibleModule


def main() -> None:
    module = AnsibleModule(
        argument_spec={"certificates": {"type": "list", "elements": "dict", "required": True}}, supports_check_mode=True
    )
    module.fail_json(msg="given_certificate_check requires its action plugin. Run it as a task.")


if __name__ == "__main__":
    main()
