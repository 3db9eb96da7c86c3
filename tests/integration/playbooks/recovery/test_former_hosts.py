# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Hosts that leave a cluster with private CAs and authentication, and return."""

import pytest
import yaml

from tests.integration.playbooks.deployment import NAMES, Deployment, codes, prefixed
from tests.support.site import VARIABLES, hosts_with_systemd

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


@pytest.fixture(scope="module")
def site(tmp_path_factory):
    folder = tmp_path_factory.mktemp("former")
    with hosts_with_systemd(folder, *NAMES) as hosts:
        made = Deployment(folder, hosts, tls=False)
        made.hosts = hosts
        group(made, *NAMES)
        assert made.failures("deploy") == []
        yield made


def group(site, *names):
    own = prefixed(root_password=PASSWORD, backup_schedule="daily", accept=["would_lose_quorum"])
    inventory = {"all": {"hosts": site.hosts, "vars": VARIABLES}, "etcd": {"hosts": dict.fromkeys(names), "vars": own}}
    (site.folder / "hosts.yml").write_text(yaml.safe_dump(inventory))


def with_secrets(site):
    return [name for name, found in site.shell(SECRETS).items() if found]


def test_remove_deletes_the_secrets_and_timers(site):
    before = site.files
    assert site.failures("remove", "--check", member="n3", wipe_stale_data=True) == []
    assert site.files == before
    assert site.failures("remove", member="n3") == []
    assert with_secrets(site) == ["n1", "n2"]
    assert not any(task.changed or task.outcome == "failed" for task in site.run("remove", member="n3"))


def test_replace_cleans_the_old_host_and_keeps_another_clusters_data_on_the_new_one(site):
    site.shell(OTHER_CLUSTER, ["n3"])
    site.shell(f"cp -a /etc/etcd/pki {DATA}/member /root/", ["n2"])
    group(site, "n1", "n3")
    tasks = site.run("replace", member="n2", wipe_stale_data=True)
    assert [task.result for task in tasks if task.outcome not in ("ok", "skipped")] == []
    assert with_secrets(site) == ["n1", "n3"]
    kept = site.shell(f"grep -l only-copy {DATA}/*/snap/db", ["n3"])["n3"].removesuffix("/snap/db")
    assert kept.startswith(f"{DATA}/member-before-wipe-")
    assert kept in tasks[-1].result["text"]


def test_a_host_that_missed_its_removal_and_a_ca_rotation_rejoins(site):
    assert site.failures("rotate_certificates", rotate_ca=True) == []
    undo = f"rm -r {DATA}/member && cp -a /root/member {DATA}/ && cp -a /root/pki /etc/etcd/"
    site.shell(f"{undo} && systemctl enable --now --no-block etcd", ["n2"])
    group(site, *NAMES)
    before = site.files
    assert (codes(site.failures("deploy")), site.files) == ({"stale_data"}, before)
    assert site.failures("deploy", wipe_stale_data=True) == []
    assert site.failures("check") == []
    assert site.shell(f"ls {DATA}", ["n2"]) == {"n2": "member"}


def test_a_dead_host_outside_the_group_is_only_reported(site):
    site.containers["n3"].kill()
    group(site, "n1", "n2")
    tasks = site.run("remove", member="n3")
    assert [task.result for task in tasks if task.outcome not in ("ok", "skipped")] == []
    assert any("secrets" in step for step in tasks[-1].result["summary"]["next_steps"])
