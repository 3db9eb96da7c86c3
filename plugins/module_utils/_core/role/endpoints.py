# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Note that this module util is **PRIVATE** to the collection. It can have breaking changes at any time.
# Do not use this from other collections or standalone plugins/modules!
"""The client URLs that the cluster's clients should use at each point of a run."""

from __future__ import annotations

import re
import typing as t

from .context import Context, Data

_LOOPBACK = re.compile(r"(?i)https?://(127[.]|localhost[:/]|\[::1\])")


def _inventory_urls(context: Context) -> dict[str, list[str]]:
    """By member name. During a TLS migration, these are the https URLs that the members do not advertise yet."""
    options = context.results("final_options" if context.entry_point == "migrate_tls" else "options")
    return {name: list(options[host]["client_urls"]) for name, host in context.host_of.items()}


def _voters(members: t.Iterable[Data]) -> dict[str, list[str]]:
    """By member ID. A learner rejects most requests."""
    return {member["id"]: list(member["client_urls"]) for member in members if not member["is_learner"]}


def _endpoints(context: Context, members: t.Iterable[t.Sequence[str]]) -> list[str]:
    """Sorted, so that the same members always give the same files."""
    preferred = {url.partition("://")[2]: url for urls in _inventory_urls(context).values() for url in reversed(urls)}
    urls = {preferred.get(url.partition("://")[2], url) for urls in members for url in urls}
    return sorted({url for url in urls if not _LOOPBACK.match(url)} or urls)


def endpoints_after(context: Context, moves: t.Iterable[Data]) -> list[str]:
    """The endpoints after these moves of the plan."""
    members = _voters(context.plan["members"])
    for move in moves:
        member = move["member"]
        if move["action"] == "remove":
            members.pop(member["id"], None)
        elif move["action"] == "promote":
            members[member["name"]] = _inventory_urls(context)[member["name"]]
    return _endpoints(context, members.values())


def voter_endpoints(context: Context, members: t.Iterable[Data]) -> list[str]:
    return _endpoints(context, _voters(members).values())


def client_endpoints(context: Context) -> list[str]:
    """Empty if the members are unknown."""
    if context.entry_point in ("check", "remove"):
        members = context["status" if context.entry_point == "check" else "removal"].get("members", ())
        return voter_endpoints(context, members)
    if "endpoints" in context["move"]:
        return list(context["move"]["endpoints"])
    unlisted = _voters(context.plan["unlisted"]).values()
    return _endpoints(context, [*_inventory_urls(context).values(), *unlisted])
