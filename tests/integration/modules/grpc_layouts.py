# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Clusters whose client URLs do not serve the gateway. etcdctl sets the standard: it works on each of them."""

from __future__ import annotations

import contextlib
import json
import shutil
import subprocess
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from etcd_testbed import Cluster, Member, releases, waiting
from etcd_testbed.ports import PORTS

from .driver import wait_listening

NGINX_CONFIG = """
daemon off;
master_process off;
pid {folder}/nginx.pid;
events {{}}
http {{
    access_log off;
    client_body_temp_path {folder}; proxy_temp_path {folder}; fastcgi_temp_path {folder};
    uwsgi_temp_path {folder}; scgi_temp_path {folder};
    server {{
        listen 127.0.0.1:{port} {ssl} http2;
        {certificate}
        location / {{ grpc_pass grpc://{upstream}; }}
    }}
}}
"""
ETCDCTL_FLAGS = {
    "ca_cert": "cacert",
    "client_cert": "cert",
    "client_key": "key",
    "username": "user",
    "password": "password",
}


@dataclass(frozen=True)
class Layout:
    """`proxy` is the scheme of an nginx with grpc_pass in front of each member. `common_name` is the client's."""

    tls: bool = False
    auth: bool = False
    grpc_only: bool = False
    gateway: bool = True
    proxy: str = ""
    common_name: str = ""
    password: bool = True


LAYOUTS = {
    "grpc_only_tls": Layout(tls=True, grpc_only=True),
    "grpc_only": Layout(grpc_only=True),
    "grpc_only_password": Layout(tls=True, auth=True, grpc_only=True),
    "gateway_off": Layout(gateway=False),
    "common_name": Layout(tls=True, auth=True, common_name="root", password=False),
    "common_name_and_password": Layout(tls=True, auth=True, common_name="etcd-1"),
    "nginx": Layout(proxy="http"),
    "nginx_tls_password": Layout(auth=True, proxy="https"),
}


class Site:
    """A cluster in a layout. The test bed's own client needs the gateway, so etcdctl verifies the results."""

    def __init__(self, cluster: Cluster, layout: Layout, folder: Path, stack: contextlib.ExitStack) -> None:
        self.cluster = cluster
        self.urls: dict[str, str] = {}
        self._layout = layout
        self._folder = folder
        self._stack = stack
        self._flags: dict[str, dict[str, Any]] = {}
        self.connection = self._credentials()

    def convert(self, **flags: object) -> None:
        """Restarts the members in the layout, with these additional flags."""
        for member in self.cluster.members:
            member.stop()
        for member in self.cluster.members:
            self.flags(member).update(flags)
            self.restart(member)
        self.connection["endpoints"] = list(self.urls.values())
        for member in self.cluster.members:
            self.wait_serving(member)

    def restart(self, member: Member) -> None:
        member.restart(wait=False, **self.flags(member))

    def flags(self, member: Member) -> dict[str, Any]:
        if member.name not in self._flags:
            url, flags = member.client_url, dict[str, Any](enable_grpc_gateway=self._layout.gateway)
            if self._layout.grpc_only:
                flags["listen_client_http_urls"] = f"{self.cluster.scheme}://127.0.0.1:{self._port()}"
            if self._layout.proxy:
                url = flags["advertise_client_urls"] = self._stack.enter_context(self._nginx(member))
            self.urls[member.name], self._flags[member.name] = url, flags
        return self._flags[member.name]

    def wait_serving(self, member: Member) -> None:
        def look() -> str | None:
            done = self._etcdctl(self.urls[member.name], "--command-timeout=1s", "get", "key")
            return done.stderr if done.returncode else None

        wait_listening(member.client_url)
        waiting.until(f"{member.name} to serve etcdctl", look)

    def etcdctl(self, *arguments: str) -> Any:
        done = self.run_etcdctl("--write-out=json", *arguments)
        assert done.returncode == 0, done.stderr
        return json.loads(done.stdout)

    def run_etcdctl(self, *arguments: str) -> subprocess.CompletedProcess[str]:
        return self._etcdctl(self.urls[self.cluster.live[0].name], *arguments)

    def _etcdctl(self, url: str, *arguments: str) -> subprocess.CompletedProcess[str]:
        flags = [f"--{flag}={self.connection[name]}" for name, flag in ETCDCTL_FLAGS.items() if name in self.connection]
        command = [str(releases.find(self.cluster.version).etcdctl), f"--endpoints={url}", *flags, *arguments]
        return subprocess.run(command, capture_output=True, text=True, check=False, env={})

    def _port(self) -> int:
        port = PORTS.take()
        self._stack.callback(PORTS.give_back, [port])
        return port

    def _credentials(self) -> dict[str, Any]:
        options = self.cluster.connection
        if self._layout.common_name:
            leaf = self.cluster.ca.issue_cert("client@testbed.example", common_name=self._layout.common_name)
            options["client_cert"] = options["client_key"] = str(self._folder / "client.pem")
            leaf.private_key_and_cert_chain_pem.write_to_path(options["client_cert"])
        if not self._layout.password:
            del options["username"], options["password"]
        if self._layout.proxy == "https":
            options["ca_cert"] = str(self._folder / "ca.pem")
            self.cluster.ca.cert_pem.write_to_path(options["ca_cert"])
        return options

    @contextlib.contextmanager
    def _nginx(self, member: Member) -> Iterator[str]:
        program = shutil.which("nginx") or shutil.which("nginx", path="/usr/sbin")
        assert program, "nginx is missing: run .ci/machine test-all"
        folder, port, is_tls = self._folder / f"nginx-{member.name}", self._port(), self._layout.proxy == "https"
        folder.mkdir()
        pem, config = folder / "server.pem", folder / "nginx.conf"
        self.cluster.ca.issue_cert("127.0.0.1").private_key_and_cert_chain_pem.write_to_path(pem)
        config.write_text(
            NGINX_CONFIG.format(
                folder=folder,
                port=port,
                ssl="ssl" if is_tls else "",
                certificate=f"ssl_certificate {pem}; ssl_certificate_key {pem};" if is_tls else "",
                upstream=member.client_url.removeprefix("http://"),
            )
        )
        url = f"{self._layout.proxy}://127.0.0.1:{port}"
        with subprocess.Popen([program, "-c", config, "-e", folder / "error.log"]) as process:
            try:
                wait_listening(url)
                yield url
            finally:
                process.kill()


@contextlib.contextmanager
def site_of(name: str, version: str, folder: Path, size: int) -> Iterator[Site]:
    """A running cluster that `Site.convert` puts into the named layout."""
    layout = LAYOUTS[name]
    with contextlib.ExitStack() as stack:
        cluster = Cluster(
            size,
            version=version,
            tls=layout.tls,
            auth=layout.auth,
            strict=False,
            timing="default" if size > 1 else "fast",
        )
        yield Site(stack.enter_context(cluster), layout, folder, stack)
