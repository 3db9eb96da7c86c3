#!/usr/bin/python
# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: show
short_description: Print preformatted text
version_added: 0.1.0
description:
  - Prints preformatted text, such as a table, line by line and without quoting. M(ansible.builtin.debug) prints it as
    one JSON string.
  - It runs on the controller, and prints to standard output without a callback. The text is not in the task's result,
    and C(no_log) does not hide it.
author:
  - The quorum.etcd founders (@quorum-etcd)
extends_documentation_fragment:
  - quorum.etcd._attributes
  - quorum.etcd._attributes.info_module
options:
  text:
    description:
      - The text to print.
    type: str
    required: true
seealso:
  - plugin: quorum.etcd.status_table
    plugin_type: filter
"""

EXAMPLES = r"""
- name: Query the cluster
  quorum.etcd.etcd_cluster_info:
    endpoints:
      - http://10.0.0.1:2379
  register: cluster

- name: Show the cluster status as a table
  quorum.etcd.show:
    text: "{{ cluster | quorum.etcd.status_table }}"
"""

RETURN = r"""
"""
