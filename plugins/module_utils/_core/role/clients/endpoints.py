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


def _inventory_urls(run: Run) -> dict[str, list[str]]:
    """By member name. During a TLS migration, these are the https URLs that the members do not advertise yet."""
    options = run.before_migration["final_options"] if run.operation.changes_scheme else run.options_of
    return {name: list(options[host]["client_urls"]) for name, host in run.host_of.items()}


def _voters(members: t.Iterable[MemberData]) -> dict[str, list[str]]:
    """By member ID. A learner rejects most requests."""
    return {member["id"]: list(member["client_urls"]) for member in members if not member["is_learner"]}


def _endpoints(run: Run, members: t.Iterable[t.Sequence[str]]) -> list[str]:
    """Sorted, so that the same members always give the same files."""
    preferred = {url.partition("://")[2]: url for urls in _inventory_urls(run).values() for url in reversed(urls)}
    urls = {preferred.get(url.partition("://")[2], url) for urls in members for url in urls}
    return sorted({url for url in urls if not _LOOPBACK.match(url)} or urls)


def inventory_endpoints(run: Run, only: str = "") -> list[str]:
    """Those of all hosts, or of one member."""
    return _endpoints(run, (urls for name, urls in _inventory_urls(run).items() if only in ("", name)))


def endpoints_after(run: Run, moves: t.Iterable[MoveData]) -> list[str]:
    """The endpoints after these moves of the plan."""
    members = _voters(run.plan["members"])
    for move in moves:
        member = move["member"]
        if move["action"] == "remove":
            members.pop(member["id"], None)
        elif move["action"] == "promote":
            members[member["name"]] = _inventory_urls(run)[member["name"]]
    return _endpoints(run, members.values())


def voter_endpoints(run: Run, members: t.Iterable[MemberData]) -> list[str]:
    return _endpoints(run, _voters(members).values())


def client_endpoints(run: Run) -> list[str]:
    """Empty if the members are unknown."""
    if run.operation.uses_member_list:
        members = (run.status if run.operation.compares else run.removal).get("members", ())
        return voter_endpoints(run, members)
    if run.maybe_move:
        return list(run.move["endpoints"])
    return transition(run).lasting if run.handover else _final_endpoints(run)


def _final_endpoints(run: Run) -> list[str]:
    unlisted = _voters(run.plan["unlisted"]).values()
    return _endpoints(run, [*_inventory_urls(run).values(), *unlisted])


def _served(run: Run, urls: t.Iterable[str], is_deployed: bool) -> set[str]:
    """These addresses with each scheme that their member accepts. During a TLS migration, it advertises only one."""
    options, schemes = run.options_of, {}
    for host, observed in run.reachable.items():
        running = None if is_deployed else observed["host"]["changes"].get("listen-client-urls", [None])[0]
        listeners = running.split(",") if running else options[host]["listen_client_urls"]
        for url in options[host]["client_urls"]:
            port = ":" + url.rpartition(":")[2]
            schemes[url.partition("://")[2]] = [one.partition("://")[0] for one in listeners if one.endswith(port)]
    # These two do not inspect the members' settings.
    members = run.status.get("members", ()) if run.operation.uses_member_list else ()
    for scheme, _separator, address in (url.partition("://") for member in members for url in member["client_urls"]):
        schemes.setdefault(address, []).append(scheme)
    parts = [url.partition("://") for url in urls]
    return {f"{scheme}://{address}" for own, _separator, address in parts for scheme in schemes.get(address) or [own]}


def served_now(run: Run, urls: t.Iterable[str]) -> set[str]:
    """The URLs that worked at these addresses when the hosts were inspected."""
    return _served(run, urls, is_deployed=False)


def remaining_urls(run: Run) -> set[str]:
    """The URLs that work once the run has made its changes."""
    return _served(run, client_endpoints(run), is_deployed=True)


class Transition(t.NamedTuple):
    """The URLs that work before and after a plan, and the final endpoints that work throughout."""

    before: t.AbstractSet[str]
    after: t.AbstractSet[str]
    lasting: list[str]

    @property
    def closing(self) -> list[str]:
        return sorted(self.before - self.after)

    @property
    def affects_all(self) -> bool:
        """Whether a scheme or every address closes. Otherwise, current files have an endpoint that remains."""
        schemes = {url.partition(":")[0] for url in self.after}
        return bool(self.closing) and not (self.lasting and all(url.split(":")[0] in schemes for url in self.closing))


def transition(run: Run) -> Transition:
    """The URLs of a member that is down work no longer, so its repair closes nothing."""
    if run.operation.uses_member_list or not run.plan["plan"]:
        return Transition(set(), set(), [])
    serving = [one for one in run.plan["members"] if one["healthy"] or one["name"] in run.plan["connected"]]
    before, final = served_now(run, voter_endpoints(run, serving)), _final_endpoints(run)
    return Transition(before, _served(run, final, is_deployed=True), [url for url in final if url in before])
