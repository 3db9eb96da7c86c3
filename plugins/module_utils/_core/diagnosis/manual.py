# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The remedies that no playbook applies: commands on a host, and changes to the inventory."""

from __future__ import annotations

import shlex
import typing as t

from ..records.evidence import KnownMember
from ..refusals import remedy as actions
from ..refusals.advice import FOREIGN, Advice, advise, either
from ..refusals.remedy import Command
from .observation import MemberHost
from .roster import Roster


def start(host: MemberHost, has_quorum: bool) -> Command:
    """Returns the instruction to start the host's member by hand."""
    if host.unit:
        # systemctl would wait for the member to be ready, and so for a quorum.
        verb = "start" if has_quorum else "start --no-block"
        text = f"systemctl {verb} {shlex.quote(host.unit)} on {host.host}"
    elif host.manifest:
        text = f"the kubelet does, from {host.manifest}"
    else:
        text = "as it was started before"
    return Command(text, actions.START, (host.host,))


def stop(host: MemberHost) -> Command:
    """Returns the instruction to stop the host's member by hand."""
    if host.unit:
        text = f"systemctl stop {shlex.quote(host.unit)} on {host.host}"
    elif host.manifest:
        copies = host.instance.get("manifest_copies", {}).get(host.manifest, [])
        text = f"move {' and '.join((host.manifest, *copies))} away on {host.host}"
    else:
        text = f"end its process on {host.host}"
    return Command(text, actions.STOP, (host.host,))


def enable(hosts: t.Iterable[MemberHost]) -> Advice:
    """Returns the advice to enable the hosts' units after a join. It is empty unless another tool manages them."""
    # The `remove` playbook disables another tool's unit, and `replace` does not change it.
    units = [f"{shlex.quote(host.unit)} on {host.host}" for host in hosts if host.unit]
    return Advice("", foreign="".join(f" After the join, run systemctl enable {unit}." for unit in units))


def first_start(roster: Roster, member: KnownMember) -> Advice:
    """Returns the way to start a registered member whose host no playbook can use yet."""
    place = ", ".join(member["peer_urls"])
    target = (roster.selector(member),)
    if roster.seen.context != FOREIGN:
        text = f"Add the host of {place} to the group, and run quorum.etcd.status again."
        return Advice(Command(text, actions.ADD_HOST, target))
    text = f"Start etcd at {place} with the settings that etcdctl member add printed."
    return Advice(Command(text, actions.FIRST_START, target))


def add_hosts(roster: Roster, members: t.Sequence[KnownMember]) -> Advice:
    """Returns the advice to add the hosts that have these members' data to the inventory group."""
    names = " or ".join(member["name"] for member in members)
    add = Command("add it to the group", actions.ADD_HOST, tuple(map(roster.selector, members)))
    return advise("If a host outside the group has the data of {}, {}, and run quorum.etcd.status again.", names, add)


def drop_hosts(hosts: t.Collection[str], verb: str = "remove") -> Command:
    """Returns the instruction to take these hosts out of the inventory group."""
    return Command(f"{verb} {', '.join(hosts)} from the group", actions.DROP_HOST, tuple(hosts))


def install_elsewhere(hosts: t.Collection[str]) -> Advice:
    """Returns the advice to join these hosts with the tool that manages the cluster, or to drop them from the group."""
    # No playbook installs a member of another tool's cluster, or changes a group that lacks one.
    install = f"Join {', '.join(hosts)} with the tool that manages the cluster."
    return either(install, advise("{}.", drop_hosts(hosts, "Remove")))


def bring_back(hosts: t.Collection[str]) -> Command:
    """Returns the instruction to make these hosts reachable again."""
    return Command(f"Bring back {', '.join(hosts)}.", actions.BRING_BACK, tuple(hosts))


def restore_names(roster: Roster) -> Advice:
    """Returns the advice to set the member names in the inventory back to those in the cluster."""
    # The playbooks would take a renamed host for another member.
    settings = " and ".join(f"of {host} to {name}" for host, name in roster.renamed.items())
    command = Command(f"Set etcd_cluster_member_name {settings}", actions.SET_NAME, tuple(roster.renamed))
    return advise("{}, and run quorum.etcd.status again.", command)
