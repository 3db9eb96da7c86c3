# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Hosts that leave a cluster with private CAs and authentication, and return."""

import pytest

from tests.integration.playbooks.deployment import FILES, NAMES
from tests.support.site import VARIABLES, Site, codes, hosts_with_systemd, prefixed

pytestmark = [pytest.mark.slow, pytest.mark.expensive, pytest.mark.timeout(900)]

DATA = "/var/lib/etcd/data"
PASSWORD = "correct-horse-battery"
SECRETS = f"grep -rlE 'PRIVATE KEY|{PASSWORD}' /etc/etcd; find /etc/systemd/system -name 'etcd-*'"
OTHER_CLUSTER = f"""
rm -r {DATA}/member
etcd --data-dir {DATA} >/dev/null 2>&1 &
until etcdctl put key only-copy; do sleep 1; done
kill $! && wait
"""


class FormerHosts(Site):
    def inventory_content(self):
        """Ansible also knows the hosts that have left the group."""
        own = {"hosts": dict.fromkeys(self.group), "vars": prefixed(**self.variables)}
        return {"all": {"hosts": self.hostvars, "vars": VARIABLES}, "etcd": own}


@pytest.fixture(scope="module")
def site(tmp_path_factory):
    folder = tmp_path_factory.mktemp("former")
    with hosts_with_systemd(folder, *NAMES) as hosts:
        made = FormerHosts(folder, hosts, root_password=PASSWORD, backup_schedule="daily", accept=["would_lose_quorum"])
        assert made.failures("deploy") == []
        yield made


def with_secrets(site):
    return [name for name, found in site.on_all(SECRETS, NAMES).items() if found]


def test_remove_deletes_the_secrets_and_timers(site):
    assert site.failures("remove", member="n3") == []
    assert with_secrets(site) == ["n1", "n2"]


def test_replace_cleans_the_old_host_and_keeps_another_clusters_data_on_the_new_one(site):
    site.shell("n3", OTHER_CLUSTER)
    site.shell("n2", f"cp -a /etc/etcd/pki {DATA}/member /root/")
    site.group = ["n1", "n3"]
    tasks = site.run("replace", member="n2", wipe_stale_data=True)
    assert [task.result for task in tasks if task.outcome not in ("ok", "skipped")] == []
    assert with_secrets(site) == ["n1", "n3"]
    kept = site.shell("n3", f"grep -l only-copy {DATA}/*/snap/db").removesuffix("/snap/db")
    assert kept.startswith(f"{DATA}/member-before-wipe-")
    assert kept in tasks[-1].result["text"]


def test_a_host_that_missed_its_removal_and_a_ca_rotation_rejoins(site):
    assert site.failures("rotate_certificates", rotate_ca=True) == []
    undo = f"rm -r {DATA}/member && cp -a /root/member {DATA}/ && cp -a /root/pki /etc/etcd/"
    site.shell("n2", f"{undo} && systemctl enable --now --no-block etcd")
    site.group = [*NAMES]
    before = site.on_all(FILES, NAMES)
    assert (codes(site.failures("deploy")), site.on_all(FILES, NAMES)) == ({"stale_data"}, before)
    assert site.failures("deploy", wipe_stale_data=True) == []
    site.shell("n2", f"ETCDCTL_PASSWORD={PASSWORD} etcdctl.sh endpoint health")
    assert site.on_all(f"ls {DATA}", ["n2"]) == {"n2": "member"}


def test_a_dead_host_outside_the_group_is_only_reported(site):
    site.containers["n3"].kill()
    site.group = ["n1", "n2"]
    tasks = site.run("remove", member="n3")
    assert [task.result for task in tasks if task.outcome not in ("ok", "skipped")] == []
    assert any("secrets" in step for step in tasks[-1].result["summary"]["next_steps"])
