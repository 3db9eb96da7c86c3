# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The next step if the members on the inspected hosts are too few for a quorum. Its remedies lose more and more."""

from __future__ import annotations

from ..archive.health import has_archive
from ..backup.backups import continuing, newest_of
from ..backup.point_in_time import END
from ..records.evidence import KnownMember
from ..refusals import refusal as codes
from ..refusals import terms
from ..refusals.advice import FOREIGN, Content, Text, advise, in_order
from ..state.hosts import ABSENT, EMPTY
from . import manual
from .offers import LATER
from .roster import Roster


def outage_step(roster: Roster) -> Text:
    awaited = _awaited_voter(roster)
    if awaited and roster.stopped:
        return LATER
    remedies = _without_loss(roster, awaited)
    running = [member["name"] for member in roster.running_elsewhere]
    if running:
        # A recovery could neither read their data nor stop them.
        return in_order(
            *remedies,
            f"etcd still listens at the peer URL of {', '.join(running)}. "
            "Before a recovery, that host must be reachable and in the group, or its etcd must be stopped.",
        )
    return in_order(*remedies, _last_resort(roster, is_alternative=bool(remedies)))


def _awaited_voter(roster: Roster) -> KnownMember | None:
    """Returns an unstarted member whose first start is safe and restores the quorum. See `awaited_voters`."""
    quorum = roster.available_quorum
    if 2 * quorum.healthy != quorum.voters:
        return None
    return next((member for member in roster.joining if not member["is_learner"]), None)


def _without_loss(roster: Roster, awaited: KnownMember | None) -> list[Content]:
    """Returns the remedies that bring more members or more data."""
    seen = roster.seen
    remedies: list[Content] = []
    if seen.unreachable:
        remedies.append(manual.bring_back(seen.unreachable))
    outside = [member for member in roster.unclaimed if member["name"]]
    if outside:
        remedies.append(manual.add_hosts(roster, outside))
    first_start = _first_start(roster, awaited) if awaited else ""
    if first_start:
        remedies.append(first_start)
    if not seen.members:
        if not (roster.lost or seen.unreachable):
            remedies.append(advise("For a new cluster, run {}.", terms.playbook("deploy")))
        remedies.append(terms.IF_HOSTS_ARE_MISSING)
    return remedies


def _first_start(roster: Roster, member: KnownMember) -> Text:
    """Returns how to start the member. Without quorum, `deploy` can do that only if it needs no login."""
    seen = roster.seen
    if seen.context == FOREIGN:
        return manual.first_start(roster, member)
    if roster.lost or roster.blocked or seen.unreachable or roster.joining != [member] or "members" not in seen.cluster:
        return ""
    if member in roster.absent:
        return manual.first_start(roster, member)
    step = advise("Start the new member, which restores the quorum ({}).", terms.playbook("deploy"))
    return "" if seen.objection_to(step) else step


def _last_resort(roster: Roster, is_alternative: bool) -> Text:
    seen = roster.seen
    with_data = [result for result in seen.results if result["host"]["data_dir"]["state"] not in (ABSENT, EMPTY)]
    for host in seen.hosts:
        if host.distribution:
            condition = "Otherwise: " if is_alternative else ""
            return condition + host.distribution.alternative("recover" if with_data else "restore")
    if not with_data:
        return _restoration(roster)
    condition = "If the quorum cannot return, recover" if is_alternative else "The quorum cannot return. Recover"
    recovery = advise("{} the cluster from the best remaining data ({}).", condition, terms.RECOVER)
    objection = seen.objection_to(recovery)
    lost = [host.observed for host in roster.lost]
    if any(result not in lost for result in with_data) or (objection and objection.code != codes.NO_SURVIVOR):
        return recovery
    return in_order(recovery, _restoration(roster))


def _restoration(roster: Roster) -> Text:
    seen = roster.seen
    newest = newest_of(seen.backups)
    if newest and continuing(newest, seen.wals):
        replay = terms.playbook("restore", restore_from=newest.path, restore_until=END)
        restore = advise("restore the newest backup with the later writes ({})", replay)
    elif any(map(has_archive, seen.results)):
        replay = terms.playbook("restore", restore_from="FILE", restore_until=END)
        restore = advise("restore a scheduled backup with its increments ({})", replay)
    else:
        restore = advise("restore a backup ({})", terms.RESTORE)
    if seen.unreachable:
        restore = advise("{}, and {}", manual.drop_hosts(seen.unreachable), restore)
    return advise("If no member has usable data, {}.", restore)
