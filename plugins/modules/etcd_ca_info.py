#!/usr/bin/python
# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: etcd_ca_info
short_description: "Internal: Retrieve information on the CAs of an etcd cluster"
version_added: 0.1.0
description:
  - Returns the CAs that members must trust, the signing CAs, and the current stage of a CA rotation.
  - A cluster has two CAs, V(ca) for server and client certificates and V(peer-ca) for peer certificates.
  - With O(path), the module also tests whether the CA keys can be used for signing. Private keys are never returned.
  - It warns if the directory is inside an installed collection, if unencrypted keys are not ignored by Git, or if keys
    are world-readable.
  - Bundles that etcd cannot parse, for example because of a byte order mark or a CRL, are returned in normalized form.
  - Exactly one of O(path), O(files) and O(bundles) is required.
author:
  - The quorum.etcd founders (@quorum-etcd)
extends_documentation_fragment:
  - quorum.etcd._attributes
  - quorum.etcd._attributes.info_module
  - quorum.etcd._building_block
options:
  path:
    description:
      - Path to the private CA directory. It does not have to exist.
      - The certificates are C(ca.crt) and C(peer-ca.crt). During a rotation, the new CAs are in C(new-trusted/) or
        C(new-signing/).
      - The keys are stored next to the certificates as C(ca.key) and C(peer-ca.key). They may be encrypted with a
        passphrase or with Ansible Vault.
    type: path
  former_paths:
    description:
      - Additional directories to search for this cluster's CAs, such as a previous O(path).
    type: list
    elements: path
    default: []
  passphrase:
    description:
      - The passphrase for the private keys.
    type: str
  decrypted_keys:
    description:
      - The decrypted content of keys that are encrypted with Ansible Vault, indexed by their paths in RV(keys). Only
        the controller can decrypt them; see the examples.
    type: dict
    default: {}
  files:
    description:
      - Paths to the bundles of external CAs.
    type: dict
    suboptions:
      ca:
        description:
          - The CA bundle for servers and clients, in PEM format.
        type: path
        required: true
      peer_ca:
        description:
          - The CA bundle for peer connections, in PEM format. It can be the same file as O(files.ca).
        type: path
        required: true
  bundles:
    description:
      - The content of the bundles of external CAs, for example from the P(quorum.etcd.pem#lookup) lookup.
    type: dict
    suboptions:
      ca:
        description:
          - The CA bundle for servers and clients.
        type: str
        required: true
      peer_ca:
        description:
          - The CA bundle for peer connections.
        type: str
        required: true
"""

EXAMPLES = r"""
# Use the quorum.etcd.etcd_cluster role instead.
"""

RETURN = r"""
exists:
  description: Whether both CAs exist.
  type: bool
  returned: success
stage:
  description:
    - The CA rotation stage.
    - V(settled) means that no rotation is in progress.
    - V(new_ca_trusted) means that members must trust the old and new CAs, and the old CAs sign.
    - V(new_ca_signs) means that members must trust the old and new CAs, and the new CAs sign.
    - V(new_ca_takes_over) means that the new CAs are replacing the old CAs in O(path).
  type: str
  returned: success
bundles:
  description: The CA bundles that members must trust, in PEM format, by CA. A bundle is empty if its CA does not exist.
  type: dict
  returned: success
signers:
  description: The path to each CA's signing certificate, relative to O(path) and without extension. Empty unless
    O(path) is set.
  type: dict
  returned: success
signing:
  description: Each CA's signing certificate in PEM format. Empty unless O(path) is set.
  type: dict
  returned: success
trust_mark:
  description: A digest that changes whenever members must be restarted to trust RV(bundles). Empty if there are no CAs.
  type: str
  returned: success
certificates:
  description:
    - The existing certificates in PEM format, indexed by path without extension.
  type: dict
  returned: success
keys:
  description:
    - The protection of each existing key, indexed by its path relative to O(path) without extension. Empty unless
      O(path) is set.
    - One of V(plain) (unencrypted), V(passphrase), V(vault) or V(unreadable) (not readable by the current user).
  type: dict
  returned: success
problems:
  description: Problems that prevent issuing certificates, each with a recommended action. Empty unless O(path) is set.
  type: list
  elements: str
  returned: success
creation_problems:
  description: Problems that would prevent creating new CAs in O(path), each with a recommended action.
  type: list
  elements: str
  returned: success
usable:
  description: The CAs that can sign, by their path relative to O(path) without the suffix.
  type: list
  elements: str
  returned: success
exposed:
  description: World-accessible directories and keys that are owned by the current user. Empty unless O(path) is set.
  type: list
  elements: str
  returned: success
access:
  description:
    - The permissions to use for new CA directories and keys. Access is limited to the owner, unless O(path) is
      group-readable. Empty unless O(path) is set.
  type: dict
  returned: success
elsewhere:
  description: The CA certificates found in O(former_paths), in PEM format and indexed by directory.
  type: dict
  returned: success
permission_denied:
  description: Whether the cause of the failure is that the current user may not read a file.
  type: bool
  returned: if a file cannot be read
  version_added: 0.3.0
"""

from ansible_collections.quorum.etcd.plugins.module_utils._module.etcd_ca_info import ARGUMENTS, describe_cas
from ansible_collections.quorum.etcd.plugins.module_utils._module.etcd_module import UnloggedModule


def main() -> None:
    module = UnloggedModule(
        argument_spec=ARGUMENTS,
        required_one_of=[("path", "files", "bundles")],
        mutually_exclusive=[("path", "files", "bundles")],
        supports_check_mode=True,
    )
    describe_cas(module)


if __name__ == "__main__":
    main()
