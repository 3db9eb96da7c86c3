# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The commands that remove members from a cluster with quorum, and join their hosts again."""

from __future__ import annotations

from ..records.evidence import KnownMember
from ..refusals import refusal as codes
from ..refusals import terms
from ..refusals.advice import FOREIGN, Advice, Text, advise, either, joined
from ..state.hosts import ABSENT, DATA, EMPTY
from . import manual
from .observation import MemberHost
from .offers import LATER
from .roster import Roster, label_of, responds


def removal(roster: Roster, member: KnownMember) -> Advice:
    return terms.playbook("remove", member=roster.selector(member))


def before_removal(roster: Roster, member: KnownMember) -> Text:
    """Returns the step that must precede the removal of a member that is down. Empty if there is none."""
    if not roster.joining or member in roster.joining:
        return ""
    return _end_join(roster, roster.joining[0])


def before_join(roster: Roster) -> Text:
    """Returns the step that must precede a join. The playbooks need every host, and add one member at a time."""
    seen = roster.seen
    if not seen.has_quorum or seen.unseen or roster.missing or roster.stopped or roster.blocked or roster.is_disputed:
        return LATER
    if roster.renamed:
        return manual.restore_names(roster)
    if seen.context == FOREIGN and seen.blank_hosts:
        return manual.install_elsewhere(seen.blank_hosts)
    if not roster.joining:
        return ""
    first = roster.joining[0]
    removed_first = roster.members_of(_to_remove_first(roster))
    if removed_first[:1] == roster.joining:
        return ""
    # The playbook itself finishes a single join on a host of the group.
    if len(roster.joining) == 1 and first not in roster.absent and not removed_first:
        return ""
    return _end_join(roster, first)


def _end_join(roster: Roster, member: KnownMember) -> Text:
    """Returns the step that finishes or cancels a join."""
    if member in roster.missing or member in roster.members_of([*roster.stopped, *roster.blocked]):
        return LATER
    cause = f"The unfinished join of {label_of(member)} blocks other membership changes. "
    remove = advise("Remove that member ({}).", removal(roster, member))
    if not responds(member) or member in roster.members_of(roster.lost):
        return cause + remove
    return cause + either(advise("Promote it ({}).", terms.manual_promotion(member["id"])), remove)


def join_commands(roster: Roster, name: str) -> Advice:
    """Returns the commands that give every host without usable data a member. `name` is the member of one of them."""
    removed_first = _to_remove_first(roster)
    commands = [removal(roster, member) for member in roster.members_of(removed_first)]
    rebuilt = _rebuilt_host(roster)
    name = rebuilt.name if rebuilt else name
    hosts = [*roster.lost, *roster.removed, *roster.unjoined]
    if roster.lost or roster.seen.context == FOREIGN:
        consents = _consents([host for host in hosts if host.name != name])
        commands.append(terms.playbook("replace", member=name, **consents))
    else:
        commands.append(terms.playbook("deploy", **_consents(hosts)))
    return joined(" and then ", commands)


def after_join(roster: Roster) -> Advice:
    disabled = [host for host in (*roster.removed, *roster.unjoined) if not host.observed["service"]["enabled"]]
    return manual.enable([*_to_remove_first(roster), *disabled])


def _is_voter(roster: Roster, host: MemberHost) -> bool:
    return roster.seen.member_of(host) not in roster.joining


def _rebuilt_host(roster: Roster) -> MemberHost | None:
    """Returns the host to name to `replace`, which can remove one voting member that still has a WAL."""
    with_wal = [host for host in roster.lost if host.data["state"] == DATA and _is_voter(roster, host)]
    return next(iter([*with_wal, *roster.lost]), None)


def _to_remove_first(roster: Roster) -> list[MemberHost]:
    """Returns the other lost members with a WAL, which `replace` would try to start. A learner comes first."""
    with_wal = [host for host in roster.lost if host.data["state"] == DATA]
    voters = [host for host in with_wal if _is_voter(roster, host)]
    learners = [host for host in with_wal if not _is_voter(roster, host)]
    return [*learners, *voters[1:]]


def _consents(hosts: list[MemberHost]) -> dict[str, str]:
    """Returns the variables that let these hosts join without their data."""
    consents = {}
    if any(host.data["state"] != DATA and not host.observed["host"]["past"]["unfinished"] for host in hosts):
        consents["accept"] = codes.DATA_LOST
    if any(host.data["state"] not in (ABSENT, EMPTY) for host in hosts):
        consents["wipe_stale_data"] = "true"
    return consents
