# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decides which root password a restored cluster gets."""

from __future__ import annotations

from ..refusals import refusal as codes
from ..refusals import terms
from ..refusals.advice import Advice, advise
from ..refusals.refusal import Refusal

# Which of the given passwords root has in a snapshot. UNUSED: none is given. DISABLED: it has no authentication.
CURRENT = "current"
PREVIOUS = "previous"
NEITHER = "neither"
DISABLED = "disabled"
UNUSED = "unused"
UNVERIFIABLE = "unverifiable"


def replaces_password(match: str, may_reset: bool) -> bool | Refusal:
    """Returns whether a restore must set root's password. Refuses to replace an unknown one unless `may_reset`.

    `match` says which of the given passwords root has in the snapshot, such as CURRENT. Setting the password also
    enables authentication.
    """
    if match == NEITHER and not may_reset:
        return Refusal(
            codes.ROOT_PASSWORD_UNKNOWN,
            "root has another password in the data to restore, so the new cluster would reject the login",
            advise(
                "Set {} to the password that root had in that data; the new cluster then gets {}. If nobody knows it, "
                "use {}.",
                terms.option("previous_root_password"),
                terms.option("root_password"),
                Advice("reset_root_password: true", terms.accept(codes.ROOT_PASSWORD_LOST)),
            ),
            binding=True,
        )
    return match in (PREVIOUS, NEITHER, DISABLED)


def cannot_hash() -> Refusal:
    return Refusal(
        codes.ROOT_PASSWORD_UNKNOWN,
        "cannot set the root password in the snapshot: libcrypt on this host does not support bcrypt",
        advise(
            "Restore with only {} set, to the snapshot's password, or unset if the snapshot has no authentication. "
            "Set the new password afterwards.",
            terms.option("root_password"),
        ),
        binding=True,
    )


def restored_with_other_password(data_dir: str) -> Refusal:
    """Returns the refusal to resume a restore that was begun with another root password, or without one."""
    return Refusal(
        codes.ROOT_PASSWORD_UNKNOWN,
        f"the snapshot is already restored in {data_dir} with another root password or none, and all members need the "
        "same",
        advise(
            "Finish the restore with the passwords that it began with, or set {} to a new value to start it again.",
            Advice("initial_cluster_token", "etcd_cluster_restore_again"),
        ),
        binding=True,
    )
