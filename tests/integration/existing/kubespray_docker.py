# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Kubespray with `etcd_deployment_type: docker`: the unit starts a script, which runs a container."""

from __future__ import annotations

import json

from tests.integration.existing import kubernetes_downloads
from tests.integration.existing.kubespray import SSL, Kubespray
from tests.integration.existing.layout import unit_file

IMAGE = "localhost/etcd:local"
# The engine runs in an unprivileged container, which has no overlayfs, packet filter, pivot_root or keyctl.
ENGINE = {
    "storage-driver": "vfs",
    "bridge": "none",
    "iptables": False,
    "ip6tables": False,
    "ip-forward": False,
    "default-runtime": "nested",
    "runtimes": {"nested": {"path": "/usr/local/bin/nested-runc"}},
}
RUNC = """#!/bin/bash
for word; do
  arguments+=("$word")
  if [ "$word" = create ]; then arguments+=(--no-pivot --no-new-keyring); fi
done
exec runc "${arguments[@]}"
"""


class KubesprayDocker(Kubespray):
    runtime_image = staticmethod(kubernetes_downloads.node_image)

    def install_programs(self, host):
        host.file("/etc/docker/daemon.json", json.dumps(ENGINE))
        host.file("/usr/local/bin/nested-runc", RUNC, mode="0755")
        host.file("/etc/systemd/system/docker.service.d/nested.conf", "[Service]\nOOMScoreAdjust=0\n")
        host.queue(f"install -D {host.stage(self.release.etcd)} /root/image/usr/local/bin/etcd")
        host.queue("ldd /root/image/usr/local/bin/etcd | grep -oE '/[^ ]+' | xargs -r -I{} install -D {} /root/image{}")
        host.queue("systemctl daemon-reload; systemctl enable --now docker")
        host.queue(f"tar -C /root/image -c . | docker import - {IMAGE}")

    def install(self, host):
        super().install(host)
        name = self.member_name(host)
        run = [
            "/usr/bin/docker run",
            "--restart=on-failure:5",
            "--env-file=/etc/etcd.env",
            "--net=host",
            f"-v {SSL}:{SSL}:ro",
            f"-v {self.data_dir}:{self.data_dir}:rw",
            f"--name={name}",
            IMAGE,
            "/usr/local/bin/etcd",
            '"$@"',
        ]
        host.file("/usr/local/bin/etcd", "#!/bin/bash\n" + " \\\n  ".join(run) + "\n", mode="0750")
        service = unit_file(
            "etcd in a container",
            "User=root",
            "EnvironmentFile=-/etc/etcd.env",
            "ExecStart=/usr/local/bin/etcd",
            f"ExecStartPre=-/usr/bin/docker rm -f {name}",
            f"ExecStop=/usr/bin/docker stop {name}",
            "Restart=always",
            "RestartSec=15s",
        )
        host.file("/etc/systemd/system/etcd.service", service)

    def last_start(self, host, unit=None):
        return host.shell(f"docker inspect --format '{{{{.State.StartedAt}}}}' {self.member_name(host)}")
