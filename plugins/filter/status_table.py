# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
name: status_table
short_description: Format the result of etcd_cluster_info as a table
version_added: 0.1.0
author:
  - The quorum.etcd founders (@quorum-etcd)
description:
  - Formats the members of an etcd cluster as a table. It is at most 80 characters wide, unless names are long or a
    member has two alarms. The storage version and quota columns are omitted if they are empty.
  - If authentication is enabled and the cluster cannot process logins, the table shows the unauthenticated status of
    each endpoint instead.
  - For a report that includes the hosts and their certificates, run the playbook C(quorum.etcd.status).
options:
  _input:
    description:
      - The result of M(quorum.etcd.etcd_cluster_info), even if it failed because the cluster cannot process logins.
    type: dict
    required: true
  backup_dir:
    description:
      - The destination directory of M(quorum.etcd.etcd_backup) on the controller. The rehearsal and off-site copy
        results recorded there are included in the report.
    type: str
    default: ""
  findings:
    description:
      - Further messages to show below the table.
    type: list
    elements: str
    default: []
    version_added: 0.2.0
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
_value:
  description: The table as a multi-line string.
  type: str
"""

import typing as t

from ansible.errors import AnsibleFilterError


def status_table(
    cluster: t.Any, *positional: t.Any, backup_dir: str = "", findings: t.Sequence[str] = (), **unknown: t.Any
) -> str:
    """Returns a table of the members and their findings, as text.

    Raises AnsibleFilterError unless the input is a result of etcd_cluster_info.
    """
    # Imported lazily, because an Ansible worker that uses one filter loads all filters in the collection.
    from ansible_collections.quorum.etcd.plugins.module_utils._core.diagnosis.diagnose import diagnose
    from ansible_collections.quorum.etcd.plugins.module_utils._core.output.status_text import status_text
    from ansible_collections.quorum.etcd.plugins.module_utils._core.state.finding import Finding
    from ansible_collections.quorum.etcd.plugins.plugin_utils._observation import from_result, reject_arguments

    reject_arguments("status_table", positional, unknown, removed=["hosts"])
    try:
        observation = from_result(cluster, backup_dir, findings)
        # Only the result of a refused query has `endpoints`.
        if "endpoints" in cluster:
            return status_text(observation, [Finding(cluster["refusal"]["code"], cluster["refusal"]["next_step"])])
        return status_text(observation, diagnose(observation).findings)
    except (AttributeError, KeyError, TypeError) as error:
        raise AnsibleFilterError(
            f"status_table received invalid input ({error}). Pass the result of quorum.etcd.etcd_cluster_info."
        ) from error


class FilterModule:
    def filters(self) -> dict[str, t.Callable[..., t.Any]]:
        return {"status_table": status_table}
