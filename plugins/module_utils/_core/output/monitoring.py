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
    """The content of a Prometheus file_sd_configs file, with the labels that the alert rules use.

    `__scheme__` overrides the scheme in the scrape configuration (prometheus scrape/target.go PopulateLabels).
    """
    return [
        {
            "targets": [address],
            "labels": {"__scheme__": scheme, "cluster": cluster, "member": member.name},
        }
        for member in members
        for scheme, address in [_scraped_url(member)]
    ]


def _scraped_url(member: ScrapedMember) -> tuple[str, str]:
    """The scheme and address of the first non-loopback URL, preferring metrics URLs to client URLs.

    If all are loopback URLs, Prometheus is assumed to run on the member's host.
    """
    split = [_parts(url) for url in (*member.metrics_urls, *member.client_urls)]
    scheme, host, port = next((parts for parts in split if not _LOOPBACK.match(parts[1])), split[0])
    return scheme, f"{member.address if host in WILDCARD_ADDRESSES else host}:{port}"


def _parts(url: str) -> tuple[str, str, str]:
    scheme, _separator, rest = url.strip().rstrip("/").partition("://")
    host, _colon, port = rest.rpartition(":")
    return scheme.lower(), host.lower(), port
