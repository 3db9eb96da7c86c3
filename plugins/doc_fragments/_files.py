# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Note that this doc fragment is **PRIVATE** to the collection. It can have breaking changes at any time.
# Do not use this from other collections or standalone plugins/modules!

from __future__ import annotations


class ModuleDocFragment:
    DOCUMENTATION = r"""
options:
  directories:
    description:
      - Directories, which are created in this order, before the files. Missing parent directories are created, too,
        readable by everybody.
    type: list
    elements: dict
    default: []
    suboptions:
      path:
        description:
          - The directory.
        type: path
        required: true
      owner:
        description:
          - Name or number of the user.
        type: str
        default: root
      group:
        description:
          - Name or number of the group.
        type: str
        default: root
      mode:
        description:
          - The permissions, as an octal number of three digits.
        type: str
        default: "0755"
      exclusive:
        description:
          - Whether to delete everything in the directory that is not in O(files).
        type: bool
        default: false
  files:
    description:
      - Files, which are replaced in this order. The file replaces a symbolic link in its place.
    type: list
    elements: dict
    default: []
    suboptions:
      path:
        description:
          - The file.
        type: path
        required: true
      owner:
        description:
          - Name or number of the user.
        type: str
        default: root
      group:
        description:
          - Name or number of the group.
        type: str
        default: root
      mode:
        description:
          - The permissions, as an octal number of three digits.
        type: str
        default: "0644"
      content:
        description:
          - The content. Leave it out if the content is in O(secrets) or in O(files[].program).
        type: str
      program:
        description:
          - The content of a file that is no text, such as P(quorum.etcd.backup_program#lookup), encoded with Base64. It
            is never shown.
        type: str
  renames:
    description:
      - Files that are on the host already, such as programs that were unpacked beside their place. They are renamed in
        this order, right before the O(files) are replaced. A file that was renamed by an earlier run is no error.
    type: list
    elements: dict
    default: []
    suboptions:
      source:
        description:
          - The file, on the same file system as O(renames[].path).
        type: path
        required: true
      path:
        description:
          - Its new path. A file that is there is replaced.
        type: path
        required: true
  secrets:
    description:
      - The contents of secret files, such as keys, by the path of the file. They are never shown and never logged.
    type: dict
    default: {}
"""
