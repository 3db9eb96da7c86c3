# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Inspects the private CA directory: its location, its permissions, and whether its keys can sign."""

from __future__ import annotations

import os
import stat
import subprocess
import typing as t

from ..._core.tls.ca_directory import PLAIN, CaDirectory, CaKey, protection_of
from ..._core.tls.ca_state import CA_PATHS
from ..host.file_facts import text_of
from .ca_key import missing_package, signing_problem

_OTHERS = stat.S_IRWXO
_GIT_TIMEOUT = 10


def observe_ca_directory(
    path: str, certificates: t.Mapping[str, str], passphrase: str, decrypted: t.Mapping[str, str]
) -> CaDirectory:
    """Reads the state of the directory. Raises OSError if it is unreadable.

    `certificates` holds the CA certificates, and `decrypted` the keys that the controller has decrypted. Both are keyed
    by relative path without the suffix.
    """
    unable = missing_package()
    texts = {name: _read_key(_key_file(path, name)) for name in CA_PATHS if os.path.exists(_key_file(path, name))}
    keys = {name: CaKey(_key_file(path, name), protection_of(text)) for name, text in texts.items()}
    if not unable:
        keys = {
            name: CaKey(
                key.path,
                key.protection,
                signing_problem(key, texts[name], decrypted.get(name), certificates.get(name, ""), passphrase),
            )
            for name, key in keys.items()
        }
    exposed = _exposed_paths(path, keys.values())
    foreign = tuple(one for one in exposed if os.geteuid() not in (0, os.stat(one).st_uid))
    return CaDirectory(
        path,
        collection=_installed_collection(path),
        checkout=_git_checkout(path) if keys else "",
        is_writable=_is_writable(path),
        exposed=tuple(one for one in exposed if one not in foreign),
        foreign=foreign,
        unable=unable,
        keys=keys,
    )


def access_to(path: str) -> dict[str, str | None]:
    """Modes and group for new files: owner only, unless the directory is shared with its group but not with others."""
    try:
        found = os.stat(path)
    except FileNotFoundError:
        found = None
    shared = found.st_mode & stat.S_IRWXG if found and not found.st_mode & _OTHERS else 0
    if not found or not shared & stat.S_IRGRP:
        return {"directory": "0700", "key": "0600", "group": None}
    return {
        "directory": f"{stat.S_IRWXU | shared | (found.st_mode & stat.S_ISGID):04o}",
        "key": f"{0o600 | shared & ~stat.S_IXGRP:04o}",
        "group": str(found.st_gid),
    }


def _key_file(path: str, name: str) -> str:
    return os.path.join(path, name + ".key")


def _read_key(file: str) -> str | None:
    """Returns None if permission is denied."""
    try:
        return text_of(file)
    except PermissionError:
        return None


def _exposed_paths(path: str, keys: t.Iterable[CaKey]) -> tuple[str, ...]:
    """World-accessible plaintext keys, and world-accessible directories, to which other users could add CAs."""
    directories = sorted({os.path.dirname(_key_file(path, name)) for name in CA_PATHS})
    plain = [key.path for key in keys if key.protection == PLAIN]
    return tuple(one for one in [*filter(os.path.isdir, directories), *plain] if os.stat(one).st_mode & _OTHERS)


def _ancestors(path: str) -> t.Iterator[str]:
    """The directory and all its parents, with symlinks resolved."""
    current = os.path.realpath(path)
    yield current
    while os.path.dirname(current) != current:
        current = os.path.dirname(current)
        yield current


def _installed_collection(path: str) -> str:
    """The root of the installed collection that contains the path, or "". A source checkout has no manifest."""
    for directory in _ancestors(path):
        is_collection = os.path.basename(os.path.dirname(os.path.dirname(directory))) == "ansible_collections"
        if is_collection and os.path.exists(os.path.join(directory, "MANIFEST.json")):
            return directory
    return ""


def _is_writable(path: str) -> bool:
    existing = next(directory for directory in _ancestors(path) if os.path.exists(directory))
    return os.path.isdir(existing) and os.access(existing, os.W_OK | os.X_OK)


def _git_checkout(path: str) -> str:
    """The git checkout that contains the directory, or "" if there is none or git ignores the keys."""
    root = next((directory for directory in _ancestors(path) if os.path.exists(os.path.join(directory, ".git"))), "")
    return "" if not root or _is_ignored(os.path.realpath(path)) else root


def _is_ignored(path: str) -> bool:
    """Queries git, and falls back to the directory's own .gitignore if that fails."""
    command = ["git", "-C", path, "check-ignore", "--quiet", "ca.key"]
    environment = {name: value for name, value in os.environ.items() if not name.startswith("GIT_")}
    try:
        code = subprocess.run(
            command,
            env=environment,
            stdin=subprocess.DEVNULL,
            stdout=subprocess.DEVNULL,
            stderr=subprocess.DEVNULL,
            timeout=_GIT_TIMEOUT,
            check=False,
        ).returncode
    except (OSError, subprocess.TimeoutExpired):
        code = 128
    if code in (0, 1):
        return code == 0
    return "*" in (text_of(os.path.join(path, ".gitignore")) or "").splitlines()
