# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Compares the clocks of the hosts with each other, and with that of the controller."""

from __future__ import annotations

import typing as t

from ..state.finding import Finding
from .observation import MemberHost, Observation

# etcd warns from this difference on (server/etcdserver/api/rafthttp/probing_status.go).
_SKEW_SECONDS = 1.0
# The role's certificates are valid from this long before they are issued.
_HARMLESS_SECONDS = 600.0
_STEP = "Check timedatectl on {}, and run a time service. A wrong date invalidates certificates."


def _offset(host: MemberHost) -> tuple[float, float]:
    """Returns the bounds of how far the host's clock is ahead of the controller's."""
    before, after = host.observed["requested"]
    return host.evidence["ended"] - after, host.evidence["began"] - before


def seconds_ahead(seen: Observation, host: MemberHost) -> float:
    """Returns how far the host's clock is ahead of at least half of all clocks, or 0 if that is harmless.

    The controller's clock counts like that of a host, because it can be wrong too.
    """
    least = _offset(host)[0]
    leads = sorted([least, *(least - _offset(other)[1] for other in seen.hosts)])
    lead = leads[len(leads) // 2]
    return lead if lead > _HARMLESS_SECONDS else 0.0


def clock_skew(seen: Observation) -> t.Iterator[Finding]:
    """Reports hosts that disagree with each other, and a controller that disagrees with all of them."""
    yield from _between_hosts(seen)
    differences = [_difference_from_controller(host) for host in seen.hosts]
    if differences and all(differences):
        step = _STEP.format("the controller and the hosts")
        message = "The clock of the controller differs from those of the hosts."
        yield Finding("clock_skew", message, step, evidence=tuple(differences))


def _difference_from_controller(host: MemberHost) -> str:
    least, most = _offset(host)
    if least > _HARMLESS_SECONDS:
        return f"{host.name} is at least {least:.0f} s ahead of the controller"
    if -most > _HARMLESS_SECONDS:
        return f"the controller is at least {-most:.0f} s ahead of {host.name}"
    return ""


def _between_hosts(seen: Observation) -> t.Iterator[Finding]:
    """The bounds are as wide as Ansible's overhead, so only etcd's own log shows a small difference."""
    pairs = [
        (ahead.name, behind.name, seconds)
        for ahead in seen.hosts
        for behind in seen.hosts
        for seconds in [_offset(ahead)[0] - _offset(behind)[1]]
        if ahead is not behind and seconds > _SKEW_SECONDS
    ]
    measured = [f"{ahead} is at least {seconds:.0f} s ahead of {behind}" for ahead, behind, seconds in pairs]
    logged = [
        f"{host.name}: {line}" for host in seen.hosts for line in host.evidence["complaints"] if "clock d" in line
    ]
    if measured or logged:
        common = [host.name for host in seen.hosts if all(host.name in pair for pair in pairs)]
        member = common[0] if len(common) == 1 else ""
        step = _STEP.format("the hosts")
        yield Finding("clock_skew", "The clocks of the hosts differ.", step, member, tuple(measured or logged))
