# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The former attributes and signatures of `Cluster` keep working, with a warning."""

from __future__ import annotations

import pytest

from etcd_testbed import Cluster, startup


def test_authority_is_the_ca():
    cluster = Cluster(1, tls=True)
    with pytest.warns(FutureWarning):
        assert cluster.authority is cluster.ca


def test_environment_of_takes_a_host_with_or_without_its_member(monkeypatch):
    monkeypatch.setattr(startup, "environment_of", lambda _, host: host)
    cluster = Cluster(1)
    assert cluster.environment_of("host") == cluster.environment_of(host="host") == "host"
    with pytest.warns(FutureWarning):
        assert cluster.environment_of("member", "host") == "host"
