# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""`plan`, `check` and `deploy` agree on the differences from the inventory, and the printed step removes them."""

from __future__ import annotations

import re

import pytest

from tests.integration.playbooks.client_site import client, client_site
from tests.integration.playbooks.deployment import FILES
from tests.support.findings import MACHINE_WARNINGS

pytestmark = [pytest.mark.slow, pytest.mark.expensive, pytest.mark.timeout(900)]

SCHEDULES = {"backup_schedule": "2099-01-01", "maintain_schedule": "2099-01-01", "textfile_dir": "/srv/textfiles"}
ETCDCTL = "ETCDCTL_PASSWORD=root-secret etcdctl.sh"
NOISE = {*MACHINE_WARNINGS, "version_bug", "member_restarted"}
# Each command, by the word that identifies its change.
DAMAGE = {
    "etcd.env": "chmod 644 /etc/etcd/etcd.env",
    "/etc/etcd/pki": "chmod 775 /etc/etcd/pki",
    "etcd.service": "systemctl disable etcd",
    "etcdctl.sh": "rm /usr/local/bin/etcdctl.sh",
    "etcd-maintain.timer": "sed -i s/2099/2098/ /etc/systemd/system/etcd-maintain.timer; systemctl daemon-reload",
}


@pytest.fixture(scope="module")
def site(tmp_path_factory):
    variables = {**SCHEDULES, "root_password": "root-secret", "clients": [client("orders", hosts=["c1"])]}
    with client_site(tmp_path_factory.mktemp("drift"), ["n1"], client_hosts=["c1"], **variables) as made:
        made.play("deploy")
        made.shell("c1", "client orders put /orders/kept 1")
        yield made


def planned(site):
    return next(task.result["changes"] for task in site.play("plan") if "changes" in task.result)


def reported(tasks):
    """The findings of `check` by code."""
    assert [task.name for task in tasks if task.changed] == []
    return {one["code"]: one for one in tasks[-1].result["findings"] if one["code"] not in NOISE}


def command_of(finding):
    found = re.search(r"quorum\.etcd\.(\w+(?: -e \w+=[\w,]+)*)", finding["next_step"])
    assert found, finding
    return found[1].split()


def repair(site, finding):
    assert site.changes(*command_of(finding))
    assert reported(site.play("check")) == {}
    assert site.shell("c1", "client orders get --print-value-only /orders/kept 2>/dev/null") == "1"


def test_manual_changes_are_listed_and_are_a_warning(site):
    site.shell("n1", f"{ETCDCTL} role grant-permission orders read /other")
    site.shell("n1", "; ".join(DAMAGE.values()))
    state = f"{FILES} cat /run/quorum-etcd/etcd.lease"
    before = site.shell("n1", state)
    lines, found = planned(site), reported(site.play("check"))
    assert (set(found), found["drift"]["evidence"]) == ({"drift"}, lines)
    assert sorted(word for word in (*DAMAGE, "orders") for line in lines if word in line) == sorted([*DAMAGE, "orders"])
    assert site.shell("n1", state) == before
    repair(site, found["drift"])


def test_a_deleted_user_and_a_deleted_program_fail(site):
    site.shell("n1", f"{ETCDCTL} user delete orders; rm /etc/etcd/backup.pyz")
    found = reported(site.run("check", exit_code=2))
    assert set(found) == {"client_access_missing", "schedule_missing"}
    repair(site, found["client_access_missing"])
