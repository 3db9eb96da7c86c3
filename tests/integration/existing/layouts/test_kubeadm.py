# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""kubeadm's static pods under a real kubelet. The tests share one cluster and run in order."""

from __future__ import annotations

import shlex

import pytest
import yaml
from ansible_collections.quorum.etcd.plugins.module_utils._core.config.client_config import ClientConfig

from etcd_testbed import waiting
from tests.integration.existing import day_two
from tests.integration.existing.cluster import origin
from tests.integration.playbooks.incidents import until
from tests.support.findings import cause_in, evidence_of, follow
from tests.support.private_cas import reissue_expiring_in
from tests.support.step_parts import function_task

pytestmark = [pytest.mark.slow, pytest.mark.expensive, pytest.mark.timeout(1200)]

MANIFESTS = "/etc/kubernetes/manifests"
WAIT_FOR_EXIT = "timeout 60 sh -c 'while pgrep -x etcd; do sleep 0.2; done'"


@pytest.fixture(scope="module")
def cluster(tmp_path_factory):
    """The paths on the hosts differ from those in the containers."""
    folder = tmp_path_factory.mktemp("kubeadm")
    with origin("kubeadm", folder, data_dir="/data/etcd", certificate_dir="/srv/etcd-pki") as made:
        yield made


def test_status_check_and_maintain(cluster):
    day_two.observe_and_maintain(cluster)


@pytest.mark.sampled("layout")
def test_monitor(cluster):
    day_two.monitor(cluster)


def test_a_manifest_that_sources_its_settings_is_named(cluster):
    """Without the kubelet, the pod keeps running as if the script had started it."""
    path = f"{MANIFESTS}/etcd.yaml"
    manifest = yaml.safe_load(cluster.shell("node2", f"cat {path}"))
    manifest["spec"]["containers"][0]["command"] = ["sh", "-c", ". /etc/etcd.env; exec etcd"]
    script = shlex.quote(yaml.safe_dump(manifest))
    cluster.shell("node2", f"systemctl stop kubelet; mv {path} /root; echo {script} > {path}")
    try:
        (failure,) = day_two.failures(cluster, "remove", member="node2", wipe_stale_data=True)
        assert (failure["refusal"]["code"], path in failure["msg"]) == ("not_understood", True)
    finally:
        cluster.shell("node2", f"mv /root/etcd.yaml {path}; systemctl start kubelet")


def test_a_second_supervisor_is_refused(cluster):
    with day_two.undisturbed(cluster):
        assert day_two.refusals(cluster, "deploy") == {"managed_elsewhere"}


def test_an_expired_certificate_gets_the_command_of_kubeadm(cluster):
    pki = cluster.layout.certificate_dir
    text, key = (cluster.shell("node1", f"cat {pki}/{name}") for name in ("server.crt", "ca.key"))
    cluster.shell("node1", f"echo '{reissue_expiring_in(text, key, -60)}' > {pki}/server.crt")
    try:
        assert "kubeadm certs renew" in str(day_two.failures(cluster, "check"))
    finally:
        cluster.shell("node1", f"echo '{text}' > {pki}/server.crt")


@pytest.mark.sampled("layout")
def test_restart(cluster):
    day_two.restart(cluster)


@pytest.mark.sampled("layout")
def test_reboot(cluster):
    day_two.reboot(cluster)


def test_an_api_server_pod_follows_its_client_files(cluster):
    (server,) = cluster.layout.api_servers
    manifest, dest = f"{MANIFESTS}/kube-apiserver.yaml", "/etc/kubernetes/pki/etcd-client"
    sources = {
        "ca.crt": "etcd/ca.crt",
        "client.crt": "apiserver-etcd-client.crt",
        "client.key": "apiserver-etcd-client.key",
    }
    files = {name: cluster.shell("node1", f"cat /etc/kubernetes/pki/{path}") + "\n" for name, path in sources.items()}
    urls = tuple(cluster.hosts[name].url(2379) for name in ("node1", "node2"))
    flags = ClientConfig("api", "kube_apiserver", dest, urls).api_server_flags()
    ready = (
        "import ssl, urllib.request\n"
        "urllib.request.urlopen('https://127.0.0.1:6443/readyz', context=ssl._create_unverified_context())"
    )
    options = {"dest": dest, "manifest": manifest, "flags": flags, "health_command": ["python3", "-c", ready]}
    playbook = cluster.folder / "client.yml"

    def restarts(files):
        task = function_task("client_files.deliver", **options, files=files)
        playbook.write_text(yaml.safe_dump([{"hosts": "control_plane[0]", "gather_facts": False, "tasks": [task]}]))
        started = server.last_start()
        day_two.succeeds(cluster, playbook)
        server.request("/readyz")
        return server.last_start() != started

    assert [restarts(files), restarts(files), restarts({**files, "ca.crt": files["ca.crt"] * 2})] == [True, False, True]
    assert f"--etcd-servers={','.join(urls)}" in cluster.shell("node1", "pgrep -a kube-apiserver").split()


def test_a_deleted_prefix_returns_while_the_pods_run(cluster):
    (server,) = cluster.layout.api_servers
    server.wait_ready()
    started = server.last_start()
    copies = "find /tmp /var/tmp /var/lib/quorum-etcd /root/.ansible -type f -size +100k 2> /dev/null | sort"
    before = cluster.on_all(copies)
    day_two.restore_keys(cluster)
    assert server.last_start() == started
    assert cluster.on_all(copies) == before


def copy_manifests(cluster, *names):
    """The kubelet replaces each pod with that of the copy."""
    before = cluster.starts(*names)
    cluster.on_all(f"cd {MANIFESTS}; for name in *.yaml; do cp -p $name $name.backup; done", names)

    def problem():
        waited_for = [name for name, start in cluster.starts(*names).items() if start in ("", before[name])]
        return f"{waited_for} have no new process" if waited_for else None

    waiting.until("the pods of the copies", problem)
    cluster.wait_healthy()
    cluster.layout.api_servers[0].wait_ready()


def test_a_killed_restore_resumes_and_the_api_server_serves_the_restored_data(cluster):
    (server,) = cluster.layout.api_servers
    server.wait_ready()
    server.create_config_map("before")
    snapshot, files, started = day_two.back_up(cluster), cluster.configuration(), server.last_start()
    server.create_config_map("after")
    variables = {"restore_from": snapshot, "forget": "etcd"}
    copy_manifests(cluster, *cluster.names)
    cluster.kill_after("Stop etcd", "restore", **variables)
    assert server.last_start() == ""
    # The run is killed as soon as one host has stopped its member.
    assert set(cluster.on_all(f"ls {MANIFESTS}").values()) - {"etcd.yaml\netcd.yaml.backup", "etcd.yaml"} == {""}
    day_two.succeeds(cluster, "restore", **variables)
    server.wait_ready()
    assert server.last_start() != started
    assert {"before", "after"} & set(server.config_maps(cached=True)) == {"before"}
    cluster.on_all(f"rm {MANIFESTS}/.*.backup.duplicate")
    assert cluster.configuration() == files


def remove_a_damaged_member(cluster):
    """The cause is in the log of its pod."""
    cluster.shell("node3", f"cd {cluster.layout.data_dir}/member/snap; yes | head -c 65536 > new; mv new db")
    cluster.shell("node3", "kill -KILL $(pgrep -x etcd); " + until("grep -rq 'invalid database' /var/log/pods"))
    cause = cause_in(cluster.run("status"), "data_damaged", "node3")
    assert "invalid database" in evidence_of(cause)
    assert follow(cause, cluster.shell, cluster.failures) == ["remove"]
    cluster.wait_healthy()
    assert sorted(cluster.members()) == ["node1", "node2"]


def test_a_damaged_member_is_removed_and_recover_reads_a_binary_from_its_image(cluster):
    files = cluster.configuration()
    remove_a_damaged_member(cluster)
    for name in cluster.names:
        cluster.shell(name, "rm -r /var/lib/quorum-etcd")
    day_two.recover(cluster, f"mv {MANIFESTS}/etcd.yaml {MANIFESTS}/.etcd.yaml.stopped; {WAIT_FOR_EXIT}", files)
    cluster.layout.api_servers[0].wait_ready()
    assert "quorum-etcd" not in cluster.shell("node2", "cat /proc/mounts")


@pytest.mark.sampled("layout")
def test_timers(cluster):
    day_two.schedule_maintenance(cluster)
    day_two.schedule_backups(cluster, backup_rehearse=True)


def test_a_removed_member_stays_stopped_despite_a_copy_of_its_manifest(cluster):
    copy_manifests(cluster, "node3")
    day_two.succeeds(cluster, "check")
    day_two.remove_last(cluster, wipe_stale_data=True)
    assert day_two.changes(day_two.succeeds(cluster, "remove", member="node3", wipe_stale_data=True)) == []
    left = cluster.shell("node3", f"ls -A {MANIFESTS}; find /etc/systemd/system -name 'etcd*'")
    assert left.split() == [".etcd.yaml.backup.duplicate", ".etcd.yaml.stopped"]
    assert cluster.shell("node3", f"pgrep -x etcd; find {cluster.layout.data_dir} -path '*/etcd/member'") == ""


def test_no_cluster_is_created_beside_the_data_of_a_stopped_one(cluster):
    for name in cluster.names:
        cluster.shell(name, f"rm -f {MANIFESTS}/* {MANIFESTS}/.*.stopped")
    waiting.until("etcd to stop", lambda: "it runs" if any(cluster.starts().values()) else None)
    assert day_two.refusals(cluster, "plan") == {"unclaimed_data"}
