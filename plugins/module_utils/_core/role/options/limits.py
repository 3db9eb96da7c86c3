# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Refuses a run that would discard or expose more data than intended because a variable's name is misspelled."""

from __future__ import annotations

import typing as t

from ...options.variables import PREFIX
from ...records.options import Options
from ...refusals import refusal as codes
from ...refusals import terms
from ...refusals.advice import advise
from ...refusals.refusal import Refusal
from ..run.operations import Guard, operation_of

# The protections that are off by default, each with what happens without it.
_OF_BACKUP = {"backup_recipients": "not encrypt the backups", "backup_offsite_command": "copy no backup off-site"}
_OF_DEPLOYMENT = {
    **_OF_BACKUP,
    "backup_host_offsite_command": "copy no scheduled backup off-site",
    "backup_schedule": "schedule no backups",
    "backup_wal_interval": "not archive the WAL",
    "root_password": "not enable authentication",
    "ca_passphrase": "not encrypt the CA keys",
}


def limits_of(options: Options, secrets: t.Mapping[str, t.Any]) -> dict[str, str]:
    """Returns the variables that would limit what the run discards or exposes, each with what happens without it."""
    operation = operation_of(options)
    limits = {}
    if operation.restores_file:
        limits["restore_keys"] = "replace the whole cluster"
        limits["restore_until"] = "lose writes that a replay can keep"
    if _discards_member_data(options):
        limits["group"] = f"act on the hosts of the group {options.get('group')}"
    if _deletes_backups(options):
        limits["backup_keep"] = "follow another retention rule"
        limits["backup_keep_days"] = "follow another retention rule"
    if operation.maintains:
        limits["compact"] = "be free to compact the history"
    if operation.rotates_certificates and options.get("rotate_ca"):
        limits["keep_old_ca"] = "stop trusting the old CAs"
        limits["pause_rotation"] = "switch to the new CAs before every client trusts them"
    elif operation.rotates_certificates:
        limits["rotate_ca"] = "keep the present CAs"
    protections = _OF_BACKUP if _deletes_backups(options) else {}
    if operation.reconciles or operation.takes_over:
        protections = _OF_DEPLOYMENT
    for name, effect in protections.items():
        # If the variable has a value, a similar name is likely to be its source.
        if not (options.get(name) or secrets.get(PREFIX + name)):
            limits[name] = effect
    return limits


def check_spelling(
    options: Options, limits: t.Mapping[str, str], misspelled: t.Mapping[str, str]
) -> t.Iterator[Refusal]:
    """Refuses a run if an unknown variable resembles one of its `limits`.

    `misspelled` has the unknown name that resembles each variable.
    """
    if codes.MISSPELLED_VARIABLE in options.get("accept", ()):
        return
    for name, effect in limits.items():
        # An extra variable may be meant to override the inventory, so it does not matter whether `name` is set.
        if name not in misspelled:
            continue
        correction = advise("Set {} instead", PREFIX + name)
        if name == "restore_keys":
            correction += advise(", and use {}, which cannot replace a cluster", terms.playbook("restore_keys"))
        yield Refusal(
            codes.MISSPELLED_VARIABLE,
            f"{misspelled[name]} is not a variable of the role, but resembles {PREFIX}{name}. Without that, the run "
            f"would {effect}",
            advise(
                "{}. Only if it belongs to another role, use {}.", correction, terms.accept(codes.MISSPELLED_VARIABLE)
            ),
        )


def check_stray_text(options: Options) -> t.Iterator[Refusal]:
    """Refuses a run that has text in --extra-vars outside an assignment, unless it only reports."""
    if operation_of(options).exempt != ~Guard.NONE and codes.MISSPELLED_VARIABLE not in options.get("accept", ()):
        # The text may be the rest of a password, so it is not repeated.
        message = "--extra-vars has text without =, which Ansible ignores. A value may have ended at a space"
        yield Refusal(codes.MISSPELLED_VARIABLE, message, "Write each variable as -e \"name='a b'\".")


def _discards_member_data(options: Options) -> bool:
    """Returns whether the run may remove a member, or delete or replace a member's data."""
    operation = operation_of(options)
    if operation.reconciles:
        return bool(options.get("wipe_stale_data") or options.get("remove_unlisted") or options.get("forget"))
    return operation.restores or operation.removes_cluster or operation.removes_member or operation.replaces_member


def _deletes_backups(options: Options) -> bool:
    """Returns whether the run takes a backup whose retention rules may delete older backups."""
    operation = operation_of(options)
    if operation.only_backs_up:
        return not options.get("rehearse_from")
    if operation.restores_file or (operation.rotates_certificates and not options.get("rotate_ca")):
        return False
    return operation.backs_up_before and bool(options.get("backup_before_change"))
