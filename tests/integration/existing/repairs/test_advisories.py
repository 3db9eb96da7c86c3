# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The warning about Debian's etcd follows the cluster's real state, and does not fail `check`."""

from __future__ import annotations

import pytest

from tests.integration.existing.cluster import origin
from tests.support.findings import evidence_of, findings_in
from tests.support.site import failed

pytestmark = [pytest.mark.slow, pytest.mark.expensive, pytest.mark.timeout(900)]


def warnings(cluster, **variables):
    tasks = cluster.run("check", **variables)
    assert failed(tasks) == []
    return [finding for finding in findings_in(tasks) if finding["code"] == "version_bug"]


def test_permission_bugs_are_reported_once_authentication_is_enabled(tmp_path):
    with origin("debian", tmp_path, size=1, version="3.5.16") as cluster:
        assert warnings(cluster) == []
        cluster.shell("node1", "etcdctl user add root:secret && etcdctl auth enable")
        (warning,) = warnings(cluster, root_password="secret")
        assert "CVE-2026-33413" in evidence_of(warning)
        assert "GHSA-6vch-q96h-7gc3" not in evidence_of(warning)
