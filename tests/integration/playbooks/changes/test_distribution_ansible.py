# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The role runs on the distribution's own ansible-core package, which is 2.14 on Debian 12."""

from __future__ import annotations

import pytest

from tests.support.cores import artifact_with, assert_refused_once, distribution_python
from tests.support.site import Site, hosts_with_systemd


@pytest.mark.slow
@pytest.mark.timeout(600)
def test_the_role_deploys_backs_up_and_refuses(tmp_path):
    with artifact_with(distribution_python(), tmp_path), hosts_with_systemd(tmp_path, "n1") as hosts:
        site = Site(tmp_path, hosts)
        assert site.changes("deploy")
        assert "https://" in site.shell("n1", "etcdctl.sh member list")
        site.play("backup")
        assert list(tmp_path.glob("etcd-backups/*/*.db"))
        assert_refused_once("uninstall_unconfirmed", site.arguments("uninstall"), tmp_path)
