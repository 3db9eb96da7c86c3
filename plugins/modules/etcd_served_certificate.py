#!/usr/bin/python
# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: etcd_served_certificate
short_description: "Internal: Verify that etcd members serve and accept a certificate"
version_added: 0.1.0
description:
  - Performs TLS handshakes with the client or peer URLs of running members, and checks the certificates that they
    serve.
  - etcd reloads its certificates for every connection. Use this module to verify that replaced files have taken effect.
  - The module fails if a URL in O(certificates[].served_at) does not serve the certificate, or if any URL rejects it.
  - etcd checks the source address of a peer connection against the certificate. Connections to a local address that is
    listed in the certificate therefore use it as their source address. For other connections, the kernel selects the
    source address, as it does for etcd.
author:
  - The quorum.etcd founders (@quorum-etcd)
extends_documentation_fragment:
  - quorum.etcd._attributes
  - quorum.etcd._attributes.info_module
  - quorum.etcd._building_block
options:
  certificates:
    description:
      - The certificates to verify.
    type: list
    elements: dict
    required: true
    suboptions:
      certificate:
        description:
          - Path to the certificate in PEM format. It is also used as the client certificate.
        type: path
        required: true
      key:
        description:
          - Path to the private key for O(certificates[].certificate).
        type: path
        required: true
      ca_cert:
        description:
          - Path to a CA bundle. If set, the certificate served at each URL must be trusted by this bundle and valid for
            the URL's host.
        type: path
      served_at:
        description:
          - Client or peer URLs that must serve O(certificates[].certificate) and accept it.
        type: list
        elements: str
        default: []
      accepted_by:
        description:
          - Client or peer URLs that must accept O(certificates[].certificate). They may serve any certificate.
        type: list
        elements: str
        default: []
  listen_urls:
    description:
      - The listen URLs of the member on this host. If a name in the certificate resolves to a loopback address here,
        such as 127.0.1.1, the handshake goes to the IPv4 listen URL with the same port.
    type: list
    elements: str
    default: []
  request_timeout:
    description:
      - Timeout in seconds for a single TLS handshake.
    type: float
    default: 5
  wait_timeout:
    description:
      - Maximum time in seconds to wait for all URLs. Handshakes are retried, because they can fail while files are
        being replaced.
    type: float
    default: 10
"""

EXAMPLES = r"""
# Use the quorum.etcd.etcd_cluster role instead.
"""

RETURN = r"""
served:
  description: The certificate served at each URL, in the order of the handshakes.
  type: list
  elements: dict
  returned: success
  contains:
    url:
      description: The client or peer URL.
      type: str
      returned: always
    fingerprint:
      description: The SHA-256 fingerprint of the served certificate.
      type: str
      returned: always
error:
  description: The URL that failed verification, and the cause. See RV(quorum.etcd.etcd_member#module:error) for the
    structure.
  type: dict
  returned: when a URL does not serve or accept the certificate
"""

from ansible_collections.quorum.etcd.plugins.module_utils._module import etcd_served_certificate


def main() -> None:
    etcd_served_certificate.main()


if __name__ == "__main__":
    main()
