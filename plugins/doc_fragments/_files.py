# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations


class ModuleDocFragment:
    DOCUMENTATION = r"""
options:
  directories:
    description:
      - Directories to create, in order, before any file is written. Missing parent directories are created
        world-readable.
    type: list
    elements: dict
    default: []
    suboptions:
      path:
        description:
          - Path to the directory.
        type: path
        required: true
      owner:
        description:
          - Name or UID of the owner.
        type: str
        default: root
      group:
        description:
          - Name or GID of the group.
        type: str
        default: root
      mode:
        description:
          - The permissions as three octal digits, with an optional leading zero.
        type: str
        default: "0755"
      exclusive:
        description:
          - Whether to delete everything in the directory that is not in O(files).
        type: bool
        default: false
  files:
    description:
      - Files to write, in order. A symbolic link at the destination is replaced, not followed.
    type: list
    elements: dict
    default: []
    suboptions:
      path:
        description:
          - Path to the file.
        type: path
        required: true
      owner:
        description:
          - Name or UID of the owner.
        type: str
        default: root
      group:
        description:
          - Name or GID of the group.
        type: str
        default: root
      mode:
        description:
          - The permissions as three octal digits, with an optional leading zero.
        type: str
        default: "0644"
      content:
        description:
          - The file content. Omit this if the content is provided in O(secrets) or O(files[].program).
        type: str
      program:
        description:
          - Base64-encoded binary content, for example from P(quorum.etcd.backup_program#lookup). It is not shown in the
            diff.
        type: str
  renames:
    description:
      - Existing files on the host to move into place, such as unpacked binaries. They are renamed in order, immediately
        before O(files) are replaced. Files that an earlier run has already renamed are skipped.
    type: list
    elements: dict
    default: []
    suboptions:
      source:
        description:
          - The source path. It must be on the same file system as O(renames[].path).
        type: path
        required: true
      path:
        description:
          - The destination path. An existing file is replaced.
        type: path
        required: true
  secrets:
    description:
      - Maps file paths to secret content, such as private keys. The content is never shown or logged.
    type: dict
    default: {}
"""
