# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The finding for a member that runs, but has no listener to which the modules can connect."""

from __future__ import annotations

import typing as t

from ..discovery.instance import host_of, urls_of
from ..state.finding import Finding
from ..state.peer_urls import WILDCARD_ADDRESSES, are_loopback
from .observation import MemberHost, Observation

UNIX_SOCKET_ONLY = "unix_socket_only"
_CLIENT_PORT = 2379


def listener_findings(observation: Observation, host: MemberHost) -> t.Iterator[Finding]:
    """Yields a finding if a running member that does not respond serves its clients only on Unix sockets."""
    settings = host.instance.get("settings", {})
    urls = urls_of(settings)
    if not host.is_running or urls["listen_client_urls"] or "http" in settings.get("listen-client-http-urls", ""):
        return
    listener = _listener_to_add(host, is_only_member=observation.voters == 1)
    flags = "listen-client-urls" if urls["client_urls"] else "listen-client-urls and advertise-client-urls"
    step = (
        f"Add a URL with a free port, such as {listener}, to its {flags}, and restart it. Restart one member at a time."
    )
    if listener.startswith("http:"):
        step += " Unlike the socket, the port has no file permissions: restrict it with TLS or a firewall."
    message = f"{host.name} serves clients only on a Unix socket, and the playbooks need a TCP listener."
    yield Finding(UNIX_SOCKET_ONLY, message, step, evidence=(f"listen-client-urls={settings['listen-client-urls']}",))


def _listener_to_add(host: MemberHost, is_only_member: bool) -> str:
    """Returns a client URL on which the member can listen, and which the hosts of any other members can reach."""
    settings = host.instance["settings"]
    urls = urls_of(settings)
    advertised = urls["client_urls"][:1]
    scheme = "https" if settings.get("cert-file") else "http"
    port = str(_CLIENT_PORT)
    if advertised:
        scheme = advertised[0].partition(":")[0]
        port = advertised[0].rpartition(":")[2]
    # etcd listens only on IP addresses, and advertised URLs may have names.
    addresses = [host_of(url) for url in urls["listen_peer_urls"] if host_of(url) not in WILDCARD_ADDRESSES]
    address = next(iter(addresses), host.address or "ADDRESS")
    is_local = are_loopback(advertised) if advertised else is_only_member
    if is_local:
        address = "127.0.0.1"
    return f"{scheme}://{address}:{port}"
