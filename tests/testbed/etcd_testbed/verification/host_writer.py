# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The fixture `writer` for a scenario whose writer runs on one of its hosts (molecule/shared/docker/writer.yml)."""

from __future__ import annotations

import json
from typing import Any

import pytest

from .node import Node

DIRECTORY = "/opt/writer"


@pytest.fixture
def writer(nodes: list[Node]) -> dict[str, Any]:
    """Stops the writer, and returns its report."""
    (host,) = (node.host for node in nodes if node.host.file(DIRECTORY).exists)
    report: dict[str, Any] = json.loads(
        host.check_output(f"cd {DIRECTORY} && python3 -m etcd_testbed.writing . --stop")
    )
    return report
