# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Counts etcd starts on systemd hosts, for scenarios that restart members."""

from __future__ import annotations

from .node import Node


def starts(node: Node) -> int:
    """Returns the starts since the scenario began, even on reused hosts (molecule/shared/note_starts.yml)."""
    counted = node.host.check_output("journalctl --no-pager --unit etcd | grep --count 'Started etcd.service'")
    return int(counted) - int(_initial_starts_and_state(node)[0])


def ran_before(node: Node) -> bool:
    """Returns whether etcd was running when the scenario began, so that no first start is needed."""
    return _initial_starts_and_state(node)[1] == "active"


def _initial_starts_and_state(node: Node) -> list[str]:
    """Returns the start count and the unit's state, as recorded when the scenario began."""
    return node.host.file("/root/starts-before").content_string.split()


def test_members_were_restarted_for_their_trust_only_and_never_twice(node: Node) -> None:
    """Expects one restart to trust both CAs, one to trust only the new CA, and the bootstrap on fresh hosts."""
    assert starts(node) == (2 if ran_before(node) else 3)
