#!/usr/bin/python
# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: release_archive
short_description: "Internal: Download an etcd release archive to the controller"
version_added: 0.2.0
description:
  - Gets the archive of a release for Linux from a mirror, and verifies its checksum. It runs on the controller, and
    uses the proxy variables and the trusted CAs of the controller's environment.
  - A file in O(dest) that has the right checksum is not downloaded again. One in a directory mirror is used in place.
author:
  - The quorum.etcd founders (@quorum-etcd)
extends_documentation_fragment:
  - quorum.etcd._attributes
  - quorum.etcd._attributes.full_support
  - quorum.etcd._building_block
options:
  version:
    description:
      - The release, such as V(3.6.18).
    type: str
    required: true
  architecture:
    description:
      - The architecture, as in the name of the archive, such as V(amd64).
    type: str
    required: true
  mirror:
    description:
      - A URL or a directory that has a subdirectory such as C(v3.6.18) for each release. A directory may also hold the
        files directly.
    type: str
    required: true
  checksum:
    description:
      - The checksum, as C(sha256:0123...), or as C(sha256:URL) for a list of checksums. By default it is read from
        the release's C(SHA256SUMS) on the mirror.
    type: str
    default: ""
  dest:
    description:
      - The directory that keeps downloaded archives.
    type: path
    required: true
"""

EXAMPLES = r"""
# Use the quorum.etcd.etcd_cluster role instead.
"""

RETURN = r"""
path:
  description: The archive on the controller.
  type: str
  returned: success
checksum:
  description: The checksum of the archive.
  type: str
  returned: success
"""

from ansible_collections.quorum.etcd.plugins.module_utils._module import release_archive


def main() -> None:
    release_archive.main()


if __name__ == "__main__":
    main()
