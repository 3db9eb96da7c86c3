# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The choice of a restore's snapshot file, and the list of backups that is offered if the file is missing."""

from __future__ import annotations

import shlex
import typing as t

from ...archive.choice import other_tool_refusal
from ...archive.histories import ClusterHistories
from ...archive.listing import Location, listing_text
from ...backup.later_writes.latest import Latest
from ...backup.later_writes.refusal import notes
from ...backup.point_in_time import END
from ...keys.patterns import as_variable
from ...options.command_line import extra_variable
from ...output.lines import table, wrap
from ...records.snapshots import FoundFile, ListedBackup, Listing
from ...refusals import refusal as codes
from ...refusals import terms
from ...refusals.advice import PLAYBOOK, Text, advise, in_order, wording
from ...refusals.refusal import Refusal
from ...state.peer_urls import addresses
from ..run.consents import needed_forget
from ..run.reachability import connected_hosts
from ..run.state import Run

CONTROLLER = "controller"
_HEAD = ("Time (UTC)", "Revision", "Keys", "Location", "etcd_cluster_restore_from")
_MAX_ROWS = 30
_WITHOUT_BACKUP = (codes.SNAPSHOT_MISSING, codes.SNAPSHOT_DAMAGED, codes.NOT_A_SNAPSHOT)
_CHOOSE = (
    "Choose the latest one from before the loss, and use {}. A newer one may already lack the data. With --check, the "
    "plan lists the deletions since that backup."
)
_SAVE_HISTORY = "If etcd may still have the keys in its history, run {} without variables now, before a compaction."


def searched_hosts(run: Run) -> list[Run]:
    """Returns the reachable hosts, on which a restore looks for the backup."""
    if run.operation.copies_keys:
        # A key restore has inspected the hosts, and continues without the unreachable ones.
        return run.everywhere
    return list(connected_hosts(run))


def hosts_with_snapshot(listings: t.Mapping[str, Listing]) -> list[tuple[str, FoundFile]]:
    """Returns each host that has the snapshot file to restore, with that file. The preferred host comes first.

    Version 0.4.0 saved the result of a replay under the name of its backup, so a backup precedes such a result.
    Otherwise the newest file comes first, because another tool's job may write the same name on each host.
    """
    copies = [(host, listing["file"]) for host, listing in listings.items() if listing["file"]]
    return sorted(copies, key=lambda holder: (holder[1]["is_replayed"], -holder[1]["modified"]))


def choice_warnings(path: str, copies: t.Sequence[tuple[str, FoundFile]]) -> t.Iterator[str]:
    """Yields warnings that explain why the first of several hosts' copies of the backup `path` is used."""
    chosen, chosen_file = copies[0]
    alike = [host for host, file in copies if file["is_replayed"] == chosen_file["is_replayed"]]
    replayed = [host for host, _file in copies if host not in alike]
    if len(alike) > 1:
        yield f"{', '.join(alike)} have {path}. The file on {chosen} is the newest."
    if replayed:
        yield (
            f"{path} on {', '.join(replayed)} is the result of an earlier replay, so the backup on {chosen} is used. "
            "To restore that result instead, copy it to another name."
        )


def no_snapshot_refusal(run: Run, on_controller: Listing, on_hosts: t.Mapping[str, Listing]) -> Refusal:
    """Returns the refusal for a restore whose snapshot is missing or not named, with a list of the available backups.

    `on_hosts` has the backup listing of each reachable host.
    """
    backups = _available_backups(run, on_controller, on_hosts)
    path = run.options.get("restore_from")
    in_directory = {host: usable for host, listing in on_hosts.items() if (usable := listing.get("usable"))}
    if in_directory:
        host = max(in_directory, key=lambda host: in_directory[host]["revision"])
        return other_tool_refusal(f"{path} on {host}", in_directory[host])
    if path:
        code = codes.SNAPSHOT_MISSING
        message = f"{path} is neither on the controller, nor a file on {', '.join(on_hosts)}"
    else:
        code = codes.INVALID_VARIABLE
        message = "etcd_cluster_restore_from is not set"
    message += _unlisted_text(run, on_controller, on_hosts)
    if not backups:
        directories = [run.options["backup_dir"], *(run.of(host).options["backup_host_dir"] for host in on_hosts)]
        places = " or ".join(directory for directory in dict.fromkeys(directories) if directory)
        step = "Copy a snapshot to the controller, and set etcd_cluster_restore_from to its path."
        return Refusal(code, f"{message}, and no backup was found in {places}", _after_saving_history(run, step))
    lines = [f"{message}. The backups are:", *_backup_table(backups), f"There are {len(backups)} in all"]
    choice = advise(_CHOOSE, terms.setting("restore_from", "FILE"))
    return Refusal(code, "\n".join(lines), _after_saving_history(run, choice))


def _after_saving_history(run: Run, step: Text) -> Text:
    """Returns the next step for a missing backup, which in a key restore follows the advice to save the history."""
    if not run.operation.copies_keys:
        return step
    return in_order(advise(_SAVE_HISTORY, terms.playbook("restore_keys")), step)


def older_backups_text(run: Run, on_controller: Listing, on_hosts: t.Mapping[str, Listing]) -> str:
    """Returns the list of the backups in which a user can look for deletions that precede the cluster's history."""
    backups = _available_backups(run, on_controller, on_hosts)
    unlisted = _unlisted_text(run, on_controller, on_hosts)
    if not backups:
        return "\n".join(["", *wrap(f"No backup was found for earlier deletions{unlisted}."), ""])
    heading = f"For an earlier deletion, run this with -e etcd_cluster_restore_from=FILE and a backup{unlisted}:"
    return "\n".join(["", *wrap(heading), *_backup_table(backups), ""])


def _unlisted_text(run: Run, on_controller: Listing, on_hosts: t.Mapping[str, Listing]) -> str:
    """Returns a parenthesis on the machines whose backups could not be listed, or "" if there are none."""
    problems = [f"{host} is unreachable" for host in run.group if host not in on_hosts]
    for host, listing in {CONTROLLER: on_controller, **on_hosts}.items():
        if listing["problem"]:
            problems.append(f"{listing['problem']} on {host}")
    return f" ({'; '.join(problems)})" if problems else ""


def _backup_table(backups: t.Sequence[tuple[str, ListedBackup]]) -> list[str]:
    lines = table([_HEAD, *(_backup_row(place, backup) for place, backup in backups[:_MAX_ROWS])])
    if len(backups) > _MAX_ROWS:
        lines.append(f"    and {len(backups) - _MAX_ROWS} older ones")
    return lines


def _available_backups(
    run: Run, on_controller: Listing, on_hosts: t.Mapping[str, Listing]
) -> list[tuple[str, ListedBackup]]:
    """Returns the cluster's backups as (machine, backup) pairs, the newest first."""
    backups = [(CONTROLLER, backup) for backup in on_controller["backups"]]
    for host, listing in on_hosts.items():
        backups += [(host, backup) for backup in listing["backups"] if _is_backup_of_cluster(run, backup)]
    return sorted(backups, key=lambda pair: (pair[1]["taken_at"], pair[1]["revision"] or 0), reverse=True)


def _is_backup_of_cluster(run: Run, backup: ListedBackup) -> bool:
    """Returns whether a backup may be of this cluster, and not of another one that shares the backup directory."""
    inventory_urls = []
    for options in run.options_of.values():
        inventory_urls += options["peer_urls"]
    backup_urls = []
    for member in backup["members"]:
        backup_urls += member["peer_urls"]
    inventory_addresses = addresses(inventory_urls)
    backup_addresses = addresses(backup_urls)
    if not backup_addresses or inventory_addresses & backup_addresses:
        return True
    # Without another etcd on the hosts, the backup's addresses are former ones of this cluster.
    return not any(options["neighbors"] for options in run.options_of.values())


def _backup_row(place: str, backup: ListedBackup) -> tuple[str, ...]:
    """Returns the table cells for a backup: time, revision, key count, location and path."""
    note = ""
    if backup["is_encrypted"]:
        note = ", encrypted"
    elif backup["replay"]:
        note = f", replayed to {backup['replay']['until']}"
    numbers = ("unknown" if number is None else str(number) for number in (backup["revision"], backup["key_count"]))
    return (backup["taken_at"].replace("T", " ").rstrip("Z"), *numbers, place + note, backup["path"])


def directory_text(run: Run, clusters: t.Sequence[ClusterHistories], location: Location) -> str:
    """Returns the listing of a directory's clusters, each with the command that restores its latest state."""
    options = run.options
    given = {"restore_again": options["restore_again"], "accept": ",".join(options["accept"])}
    # A run without a target only asks for this listing.
    given["forget"] = needed_forget(run) if options["restore_until"] or run.operation.copies_keys else options["forget"]
    return listing_text(
        clusters, location, lambda source: _command(run, {**given, "restore_from": source, "restore_until": END})
    )


def latest_state_text(run: Run, latest: Latest) -> str:
    """Returns the command that repeats this run for the latest state, with what the user must know about it."""
    sentences = [wording(note, PLAYBOOK) for note in notes(latest)]
    if latest.forget and not run.options["forget"]:
        sentences.append("It replaces the members' data, which stays on the hosts under another name.")
    lines = ["To restore the latest state that can be reached:", f"    {_command(run, latest.variables)}"]
    return "\n".join(["", *lines, *(line for sentence in sentences for line in wrap(sentence)), ""])


def _command(run: Run, variables: t.Mapping[str, str]) -> str:
    """Returns the command that repeats this run with those `variables` that are set, and a comment on omissions."""
    repeated = run.options["command_line" if run.operation.copies_keys else "whole_command_line"]
    arguments = ["ansible-playbook", *repeated["arguments"]]
    if run.options.get("restore_keys"):
        arguments += extra_variable("restore_keys", as_variable(run.options["restore_keys"]))
    for name, value in variables.items():
        if value:
            arguments += extra_variable(name, value)
    command = shlex.join(arguments)
    omitted = ", ".join(repeated["omitted"])
    if omitted:
        return f"{command}\n    # Add these arguments of this run, which may hold secrets: {omitted}"
    return command


def no_target_refusal(location: Location) -> Refusal:
    return Refusal(
        codes.INVALID_VARIABLE,
        f"{location.directory} is a directory, and etcd_cluster_restore_until does not say which state to restore",
        advise(
            "For the latest state, run the command above. For an earlier one, use {} with a time in a listed period.",
            terms.setting("until", "TIME"),
        ),
    )


def with_other_backups(run: Run, refusal: Refusal) -> Refusal:
    """Adds the backups on the hosts and the controller to the advice for a directory that has no usable one."""
    if run.options["restore_until"] != END or refusal.code not in _WITHOUT_BACKUP:
        return refusal
    step = advise(
        "If a host or the controller has a backup, use {}. A run without {} lists them.",
        terms.setting("src", "FILE"),
        terms.option("src"),
    )
    return refusal._replace(next_step=in_order(refusal.next_step, step))


def needs_file_refusal(location: Location) -> Refusal:
    return Refusal(
        codes.INVALID_VARIABLE,
        f"etcd_cluster_restore_revision selects a state of one snapshot, but {location.directory} is a directory",
        "Set etcd_cluster_restore_from to a file in it, or use etcd_cluster_restore_until instead.",
    )


def encrypts_backup(run: Run) -> bool:
    """Returns whether the run may save an encrypted backup on the controller."""
    options = run.options
    operation = run.operation
    if not options.get("backup_recipients"):
        return False
    if run.desired["saves_history"]:
        return True
    if operation.copies_keys:
        return options["backup_before_change"] and codes.KEYS_DIFFER in options["accept"]
    if operation.only_backs_up or operation.uses_survivor:
        return not run.desired["backup"]["src"]
    is_due = operation.backs_up_before and (options.get("rotate_ca") or not operation.rotates_certificates)
    return bool(is_due and options.get("backup_before_change"))
