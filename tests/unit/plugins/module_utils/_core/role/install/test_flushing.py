# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The files that a run flushes to disk at its end."""

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.install.flushing import left_to_flush

from tests.unit.plugins.module_utils._core.role.runs import Run


@pytest.mark.parametrize(("source", "flushes_holds"), [("package", True), ("archive", False)])
def test_package_holds_are_flushed_only_for_a_packaged_etcd(source, flushes_holds):
    paths = left_to_flush(Run(install_from=source).context())["paths"]
    assert "/usr/bin/etcd" in paths
    assert ("/var/lib/dpkg/status" in paths) is flushes_holds
