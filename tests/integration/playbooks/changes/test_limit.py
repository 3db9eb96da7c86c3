# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""--limit, and the etcdctl script. The tests share one cluster and run in order."""

import json

import pytest
import yaml

from tests.integration.playbooks.deployment import NAMES, deployed
from tests.support.site import codes

pytestmark = [pytest.mark.slow, pytest.mark.expensive, pytest.mark.timeout(900)]

CHANGE = {"settings": {"unsafe-no-fsync": True, "max-wals": 3}}
AUTHENTICATION = {"root_password": "Xq7-test-only", "accept": ["would_lock_out_clients"]}
LEASE = "cat /run/quorum-etcd/etcd.lease"


@pytest.fixture(scope="module")
def site(tmp_path_factory):
    with deployed(tmp_path_factory.mktemp("limit"), tls=True) as made:
        yield made


def touched(site, playbook, *options, **variables):
    """The hosts on which a successful run changes a process or a file."""
    files, pids = site.files, site.pids
    assert site.failures(playbook, *options, **variables) == []
    return sorted(
        {name for name, _value in ({*site.files.items(), *site.pids.items()} - {*files.items(), *pids.items()})}
    )


def test_the_script_needs_no_flags_and_yields_to_the_given_ones(site):
    def endpoints(command):
        return {len(json.loads(text)) for text in site.on_all(f"{command} endpoint status -w json").values()}

    assert endpoints("ETCDCTL_ENDPOINTS=127.0.0.1:1 ETCDCTL_CERT=/other etcdctl.sh") == {3}
    assert endpoints("etcdctl.sh --endpoints https://127.0.0.1:2379 --cacert=/etc/etcd/pki/ca.crt") == {1}
    site.on_all("etcdctl.sh put -- --key 'a  b' && etcdctl.sh snapshot save /root/copy.db")
    assert set(site.on_all("etcdctl.sh get --print-value-only -- --key").values()) == {"a  b"}


def test_a_restart_in_a_play_of_the_user_takes_the_lease_on_every_host(site):
    role = {"include_role": {"name": "quorum.etcd.etcd_cluster", "tasks_from": "restart"}}
    assert touched(site, site.write_play(tasks=[role]), "--limit=!n2") == ["n1", "n3"]
    leases = [json.loads(text) for text in site.on_all(LEASE).values()]
    assert len({one["holder"]["run_id"] for one in leases}) == 1
    assert all(one["is_released"] for one in leases)


def test_a_killed_canary_is_finished_and_then_the_rest(site):
    with site.survives():
        site.kill_after("Stage and test", "deploy", "--limit=n3", **CHANGE)
        assert touched(site, "deploy", "--limit=n3", **CHANGE) == ["n3"]
        assert touched(site, "deploy", **CHANGE) == ["n1", "n2"]


def test_authentication_needs_all_hosts(site):
    before = site.files, site.pids
    endpoints = [member.client_url for member in site.cluster.live]
    assert codes(site.failures("deploy", "--limit=n2", endpoints=endpoints, **CHANGE, **AUTHENTICATION)) == {
        "needs_all_hosts"
    }
    assert (site.files, site.pids) == before


@pytest.mark.follows("needs_all_hosts")
def test_a_member_outside_the_limit_counts_for_quorum(site):
    site.shell("n1", "systemctl stop etcd")
    before = site.pids
    assert codes(site.failures("restart", "--limit=n2", **CHANGE)) == {"needs_all_hosts"}
    assert site.pids == before
    assert touched(site, "deploy") == list(NAMES)


def test_a_reboot_excludes_a_run_with_another_limit(site):
    hook = site.folder / "wait.yml"
    hook.write_text(yaml.safe_dump([{"pause": {"seconds": 300}}]))
    with site.killed_after("Wait until the cluster can spare", "reboot", "--limit=n2", before_reboot_tasks=str(hook)):
        assert codes(site.failures("restart", "--limit=n3")) == {"run_in_progress"}
