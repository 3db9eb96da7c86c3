# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds the variables of a run that lead to a given etcd instance on the host."""

from __future__ import annotations

import typing as t

from ...discovery.instance import host_of, urls_of
from ...discovery.launch import is_within, normal_path
from ...records.discovery import InstanceData
from ...records.options import Options
from ...service.listen_addresses import ListenAddress, bind_ip
from ...state.peer_urls import WILDCARD_ADDRESSES, are_loopback


def shared_directories(options: Options, instance: InstanceData) -> set[str]:
    """Like the other functions here, it returns the names of variables without their prefix."""
    settings = instance.get("settings", {})
    pairs = {
        "data_dir": (options.get("data_dir"), settings.get("data-dir")),
        "wal_dir": (options["desired"]["custom_wal_dir"], settings.get("wal-dir")),
        "config_dir": (options.get("config_dir"), instance.get("config_dir")),
    }
    return {name for name, (ours, theirs) in pairs.items() if ours and theirs and _is_same(ours, theirs)}


def _is_same(path: str, other: str) -> bool:
    return normal_path(path) == normal_path(other)


def shared_urls(options: Options, instance: InstanceData, by_name: bool = True) -> set[str]:
    """The variables that connect to the instance. `by_name` lets a name match any external address."""
    if not instance.get("settings"):
        return set()
    served = [url for some in urls_of(instance["settings"]).values() for url in some]
    local = {host_of(url) for url in (*served, *options.get("client_urls", ()))}
    urls = {
        "client_urls": options.get("client_urls", []),
        "peer_urls": options.get("peer_urls", []),
        "metrics_urls": options.get("metrics_urls", []),
        # The other hosts check their own endpoints.
        "endpoints": [url for url in options.get("endpoints", ()) if host_of(url) in local or are_loopback([url])],
    }
    return {name for name, some in urls.items() if any(_reaches(url, one, by_name) for url in some for one in served)}


def _reaches(url: str, served: str, by_name: bool) -> bool:
    """Both URLs are on this host."""
    ours, theirs = (bind_ip(host_of(one)) or host_of(one).lower() for one in (url, served))
    may_resolve = by_name and not bind_ip(host_of(url)) and not are_loopback([served])
    return _port(url) == _port(served) and (ours == theirs or may_resolve or host_of(served) in WILDCARD_ADDRESSES)


def _port(url: str) -> str:
    return url.rpartition(":")[2]


def installation_conflicts(options: Options, instance: InstanceData) -> set[str]:
    """What else a new member would share with the instance."""
    urls = urls_of(instance["settings"])
    used = _sockets(urls["listen_peer_urls"] + urls["listen_client_urls"])
    ours = {"peer_port": options.get("listen_peer_urls", []), "client_port": options.get("listen_client_urls", [])}
    found = {
        name for name, some in ours.items() if any(one.overlaps(other) for one in _sockets(some) for other in used)
    }
    is_nested = is_within(normal_path(options["data_dir"]), instance["settings"]["data-dir"])
    return found | {"data_dir"} if is_nested else found


def _sockets(urls: t.Iterable[str]) -> list[ListenAddress]:
    pairs = ((bind_ip(host_of(url)), _port(url)) for url in urls)
    return [ListenAddress(ip, int(port)) for ip, port in pairs if ip and port.isdecimal()]
