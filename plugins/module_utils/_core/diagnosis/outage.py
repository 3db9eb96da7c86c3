# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The next step if the members on the inspected hosts are too few for a quorum."""

from __future__ import annotations

from ..archive.health import has_archive
from ..backup.backups import host_with_newest_backup, members_with_wal_since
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
    """Returns the remedies for a cluster that has too few members left for a quorum, by increasing data loss."""
    awaited = _awaited_voter(roster)
    if awaited and roster.stopped:
        return LATER
    remedies = _lossless_remedies(roster, awaited)
    running = [member["name"] for member in roster.running_elsewhere]
    if running:
        # A recovery could neither read their data nor stop them.
        return in_order(
            *remedies,
            f"etcd still listens at the peer URL of {', '.join(running)}. "
            "Before a recovery, that host must be reachable and in the group, or its etcd must be stopped.",
        )
    return in_order(*remedies, _last_resort_step(roster, is_alternative=bool(remedies)))


def _awaited_voter(roster: Roster) -> KnownMember | None:
    """Returns an unstarted member whose first start is safe and restores the quorum. See `awaited_voters`."""
    quorum = roster.available_quorum
    if 2 * quorum.healthy != quorum.voters:
        return None
    return next((member for member in roster.joining if not member["is_learner"]), None)


def _lossless_remedies(roster: Roster, awaited: KnownMember | None) -> list[Content]:
    """Returns the remedies for lost quorum that lose nothing, because they bring more members or more data.

    `awaited` is an unstarted member whose first start would restore the quorum, if there is one.
    """
    observation = roster.seen
    remedies: list[Content] = []
    if observation.unreachable:
        remedies.append(manual.bring_back(observation.unreachable))
    outside = [member for member in roster.unclaimed if member["name"]]
    if outside:
        remedies.append(manual.add_hosts(roster, outside))
    first_start = _first_start_step(roster, awaited) if awaited else ""
    if first_start:
        remedies.append(first_start)
    if not observation.members:
        if not (roster.lost or observation.unreachable):
            remedies.append(advise("For a new cluster, run {}.", terms.playbook("deploy")))
        remedies.append(terms.IF_HOSTS_ARE_MISSING)
    return remedies


def _first_start_step(roster: Roster, member: KnownMember) -> Text:
    """Returns the step that starts a new member in a cluster without quorum. Empty if that cannot be done now."""
    observation = roster.seen
    if observation.context == FOREIGN:
        return manual.first_start(roster, member)
    has_other_problem = roster.lost or roster.blocked or observation.unreachable or roster.joining != [member]
    # Without quorum, `deploy` can start the member only if it needs no login.
    if has_other_problem or "members" not in observation.cluster:
        return ""
    if member in roster.absent:
        return manual.first_start(roster, member)
    step = advise("Start the new member, which restores the quorum ({}).", terms.playbook("deploy"))
    if observation.objection_to(step):
        return ""
    return step


def _last_resort_step(roster: Roster, is_alternative: bool) -> Text:
    """Returns the step for a quorum that cannot return: recover from the remaining data, or restore a backup.

    `is_alternative` words the step to follow other remedies.
    """
    observation = roster.seen
    with_data = [result for result in observation.results if result["host"]["data_dir"]["state"] not in (ABSENT, EMPTY)]
    for host in observation.hosts:
        if host.distribution:
            condition = "Otherwise: " if is_alternative else ""
            operation = "recover" if with_data else "restore"
            return condition + host.distribution.alternative(operation)
    if not with_data:
        return _restore_step(roster)
    condition = "If the quorum cannot return, recover" if is_alternative else "The quorum cannot return. Recover"
    recovery = advise("{} the cluster from the best remaining data ({}).", condition, terms.RECOVER)
    objection = observation.objection_to(recovery)
    if objection and objection.instead:
        command = terms.playbook("restore", **dict(objection.instead.variables))
        restore = _on_reachable_hosts(roster, advise("restore the latest saved state ({})", command))
        step = advise("If the quorum cannot return, {}.", restore) + objection.caveat
        # With a caveat, the restore may not be what the user wants, or can run.
        return in_order(recovery, step, objection.loss if objection.caveat else "")
    lost = [host.observed for host in roster.lost]
    has_usable_data = any(result not in lost for result in with_data)
    if has_usable_data or (objection and objection.code != codes.NO_SURVIVOR):
        return recovery
    return in_order(recovery, _restore_step(roster))


def _restore_step(roster: Roster) -> Text:
    """Returns the step that restores a backup, with the later writes if a WAL or an archive has them."""
    observation = roster.seen
    newest = host_with_newest_backup(observation.backups)
    if newest and members_with_wal_since(newest, observation.wals):
        replay = terms.replacing_restore(observation.cluster_name, newest.path, END)
        restore = advise("restore the newest backup with the later writes ({})", replay)
    elif any(map(has_archive, observation.results)):
        replay = terms.replacing_restore(observation.cluster_name, restore_until=END)
        restore = advise("restore a scheduled backup with its increments ({})", replay)
    else:
        restore = advise("restore a backup ({})", terms.replacing_restore(observation.cluster_name))
    return advise("If no member has usable data, {}.", _on_reachable_hosts(roster, restore))


def _on_reachable_hosts(roster: Roster, restore: Text) -> Text:
    """Returns the advice to restore, after that to drop any unreachable hosts, which a restore would refuse."""
    if roster.seen.unreachable:
        return advise("{}, and {}", manual.drop_hosts(roster.seen.unreachable), restore)
    return restore
