# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Stacked etcd on control-plane nodes: kubeadm writes the certificates and manifests, and a kubelet runs the pods.

Members join one by one, as with `kubeadm join`, so each manifest's `--initial-cluster` ends with its own member.
"""

from __future__ import annotations

import yaml

from etcd_testbed import waiting
from tests.integration.existing import kubelet, kubernetes_downloads
from tests.integration.existing.api_server import ApiServer
from tests.integration.existing.grpc_client import GrpcCluster
from tests.integration.existing.layout import Layout, on_each

PKI = "/etc/kubernetes/pki"
DATA = "/var/lib/etcd"
CONFIG = "/root/kubeadm.yaml"
SHARED_FILES = "ca.* sa.* front-proxy-ca.* etcd/ca.*"
KUBERNETES_TAG = f"v{kubernetes_downloads.VERSION}"


def phase(name):
    return f"kubeadm init phase {name} --config {CONFIG}"


class Kubeadm(Layout):
    """The first `api_servers` nodes also run kube-apiserver; the attribute of that name has a client for each.

    `data_dir` and `certificate_dir` are the `hostPath` of etcd's volumes. The `mountPath` stays kubeadm's.
    """

    group = "control_plane"
    unit = "kubelet"
    configuration_dirs = ("/etc/kubernetes",)
    runtime_image = staticmethod(kubernetes_downloads.node_image)

    def __init__(self, hosts, release, api_servers=1, data_dir=DATA, certificate_dir=f"{PKI}/etcd"):
        super().__init__(hosts, release)
        self.data_dir = data_dir
        self.certificate_dir = certificate_dir
        self.configuration_dirs += (certificate_dir,)
        self.api_servers = []
        self._api_hosts = hosts[:api_servers]
        self._programs = kubernetes_downloads.programs()
        self._etcd_tag = f"{release.version}-0"
        self._client_tls = None

    def client(self, port=2379):
        return GrpcCluster([host.url(port) for host in self.hosts], self._client_tls)

    def last_start(self, host, unit=None):
        return super().last_start(host, unit) if unit else host.process_start("etcd")

    def install_programs(self, host):
        kubelet.import_image(host, f"etcd:{self._etcd_tag}", [host.stage(path) for path in self.release.programs])

    def install(self, host):
        host.copy(self._programs / "kubeadm", "/usr/bin/kubeadm")
        host.file(CONFIG, yaml.safe_dump_all(self._kubeadm_config(host)))
        self.install_programs(host)
        if host in self._api_hosts:
            program = host.stage(self._programs / "kube-apiserver")
            kubelet.import_image(host, f"kube-apiserver:{KUBERNETES_TAG}", [program])
        kubelet.install(host)
        host.apply()

    def start(self):
        on_each(self.hosts, self.install)
        self._create_certificates()
        first = self.hosts[0]
        self._write_manifests(first)
        member = self.client().gateway_of(first.url(2379))
        for host in self.hosts[1:]:
            self._join(host, member)
        member.close()
        kubeconfig = first.shell(f"{phase('kubeconfig super-admin')} >/dev/null; cat /etc/kubernetes/super-admin.conf")
        self.api_servers = [ApiServer(host, kubeconfig) for host in self._api_hosts]
        for server in self.api_servers:
            server.wait_ready()

    def _create_certificates(self):
        first = self.hosts[0]
        first.shell(phase("certs all"))
        archive = first.shell(f"cd {PKI}; tar -cz {SHARED_FILES} | base64 -w0")
        for host in self.hosts[1:]:
            host.shell(f"mkdir -p {PKI} && echo {archive} | base64 -d | tar -xzC {PKI} && {phase('certs all')}")
        files = ("etcd/ca.crt", "apiserver-etcd-client.key", "apiserver-etcd-client.crt")
        self._client_tls = [first.shell(f"cat {PKI}/{name}") for name in files]

    def _join(self, host, member):
        learner = {1: host.url(2380), 2: True}
        waiting.for_change(
            f"{host.name} to be added", lambda: member.call("Cluster/MemberAdd", learner), waiting.ALREADY_ADDED
        )
        self._write_manifests(host)
        members = waiting.for_answer("the member list", member.member_list)
        [learner_id] = [listed["ID"] for listed in members if listed["isLearner"]]
        promotion = {1: learner_id}
        waiting.for_change(
            f"{host.name} to be promoted",
            lambda: member.call("Cluster/MemberPromote", promotion),
            waiting.ALREADY_PROMOTED,
        )

    def _write_manifests(self, host):
        if self.certificate_dir != f"{PKI}/etcd":
            # The API server still needs the CA certificate at kubeadm's path.
            host.queue(f"mkdir -p {self.certificate_dir}; mv {PKI}/etcd/* {self.certificate_dir}")
            host.queue(f"cp {self.certificate_dir}/ca.crt {PKI}/etcd")
        host.directory(self.data_dir, mode="0700")
        host.directory("/run/patches")
        volumes = {"etcd-data": self.data_dir, "etcd-certs": self.certificate_dir}
        patch = {"spec": {"volumes": [{"name": name, "hostPath": {"path": path}} for name, path in volumes.items()]}}
        host.queue(f"echo '{yaml.safe_dump(patch)}' > /run/patches/etcd.yaml")
        host.queue(phase("etcd local"))
        if self.data_dir != DATA:
            host.queue(f"rmdir {DATA}")
        if host in self._api_hosts:
            host.queue(phase("control-plane apiserver"))
        host.apply()

    def _kubeadm_config(self, host):
        joined = self.hosts[: self.hosts.index(host) + 1]
        joining = [
            {"name": "initial-cluster", "value": ",".join(f"{one.name}={one.url(2380)}" for one in joined)},
            {"name": "initial-cluster-state", "value": "existing"},
        ]
        version = {"apiVersion": "kubeadm.k8s.io/v1beta4"}
        node = {
            "kind": "InitConfiguration",
            "nodeRegistration": {"name": host.name, "criSocket": kubelet.CRI_SOCKET},
            "localAPIEndpoint": {"advertiseAddress": host.address},
            "patches": {"directory": "/run/patches"},
        }
        cluster = {
            "kind": "ClusterConfiguration",
            "kubernetesVersion": KUBERNETES_TAG,
            "imageRepository": kubelet.REPOSITORY,
            "etcd": {"local": {"imageTag": self._etcd_tag, "extraArgs": joining if len(joined) > 1 else []}},
        }
        return [version | node, version | cluster]
