#!/usr/bin/python
# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: role_summary
short_description: "Internal: Show the summary of a run of the etcd_cluster role"
version_added: 0.2.0
description:
  - Prints what the run has changed, the health and the client endpoints of the cluster, what to back up, and the next
    steps. In check mode it prints only the next steps.
  - Like M(ansible.builtin.set_stats), it adds the same data to the statistics of the run, as C(etcd_clusters.GROUP).
  - It runs on the controller and works only inside the role P(quorum.etcd.etcd_cluster#role).
author:
  - The quorum.etcd founders (@quorum-etcd)
extends_documentation_fragment:
  - quorum.etcd._attributes
  - quorum.etcd._attributes.info_module
  - quorum.etcd._building_block
options: {}
"""

EXAMPLES = r"""
# Use the quorum.etcd.etcd_cluster role instead.
"""

RETURN = r"""
summary:
  description: The summary as data.
  type: dict
  returned: success
reported:
  description: Identifies the results that the summary has covered. The contents are private.
  type: dict
  returned: success
"""
