#!/usr/bin/python
# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: member_binaries
short_description: "Internal: Unpack the binaries of an etcd release archive"
version_added: 0.2.0
description:
  - Brings an archive to the host, verifies its checksum, unpacks C(etcd), C(etcdctl) and C(etcdutl), and runs C(etcd)
    to read its version. After a failure, no file remains.
author:
  - The quorum.etcd founders (@quorum-etcd)
extends_documentation_fragment:
  - quorum.etcd._attributes
  - quorum.etcd._building_block
attributes:
  check_mode:
    support: partial
    details:
      - The archive is neither transferred nor verified.
  diff_mode:
    support: partial
    details:
      - The diff shows only the directory.
  idempotent:
    support: none
    details:
      - The role runs it only for a host that lacks the version.
options:
  archive:
    description:
      - A file on the controller, or a URL that the host downloads.
    type: str
    required: true
  checksum:
    description:
      - The checksum of the archive, as in O(ansible.builtin.get_url#module:checksum).
    type: str
    required: true
  staging_dir:
    description:
      - A directory on the file system of O(dest). Its contents are replaced, and the binaries are written to its
        subdirectory C(unpacked).
    type: path
    required: true
  dest:
    description:
      - If set, the binaries are moved to this directory, and O(staging_dir) is removed.
    type: path
  version:
    description:
      - The version that the archive must contain.
    type: str
  host_files:
    description:
      - Options of M(quorum.etcd.etcd_host_files), to apply before the archive is unpacked.
    type: dict
    version_added: 0.4.0
"""

EXAMPLES = r"""
# Use the quorum.etcd.etcd_cluster role instead.
"""

RETURN = r"""
binaries:
  description: The names of the binaries.
  type: list
  elements: str
  returned: on success, except in check mode
version:
  description: The version that etcd reports.
  type: str
  returned: on success, except in check mode
"""

from ansible_collections.quorum.etcd.plugins.module_utils._module import member_binaries


def main() -> None:
    member_binaries.main()


if __name__ == "__main__":
    main()
