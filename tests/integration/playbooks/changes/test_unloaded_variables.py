# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A cluster that was deployed by the user's playbook, with group_vars beside it and the inventory elsewhere."""

from __future__ import annotations

import shutil

import pytest
import yaml

from tests.integration.playbooks.deployment import prepared
from tests.support.findings import findings_in
from tests.support.next_steps import arguments_in, step_of
from tests.support.site import codes, prefixed

pytestmark = [pytest.mark.slow, pytest.mark.expensive, pytest.mark.timeout(1800)]

CODE = "variables_not_loaded"
TIMERS = "cd /etc/systemd/system && echo etcd-*.timer"
SETTINGS = {"unsafe-no-fsync": True, "quota-backend-bytes": 4 << 30}
# The inventory has settings too.
BESIDE = prefixed(name="orders", backup_schedule="2099-01-01", settings=SETTINGS)
PARAMETERS = prefixed(maintain_schedule="2099-01-01")


@pytest.fixture
def site(tmp_path):
    with prepared(tmp_path, tls=False, names=["n1"]) as deployment:
        yield deployment


def write(path, content):
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_text(yaml.safe_dump(content))


def play(site, checkout, **parameters):
    role = {"role": "quorum.etcd.etcd_cluster", **parameters}
    write(checkout / "site.yml", [{"hosts": "etcd", "gather_facts": False, "roles": [role]}])
    return site.changes(checkout / "site.yml")


@pytest.mark.follows("variables_not_loaded")
def test_only_a_run_that_loads_the_variables_can_remove_them(site):
    checkout, moved = site.folder / "checkout", site.folder / "moved"
    write(checkout / "group_vars" / "etcd.yml", BESIDE)
    play(site, checkout, **PARAMETERS)
    before = site.files, site.pids

    (refused,) = site.failures("deploy")
    assert codes([refused]) == {CODE}
    assert all(name in refused["refusal"]["message"] for name in (*BESIDE, *PARAMETERS))
    assert {one["code"] for one in findings_in(site.run("check"))} & {CODE, "drift"} == {CODE}
    assert site.failures("deploy", "--check", *arguments_in(step_of(refused)), name="orders") == []
    assert (site.files, site.pids) == before

    shutil.move(checkout, moved)
    play(site, moved)
    assert set(site.on_all(TIMERS).values()) == {"etcd-backup.timer"}

    shutil.move(moved / "group_vars", site.folder)
    site.play("deploy")
    assert site.pids == before[1]
    write(site.folder / "group_vars" / "etcd.yml", prefixed(name="orders", settings=SETTINGS))
    site.play("deploy")
    assert set(site.on_all(TIMERS).values()) == {"etcd-*.timer"}
