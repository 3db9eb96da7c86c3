# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which file a restore uses, and the backups that it offers if there is none."""

from __future__ import annotations

import typing as t

from ...output.lines import table
from ...records.snapshots import FoundFile, ListedBackup, Listing
from ...refusals import refusal as codes
from ...refusals import terms
from ...refusals.advice import advise
from ...refusals.refusal import Refusal
from ...state.peer_urls import addresses
from ..run.reachability import connected
from ..run.state import Run

CONTROLLER = "controller"
UNUSED_INCREMENTS = (
    "The increments beside the backup are not applied, because etcd_cluster_restore_until is not set. To keep their "
    "writes, set it to end or to a time."
)
_HEAD = ("Time (UTC)", "Revision", "Keys", "Location", "etcd_cluster_restore_from")
_MAX_ROWS = 30
_CHOOSE = (
    "Choose the latest one from before the loss, and use {}. A newer one may already lack the data. With --check, the "
    "plan lists the deletions since that backup."
)


def searched_hosts(run: Run) -> list[Run]:
    """Returns the reachable hosts. A key restore has inspected them, and continues without the others."""
    return run.everywhere if run.operation.copies_keys else list(connected(run))


def holders(listings: t.Mapping[str, Listing]) -> list[tuple[str, FoundFile]]:
    """Returns the hosts that have the file, the preferred one first.

    Version 0.4.0 saved the result of a replay under the name of its backup, so a backup precedes such a result.
    Otherwise the newest file comes first, because another tool's job may write the same name on each host.
    """
    found = [(host, listing["file"]) for host, listing in listings.items() if listing["file"]]
    return sorted(found, key=lambda holder: (holder[1]["is_replayed"], -holder[1]["modified"]))


def choice_warnings(path: str, found: t.Sequence[tuple[str, FoundFile]]) -> t.Iterator[str]:
    """Explains why the first of the `holders` is used."""
    chosen, chosen_file = found[0]
    alike = [host for host, file in found if file["is_replayed"] == chosen_file["is_replayed"]]
    replayed = [host for host, _file in found if host not in alike]
    if len(alike) > 1:
        yield f"{', '.join(alike)} have {path}. The file on {chosen} is the newest."
    if replayed:
        yield (
            f"{path} on {', '.join(replayed)} is the result of an earlier replay, so the backup on {chosen} is used. "
            "To restore that result instead, copy it to another name."
        )


def no_snapshot(run: Run, on_controller: Listing, on_hosts: t.Mapping[str, Listing]) -> Refusal:
    """`on_hosts` has the reachable hosts."""
    path = run.options.get("restore_from")
    backups = [(CONTROLLER, one) for one in on_controller["backups"]]
    backups += [(host, one) for host, found in on_hosts.items() for one in found["backups"] if _is_own(run, one)]
    backups.sort(key=lambda one: (one[1]["taken_at"], one[1]["revision"] or 0), reverse=True)
    cause = "etcd_cluster_restore_from is not set"
    if path:
        cause = f"{path} exists neither on the controller nor on {', '.join(on_hosts)}"
    unread = [f"{host} is unreachable" for host in run.group if host not in on_hosts]
    unread += [
        f"{one['problem']} on {host}" for host, one in {CONTROLLER: on_controller, **on_hosts}.items() if one["problem"]
    ]
    message = f"{cause} ({'; '.join(unread)})" if unread else cause
    code = codes.SNAPSHOT_MISSING if path else codes.INVALID_VARIABLE
    if not backups:
        places = dict.fromkeys(
            (run.options["backup_dir"], *(run.of(one).options["backup_host_dir"] for one in on_hosts))
        )
        step = "Copy a snapshot to the controller, and set etcd_cluster_restore_from to its path."
        return Refusal(code, f"{message}, and no backup was found in {' or '.join(filter(None, places))}", step)
    rows = table([_HEAD, *map(_row, backups[:_MAX_ROWS])])
    older = [f"    and {len(backups) - _MAX_ROWS} older ones"] if len(backups) > _MAX_ROWS else []
    text = "\n".join((f"{message}. The backups are:", *rows, *older, f"There are {len(backups)} in all"))
    return Refusal(code, text, advise(_CHOOSE, terms.setting("restore_from", "FILE")))


def _is_own(run: Run, backup: ListedBackup) -> bool:
    """Two clusters may share a directory. Without another etcd on the hosts, other addresses are former ones."""
    options = run.options_of.values()
    own = addresses([url for one in options for url in one["peer_urls"]])
    listed = addresses([url for one in backup["members"] for url in one["peer_urls"]])
    return not (listed and own.isdisjoint(listed) and any(one["neighbors"] for one in options))


def _row(found: tuple[str, ListedBackup]) -> tuple[str, ...]:
    place, backup = found
    note = ""
    if backup["is_encrypted"]:
        note = ", encrypted"
    elif backup["replay"]:
        note = f", replayed to {backup['replay']['until']}"
    numbers = ("unknown" if one is None else str(one) for one in (backup["revision"], backup["key_count"]))
    return (backup["taken_at"].replace("T", " ").rstrip("Z"), *numbers, place + note, backup["path"])


def encrypts_backup(run: Run) -> bool:
    """Whether the run may save an encrypted backup on the controller."""
    options, operation = run.options, run.operation
    if not options.get("backup_recipients"):
        return False
    if operation.copies_keys:
        return options["backup_before_change"] and codes.KEYS_DIFFER in options["accept"]
    if operation.only_backs_up or operation.uses_survivor:
        return not run.desired["backup"]["src"]
    is_due = operation.backs_up_before and (options.get("rotate_ca") or not operation.rotates_certificates)
    return bool(is_due and options.get("backup_before_change"))
