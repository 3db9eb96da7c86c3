# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""`python -m tests.support.accidents`: records accidents with real kubectl and etcdctl commands, on loopback."""

import json
import os
import subprocess
import time
from contextlib import ExitStack, contextmanager
from pathlib import Path
from tempfile import TemporaryDirectory
from urllib.parse import urlsplit

import trustme
from ansible_collections.quorum.etcd.plugins.module_utils._formats.kubernetes_objects import is_terminating
from ansible_collections.quorum.etcd.plugins.module_utils._formats.raft.key_writes import WriteReader
from ansible_collections.quorum.etcd.plugins.module_utils._operations.data.raft_files import read_entries

from etcd_testbed import Cluster, releases, waiting
from tests.integration.existing import kubernetes_downloads
from tests.integration.real_clients.kube_apiserver import kubeconfig
from tests.support.accidents import recordings
from tests.support.accidents.kubectl import ENCRYPTED_SECRETS, Kubectl

SETTLING_SECONDS = 12
# Each accident has a namespace that is named after it, and all namespaces have the same application.
KUBECTL = {
    "namespace": "delete namespace namespace",
    "two-namespaces": "delete namespace two-namespaces second",
    "owners-first": "delete -n owners-first database/orders database/stock database/users namespace/owners-first",
    "stuck": "delete namespace stuck --wait=false",
    "owners": "delete -n owners databases --all",
    "foreground": "delete -n foreground database orders --cascade=foreground",
    "orphan": "delete -n orphan deployment web --cascade=orphan",
    "deployment": "delete -n deployment deployment web",
    "all": "delete -n all all --all",
    "manifest": "delete -n manifest service/web clusterrole/web deployment/web configmap/web",
    "secrets": "delete secrets --all --all-namespaces",
    "definition": "delete crd databases.example.com",
}
LIST = "etcdctl get --keys-only --prefix"
DELETE = "xargs -n 1 etcdctl del"
ETCDCTL = {
    "key": "etcdctl del /config/limits",
    "prefix": "etcdctl del --prefix /shop/orders/",
    "range": "etcdctl del /shop/orders/2 /shop/users/2",
    "sorted": f"{LIST} / | {DELETE}",
    "reversed": f"{LIST} /shop/ | tac | {DELETE}",
    "shuffled": f"{LIST} '' | shuf | {DELETE}",
    "prefixes": f"seq -f /shop/users/%g/ 0 11 | {DELETE} --prefix",
    "transaction": r"printf '\ndel /config/limits\ndel --prefix /shop/users/\ndel flag:beta\n\n\n' | etcdctl txn",
}
PLAIN_KEYS = [
    "/config/limits",
    "/config/zones",
    "flag:beta",
    *(f"/shop/orders/{number}" for number in range(30)),
    *(f"/shop/users/{number}/{field}" for number in range(12) for field in ("name", "mail")),
]


def last_index(cluster):
    return json.loads(cluster.etcdctl("endpoint", "status", "--write-out=json"))[0]["Status"]["raftIndex"]


def action_of(write):
    if write.value is None:
        return "delete"
    if is_terminating(write.value):
        return "mark"
    return "update" if write.is_update else "create"


@contextmanager
def recording(cluster, name, command, existing=()):
    """Saves the writes that reach the WAL during the block. `existing` lists keys from before the command."""
    start = last_index(cluster)
    yield
    requests = [recordings.Request(0, "exists", key) for key in existing]

    def add(write):
        key = write.key.decode()
        # The revocation of a lease has no key.
        if key:
            requests.append(recordings.Request(write.entry - start, action_of(write), key, write.range_end.decode()))

    end = last_index(cluster)
    data_dir = cluster.leader.data_dir
    reader = WriteReader(start, add)
    read_entries(str(data_dir), str(data_dir / "member" / "wal"), start, reader)
    reader.release(end)
    recordings.save(name, command, requests)
    print(f"{name}: {len(requests)} lines", flush=True)


@contextmanager
def control_plane(cluster, directory):
    """Runs kube-apiserver and kube-controller-manager, and yields kubectl."""
    ca = trustme.CA()
    ca.cert_pem.write_to_path(directory / "ca.pem")
    ca.issue_cert("127.0.0.1").private_key_and_cert_chain_pem.write_to_path(directory / "server.pem")
    (directory / "kubeconfig").write_text(kubeconfig(ca))
    (directory / "encryption.json").write_text(json.dumps(ENCRYPTED_SECRETS))
    port = urlsplit(cluster.spare().peer_url).port
    server = f"https://127.0.0.1:{port}"
    kubectl = Kubectl(directory / "kubeconfig", server)
    arguments = {
        "kube-apiserver": (
            f"--etcd-servers={cluster.leader.client_url} --secure-port={port} --bind-address=127.0.0.1 "
            "--advertise-address=127.0.0.1 --endpoint-reconciler-type=none --client-ca-file=ca.pem "
            "--tls-cert-file=server.pem --tls-private-key-file=server.pem --service-account-key-file=server.pem "
            "--service-account-signing-key-file=server.pem --service-account-issuer=https://localhost "
            "--service-cluster-ip-range=10.96.0.0/24 --encryption-provider-config=encryption.json"
        ),
        "kube-controller-manager": f"--kubeconfig=kubeconfig --master={server} --secure-port=0",
    }
    with ExitStack() as stack:
        log = stack.enter_context((directory / "log").open("w"))
        for program, flags in arguments.items():
            command = [kubernetes_downloads.programs() / program, *flags.split()]
            process = stack.enter_context(subprocess.Popen(command, cwd=directory, stdout=log, stderr=log))
            stack.callback(process.kill)
            waiting.for_answer("the API server", lambda: kubectl("get --raw /readyz"), 180)
        yield kubectl


def add_applications(kubectl):
    kubectl.define_databases()
    for namespace in (*KUBECTL, "second"):
        kubectl(f"create namespace {namespace}")
        kubectl.add_databases(namespace)
        kubectl(f"create -n {namespace} deployment web --image never-pulled --replicas 2")
        kubectl(f"expose -n {namespace} deployment web --port 80")
        kubectl(f"create -n {namespace} configmap web")
    kubectl("create clusterrole web --verb get --resource pods")
    kubectl("""patch -n stuck configmap web --patch '{"metadata": {"finalizers": ["example.com/hold"]}}'""")
    # The garbage collector looks for new resources every 30 seconds.
    time.sleep(35)


def record_kubectl():
    with Cluster(1) as cluster, TemporaryDirectory() as directory, control_plane(cluster, Path(directory)) as kubectl:
        add_applications(kubectl)
        for name, arguments in KUBECTL.items():
            with recording(cluster, f"kubectl-{name}", f"kubectl {arguments}"):
                kubectl(arguments)
                time.sleep(SETTLING_SECONDS)


def record_etcdctl():
    with Cluster(1) as cluster:
        path = os.pathsep.join([str(releases.find(cluster.version).etcd.parent), os.environ["PATH"]])
        environment = {"PATH": path, "ETCDCTL_ENDPOINTS": cluster.leader.client_url}
        for name, command in ETCDCTL.items():
            for key in PLAIN_KEYS:
                cluster.put(key, "value")
            with recording(cluster, f"etcdctl-{name}", command, PLAIN_KEYS):
                subprocess.run(["sh", "-c", command], env=environment, stdout=subprocess.DEVNULL, check=True)


if __name__ == "__main__":
    record_etcdctl()
    record_kubectl()
