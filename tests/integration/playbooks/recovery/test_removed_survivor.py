# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The only data that is left is that of a removed member, whose host has another name."""

import pytest

from tests.integration.playbooks.recovery.test_repeated_replay import keys, put
from tests.support.site import Site, hosts_with_systemd

pytestmark = [pytest.mark.slow, pytest.mark.expensive, pytest.mark.timeout(1200)]


def test_recover_uses_a_removed_member_that_is_named_by_its_host(tmp_path):
    with hosts_with_systemd(tmp_path, "n1", "n2") as hosts:
        site = Site(tmp_path, hosts)
        hosts["n1"]["etcd_cluster_member_name"] = "former"
        site.play("deploy")
        put(site, "early")
        site.play("remove", member="former", accept="would_lose_quorum")
        site.containers["n2"].kill()
        site.group = ["n1"]

        refusal = site.failure("recover")["refusal"]
        assert (refusal["code"], refusal["next_step"].endswith("=former")) == ("recovery_unconfirmed", True)
        steps = " ".join(site.play("recover", recover_from="n1")[-1].result["summary"]["next_steps"])
        assert (keys(site), site.address("n2") in steps, "quorum.etcd.deploy" in steps) == (["early"], True, True)
        assert site.changes("recover", recover_from="n1") == []
