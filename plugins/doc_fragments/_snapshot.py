# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations


class ModuleDocFragment:
    DOCUMENTATION = r"""
options:
  max_size:
    description:
      - The size limit for an existing snapshot that is unpacked from an archive, in bytes or with a unit such as
        V(32GiB).
      - If not specified, the limit is 16 GiB.
    type: bytes
  skip_hash_check:
    description:
      - Whether to accept an existing database without a checksum, such as a copy of C(member/snap/db).
    type: bool
    default: false
  stall_timeout:
    description:
      - Time in seconds after which a transfer is aborted if the member sends no data. There is no limit on the total
        transfer time.
    type: float
    default: 60
notes:
  - Run this module once per cluster, for example with C(run_once).
  - If authentication is enabled, taking a snapshot requires the V(root) role.
  - A snapshot has no v2 keys. If the cluster lists any, the module refuses unless O(accept) has V(v2_keys).
"""
