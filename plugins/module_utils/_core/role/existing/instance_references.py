# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds the role variables that point to a given etcd instance on the host. Names lack the prefix etcd_cluster_."""

from __future__ import annotations

import typing as t

from ...discovery.instance import host_of, urls_of
from ...discovery.launch import is_within, normal_path
from ...records.discovery import InstanceData
from ...records.options import Options
from ...service.listen_addresses import ListenAddress, bind_ip
from ...state.peer_urls import WILDCARD_ADDRESSES, are_loopback


def shared_directories(options: Options, instance: InstanceData) -> set[str]:
    """Returns the names of the role variables that point to a directory of this etcd instance."""
    settings = instance.get("settings", {})
    pairs = {
        "data_dir": (options.get("data_dir"), settings.get("data-dir")),
        "wal_dir": (options["desired"]["custom_wal_dir"], settings.get("wal-dir")),
        "config_dir": (options.get("config_dir"), instance.get("config_dir")),
    }
    return {name for name, (ours, theirs) in pairs.items() if ours and theirs and _is_same_path(ours, theirs)}


def _is_same_path(path: str, other_path: str) -> bool:
    return normal_path(path) == normal_path(other_path)


def shared_urls(options: Options, instance: InstanceData, by_name: bool = True) -> set[str]:
    """Returns the names of the role variables with a URL that connects to this etcd instance.

    With `by_name`, a host name is assumed to match any address of the instance except loopback.
    """
    if not instance.get("settings"):
        return set()
    served = []
    for instance_urls in urls_of(instance["settings"]).values():
        served += instance_urls
    local_hosts = {host_of(url) for url in (*served, *options.get("client_urls", ()))}
    urls_by_variable = {
        "client_urls": options.get("client_urls", []),
        "peer_urls": options.get("peer_urls", []),
        "metrics_urls": options.get("metrics_urls", []),
        # The other hosts check their own endpoints.
        "endpoints": [
            url for url in options.get("endpoints", ()) if host_of(url) in local_hosts or are_loopback([url])
        ],
    }

    def reaches_instance(url: str) -> bool:
        return any(_reaches(url, served_url, by_name) for served_url in served)

    return {name for name, urls in urls_by_variable.items() if any(reaches_instance(url) for url in urls)}


def _reaches(url: str, served_url: str, by_name: bool) -> bool:
    """Returns whether a connection to `url` may arrive at `served_url`. Both URLs must be of the same machine.

    With `by_name`, a host name in `url` is assumed to resolve to any address except loopback.
    """
    host = host_of(url)
    served_host = host_of(served_url)
    is_same_host = (bind_ip(host) or host.lower()) == (bind_ip(served_host) or served_host.lower())
    may_resolve = by_name and not bind_ip(host) and not are_loopback([served_url])
    return _port(url) == _port(served_url) and (is_same_host or may_resolve or served_host in WILDCARD_ADDRESSES)


def _port(url: str) -> str:
    return url.rpartition(":")[2]


def installation_conflicts(options: Options, instance: InstanceData) -> set[str]:
    """Returns the names of the role variables that would put a new member on this etcd's ports or inside its data."""
    urls = urls_of(instance["settings"])
    used_sockets = _sockets(urls["listen_peer_urls"] + urls["listen_client_urls"])
    listeners = {"peer_port": options.get("listen_peer_urls", []), "client_port": options.get("listen_client_urls", [])}
    conflicts = set()
    for name, listen_urls in listeners.items():
        for socket in _sockets(listen_urls):
            if any(socket.overlaps(used) for used in used_sockets):
                conflicts.add(name)
    if is_within(normal_path(options["data_dir"]), instance["settings"]["data-dir"]):
        conflicts.add("data_dir")
    return conflicts


def _sockets(urls: t.Iterable[str]) -> list[ListenAddress]:
    """Returns the IP address and port that each listen URL binds. A URL without both is omitted."""
    pairs = ((bind_ip(host_of(url)), _port(url)) for url in urls)
    return [ListenAddress(ip, int(port)) for ip, port in pairs if ip and port.isdecimal()]
