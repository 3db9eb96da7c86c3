# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A standalone kubelet that runs static pods from locally built images."""

from __future__ import annotations

import json
import shlex

import yaml

from tests.integration.existing import kubernetes_downloads
from tests.integration.existing.layout import unit_file

MANIFESTS = "/etc/kubernetes/manifests"
REPOSITORY = "localhost"
CRI_SOCKET = "unix:///run/containerd/containerd.sock"
CONFIGURATION = {
    "apiVersion": "kubelet.config.k8s.io/v1beta1",
    "kind": "KubeletConfiguration",
    "staticPodPath": MANIFESTS,
    "containerRuntimeEndpoint": CRI_SOCKET,
    "cgroupDriver": "systemd",
    "address": "127.0.0.1",
    "authentication": {"webhook": {"enabled": False}},
    "authorization": {"mode": "AlwaysAllow"},
    "failSwapOn": False,
    "makeIPTablesUtilChains": False,
    # The disk is the Docker host's, and a deleted image could not be pulled again.
    "imageGCHighThresholdPercent": 100,
    "evictionHard": {"nodefs.available": "0%", "imagefs.available": "0%"},
    "oomScoreAdj": 0,
}


def install(host):
    """Queues the installation and start of the kubelet."""
    host.copy(kubernetes_downloads.programs() / "kubelet", "/usr/bin/kubelet")
    host.directory(MANIFESTS)
    host.file("/var/lib/kubelet/config.yaml", yaml.safe_dump(CONFIGURATION))
    service = unit_file(
        "kubelet: The Kubernetes Node Agent",
        "ExecStart=/usr/bin/kubelet --config=/var/lib/kubelet/config.yaml",
        "Restart=always",
        "RestartSec=10",
    )
    host.file("/lib/systemd/system/kubelet.service", service)
    import_image(host, "pause:local", ["/usr/bin/catatonit"], entrypoint=["catatonit", "-P"])
    host.queue("systemctl daemon-reload; systemctl enable --now kubelet")


def import_image(host, name, programs, entrypoint=None):
    """Queues the build of an image from programs that the host can read."""
    arguments = [f"{REPOSITORY}/{name}", json.dumps(entrypoint), *map(str, programs)]
    host.queue(f"sh /usr/local/libexec/import-image {shlex.join(arguments)}")
