# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The oldest and the newest ansible-core change clusters on hosts with the oldest and the newest Python. The newest
also deploys one with the role, from the artifact that users install.
"""

from __future__ import annotations

from pathlib import Path

import pytest

from tests.support.cores import artifact_on, assert_refused_once
from tests.support.site import Site, hosts_with_systemd
from tools.compatibility.pythons import FAILED, PASSED, host_pythons, outcomes_for
from tools.matrix import Pair

SECONDS = 900
"""Each ansible-core is installed first, beside all other tests."""

pytestmark = [pytest.mark.slow, pytest.mark.timeout(SECONDS)]


def test_hosts_change_a_cluster(core: Pair):
    here = list(host_pythons().items())
    ends = outcomes_for(core, dict((here[0], here[-1])))
    assert PASSED in ends.values()
    assert FAILED not in ends.values()


@pytest.mark.parametrize("core", [-1], ids=["newest"], indirect=True)
def test_the_role_of_the_artifact_deploys_restarts_and_refuses(core: Pair, tmp_path: Path):
    """The tests in every_playbook run the artifact on the oldest ansible-core."""
    with artifact_on(core, tmp_path), hosts_with_systemd(tmp_path, "n1") as hosts:
        site = Site(tmp_path, hosts)
        assert any(task.changed for task in site.play("deploy"))
        assert not any(task.changed for task in site.play("plan"))
        # These load their task files through include_role.
        for playbook in ("restart", "rotate_certificates"):
            assert any(task.name.endswith("Show the summary") for task in site.play(playbook))
        assert_refused_once("uninstall_unconfirmed", site.arguments("uninstall"), tmp_path)
