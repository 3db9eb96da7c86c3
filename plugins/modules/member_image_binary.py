#!/usr/bin/python
# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: member_image_binary
short_description: "Internal: Copy the etcd binary of a static pod to the host"
version_added: 0.2.0
description:
  - A restore is rehearsed with the member's own etcd, which on a kubeadm node exists only in a container image.
  - The binary is read from the running member or, if that is stopped, from containerd's image store with C(ctr).
author:
  - The quorum.etcd founders (@quorum-etcd)
extends_documentation_fragment:
  - quorum.etcd._attributes
  - quorum.etcd._attributes.full_support
  - quorum.etcd._building_block
options:
  image:
    description:
      - The image, as it is named in the manifest.
    type: str
    required: true
  data_dir:
    description:
      - The data directory that identifies the pod's etcd process.
    type: path
    required: true
  dest:
    description:
      - The path of the copy. An existing file is kept.
    type: path
    required: true
"""

EXAMPLES = r"""
# Use the quorum.etcd.etcd_cluster role instead.
"""

RETURN = r"""
diff:
  description: The state before and after the task.
  type: dict
  returned: success
"""

from ansible_collections.quorum.etcd.plugins.module_utils._module.etcd_module import EtcdModule
from ansible_collections.quorum.etcd.plugins.module_utils._module.member_image_binary import provide_binary
from ansible_collections.quorum.etcd.plugins.module_utils._module.results import run_module


def main() -> None:
    module = EtcdModule(
        argument_spec={
            "image": {"type": "str", "required": True},
            "data_dir": {"type": "path", "required": True},
            "dest": {"type": "path", "required": True},
        },
        supports_check_mode=True,
    )
    run_module(module, lambda: provide_binary(module.params, module.check_mode))


if __name__ == "__main__":
    main()
