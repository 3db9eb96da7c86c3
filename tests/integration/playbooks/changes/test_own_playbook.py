# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The examples of the role's README, together with the collection's playbooks, on three hosts."""

from __future__ import annotations

import json
import re
from pathlib import Path

import pytest
import yaml

from tests.support.ansible_playbook import ROOT
from tests.support.findings import findings_in
from tests.support.site import CLOSED_PORT, Site, hosts_with_systemd
from tools import ansible_warnings

pytestmark = [pytest.mark.slow, pytest.mark.expensive, pytest.mark.timeout(1800)]

ROLE = "quorum.etcd.etcd_cluster"
README = (ROOT / "roles/etcd_cluster/README.md").read_text()
EXAMPLES = dict(re.findall(r"```yaml\n# (\S+)\n(.*?)```", README, re.DOTALL))


class LargerSite(Site):
    def inventory_content(self):
        """The first host is not in the group. A task that connected to it would fail."""
        return {"servers": {"hosts": {"web": CLOSED_PORT}}, **super().inventory_content()}


@pytest.fixture
def site(tmp_path):
    for name, text in EXAMPLES.items():
        (tmp_path / name).parent.mkdir(parents=True, exist_ok=True)
        (tmp_path / name).write_text(text)
    with hosts_with_systemd(tmp_path, "n1", "n2", "n3", version="3.6") as hosts:
        site = LargerSite(tmp_path, hosts)
        site.inventory = tmp_path / "inventory/hosts.yml"
        yield site


def report(tasks):
    """The first line of the status, and the codes of its failures."""
    text = next(task.result["text"] for task in tasks if "findings" in task.result)
    return text.splitlines()[0], {finding["code"] for finding in findings_in(tasks) if finding["severity"] == "failure"}


def backups(site):
    return sorted(path.parent.name for path in site.folder.glob("inventory/etcd-backups/*/*.db"))


def test_the_examples_work_with_the_playbooks_and_print_no_warning(site, ansible_log):
    site.play(site.folder / "site.yml")
    assert report(site.play("status"))[1] == set()
    assert site.changes("deploy") == []
    site.play("backup")
    site.play(site.folder / "nightly.yml")
    assert backups(site) == ["orders", "orders"]

    # The second change probes root's login, which does not exist.
    for schedule in ("2099-01-01", "2099-01-02"):
        site.variables["backup_schedule"] = schedule
        assert site.changes(site.folder / "site.yml")

    # The diagnosis asks the planner about a replacement, which would leave two members.
    site.shell("n2", "systemctl stop etcd && rm -r /var/lib/etcd/data/member")
    assert "quorum.etcd.replace" in str(findings_in(site.play("status")))
    assert ansible_warnings.printed(ansible_log.read_text()) == []

    # Each task inherits the condition, and Ansible evaluates its loop on the host that skips it.
    task = {"import_role": {"name": ROLE, "tasks_from": "replace"}, "when": "'etcd' in group_names"}
    site.play(site.write_play(hosts="etcd:web", tasks=[task]), member="n2")
    assert report(site.play("status"))[1] == set()


def test_role_parameters_change_neither_the_health_nor_the_backup_directory(site):
    variables = site.folder / "inventory/group_vars/etcd.yml"
    parameters = yaml.safe_load(variables.read_text())
    variables.unlink()
    site.play(site.write_play(roles=[{"role": ROLE, **parameters}]))

    health, failures = report(site.play("status", "-e", json.dumps(parameters)))
    assert failures == set()
    assert report(site.play("status")) == (health, {"variables_not_loaded"})

    summary = site.play("backup")[-1].result["summary"]
    assert [Path(line.split()[-1]).is_dir() for line in summary["back_up"]] == [True, True]

    site.hostvars["n1"].update(CLOSED_PORT)
    nightly = site.folder / "nightly.yml"
    nightly.write_text(yaml.safe_dump([{**yaml.safe_load(nightly.read_text())[0], "any_errors_fatal": True}]))
    site.play(nightly)
    assert backups(site) == ["orders", "orders"]
