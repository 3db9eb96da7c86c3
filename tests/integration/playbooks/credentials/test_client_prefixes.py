# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A client's prefixes are enforced, or the run is refused."""

from __future__ import annotations

import pytest

from tests.integration.playbooks.client_site import client, client_site
from tests.support.next_steps import arguments_in

pytestmark = [pytest.mark.slow, pytest.mark.expensive, pytest.mark.timeout(900)]

WRITE_ELSEWHERE = "client orders put /other/key value >/dev/null 2>&1 && echo written || echo denied"


@pytest.mark.follows("prefixes_not_enforced")
def test_prefixes_need_a_root_password_or_consent(tmp_path):
    with client_site(tmp_path, ["n1"], client_hosts=["c1"], clients=[client("orders")]) as site:
        refusal = site.failure("deploy")["refusal"]
        assert refusal["code"] == "prefixes_not_enforced"
        assert site.shell("c1", "test -e /etc/orders || echo missing") == "missing"

        site.play("deploy", *arguments_in(refusal["next_step"]))
        assert site.shell("c1", WRITE_ELSEWHERE) == "written"
        assert arguments_in(site.failure("check")["msg"]) == arguments_in(refusal["next_step"])

        site.variables["root_password"] = "root-secret"
        site.play("deploy", accept=["would_lock_out_clients"])
        assert site.shell("c1", WRITE_ELSEWHERE) == "denied"
        site.play("check")
