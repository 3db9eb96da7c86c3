# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Note that this module util is **PRIVATE** to the collection. It can have breaking changes at any time.
# Do not use this from other collections or standalone plugins/modules!
"""Refusals for backups that cannot be encrypted or decrypted. None of them repeats a private key."""

from __future__ import annotations

import re

from ..refusals import refusal as codes
from ..refusals import terms
from ..refusals.advice import Advice, advise
from ..refusals.refusal import Refusal

_PRIVATE_KEY = re.compile("AGE-SECRET-KEY-|AGE-PLUGIN-|PRIVATE KEY-", re.IGNORECASE)


def has_private_key(text: str) -> bool:
    return bool(_PRIVATE_KEY.search(text))


def age_missing(machine: str, cause: str) -> Refusal:
    return Refusal(
        codes.BINARY_UNAVAILABLE,
        f"encrypted backups need the program age, which cannot be started on {machine}: {cause}",
        "Install it there, for example with apt install age.",
    )


def not_encrypted(cause: str) -> Refusal:
    return Refusal(
        codes.ENCRYPTION_FAILED,
        f"age cannot encrypt the backup: {cause}",
        advise("Check {}. age-keygen -y prints the recipient of an identity file.", terms.option("recipients")),
    )


def needs_identity(path: str) -> Refusal:
    """For a module that cannot decrypt."""
    step = Advice("Decrypt it with age --decrypt.", "Run this with the encrypted file on the controller.")
    return Refusal(codes.NOT_A_SNAPSHOT, f"{path} is encrypted with age", step)


def unusable_identity(path: str, problem: str, recipients: tuple[str, ...] = ()) -> Refusal:
    """`recipients` are those in the backup's record."""
    owner = " or ".join(recipients) or "one of its recipients"
    return Refusal(
        codes.IDENTITY_UNUSABLE,
        f"cannot decrypt {path}: {problem}",
        advise("Set {} to a file on the controller with the private key of {}.", terms.option("identity"), owner),
    )
