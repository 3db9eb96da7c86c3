# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Selects the next step for a member.

The repairs have one order, so that no two of them wait for each other:

1. Repair and start the members that have their data.
2. If those are too few for a quorum, follow `outage.py`.
3. End the joins that block other membership changes.
4. Bring back or remove the members whose hosts are missing.
5. Join the hosts without usable data, all in one run.
"""

from __future__ import annotations

import typing as t
from dataclasses import replace

from ..records.evidence import KnownMember
from ..refusals import refusal as codes
from ..refusals import terms
from ..refusals.advice import FOREIGN, Advice, Text, advise, either, in_order, join_advice
from ..refusals.remedy import REPLACE_HOSTS, RERUN, Command
from ..state.quorum import Quorum
from . import manual
from .observation import MemberHost
from .offers import LATER
from .outage import outage_step
from .rejoin import join_commands, removal_command, step_after_join, step_before_join, step_before_removal
from .roster import Roster, label_of, responds

_RESUME = advise("Start the member ({}).", Command("run this playbook again", RERUN))
_INSPECT = "The repair depends on the other hosts. Run quorum.etcd.status so that it inspects all of them."
_WITH_ITS_TOOL = "with the tool that installed it"


def start_step(roster: Roster, host: MemberHost, code: str) -> Text:
    """Returns the step that starts a member, once the cause with this code is repaired."""
    observation = roster.seen
    if observation.is_resumable:
        return _RESUME
    # The cluster needs a recovery, which starts the member.
    if host in roster.stopped and roster.is_outage and not roster.surviving_quorum.holds:
        return LATER
    # `restart` starts every stopped member, and restarts only those that it is given.
    playbook = Advice(terms.playbook("deploy"), foreign=terms.playbook("restart", members=host.name))
    if host.is_operable and _can_start_all(roster, host) and not observation.objection_to(playbook, code):
        return advise("Start the member ({}).", playbook)
    return advise("Start the member ({}).", manual.start(host, observation.has_quorum))


def _is_only_problem(roster: Roster, host: MemberHost) -> bool:
    """Returns whether all hosts were inspected, and no other member needs more than a start."""
    # The playbooks need every host, and start every stopped member.
    broken_peers = [peer for peer in (*roster.lost, *roster.blocked, *roster.removed) if peer is not host]
    return not (roster.seen.unseen or broken_peers)


def _can_start_all(roster: Roster, host: MemberHost) -> bool:
    """Returns whether a playbook can be expected to start the host's member, along with all other stopped members."""
    observation = roster.seen
    if roster.is_outage or not _is_only_problem(roster, host):
        return False
    if "members" in observation.cluster:
        return True
    # If no member responds, a playbook plans again after the start, and its planner cannot be asked about that.
    if roster.missing or roster.joining or roster.renamed or roster.unjoined or observation.blank_hosts:
        return False
    # `restart` would go on to restart the member, which it refuses for one of two.
    return observation.context != FOREIGN or observation.voters != 2


def restart_step(roster: Roster, host: MemberHost) -> Text:
    """Returns the step that clears the finding about a member's crashes. Suggests a restart only if it is safe."""
    is_safe = roster.seen.cluster.get("healthy") and roster.surviving_quorum.fault_tolerance
    # The playbook refuses while there is a finding about which cluster the hosts belong to.
    if is_safe and not roster.seen.identity and host.is_operable and _is_only_problem(roster, host):
        return advise("A restart clears this finding ({}).", terms.playbook("restart", members=host.name))
    return "This finding ends with the next deliberate restart, or after a day."


def rebuild_step(roster: Roster, host: MemberHost) -> Text:
    """Returns the step for a member that has lost its data."""
    if roster.is_incomplete:
        return _INSPECT
    if roster.is_outage:
        return outage_step(roster)
    if not roster.surviving_quorum.holds:
        return "Restart no member. Take a backup now (quorum.etcd.backup), and restore it."
    # The operator first decides whether the host of a removed member joins too.
    if roster.removed:
        return LATER
    return step_before_join(roster) or _rebuild_now(roster, host)


def _rebuild_now(roster: Roster, host: MemberHost) -> Text:
    """Returns the step that rebuilds a member from the others, assuming that nothing else must be repaired first."""
    if host.distribution:
        return host.distribution.alternative("replace")
    if not _can_join(host):
        remove = terms.playbook("remove", member=host.name, wipe_stale_data="true")
        return advise("Remove the member ({}), and join its host again {}.", remove, _WITH_ITS_TOOL)
    subject = "the member from the others" if len(roster.lost) == 1 else "all members without usable data"
    return advise("Rebuild {} ({}).{}", subject, join_commands(roster, host.name), step_after_join(roster))


def _can_join(host: MemberHost) -> bool:
    """Returns whether a playbook can give the host a new member."""
    return host.is_operable and not host.manifest


def restore_vote_step(roster: Roster, host: MemberHost) -> Text:
    """Returns the step that rebuilds a running member that wrongly treats itself or another voter as a learner."""
    if roster.is_incomplete:
        return _INSPECT
    if roster.lost or roster.removed:
        return LATER
    roster = replace(roster, lost=[host])
    return step_before_join(roster) or _rebuild_now(roster, host)


def wrong_data_step(roster: Roster, wrong: t.Container[str]) -> Text:
    """Returns the step that rebuilds the members named in `wrong`, whose data differs, and sets that data aside."""
    hosts = [host for host in roster.lost if host.name in wrong]
    if roster.seen.is_corrupt and not roster.seen.unseen:
        return _corrupt_alarm_step(roster, hosts)
    running = [host for host in hosts if host.is_running and not host.evidence["exit_reason"]]
    blocked = [host for host in roster.blocked if host not in roster.held]
    if not (roster.held and running):
        return rebuild_step(replace(roster, blocked=blocked), hosts[0])
    # etcd's initial corruption check keeps the right members from starting while a wrong one runs.
    follow_up: Text = "Then run quorum.etcd.status again."
    if not (roster.seen.unseen or blocked or roster.removed):
        follow_up = _rebuild_now(roster, hosts[0])
    return advise(
        "Stop the wrong members ({}), and start the right ones ({}). Writes fail until a quorum runs. {}",
        join_advice(", ", map(manual.stop, running)),
        join_advice(", ", (manual.start(host, has_quorum=len(roster.held) == 1) for host in roster.held)),
        follow_up,
    )


def _corrupt_alarm_step(roster: Roster, wrong_hosts: t.Sequence[MemberHost]) -> Advice:
    """Returns the step that replaces the members with wrong data while the CORRUPT alarm is active."""
    removals = join_advice(" and ", _removals_of_corrupt(roster, wrong_hosts))
    disarm = terms.playbook("maintain", accept=codes.CORRUPTION_PASSED)
    rejoin: Text = "quorum.etcd.status shows how"
    if len(wrong_hosts) == 1 and _can_join(wrong_hosts[0]):
        rejoin = terms.rebuild(wrong_hosts[0].name)
    template = "Remove the wrong members ({}), disarm the alarm ({}), and join them again ({})."
    return advise(template, removals, disarm, rejoin)


def _removals_of_corrupt(roster: Roster, hosts: t.Sequence[MemberHost]) -> t.Iterator[Advice]:
    """Yields the removal of each host's member in turn, with an override if only the alarms would refuse it."""
    blocked = roster.seen.cluster.get("_blocked_by_alarms", ())
    for count, host in enumerate(hosts, 1):
        removed_ids = sorted(member["id"] for member in roster.members_of(hosts[:count]) if not member["is_learner"])
        if removed_ids in blocked:
            yield terms.playbook("remove", member=host.name, accept=codes.WOULD_LOSE_QUORUM)
        else:
            yield terms.playbook("remove", member=host.name)


def readmit_step(roster: Roster, host: MemberHost) -> Text:
    """Returns the step for a host that still has a removed member's data: leave the group, or wipe it and rejoin."""
    leave = manual.drop_hosts([host.host], "Remove")
    prerequisite = step_before_join(roster)
    if prerequisite:
        return in_order(advise("{}, unless it is to join again.", leave), prerequisite)
    commands = join_commands(roster, host.name) if _can_join(host) else _WITH_ITS_TOOL
    others = ""
    if len(roster.lost) + len(roster.removed) > 1:
        others = ", together with the other hosts without usable data"
    rejoin = advise("Wipe its data and join it again{} ({}).{}", others, commands, step_after_join(roster))
    return either(advise("{}.", leave), rejoin)


def join_step(roster: Roster, name: str, member: KnownMember | None) -> Text:
    """Returns the step that joins a host without data as `name`. `member` is its entry in the member list, if any."""
    observation = roster.seen
    if observation.is_resumable:
        return _RESUME
    if roster.is_incomplete:
        return _INSPECT
    if roster.is_outage:
        return outage_step(roster)
    is_operable = observation.context != FOREIGN or any(
        host.name == name and _can_join(host) for host in roster.unjoined
    )
    if not is_operable and member and observation.has_quorum:
        remove = advise(
            "Remove the member ({}), and join its host {}.", removal_command(roster, member), _WITH_ITS_TOOL
        )
        return step_before_removal(roster, member) or remove
    if not is_operable and observation.has_quorum:
        inoperable = [host.host for host in roster.unjoined if not _can_join(host)]
        return manual.install_elsewhere([*observation.blank_hosts, *inoperable] or [name])
    if roster.lost or roster.removed:
        return LATER
    prerequisite = step_before_join(roster)
    if prerequisite:
        return prerequisite
    return advise("Join it to the cluster ({}).{}", join_commands(roster, name), step_after_join(roster))


def new_address_step(roster: Roster, host: MemberHost, is_configured: bool) -> Text:
    """Returns the step for a member whose address has changed.

    `is_configured` says whether the inventory, or the tool that manages the cluster, already has the new address.
    """
    if roster.seen.context == FOREIGN:
        command = f"etcdctl member update {host.data['member_id']} --peer-urls=URL"
        return f"Restore the address, or change the member's URLs and certificates, and run {command}."
    set_address = ""
    if not is_configured:
        address = host.address or "its address"
        set_address = f"Set etcd_cluster_address of {host.host} to {address}, also in any URLs that the inventory sets."
    if roster.seen.has_quorum and _is_only_problem(roster, host):
        return in_order(set_address, advise("Run {}.", terms.playbook("deploy")))
    if roster.seen.has_quorum and (roster.seen.unseen or len(roster.blocked) > roster.moved):
        return in_order(set_address, LATER)
    if roster.seen.has_quorum:
        # `deploy` would fail for the other members, whose repair waits for this one.
        remove = advise(
            "Otherwise, remove the member ({}), and join it again.", terms.playbook("remove", member=host.name)
        )
        return in_order("Restore the old address if you can.", remove)
    available = roster.surviving_quorum if roster.is_outage else roster.available_quorum
    if Quorum(available.voters, available.healthy - roster.moved).holds:
        return in_order(set_address, LATER)
    recover = advise("Run {}.", terms.playbook("recover", accept=codes.QUORUM_CAN_RETURN))
    return in_order("Restore the old addresses if you can.", join_advice(" ", ("Otherwise:", set_address, recover)))


def unreachable_host_step(roster: Roster, host: str) -> Text:
    """Returns the step for a host that Ansible cannot connect to."""
    observation = roster.seen
    hosted = roster.members_of(observation.hosts)
    own_members = [
        member
        for member in observation.members
        if member["name"] == observation.unreachable[host] and member not in hosted
    ]
    bring_back = manual.bring_back([host])
    if any(map(responds, own_members)):
        return "Its member still responds, so check Ansible's address and login for it."
    if roster.is_outage:
        return outage_step(roster)
    if not observation.has_quorum:
        follow_up = _INSPECT if roster.is_incomplete else LATER
        return in_order(bring_back, follow_up)
    if own_members:
        return in_order(bring_back, _retire_step(roster, own_members[0], "If it is lost"))
    if not (roster.unclaimed or roster.is_incomplete):
        # After a recovery, it has the data of the previous cluster.
        leave = advise("The cluster has no member there, so {}.", manual.drop_hosts([host]))
        return in_order(leave, advise("If it is to join, {}.", bring_back._replace(text="bring it back")))
    # The inventory may have another name for its member.
    steps = []
    for member in roster.unclaimed:
        if member in roster.missing and step_before_removal(roster, member) != LATER:
            condition = f"If it is lost, and is the host of {label_of(member)} ({', '.join(member['peer_urls'])})"
            steps.append(_retire_step(roster, member, condition))
    return in_order(bring_back, *steps, advise("If it has no member, {}.", manual.drop_hosts([host])))


def outside_group_step(roster: Roster, member: KnownMember) -> Text:
    """Returns the step for a member that is down, and has no host in the group."""
    if roster.is_outage:
        return outage_step(roster)
    if not roster.seen.has_quorum:
        return LATER
    keep_member = manual.add_hosts(roster, [member]) if member["name"] else manual.first_start(roster, member)
    return in_order(keep_member, _retire_step(roster, member, "Otherwise"))


def _retire_step(roster: Roster, member: KnownMember, condition: str) -> Text:
    """Returns the step that removes or moves a member whose host will not return. `condition` begins the sentence."""
    for host in roster.seen.hosts:
        if host.distribution:
            return f"{condition}: {host.distribution.alternative('remove')}"
    prerequisite = step_before_removal(roster, member)
    if prerequisite:
        return prerequisite
    remove = advise("{}, remove the member ({}).", condition, removal_command(roster, member))
    if not _can_swap(roster, member):
        return remove
    swap = Command("Put a new host in its place in the group", REPLACE_HOSTS, tuple(roster.seen.unreachable))
    return either(remove, advise("{} ({}).", swap, terms.rebuild(member["name"])))


def _can_swap(roster: Roster, member: KnownMember) -> bool:
    """Returns whether the `replace` playbook can move the member to a new host."""
    observation = roster.seen
    # The playbook would remove any other absent member too.
    is_only_absence = roster.absent == [member] and list(observation.unreachable.values()) == [member["name"]]
    other_problems = [*roster.lost, *roster.blocked, *roster.removed, *roster.unjoined, *roster.renamed]
    return observation.context != FOREIGN and is_only_absence and not other_problems
