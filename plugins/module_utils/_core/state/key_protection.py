# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The ways in which the file of a private key can be encrypted."""

from __future__ import annotations

PLAIN = "plain"
PASSPHRASE = "passphrase"
VAULT = "vault"
UNREADABLE = "unreadable"

_VAULT_HEADER = "$ANSIBLE_VAULT;"
_ENCRYPTED_HEADERS = ("-----BEGIN ENCRYPTED PRIVATE KEY-----", "Proc-Type: 4,ENCRYPTED")


def protection_of(key: str | None) -> str:
    """Returns how a private key is encrypted, from its file's text. `key` is None if the file is unreadable."""
    if key is None:
        return UNREADABLE
    if is_vault(key):
        return VAULT
    if any(header in key for header in _ENCRYPTED_HEADERS):
        return PASSPHRASE
    return PLAIN


def is_vault(text: str) -> bool:
    """Returns whether the contents of a file are encrypted with ansible-vault."""
    return text.startswith(_VAULT_HEADER)
