# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
name: prometheus_targets
short_description: Convert etcd members to Prometheus scrape targets
version_added: 0.1.0
author:
  - The quorum.etcd founders (@quorum-etcd)
description:
  - Generates the content of a target file for Prometheus C(file_sd_configs). Each member becomes a target with the
    labels C(cluster) and C(member), which the collection's alert rules depend on.
  - The C(quorum.etcd.monitor) playbook writes this file.
options:
  _input:
    description:
      - The members, each with C(name), the host's C(address), C(client_urls) and optionally C(metrics_urls).
      - The target is the first metrics URL that is reachable from other hosts, or else the first client URL.
    type: list
    elements: dict
    required: true
  cluster:
    description:
      - The value of the C(cluster) label.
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
    """Returns the Prometheus scrape targets for the members. Raises AnsibleFilterError if one lacks a required key."""
    # Imported lazily, because an Ansible worker that uses one filter loads all filters in the collection.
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
    def filters(self) -> dict[str, t.Callable[..., t.Any]]:
        return {"prometheus_targets": prometheus_targets}
