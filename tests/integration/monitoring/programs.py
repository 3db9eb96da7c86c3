# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The programs of Debian's packages prometheus and prometheus-node-exporter."""

from __future__ import annotations

import os
import shutil

import pytest

PROMETHEUS, PROMTOOL = "prometheus", "promtool"
NODE_EXPORTER = "prometheus-node-exporter"
needs_prometheus = pytest.mark.skipif(
    not os.environ.get("CI") and not all(map(shutil.which, (PROMETHEUS, PROMTOOL, NODE_EXPORTER))),
    reason="there is no prometheus: apt-get install prometheus prometheus-node-exporter",
)
