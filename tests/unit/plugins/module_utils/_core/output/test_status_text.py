# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The status report of a cluster that cannot process logins."""

from __future__ import annotations

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.diagnosis.observation import Observation
from ansible_collections.quorum.etcd.plugins.module_utils._core.output.status_text import status_text


@pytest.mark.parametrize(("code", "state"), [("no_quorum", "WITHOUT QUORUM"), ("cluster_unsettled", "TOO BUSY")])
def test_an_overloaded_cluster_is_distinguished_from_a_lost_quorum(code, state):
    report = status_text(Observation({"refusal": {"code": code}, "endpoints": []}), [])
    assert state in report.splitlines()[0]
