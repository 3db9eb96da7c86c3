# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A play that gathers facts drops a lost host before the role begins. The advice must still repair the cluster."""

from __future__ import annotations

import pytest

from tests.support.findings import findings_in
from tests.support.next_steps import arguments_in
from tests.support.site import CLOSED_PORT, Site, hosts_with_systemd

pytestmark = [pytest.mark.slow, pytest.mark.expensive, pytest.mark.timeout(1800)]

ROLE = "quorum.etcd.etcd_cluster"


@pytest.fixture
def site(tmp_path):
    with hosts_with_systemd(tmp_path, "n1", "n2", "n3", "n4", version="3.6") as hosts:
        yield Site(tmp_path, hosts, backup_schedule="2099-01-01")


def lose(site, host):
    site.shell(host, "systemctl disable --now etcd")
    site.hostvars[host].update(CLOSED_PORT)


def refusal_in(tasks):
    return next(task.result["refusal"] for task in tasks if task.outcome == "failed")


def summary_in(tasks):
    return tasks[-1].result["summary"]


def warnings_in(tasks):
    return [str(warning) for task in tasks for warning in task.result.get("warnings", ())]


@pytest.mark.follows("host_unreachable")
def test_the_printed_steps_remove_a_lost_voter(site):
    play = site.write_play(gather_facts=True, roles=[ROLE])
    installation = site.play(play)
    assert "Installed the scheduled backup." in summary_in(installation)["changes"]
    assert any("4 voters" in warning for warning in warnings_in(installation))
    lose(site, "n1")

    refusal = refusal_in(site.run(play))
    assert (refusal["code"], refusal["next_step"]) == ("host_unreachable", refusal_in(site.run("deploy"))["next_step"])

    removal = arguments_in(refusal["next_step"], "remove")
    assert warnings_in(site.play("remove", *removal, "--check")) == []
    assert warnings_in(site.play("remove", *removal)) == []
    site.group.remove("n1")
    site.variables["backup_schedule"] = "2099-01-02"
    summary = summary_in(site.play(play))
    assert "Updated the scheduled backup." in summary["changes"]
    assert (summary["quorum"]["voters"], summary["quorum"]["healthy"]) == (3, 3)
    assert [finding for finding in findings_in(site.play("status")) if finding["severity"] == "failure"] == []

    # Between its removal and its join, the two other members tolerate no failure.
    assert warnings_in(site.play("replace", member="n4")) == []


def test_a_recovery_continues_without_the_dropped_host(site):
    site.group = ["n1", "n2"]
    site.play("deploy")
    lose(site, "n1")
    task = {"import_role": {"name": ROLE, "tasks_from": "recover"}}
    play = site.write_play(gather_facts=True, tasks=[task])
    consent = arguments_in(refusal_in(site.run(play))["next_step"])
    summary = summary_in(site.run(play, *consent))
    assert (summary["quorum"]["voters"], summary["quorum"]["healthy"]) == (1, 1)
    assert any("n1" in step for step in summary["next_steps"])
