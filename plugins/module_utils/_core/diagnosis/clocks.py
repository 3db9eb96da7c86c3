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


def _min_offset(host: MemberHost) -> float:
    """Returns the lower bound of how many seconds the host's clock is ahead of the controller's."""
    _sent_at, answered_at = host.observed["requested"]
    return host.evidence["ended"] - answered_at


def _max_offset(host: MemberHost) -> float:
    """Returns the upper bound of how many seconds the host's clock is ahead of the controller's."""
    sent_at, _answered_at = host.observed["requested"]
    return host.evidence["began"] - sent_at


def seconds_ahead(observation: Observation, host: MemberHost) -> float:
    """Returns how far the host's clock is ahead of at least half of all clocks, or 0 if that is harmless.

    The controller's clock counts like that of a host, because it can be wrong too.
    """
    lead_on_controller = _min_offset(host)
    leads_on_hosts = [lead_on_controller - _max_offset(peer) for peer in observation.hosts]
    leads = sorted([lead_on_controller, *leads_on_hosts])
    median_lead = leads[len(leads) // 2]
    if median_lead > _HARMLESS_SECONDS:
        return median_lead
    return 0.0


def clock_skew(observation: Observation) -> t.Iterator[Finding]:
    """Yields a finding if the hosts' clocks differ, and another if the controller's differs from all of them."""
    yield from _skew_between_hosts(observation)
    differences = [_difference_from_controller(host) for host in observation.hosts]
    if differences and all(differences):
        step = _STEP.format("the controller and the hosts")
        message = "The clock of the controller differs from those of the hosts."
        yield Finding("clock_skew", message, step, evidence=tuple(differences))


def _difference_from_controller(host: MemberHost) -> str:
    """Describes how far the host's clock is from the controller's. Empty if the difference is harmless."""
    ahead = _min_offset(host)
    behind = -_max_offset(host)
    if ahead > _HARMLESS_SECONDS:
        return f"{host.name} is at least {ahead:.0f} s ahead of the controller"
    if behind > _HARMLESS_SECONDS:
        return f"the controller is at least {behind:.0f} s ahead of {host.name}"
    return ""


def _skew_between_hosts(observation: Observation) -> t.Iterator[Finding]:
    """Yields a finding if the hosts' clocks differ, as measured or as logged by etcd."""
    pairs = list(_skewed_pairs(observation.hosts))
    measured = [f"{ahead} is at least {seconds:.0f} s ahead of {behind}" for ahead, behind, seconds in pairs]
    # The measurement is only as exact as Ansible's overhead, so only etcd's own log shows a small difference.
    logged = []
    for host in observation.hosts:
        logged += [f"{host.name}: {line}" for line in host.evidence["complaints"] if "clock d" in line]
    if measured or logged:
        in_every_pair = [host.name for host in observation.hosts if all(host.name in pair for pair in pairs)]
        member = in_every_pair[0] if len(in_every_pair) == 1 else ""
        step = _STEP.format("the hosts")
        yield Finding("clock_skew", "The clocks of the hosts differ.", step, member, tuple(measured or logged))


def _skewed_pairs(hosts: t.Sequence[MemberHost]) -> t.Iterator[tuple[str, str, float]]:
    """Yields each pair of differing clocks: the member ahead, the member behind, and the least gap in seconds."""
    for ahead in hosts:
        for behind in hosts:
            seconds = _min_offset(ahead) - _max_offset(behind)
            if ahead is not behind and seconds > _SKEW_SECONDS:
                yield ahead.name, behind.name, seconds
