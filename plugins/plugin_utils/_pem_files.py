# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads certificates, keys and CA bundles on the controller. They may be PEM or DER, and in Ansible Vault."""

from __future__ import annotations

import typing as t

from ansible.errors import AnsibleError
from ansible.parsing.vault import AnsibleVaultError
from ansible.plugins.loader import lookup_loader

from ..module_utils._formats.pki.pem import TEXT_FOR_PATH, PemError, is_text
from ..module_utils._formats.pki.tls_files import normalize
from ._compat import file_content


def read_pem(path: str, kind: str, loader: t.Any, templar: t.Any, variables: t.Mapping[str, t.Any]) -> str:
    """Returns a file as PEM that etcd reads. Raises AnsibleError, which names the file.

    `kind` is "certificate", "key" or "bundle". A relative path is searched in `variables["ansible_search_path"]`.
    """
    if is_text(path):
        raise AnsibleError(TEXT_FOR_PATH)
    try:
        return normalized_text(path, kind, loader, templar, variables)
    except PemError as error:
        raise AnsibleError(f"{path} {error}") from None


def normalized_text(path: str, kind: str, loader: t.Any, templar: t.Any, variables: t.Mapping[str, t.Any]) -> str:
    """Returns the same as `read_pem`, but raises PemError, which does not name the file."""
    lookup = lookup_loader.get("ansible.builtin.file", loader=loader, templar=templar)
    resolved_path = lookup.find_file_in_search_path(variables, "files", path.strip(), ignore_missing=True)
    if not resolved_path:
        raise PemError("was not found on the controller: correct the path, or make it absolute")
    try:
        data = file_content(loader, resolved_path)
    except AnsibleVaultError:
        raise PemError("is encrypted with ansible-vault and cannot be decrypted: give its vault password") from None
    except AnsibleError as error:
        raise PemError(f"cannot be read: {error}") from None
    return normalize(data, kind)
