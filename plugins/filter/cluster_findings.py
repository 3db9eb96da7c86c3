# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
name: cluster_findings
short_description: Classify the problems of an etcd cluster for monitoring
version_added: 0.1.0
author:
  - The quorum.etcd founders (@quorum-etcd)
description:
  - Classifies the problems of a cluster as failures, which require action, or as warnings.
  - Failures are loss of quorum or fault tolerance, a member that is down, an alarm, a nearly full or damaged database,
    a host that is unreachable or not a member, a failed rehearsal or off-site copy, and data that differs between
    members.
  - Warnings are a learner, an even number of voting members, mixed etcd versions, a fragmented database, minor lag,
    duplicate member names, a member without a host, a version with a known fault, and data that could not be compared.
  - To check the hosts, their certificates and their scheduled jobs too, run the playbook C(quorum.etcd.check).
options:
  _input:
    description:
      - The result of M(quorum.etcd.etcd_cluster_info), even if it failed. Its C(desired_members) option must list the
        hosts.
    type: dict
    required: true
  unreachable:
    description:
      - Names of the unreachable hosts.
    type: list
    elements: str
    default: []
  backup_dir:
    description:
      - The destination directory of M(quorum.etcd.etcd_backup) on the controller. The rehearsal and off-site copy
        results recorded there are included in the report.
    type: str
    default: ""
  clients:
    description:
      - Messages about problems of the cluster's clients. They are reported as failures.
    type: list
    elements: str
    default: []
    version_added: 0.2.0
  foreign:
    description:
      - Whether another tool manages the cluster. The next steps then name no playbook that refuses such a cluster.
    type: bool
    default: false
    version_added: 0.2.0
"""

EXAMPLES = r"""
- name: Query the cluster
  quorum.etcd.etcd_cluster_info:
    endpoints:
      - http://10.0.0.1:2379
    desired_members:
      - name: n1
        peer_urls: [http://10.0.0.1:2380]
  register: cluster
  failed_when: false

- name: Fail if the cluster needs attention
  ansible.builtin.fail:
    msg: "{{ findings.text }}"
  when: findings.failures | length > 0
  vars:
    findings: "{{ cluster | quorum.etcd.cluster_findings }}"
"""

RETURN = r"""
_value:
  description: A dictionary with the message lists C(failures) and C(warnings), and a human-readable report in C(text).
  type: dict
"""

import typing as t

from ansible.errors import AnsibleFilterError


def cluster_findings(
    cluster: t.Any,
    *positional: t.Any,
    unreachable: t.Sequence[str] = (),
    backup_dir: str = "",
    clients: t.Sequence[str] = (),
    foreign: bool = False,
    **unknown: t.Any,
) -> dict[str, t.Any]:
    """Diagnoses a cluster from a result of etcd_cluster_info, and returns its failures, its warnings and a report.

    Raises AnsibleFilterError for invalid input.
    """
    # Imported lazily, because an Ansible worker that uses one filter loads all filters in the collection.
    from ansible_collections.quorum.etcd.plugins.module_utils._core.diagnosis.diagnose import diagnose
    from ansible_collections.quorum.etcd.plugins.module_utils._core.output.status_text import check_text
    from ansible_collections.quorum.etcd.plugins.module_utils._core.refusals.advice import FOREIGN, PLAYBOOK
    from ansible_collections.quorum.etcd.plugins.module_utils._core.state.finding import FAILURE, WARNING
    from ansible_collections.quorum.etcd.plugins.plugin_utils._observation import from_result, reject_arguments

    reject_arguments("cluster_findings", positional, unknown, removed=["hosts", "handshakes"])
    context = FOREIGN if foreign else PLAYBOOK
    try:
        fields = {"unreachable": dict.fromkeys(unreachable, ""), "context": context}
        observation = from_result(cluster, backup_dir, clients, **fields)
        findings = diagnose(observation).findings
    except (AttributeError, KeyError, TypeError) as error:
        raise AnsibleFilterError(
            f"cluster_findings received invalid input ({error}). Pass the result of quorum.etcd.etcd_cluster_info."
        ) from error
    messages: dict[str, list[str]] = {FAILURE: [], WARNING: []}
    for finding in findings:
        messages[finding.severity].append(" ".join((finding.text(context), *finding.evidence)))
    return {"failures": messages[FAILURE], "warnings": messages[WARNING], "text": check_text(observation, findings)}


class FilterModule:
    def filters(self) -> dict[str, t.Callable[..., t.Any]]:
        return {"cluster_findings": cluster_findings}
