# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Builds Prometheus scrape targets for the members."""

from __future__ import annotations

import re
import typing as t
from dataclasses import dataclass

from ..state.peer_urls import WILDCARD_ADDRESSES

_LOOPBACK = re.compile(r"127[.]|localhost$|\[::1\]$")


@dataclass(frozen=True)
class ScrapedMember:
    """A member from the inventory. `address` is its host's advertised address, with IPv6 in brackets."""

    name: str
    address: str
    metrics_urls: t.Sequence[str]
    client_urls: t.Sequence[str]


def scrape_targets(cluster: str, members: t.Iterable[ScrapedMember]) -> list[dict[str, t.Any]]:
    """Returns the content of a Prometheus file_sd_configs file, with the labels that the alert rules use."""
    targets = []
    for member in members:
        scheme, address = _scraped_url(member)
        # `__scheme__` overrides the scheme in the scrape configuration (prometheus scrape/target.go PopulateLabels).
        labels = {"__scheme__": scheme, "cluster": cluster, "member": member.name}
        targets.append({"targets": [address], "labels": labels})
    return targets


def _scraped_url(member: ScrapedMember) -> tuple[str, str]:
    """Returns the scheme and `host:port` to scrape: of the first non-loopback metrics URL, or else client URL."""
    urls = [_split_url(url) for url in (*member.metrics_urls, *member.client_urls)]
    external_urls = [(scheme, host, port) for scheme, host, port in urls if not _LOOPBACK.match(host)]
    # If all are loopback URLs, Prometheus is assumed to run on the member's host.
    scheme, host, port = (external_urls or urls)[0]
    if host in WILDCARD_ADDRESSES:
        host = member.address
    return scheme, f"{host}:{port}"


def _split_url(url: str) -> tuple[str, str, str]:
    """Returns the scheme, the host and the port of a URL. The first two are in lowercase."""
    scheme, _separator, rest = url.strip().rstrip("/").partition("://")
    host, _colon, port = rest.rpartition(":")
    return scheme.lower(), host.lower(), port
