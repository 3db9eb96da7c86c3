# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations


class ModuleDocFragment:
    DOCUMENTATION = r"""
options:
  lease:
    description:
      - A lease that a run of the P(quorum.etcd.etcd_cluster#role) role holds on this host. Other plays omit it.
      - The module keeps renewing the lease while it runs, and stops before the next step if the lease is lost.
    type: dict
    suboptions:
      name:
        description:
          - Name of the lease.
        type: str
        required: true
      run_id:
        description:
          - The ID of the run that holds the lease.
        type: str
        required: true
      directory:
        description:
          - The directory that contains the lease file.
        type: path
        default: /run/quorum-etcd
"""
