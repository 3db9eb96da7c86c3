# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The advice for members whose database and WAL are both destroyed leads to a working cluster."""

from __future__ import annotations

import pytest

from tests.integration.playbooks.deployment import deployed
from tests.integration.playbooks.incidents import DAMAGE_WAL, MEMBER, STOP, ZERO_DATABASE
from tests.support.next_steps import arguments_in, step_of

pytestmark = [pytest.mark.slow, pytest.mark.expensive, pytest.mark.timeout(1200)]

OVERWRITE_DATABASE = f"head -c 32768 /dev/zero | tr '\\0' '\\377' > {MEMBER}/snap/db"


def steps_by_member(site):
    (result,) = (task.result for task in site.run("status") if "findings" in task.result)
    return {finding["member"]: finding["next_step"] for finding in result["findings"] if finding["member"]}


@pytest.mark.follows("later_writes_exist", "would_replace_data")
def test_no_start_and_no_replay_is_advised(tmp_path):
    with deployed(tmp_path, tls=False) as site:
        site.play("backup")
        source = {"restore_from": str(max(site.folder.glob("etcd-backups/etcd/*.db")))}
        site.ask(lambda gateway: gateway.put("/later", "lost"))

        site.on_all(STOP)
        site.shell("n3", f"{OVERWRITE_DATABASE}; rm {MEMBER}/wal/*")
        steps = steps_by_member(site)
        assert {name for name, step in steps.items() if "systemctl start" in step} == {"n1", "n2"}
        assert not any("quorum.etcd.deploy" in step for step in steps.values())

        site.on_all(f"{ZERO_DATABASE}; {DAMAGE_WAL}", ["n1", "n2"])
        advised = arguments_in(steps_by_member(site)["n1"], "restore")
        assert advised == ["-e", "etcd_cluster_restore_from=FILE", "-e", "etcd_cluster_forget=etcd"]
        assert site.failure("restore", **source, restore_until="end")["refusal"]["code"] == "wal_incomplete"

        loss = step_of(site.failure("restore", **source))
        assert "restore_until" not in loss
        assert "etcd_cluster_forget=etcd" in arguments_in(loss.replace(" add ", " use "))
        source["accept"] = "later_writes_exist"
        replacement = step_of(site.failure("restore", **source))
        assert "Start" not in replacement
        site.play("restore", *arguments_in(replacement), **source)
        site.wait_healthy()
