# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The client URLs that the cluster's clients should use at each point of a run."""

from __future__ import annotations

import re
import typing as t

from ...records.cluster import MemberData, MoveData
from ..run.state import Run

_LOOPBACK = re.compile(r"(?i)https?://(127[.]|localhost[:/]|\[::1\])")


def address_of(url: str) -> str:
    """Returns a URL without its scheme."""
    return url.partition("://")[2]


def _scheme_of(url: str) -> str:
    return url.partition("://")[0]


def _inventory_urls(run: Run) -> dict[str, list[str]]:
    """Returns the client URLs that the inventory gives each member, by member name.

    During a TLS migration, these are the https URLs that the members do not advertise yet.
    """
    options = run.before_migration["final_options"] if run.operation.changes_scheme else run.options_of
    return {name: list(options[host]["client_urls"]) for name, host in run.host_of.items()}


def _voter_urls(members: t.Iterable[MemberData]) -> dict[str, list[str]]:
    """Returns the client URLs of each voting member, by member ID."""
    # A learner rejects most requests.
    return {member["id"]: list(member["client_urls"]) for member in members if not member["is_learner"]}


def _as_endpoints(run: Run, urls_per_member: t.Iterable[t.Sequence[str]]) -> list[str]:
    """Returns the members' client URLs as one endpoint list, with loopback URLs only if there are no others.

    If the inventory has the same host and port, its first such URL decides between http and https.
    """
    preferred_urls = {}
    for urls in _inventory_urls(run).values():
        for url in reversed(urls):
            preferred_urls[address_of(url)] = url
    endpoints: set[str] = set()
    for member_urls in urls_per_member:
        endpoints.update(preferred_urls.get(address_of(url), url) for url in member_urls)
    remote_endpoints = {url for url in endpoints if not _LOOPBACK.match(url)}
    # Sorted, so that the same members always give the same files.
    return sorted(remote_endpoints or endpoints)


def inventory_endpoints(run: Run, only: str = "") -> list[str]:
    """Returns the endpoints of all members in the inventory, or of the member that `only` names."""
    return _as_endpoints(run, (urls for name, urls in _inventory_urls(run).items() if only in ("", name)))


def endpoints_after(run: Run, moves: t.Iterable[MoveData]) -> list[str]:
    """Returns the endpoints of the voting members once the removals and promotions among `moves` are done."""
    voter_urls = _voter_urls(run.plan["members"])
    for move in moves:
        member = move["member"]
        if move["action"] == "remove":
            voter_urls.pop(member["id"], None)
        elif move["action"] == "promote":
            voter_urls[member["name"]] = _inventory_urls(run)[member["name"]]
    return _as_endpoints(run, voter_urls.values())


def voter_endpoints(run: Run, members: t.Iterable[MemberData]) -> list[str]:
    return _as_endpoints(run, _voter_urls(members).values())


def client_endpoints(run: Run) -> list[str]:
    """Returns the endpoints that the clients should have at this point of the run. Empty if the members are unknown."""
    if run.operation.uses_member_list:
        membership = run.status if run.operation.compares else run.removal
        return voter_endpoints(run, membership.get("members", ()))
    if run.maybe_move:
        return list(run.move["endpoints"])
    if run.handover:
        return url_transition(run).lasting
    return _final_endpoints(run)


def _final_endpoints(run: Run) -> list[str]:
    """Returns the endpoints after the whole plan: the inventory's members, and the voters that it does not list."""
    unlisted = _voter_urls(run.plan["unlisted"]).values()
    return _as_endpoints(run, [*_inventory_urls(run).values(), *unlisted])


def _served_urls(run: Run, urls: t.Iterable[str], is_deployed: bool) -> set[str]:
    """Returns each URL with every scheme that its member accepts: after the run if `is_deployed`, else before it.

    During a TLS migration, a member accepts both schemes but advertises only one.
    """
    schemes_by_address = _accepted_schemes(run, is_deployed)
    served: set[str] = set()
    for url in urls:
        address = address_of(url)
        schemes = schemes_by_address.get(address) or [_scheme_of(url)]
        served.update(f"{scheme}://{address}" for scheme in schemes)
    return served


def _accepted_schemes(run: Run, is_deployed: bool) -> dict[str, list[str]]:
    """Returns the URL schemes that work at each client address: after the run if `is_deployed`, else before it."""
    schemes = {}
    for host, observed in run.reachable.items():
        options = run.options_of[host]
        # A change is a pair of the running value and the new value.
        running = None if is_deployed else observed["host"]["changes"].get("listen-client-urls", [None])[0]
        listeners = running.split(",") if running else options["listen_client_urls"]
        for url in options["client_urls"]:
            port = ":" + url.rpartition(":")[2]
            schemes[address_of(url)] = [_scheme_of(listener) for listener in listeners if listener.endswith(port)]
    if run.operation.uses_member_list:
        # `check` and `remove` do not inspect the members' settings.
        for member in run.status.get("members", ()):
            for url in member["client_urls"]:
                schemes.setdefault(address_of(url), []).append(_scheme_of(url))
    return schemes


def served_now(run: Run, urls: t.Iterable[str]) -> set[str]:
    """Returns each URL with every scheme that its member accepted when the hosts were inspected."""
    return _served_urls(run, urls, is_deployed=False)


def remaining_urls(run: Run) -> set[str]:
    """Returns the client URLs that work once the run has made its changes."""
    return _served_urls(run, client_endpoints(run), is_deployed=True)


class UrlTransition(t.NamedTuple):
    """The client URLs that work before and after a plan. `lasting` has the final endpoints that work throughout."""

    before: t.AbstractSet[str]
    after: t.AbstractSet[str]
    lasting: list[str]

    @property
    def closing(self) -> list[str]:
        """The client URLs that work before the plan, but not after it."""
        return sorted(self.before - self.after)

    @property
    def affects_all(self) -> bool:
        """Whether the plan closes a whole URL scheme or every address.

        Otherwise, any client with current files has an endpoint that stays open.
        """
        if not self.closing:
            return False
        remaining_schemes = {url.partition(":")[0] for url in self.after}
        closes_scheme = any(url.partition(":")[0] not in remaining_schemes for url in self.closing)
        return closes_scheme or not self.lasting


def url_transition(run: Run) -> UrlTransition:
    """Returns the client URLs that work before, after and throughout the plan. All are empty if nothing is planned."""
    if run.operation.uses_member_list or not run.plan["plan"]:
        return UrlTransition(set(), set(), [])
    # The URLs of a member that is down no longer work, so its repair closes nothing.
    serving = [member for member in run.plan["members"] if member["healthy"] or member["name"] in run.plan["connected"]]
    before = served_now(run, voter_endpoints(run, serving))
    final = _final_endpoints(run)
    after = _served_urls(run, final, is_deployed=True)
    return UrlTransition(before, after, lasting=[url for url in final if url in before])
