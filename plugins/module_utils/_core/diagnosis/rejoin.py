# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The commands that remove members from a cluster with quorum, and join their hosts again."""

from __future__ import annotations

from ..records.evidence import KnownMember
from ..refusals import refusal as codes
from ..refusals import terms
from ..refusals.advice import FOREIGN, Advice, Text, advise, either, join_advice
from ..state.hosts import ABSENT, DATA, EMPTY
from . import manual
from .observation import MemberHost
from .offers import LATER
from .roster import Roster, label_of, responds


def removal_command(roster: Roster, member: KnownMember) -> Advice:
    """Returns the playbook command that removes the member."""
    return terms.playbook("remove", member=roster.selector(member))


def step_before_removal(roster: Roster, member: KnownMember) -> Text:
    """Returns the step that must precede the removal of a member that is down. Empty if there is none."""
    if not roster.joining or member in roster.joining:
        return ""
    return _end_join_step(roster, roster.joining[0])


def step_before_join(roster: Roster) -> Text:
    """Returns the step that must be taken before a host can join the cluster. Empty if there is none."""
    observation = roster.seen
    # The playbooks need every host, and add one member at a time.
    if (
        not observation.has_quorum
        or observation.unseen
        or roster.missing
        or roster.stopped
        or roster.blocked
        or roster.is_disputed
    ):
        return LATER
    if roster.renamed:
        return manual.restore_names(roster)
    if observation.context == FOREIGN and observation.blank_hosts:
        return manual.install_elsewhere(observation.blank_hosts)
    if not roster.joining:
        return ""
    joiner = roster.joining[0]
    removed_first = roster.members_of(_to_remove_first(roster))
    if removed_first[:1] == roster.joining:
        return ""
    # The playbook itself finishes a single join on a host of the group.
    if len(roster.joining) == 1 and joiner not in roster.absent and not removed_first:
        return ""
    return _end_join_step(roster, joiner)


def _end_join_step(roster: Roster, member: KnownMember) -> Text:
    """Returns the step that promotes or removes a member whose unfinished join blocks other membership changes."""
    if member in roster.missing or member in roster.members_of([*roster.stopped, *roster.blocked]):
        return LATER
    cause = f"The unfinished join of {label_of(member)} blocks other membership changes. "
    remove = advise("Remove that member ({}).", removal_command(roster, member))
    if not responds(member) or member in roster.members_of(roster.lost):
        return cause + remove
    return cause + either(advise("Promote it ({}).", terms.manual_promotion(member["id"])), remove)


def join_commands(roster: Roster, name: str) -> Advice:
    """Returns the playbook commands that join all hosts without usable data. `name` is one such host's member name."""
    removed_first = _to_remove_first(roster)
    commands = [removal_command(roster, member) for member in roster.members_of(removed_first)]
    rebuilt = _host_to_replace(roster)
    if rebuilt:
        name = rebuilt.name
    hosts = [*roster.lost, *roster.removed, *roster.unjoined]
    if roster.lost or roster.seen.context == FOREIGN:
        consents = _consent_variables([host for host in hosts if host.name != name])
        commands.append(terms.playbook("replace", member=name, **consents))
    else:
        commands.append(terms.playbook("deploy", **_consent_variables(hosts)))
    return join_advice(" and then ", commands)


def step_after_join(roster: Roster) -> Advice:
    """Returns the advice to enable the systemd units that would otherwise stay disabled after their hosts join."""
    disabled = [host for host in (*roster.removed, *roster.unjoined) if not host.observed["service"]["enabled"]]
    return manual.enable([*_to_remove_first(roster), *disabled])


def _is_voter(roster: Roster, host: MemberHost) -> bool:
    """Returns whether the host's member is neither a learner nor unstarted."""
    return roster.seen.member_of(host) not in roster.joining


def _host_to_replace(roster: Roster) -> MemberHost | None:
    """Returns the host without usable data to pass to the `replace` playbook, or None if no member has lost data."""
    if not roster.lost:
        return None
    # The playbook can remove one voting member that still has a WAL.
    for host in roster.lost:
        if host.data["state"] == DATA and _is_voter(roster, host):
            return host
    return roster.lost[0]


def _to_remove_first(roster: Roster) -> list[MemberHost]:
    """Returns the hosts with unusable data whose members must be removed before `replace` runs, learners first."""
    with_wal = [host for host in roster.lost if host.data["state"] == DATA]
    voters = [host for host in with_wal if _is_voter(roster, host)]
    learners = [host for host in with_wal if not _is_voter(roster, host)]
    # The playbook removes one voting member itself, and would try to start the other members that have a WAL.
    return [*learners, *voters[1:]]


def _consent_variables(hosts: list[MemberHost]) -> dict[str, str]:
    """Returns the variables that let these hosts join without their data."""
    consents = {}
    if any(host.data["state"] != DATA and not host.observed["host"]["past"]["unfinished"] for host in hosts):
        consents["accept"] = codes.DATA_LOST
    if any(host.data["state"] not in (ABSENT, EMPTY) for host in hosts):
        consents["wipe_stale_data"] = "true"
    return consents
