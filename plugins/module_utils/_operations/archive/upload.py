# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Encrypts the files of a host's WAL archive and copies them off-site, with the same settings as its backups."""

from __future__ import annotations

import hashlib
import json
import os
import typing as t

from ..._core.archive.increments import parse_name
from ..backup import age
from ..backup.offsite import copy_offsite
from ..host.atomic import remove_tree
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


def upload(store: Store, name: str, destination: Destination) -> str | None:
    """Encrypts the named file if there are recipients, and runs the off-site command. Returns its error or None.

    Raises Refused and OSError.
    """
    path = store.path(name)
    # The backup job has its own directory, and may be running.
    directory = store.path(f"{store.scratch}-encrypted")
    remove_tree(directory)
    try:
        if destination.recipients:
            store.require_room(os.path.getsize(path))
            encrypt = _encrypted_increment if parse_name(name) else _encrypted_backup
            path = encrypt(path, directory, destination.recipients)
        return copy_offsite(destination.command, path, destination.timeout)
    finally:
        remove_tree(directory)


def _encrypted_increment(path: str, directory: str, recipients: t.Sequence[str]) -> str:
    """Stores an encrypted copy of an increment in the new `directory`. Returns the copy's path."""
    os.mkdir(directory, 0o700)
    target = os.path.join(directory, f"{os.path.basename(path)}.age")
    age.encrypt(path, target, recipients)
    return target


def _encrypted_backup(path: str, directory: str, recipients: t.Sequence[str]) -> str:
    """Verifies a backup, and stores an encrypted copy with a record in `directory`. Returns the copy's path."""
    # Most runs upload no backup, and every run compiles what it imports.
    # pylint: disable=import-outside-toplevel
    from ..backup.encrypted import store_encrypted
    from ..backup.verification import read_snapshot

    return store_encrypted(read_snapshot(path), directory, recipients, is_temporary=True).path
