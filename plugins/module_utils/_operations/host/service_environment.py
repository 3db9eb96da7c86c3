# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads etcd's environment files, and compares its settings with those of the running process."""

from __future__ import annotations

import typing as t

from ..._core.config.architecture import UNSUPPORTED_ARCH
from ..._core.config.sources import parse_environment_file
from ..._formats.bounded import read_bytes
from .proc import environment, replaced_binary

# The environment variables that concern etcd. Bootstrap variables apply only to the first start, so they never require
# a restart.
_MARKER_PREFIX = "QUORUM_ETCD_"
PREFIXES = ("ETCD_", _MARKER_PREFIX)
_FIRST_START_ONLY = frozenset(
    (
        "ETCD_INITIAL_CLUSTER",
        "ETCD_INITIAL_CLUSTER_STATE",
        "ETCD_INITIAL_CLUSTER_TOKEN",
        "ETCD_INITIAL_ADVERTISE_PEER_URLS",
    )
)


def settings_needing_restart(pid: int, wanted: t.Mapping[str, str]) -> list[str]:
    """Returns the names of the etcd variables that differ between a process and `wanted`, and so need a restart.

    The name `etcd` is added if the binary was replaced.
    """
    try:
        entries = environment(pid)
    except FileNotFoundError:
        return []  # the process has exited, and will start with the current settings
    current = {name: value for name, value in entries.items() if name.startswith(PREFIXES)}
    compared_names = {*current, *wanted} - _FIRST_START_ONLY - {UNSUPPORTED_ARCH}
    changed_names = sorted(name for name in compared_names if current.get(name) != wanted.get(name))
    if replaced_binary(pid):
        changed_names.append("etcd")
    return changed_names


def marker_variables(pid: int) -> dict[str, str]:
    """Returns the QUORUM_ETCD_* variables that the role set for a process; empty if the process has exited."""
    try:
        return {name: value for name, value in environment(pid).items() if name.startswith(_MARKER_PREFIX)}
    except FileNotFoundError:
        return {}


def read_environment_file(path: str) -> dict[str, str]:
    """Parses a systemd environment file; empty if it does not exist."""
    try:
        return parse_environment_file(read_bytes(path).decode())
    except FileNotFoundError:
        return {}
