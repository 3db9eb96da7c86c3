# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Encrypts the files of a host's WAL archive and copies them off-site, with the same settings as its backups."""

from __future__ import annotations

import contextlib
import hashlib
import json
import os
import typing as t

from ..._core.archive.increments import parse_name
from ..backup import age
from ..backup.offsite import copy_file_offsite, keeps_copies
from ..host.atomic import remove, remove_tree, rename
from .directory import ENCRYPTED
from .store import Store


class Destination(t.NamedTuple):
    """The settings for uploads: the user's off-site command, its time limit, and the age recipients."""

    command: t.Sequence[str]
    timeout: float
    recipients: t.Sequence[str]

    @property
    def digest(self) -> str:
        """A SHA-256 that changes with the command or the recipients."""
        return hashlib.sha256(json.dumps([self.command, self.recipients]).encode()).hexdigest()

    @property
    def is_unencrypted(self) -> bool:
        """Whether files leave the host without encryption."""
        return bool(self.command) and not self.recipients

    @property
    def copies_directory(self) -> bool:
        """Whether the command names no file, and so uploads all of them at once."""
        return bool(self.command) and not any("{path}" in word or "{name}" in word for word in self.command)


def upload(store: Store, names: t.Sequence[str], destination: Destination) -> str | None:
    """Encrypts the named files if there are recipients, and runs the off-site command once. Returns its error or None.

    Only a command that copies a whole directory can take several files. Raises Refused and OSError.
    """
    with contextlib.ExitStack() as stack:
        paths = [store.path(name) for name in names]
        if destination.recipients:
            directory = store.path(ENCRYPTED)
            if not keeps_copies(destination.command):
                # The backup job deletes its own directory, and may be running.
                directory = store.path(f"{store.scratch}-{ENCRYPTED}")
                remove_tree(directory)
                stack.callback(remove_tree, directory)
            paths = [_encrypted_copy(store, name, directory, destination.recipients) for name in names]
        size = sum(map(os.path.getsize, paths))
        return copy_file_offsite(destination.command, paths[-1], size, destination.timeout)


def _encrypted_copy(store: Store, name: str, directory: str, recipients: t.Sequence[str]) -> str:
    """Encrypts an increment or a backup into `directory`, unless it is already there. Returns the copy's path."""
    source = store.path(name)
    target = os.path.join(directory, f"{name}.age")
    if os.path.exists(target):
        return target
    store.require_room(os.path.getsize(source))
    if parse_name(name) is None:
        return _encrypted_backup(source, directory, recipients)
    os.makedirs(directory, 0o700, exist_ok=True)
    temporary = store.path(store.scratch)
    try:
        age.encrypt(source, temporary, recipients)
        rename(temporary, target)
    finally:
        remove(temporary)
    return target


def _encrypted_backup(path: str, directory: str, recipients: t.Sequence[str]) -> str:
    """Verifies a backup, and stores an encrypted copy with a record in `directory`. Returns the copy's path."""
    # Most runs upload no backup, and every run compiles what it imports.
    # pylint: disable=import-outside-toplevel
    from ..backup.encrypted import store_encrypted
    from ..backup.verification import read_snapshot

    return store_encrypted(read_snapshot(path), directory, recipients).path
