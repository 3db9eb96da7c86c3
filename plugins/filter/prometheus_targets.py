# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
name: prometheus_targets
short_description: Turn the members of a cluster into targets of Prometheus
version_added: 0.1.0
author:
  - The quorum.etcd founders (@quorum-etcd)
description:
  - Makes the content of a file for C(file_sd_configs) of Prometheus. Each member is a target with the labels C(cluster)
    and C(member), by which the alert rules of this collection go.
  - The playbook C(quorum.etcd.monitor) writes this file.
options:
  _input:
    description:
      - The members, each with its C(name), the C(address) of its host, its C(client_urls), and its C(metrics_urls) if
        it has some.
      - The first metrics URL that other hosts can reach is the target. If there is none, the first client URL is.
    type: list
    elements: dict
    required: true
  cluster:
    description:
      - The name of the cluster, for the label C(cluster).
    type: str
    required: true
"""

EXAMPLES = r"""
- name: Show the targets
  ansible.builtin.debug:
    msg: "{{ members | quorum.etcd.prometheus_targets('orders') | to_nice_json }}"
  vars:
    members:
      - name: n1
        address: 10.0.0.1
        client_urls: ["https://10.0.0.1:2379"]
        metrics_urls: ["http://0.0.0.0:2381"]
    # [{"targets": ["10.0.0.1:2381"], "labels": {"__scheme__": "http", "cluster": "orders", "member": "n1"}}]
"""

RETURN = r"""
_value:
  description: The targets, each with its labels.
  type: list
  elements: dict
"""

import typing as t

from ansible.errors import AnsibleFilterError


def prometheus_targets(members: t.Sequence[t.Mapping[str, t.Any]], cluster: str) -> list[dict[str, t.Any]]:
    """See DOCUMENTATION. Raises AnsibleFilterError for members that lack something."""
    # Imported here, since each worker of Ansible that needs one filter of a collection loads all of them.
    from ansible_collections.quorum.etcd.plugins.module_utils._core.output.monitoring import (
        ScrapedMember,
        scrape_targets,
    )

    try:
        return scrape_targets(
            cluster,
            [
                ScrapedMember(
                    member["name"], member["address"], member.get("metrics_urls") or (), [*member["client_urls"]]
                )
                for member in members
            ],
        )
    except (AttributeError, KeyError, TypeError) as error:
        raise AnsibleFilterError(
            f"prometheus_targets needs members with name, address and client_urls; {error} is missing"
        ) from error


class FilterModule:
    """Ansible's way of finding the filter."""

    def filters(self) -> dict[str, t.Callable[..., t.Any]]:
        return {"prometheus_targets": prometheus_targets}
