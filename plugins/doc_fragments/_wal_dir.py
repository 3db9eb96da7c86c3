# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations


class ModuleDocFragment:
    DOCUMENTATION = r"""
options:
  wal_dir:
    description:
      - Path to the write-ahead log (WAL) directory (C(--wal-dir)), if it is not C(member/wal) in O(data_dir).
    type: path
"""
