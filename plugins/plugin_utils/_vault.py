# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Encrypts a new secret with Ansible Vault in the same way as an existing file."""

from __future__ import annotations

import os
import typing as t

from ansible.errors import AnsibleError
from ansible.parsing.vault import VaultLib, parse_vaulttext_envelope

from ..module_utils._formats.bounded import read_bytes
from ._compat import vault_secrets

# Ansible writes no vault ID into the header for this one.
_NO_ID = "default"


def encrypt_like(text: str, path: str, loader: t.Any) -> str | None:
    """Returns the text, encrypted with the secret and vault ID of a file. None if this run cannot decrypt that file."""
    vault = VaultLib(vault_secrets(loader))
    try:
        model = read_bytes(os.path.expanduser(path))
        # The ID in a header is only a hint, so the secret is the one that has worked.
        _content, _secret_id, secret = vault.decrypt_and_get_vault_id(model)
    except (AnsibleError, OSError):
        return None
    _body, _version, _cipher, vault_id = parse_vaulttext_envelope(model, _NO_ID)
    return str(vault.encrypt(text, secret, vault_id).decode())
