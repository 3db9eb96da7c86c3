# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Watches an etcd cluster for Event-Driven Ansible."""

from __future__ import annotations

import asyncio
import sys
from dataclasses import fields
from pathlib import Path
from typing import Any

# ansible-rulebook runs this file by path, without a collection loader.
sys.path.append(str(Path(__file__).absolute().parents[7]))

from ansible_collections.quorum.etcd.plugins.module_utils._client.endpoint import Connection
from ansible_collections.quorum.etcd.plugins.module_utils._operations.admin.watch import Watch

DOCUMENTATION = r"""
---
short_description: Watch an etcd cluster
description:
  - Polls the cluster and sends one event for each change.
  - A state is reported when two consecutive polls agree, which filters out short elections.
  - Discovers all members from one endpoint, and continues if that endpoint fails.
options:
  endpoints:
    description: Client URLs of members, as a list or a comma-separated string.
    type: list
    elements: str
    default: ["http://127.0.0.1:2379"]
  ca_cert:
    description: Path of the CA certificates used to verify the members' certificates.
    type: path
  client_cert:
    description: Path of the client certificate.
    type: path
  client_key:
    description: Path of the client certificate's private key.
    type: path
  validate_certs:
    description: Whether to verify the members' certificates.
    type: bool
    default: true
  username:
    description: User name, if authentication is enabled.
    type: str
  password:
    description: Password for O(username).
    type: str
  request_timeout:
    description: Timeout for one request, in seconds.
    type: float
    default: 5
  transport:
    description: V(gateway), V(grpc), or V(auto), as for the modules.
    type: str
    default: auto
  interval:
    description: Seconds between polls.
    type: float
    default: 10
  expires_within_days:
    description: Report certificates that expire within this many days. V(0) disables the check.
    type: float
    default: 30
"""

EXAMPLES = r"""
- name: Watch the etcd cluster
  hosts: localhost
  sources:
    - quorum.etcd.etcd_cluster:
        endpoints: ["https://n1.example.com:2379", "https://n2.example.com:2379"]
        ca_cert: /etc/etcd/ca.crt
        client_cert: /etc/etcd/client.crt
        client_key: /etc/etcd/client.key
  rules:
    - name: One more failure would stop all writes
      condition: event.kind == "quorum_at_risk"
      action:
        debug:
          msg: "{{ event.message }}"
"""

OPTIONS = {field.name for field in fields(Connection)} | {"interval", "expires_within_days"}


async def main(queue: asyncio.Queue[dict[str, Any]], args: dict[str, Any]) -> None:
    """Sends events until the rulebook ends.

    Raises ValueError for unknown or invalid options, TlsSettingsError for unusable files, and EtcdError if the
    cluster rejects the credentials.
    """
    options = {name: value for name, value in args.items() if not name.startswith("eda_")}
    unknown = sorted(set(options) - OPTIONS)
    if unknown:
        known = ", ".join(sorted(OPTIONS))
        raise ValueError(f"quorum.etcd.etcd_cluster has no option {', '.join(unknown)}. Use one of: {known}")
    interval = float(options.pop("interval", 10))
    if interval <= 0:
        raise ValueError(f"interval is {interval:g}. Set it to a number of seconds above 0")
    within_days = float(options.pop("expires_within_days", 30))
    if "endpoints" in options:
        given = options["endpoints"]
        urls = given.split(",") if isinstance(given, str) else given
        options["endpoints"] = tuple(url.strip() for url in urls)
    watch = Watch(Connection(**options), within_days)
    try:
        while True:
            for event in await asyncio.to_thread(watch.next_events):
                await queue.put(event)
            await asyncio.sleep(interval)
    finally:
        watch.close()
