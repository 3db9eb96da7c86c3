# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Inspects the private CA directory: its location, its permissions, and whether its keys can sign."""

from __future__ import annotations

import os
import stat
import typing as t
from pathlib import Path

from ..._core.state.key_protection import PLAIN, protection_of
from ..._core.state.text import decode_keys
from ..._core.tls.ca_directory import CaDirectory, CaKey
from ..._core.tls.ca_state import CA_PATHS
from ..._formats.bounded import read_bytes
from ..host.git_ignore import checkout_of, would_stage
from .ca_key import missing_package, signing_problem

_OTHERS = stat.S_IRWXO


def observe_ca_directory(
    path: str, certificates: t.Mapping[str, str], passphrase: str, decrypted: t.Mapping[str, str]
) -> CaDirectory:
    """Returns the location, permissions and keys of the private CA's directory. Raises OSError if it is unreadable.

    `certificates` holds the CA certificates, and `decrypted` the keys that the controller has decrypted. Both are keyed
    by relative path without the suffix.
    """
    package_problem = missing_package()
    texts = {name: _read_key(_key_file(path, name)) for name in CA_PATHS if os.path.exists(_key_file(path, name))}
    keys = {}
    for name, text in texts.items():
        key = CaKey(_key_file(path, name), protection_of(text))
        if not package_problem:
            problem = signing_problem(key, text, decrypted.get(name), certificates.get(name, ""), passphrase)
            key = CaKey(key.path, key.protection, problem)
        keys[name] = key
    exposed = _exposed_paths(path, keys.values())
    owned_by_others = tuple(entry for entry in exposed if os.geteuid() not in (0, os.stat(entry).st_uid))
    return CaDirectory(
        path,
        collection=_installed_collection(path),
        checkout=_git_checkout(keys.values()),
        is_writable=_is_writable(path),
        exposed=tuple(entry for entry in exposed if entry not in owned_by_others),
        foreign=owned_by_others,
        unable=package_problem,
        keys=keys,
    )


def access_for_new_files(path: str) -> dict[str, str | None]:
    """Returns the modes for a new `directory` and a new `key` in the CA directory, and their `group`.

    They allow only the owner, unless the CA directory is shared with its group but not with other users.
    """
    owner_only = {"directory": "0700", "key": "0600", "group": None}
    try:
        directory = os.stat(path)
    except FileNotFoundError:
        return owner_only
    if directory.st_mode & _OTHERS or not directory.st_mode & stat.S_IRGRP:
        return owner_only
    group_bits = directory.st_mode & stat.S_IRWXG
    directory_mode = stat.S_IRWXU | group_bits | (directory.st_mode & stat.S_ISGID)
    key_mode = 0o600 | (group_bits & ~stat.S_IXGRP)
    return {"directory": f"{directory_mode:04o}", "key": f"{key_mode:04o}", "group": str(directory.st_gid)}


def _key_file(path: str, name: str) -> str:
    return os.path.join(path, name + ".key")


def _read_key(file: str) -> str | None:
    """Returns the text of a key file, or None if it is missing or permission is denied."""
    try:
        return decode_keys(read_bytes(file))
    except (FileNotFoundError, PermissionError):
        return None


def _exposed_paths(path: str, keys: t.Iterable[CaKey]) -> tuple[str, ...]:
    """Returns the CA directories and the unencrypted CA keys on which "others" have any permission."""
    # Directories count because other users could add CAs to them.
    directories = sorted({os.path.dirname(_key_file(path, name)) for name in CA_PATHS})
    plaintext_keys = [key.path for key in keys if key.protection == PLAIN]
    entries = [*filter(os.path.isdir, directories), *plaintext_keys]
    return tuple(entry for entry in entries if os.stat(entry).st_mode & _OTHERS)


def _ancestors(path: str) -> list[str]:
    """Returns the directory and all its parents, with symlinks resolved."""
    real = os.path.realpath(path)
    return [real, *map(str, Path(real).parents)]


def _installed_collection(path: str) -> str:
    """Returns the root of the installed Ansible collection that contains the path; empty if there is none."""
    for directory in _ancestors(path):
        is_collection = os.path.basename(os.path.dirname(os.path.dirname(directory))) == "ansible_collections"
        # A source checkout has no manifest.
        if is_collection and os.path.exists(os.path.join(directory, "MANIFEST.json")):
            return directory
    return ""


def _is_writable(path: str) -> bool:
    """Returns whether this user can write to the directory, or create it if it is missing."""
    existing = next(directory for directory in _ancestors(path) if os.path.exists(directory))
    return os.path.isdir(existing) and os.access(existing, os.W_OK | os.X_OK)


def _git_checkout(keys: t.Iterable[CaKey]) -> str:
    """Returns the git checkout that would stage one of the unencrypted keys; empty if there is none."""
    plain_files = [os.path.realpath(key.path) for key in keys if key.protection == PLAIN]
    return next((checkout_of(os.path.dirname(file)) for file in plain_files if would_stage(file)), "")
