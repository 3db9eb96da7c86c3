# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""An etcd that serves clients only on a Unix socket is named as that, and the listener in the next step works."""

from __future__ import annotations

import re

import pytest

from tests.support.findings import cause_in
from tests.support.next_steps import step_of
from tests.support.site import Site, codes, hosts_with_systemd

pytestmark = [pytest.mark.slow, pytest.mark.expensive, pytest.mark.timeout(900)]

SOCKET = "unix://etcd.sock:0"
UNIT = """cat > /etc/systemd/system/etcd.service <<END
[Service]
Type=notify
WorkingDirectory=/srv
ExecStart=/usr/bin/etcd --name {name} --data-dir /srv/etcd --initial-cluster {cluster} \\
  --listen-peer-urls {peer} --initial-advertise-peer-urls {peer} \\
  --listen-client-urls {listen} --advertise-client-urls {advertise}
END
systemctl daemon-reload; systemctl restart --no-block etcd"""


def start(site, name, listen, advertise):
    peers = {host: f"http://{site.address(host)}:2380" for host in site.group}
    cluster = ",".join(f"{host}={url}" for host, url in peers.items())
    site.shell(name, UNIT.format(name=name, cluster=cluster, peer=peers[name], listen=listen, advertise=advertise))


def wait_ready(site):
    site.on_all("timeout 120 systemctl start etcd")


def listener_in(step):
    return re.search(r"http://[\d.]+:\d+", step)[0]


@pytest.mark.parametrize("advertised", [SOCKET, "http://localhost:4001"])
def test_a_single_member(tmp_path, advertised):
    with hosts_with_systemd(tmp_path, "n1") as hosts:
        site = Site(tmp_path, hosts)
        start(site, "n1", SOCKET, advertised)
        wait_ready(site)
        for playbook in ("check", "restart", "backup"):
            tasks = site.run(playbook, exit_code=2)
            cause_in(tasks, "unix_socket_only", "n1")
        (failure,) = (task.result for task in tasks if task.outcome == "failed")
        print(failure["msg"])
        listener = listener_in(step_of(failure))
        if advertised == SOCKET:
            assert codes(site.failures("monitor")) == {"invalid_variable"}
            advertised += f",{listener}"
        start(site, "n1", f"{SOCKET},{listener}", advertised)
        wait_ready(site)
        site.play("backup")


def test_one_member_of_three(tmp_path):
    with hosts_with_systemd(tmp_path, "n1", "n2", "n3") as hosts:
        site = Site(tmp_path, hosts)
        for name in ("n1", "n2"):
            url = f"http://{site.address(name)}:2379"
            start(site, name, url, url)
        start(site, "n3", SOCKET, SOCKET)
        wait_ready(site)
        site.play("backup")
        cause_in(site.run("restart", exit_code=2), "unix_socket_only", "n3")
        urls = f"{SOCKET},{listener_in(cause_in(site.run('status'), 'unix_socket_only', 'n3')['next_step'])}"
        start(site, "n3", urls, urls)
        wait_ready(site)
        site.play("check")
