#!/usr/bin/python
# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: etcd_certificate_plan
short_description: "Internal: Plan a certificate renewal or CA rotation for an etcd cluster"
version_added: 0.1.0
description:
  - Determines which hosts need a new CA bundle or new keys and certificates, and the current stage of a CA rotation.
  - A running member reloads its certificates for every connection, but only loads its CA bundle at startup. The module
    therefore refuses a new certificate unless every running member already trusts its CA, and refuses a new bundle
    unless it contains the CAs of all certificates in use.
  - Certificates are compared by name and key identifier. No private keys are needed, and signatures are not verified.
  - A private CA that was extended with the same key and subject counts as the same CA. If a private signing CA has
    expired, O(renew=due) is refused with V(unusable_certificate), and the other values of O(renew) plan the recovery.
author:
  - The quorum.etcd founders (@quorum-etcd)
extends_documentation_fragment:
  - quorum.etcd._attributes
  - quorum.etcd._attributes.info_module
  - quorum.etcd._building_block
options:
  ca_certificates:
    description:
      - The CA certificates from RV(quorum.etcd.etcd_ca_info#module:certificates).
    type: dict
    required: true
  hosts:
    description:
      - The results of M(quorum.etcd.etcd_host_info) for all cluster hosts. Its C(files) and C(read) options must list
        the certificates and CA bundles, and C(files) must also list the keys.
    type: list
    elements: dict
    required: true
  private:
    description:
      - Whether the host certificates are signed by the private CAs. Set this to V(false) if you provide the
        certificates.
    type: bool
    default: true
  renew:
    description:
      - V(due) renews certificates that are missing, expire soon, or were not issued by the current signing CA.
      - V(all) renews the keys and certificates of every host.
      - V(ca) also replaces the CAs, in stages.
    type: str
    choices: [due, all, ca]
    default: due
  keep_old_ca:
    description:
      - With O(renew=ca), whether to stop before the old CAs are dropped.
    type: bool
    default: false
  pause:
    description:
      - With O(renew=ca), whether to stop once both the old and the new CAs are trusted.
    type: bool
    default: false
    version_added: 0.2.0
  elsewhere:
    description:
      - The CA certificates from RV(quorum.etcd.etcd_ca_info#module:elsewhere). If a missing CA is among them, the
        refusal reports its directory.
    type: dict
    default: {}
seealso:
  - module: quorum.etcd.etcd_ca_info
  - module: quorum.etcd.etcd_host_info
  - module: quorum.etcd.etcd_served_certificate
"""

EXAMPLES = r"""
# Use the quorum.etcd.etcd_cluster role instead.
"""

RETURN = r"""
stage:
  description: The CA rotation stage. See RV(quorum.etcd.etcd_ca_info#module:stage) for the values.
  type: str
  returned: success
hosts:
  description: The plan for each host.
  type: list
  elements: dict
  returned: success
  contains:
    name:
      description: Name of the host's member.
      type: str
      returned: always
    installs_ca:
      description: Whether the host needs a new CA bundle, which requires a restart.
      type: bool
      returned: always
    renews:
      description: Whether the host needs new keys and certificates.
      type: bool
      returned: always
    due:
      description: Whether the host needs a new CA bundle or new keys and certificates.
      type: bool
      returned: always
    has_arrived:
      description: Whether the host has the current CA bundle and certificates from the current CAs, and its member was
        started with this bundle.
      type: bool
      returned: always
renews:
  description: Names of the members that need new keys and certificates.
  type: list
  elements: str
  returned: success
rolling:
  description: The members in RV(renews) that are running with TLS. Replace their certificates one host at a time, and
    verify each host with M(quorum.etcd.etcd_served_certificate) before continuing.
  type: list
  elements: str
  returned: success
unusable:
  description:
    - The members in RV(renews) that are running with unusable certificates, such as expired ones, and the members in
      RV(restart_together).
    - Replace these certificates first, on all hosts at once. The cluster may not respond until then.
  type: list
  elements: str
  returned: success
expired_cas:
  description: >-
    The expired private CAs to extend with M(quorum.etcd.etcd_ca_extend), by their paths in O(ca_certificates). Plan
    again afterwards. Empty with O(renew=due).
  type: list
  elements: str
  returned: success
restart_together:
  description: The members to start or restart simultaneously with their new files, because an installed private CA has
    expired. Expiry is determined by each host's clock, so O(quorum.etcd.etcd_host_info#module:expiry_files) must list
    the bundles.
  type: list
  elements: str
  returned: success
ca_problem:
  description: The expired private CAs that running members depend on, and the next step. Empty if there are none.
  type: str
  returned: success
ca_causes:
  description: The sentences of RV(ca_problem), one for each CA, without the next step.
  type: list
  elements: str
  returned: success
  version_added: 0.5.0
cut_off:
  description: A message that lists the certificates to replace before the cluster can be queried. Empty if the members
    with usable certificates form a quorum, unless an expired CA has to be recovered.
  type: str
  returned: success
due:
  description: The files to renew, with reasons. Hosts that have no keys and certificates yet are omitted.
  type: list
  elements: dict
  returned: success
  contains:
    name:
      description: Name of the host's member.
      type: str
      returned: always
    file:
      description: Name of the file.
      type: str
      returned: always
    reason:
      description: The reason for the renewal.
      type: str
      returned: always
switches_ca:
  description: Whether a running member is given a server certificate from another CA, which clients must trust first.
  type: bool
  returned: success
has_arrived:
  description: Whether RV(hosts[].has_arrived) is true for every host, which allows the next rotation stage to begin.
  type: bool
  returned: success
text:
  description: A human-readable summary of the plan. Empty if no change is needed.
  type: str
  returned: success
planned_hosts:
  description: A value for O(quorum.etcd.etcd_cluster_plan#module:hosts) that plans only the restarts required by this
    renewal.
  type: list
  elements: dict
  returned: success
refusal:
  description: Details of the member that would be disconnected or the CA that is missing. See
    RV(quorum.etcd.etcd_member#module:refusal) for the structure.
  type: dict
  returned: when the plan is refused
error:
  description: Details of the file that could not be parsed. See RV(quorum.etcd.etcd_member#module:error) for the
    structure.
  type: dict
  returned: when a file contains no certificate
"""

from ansible_collections.quorum.etcd.plugins.module_utils._module.etcd_certificate_plan import plan_for_hosts
from ansible_collections.quorum.etcd.plugins.module_utils._module.etcd_module import UnloggedModule
from ansible_collections.quorum.etcd.plugins.module_utils._module.results import run_module


def main() -> None:
    module = UnloggedModule(
        argument_spec={
            "ca_certificates": {"type": "dict", "required": True},
            "hosts": {"type": "list", "elements": "dict", "required": True},
            "private": {"type": "bool", "default": True},
            "renew": {"type": "str", "choices": ["due", "all", "ca"], "default": "due"},
            "keep_old_ca": {"type": "bool", "default": False},
            "pause": {"type": "bool", "default": False},
            "elsewhere": {"type": "dict", "default": {}},
        },
        supports_check_mode=True,
    )
    run_module(module, lambda: plan_for_hosts(module.params))


if __name__ == "__main__":
    main()
