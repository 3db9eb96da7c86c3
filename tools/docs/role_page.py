# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The variable tables of the role's README, in the order and the words of its argument specification."""

from __future__ import annotations

import re
from typing import Any

import yaml
from ansible_collections.quorum.etcd.plugins.module_utils._core.options.variables import VARIABLES

from .sections import DOCS, table

PAGE = DOCS.parent / "roles/etcd_cluster/README.md"
# By the first variable of each table.
TITLES = {
    "group": "Hosts and addresses",
    "remove_unlisted": "Confirmations",
    "version": "Installation and service",
    "tls": "TLS and authentication",
    "backup_dir": "Backups",
    "maintain_schedule": "Maintenance and metrics",
    "request_timeout": "Timeouts",
    "check_hashes": "Individual playbooks",
}
# The defaults whose value in the specification would not help a reader.
DEFAULTS = {
    "address": "[selected by the role](../../docs/reference/configuration.md#addresses)",
    **dict.fromkeys(("peer_urls", "client_urls"), "from address and port"),
    "listen_client_urls": "the client URLs, and 127.0.0.1 or [::1]",
    "mirror": "etcd's releases on GitHub",
    "install_from": "`archive` with a version, otherwise `package`",
    "packages": "those of the host's distribution",
    "program_dir": "`/usr/bin`, or `/usr/local/bin` for an archive",
    "ca_dir": "`etcd-ca/<cluster name>` next to the inventory",
    **dict.fromkeys(("host_ca_cert", "host_client_cert", "host_client_key"), "the role's, or discovered"),
    "backup_dir": "`etcd-backups/<cluster name>` next to the inventory",
    "backup_host_dir": "`/var/backups/<service>`",
    "monitoring_dir": "`etcd-monitoring` next to the inventory",
}


def sections() -> dict[str, str]:
    specs = yaml.safe_load((PAGE.parent / "meta/argument_specs.yml").read_text(encoding="utf-8"))["argument_specs"]
    declared = {entry_point: spec.get("options", {}) for entry_point, spec in specs.items()}
    tables: list[tuple[str, list[tuple[str, ...]]]] = []
    for name, option in {name: option for options in declared.values() for name, option in options.items()}.items():
        variable = VARIABLES[name]
        if variable.name in TITLES:
            tables.append((TITLES[variable.name], []))
        users = [f"`{entry_point}`" for entry_point, options in declared.items() if name in options]
        only_for = "" if name in declared["main"] else f"{' and '.join(users)}: "
        description = only_for + re.sub(r"\b[CMOV]\(([^)]*)\)", r"`\1`", option["description"][0])
        default = DEFAULTS.get(variable.name) or _default(option)
        tables[-1][1].append((f"`{name}`", option["type"], default, description))
    header = ("Variable", "Type", "Default", "Description")
    return {"variables": "\n\n".join(f"### {title}\n\n{table(header, rows)}" for title, rows in tables)}


def _default(option: dict[str, Any]) -> str:
    value = option.get("default")
    if value in (None, [], {}, ""):
        return "required" if option.get("required") else "empty" if value == "" else "none"
    return f"`{str(value).lower() if isinstance(value, bool) else str(value).strip('{ }')}`"
