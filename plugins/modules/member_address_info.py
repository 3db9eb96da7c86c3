#!/usr/bin/python
# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: member_address_info
short_description: Retrieve the configured address of a host's etcd member
version_added: 0.1.0
description:
  - Reads the address from the member's settings and verifies that it is still assigned to the host. The member does not
    have to be running.
  - The role uses the result as the default for C(etcd_cluster_address).
author:
  - The quorum.etcd founders (@quorum-etcd)
extends_documentation_fragment:
  - quorum.etcd._attributes
  - quorum.etcd._attributes.info_module
  - quorum.etcd._building_block
options:
  settings_file:
    description:
      - Path to the environment file of the etcd service.
    type: path
    required: true
  urls:
    description:
      - Maps etcd flag names to lists of URLs, with V(address.invalid) as a placeholder for the member's address.
      - The flags that contain the placeholder are looked up in O(settings_file), in order.
    type: dict
    required: true
  certificate:
    description:
      - A certificate whose first subject alternative name is the address. It is used if no URL has the placeholder.
    type: path
seealso:
  - module: quorum.etcd.etcd_host_info
"""

EXAMPLES = r"""
- name: Find the address that the member advertises to its peers
  quorum.etcd.member_address_info:
    settings_file: /etc/etcd/etcd.env
    urls:
      initial-advertise-peer-urls: ["https://address.invalid:2380"]
  register: member
"""

RETURN = r"""
address:
  description: The IP address. V(null) if no member is configured, if the host no longer has the address, or if it is a
    loopback or IPv6 link-local address.
  type: str
  returned: success
  sample: 10.0.0.1
"""

from ansible_collections.quorum.etcd.plugins.module_utils._module.etcd_module import EtcdModule
from ansible_collections.quorum.etcd.plugins.module_utils._module.member_address_info import find_address


def main() -> None:
    module = EtcdModule(
        argument_spec={
            "settings_file": {"type": "path", "required": True},
            "urls": {"type": "dict", "required": True},
            "certificate": {"type": "path"},
        },
        supports_check_mode=True,
    )
    try:
        address = find_address(module.params)
    except (OSError, UnicodeError) as error:
        module.fail_json(
            msg=f"Cannot find the member's address in {module.params['settings_file']}: {error}. "
            "Check the file and run with become, or set etcd_cluster_address."
        )
    module.exit_json(changed=False, address=address)


if __name__ == "__main__":
    main()
