# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""`check` fails for key prefixes that nothing enforces."""

from __future__ import annotations

from ansible_collections.quorum.etcd.plugins.module_utils._core.role.report.drift_findings import drift_findings

from tests.unit.plugins.module_utils._core.role.instances import instance
from tests.unit.plugins.module_utils._core.role.runs import Run


def test_check_fails_for_prefixes_without_a_root_password_unless_the_clients_are_ignored():
    run = Run("check", clients=[{"name": "orders", "prefixes": ["/orders/"]}])
    (finding,) = drift_findings(run.context())
    assert (finding.code, finding.severity) == ("authentication_disabled", "failure")
    assert drift_findings(run.discover(instance()).context()) == []
