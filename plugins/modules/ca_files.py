#!/usr/bin/python
# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: ca_files
short_description: "Internal: Write the files of private CAs"
version_added: 0.3.0
description:
  - This module is private to the role P(quorum.etcd.etcd_cluster#role), and can change in any release.
author:
  - The quorum.etcd founders (@quorum-etcd)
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
  directory:
    description: A directory to create first, with O(group).
    type: path
  directory_mode:
    description: The mode of O(directory).
    type: str
    default: "0700"
  gitignore:
    description: A directory whose CAs Git must ignore.
    type: path
  create:
    description: The paths of the CAs, without a suffix. An existing file is never replaced.
    type: list
    elements: path
    default: []
  encrypt:
    description: The paths of the CAs whose keys to encrypt, without a suffix.
    type: list
    elements: path
    default: []
  restrict:
    description: The paths from which to remove all access of the group and of others.
    type: list
    elements: path
    default: []
  keys:
    description: The keys to write with O(mode) and O(group), by path.
    type: dict
    default: {}
  certificates:
    description: The certificates to write after O(keys), by path.
    type: dict
    default: {}
  copies:
    description: The destinations of files to copy with their modes, by source. Keys are copied first.
    type: dict
    default: {}
  renames:
    description: The new paths of directories, by their old paths. Nothing is renamed to a path that exists.
    type: dict
    default: {}
  organization:
    description: The organization in the subject of a new CA.
    type: str
  days:
    description: The validity period of a new CA.
    type: int
  passphrase:
    description: The passphrase of the keys.
    type: str
    default: ""
  mode:
    description: The mode of a new key.
    type: str
    required: true
  group:
    description: The group of a new key, and of O(directory).
    type: str
"""

EXAMPLES = r"""
# Use the quorum.etcd.etcd_cluster role instead.
"""

RETURN = r""""""

from ansible_collections.quorum.etcd.plugins.module_utils._module import ca_files


def main() -> None:
    ca_files.main()


if __name__ == "__main__":
    main()
