# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Stores backups encrypted with age, and decrypts them.

The record of an encrypted backup has the values that retention and `status` would otherwise read in the snapshot.
"""

from __future__ import annotations

import os
import typing as t
from concurrent.futures import ThreadPoolExecutor

from ..._core.backup.encryption import unusable_identity
from ..._core.backup.names import ENCRYPTED_EXTENSION, parse_backup_name
from ..._core.backup.snapshots import Snapshot
from ..cluster.exceptions import Refused
from ..data.database_file import read_database_file
from ..data.member_data import stored_key_count
from ..host.atomic import flush
from ..host.digest import file_digest
from . import age, catalog
from .backups import name_backup, staging_file, store_snapshot
from .disk_space import require_disk_space
from .snapshot_records import copy_record, read_record


class Identity(t.NamedTuple):
    """The path of an age identity (private key) file, and a function that returns its content or raises LookupError."""

    path: str
    read: t.Callable[[str], str]


NO_IDENTITY = Identity("", str)


def store_encrypted(
    snapshot: Snapshot, directory: str, recipients: t.Sequence[str], is_temporary: bool = False, **fields: str
) -> Snapshot:
    """Adds an encrypted copy of a verified snapshot to a backup directory, with further `fields` in its record.

    Returns the copy, which has the name of the plain file if that is a stored backup. Raises Refused and OSError.
    """
    name = parse_backup_name(os.path.basename(snapshot.path)) or name_backup(snapshot, directory)
    with staging_file(directory, snapshot.size, keeps_reserve=not is_temporary) as path, ThreadPoolExecutor(
        1
    ) as worker:
        encrypting = worker.submit(_encrypt, snapshot.path, path, recipients)
        content = read_database_file(snapshot.path)
        details = {
            "recipients": list(recipients),
            "plain": {"size": snapshot.size, "sha256": snapshot.sha256},
            "raft_index": content.consistent_index if content else None,
            "key_count": stored_key_count(snapshot.path),
            "origin": content.origin if content else "",
        }
        encrypted = snapshot._replace(path=path, sha256=encrypting.result(), size=os.path.getsize(path))
        return store_snapshot(encrypted, directory, ENCRYPTED_EXTENSION, name, **details, **fields)


def _encrypt(source: str, target: str, recipients: t.Sequence[str]) -> str:
    """Encrypts a file, flushes the result to disk, and returns its SHA-256."""
    age.encrypt(source, target, recipients)
    # The flush in `store_snapshot` then has nothing to wait for.
    with ThreadPoolExecutor(1) as worker:
        syncing = worker.submit(flush, target)
        checksum = file_digest(target)
        syncing.result()
    return checksum


def plain_backup_warnings(directory: str) -> list[str]:
    """Returns a warning if the directory has unencrypted backups.

    Retention deletes those of the current cluster, but no others.
    """
    plain = [path for path in catalog.recorded_files(directory) if not age.is_encrypted(path)]
    if not plain:
        return []
    return [f"{directory} has backups that are not encrypted, such as {min(plain)}. Delete them when you can."]


def decrypt_into(path: str, directory: str, identity: Identity) -> str:
    """Decrypts a backup into `directory`, and returns the path of the copy.

    The copy gets the backup's record and modification time. Raises Refused and OSError.
    """
    plain = os.path.join(directory, "decrypted.db")
    status = os.stat(path)
    require_disk_space(plain, status.st_size)
    decrypt(path, plain, identity)
    os.utime(plain, (status.st_atime, status.st_mtime))
    copy_record(path, plain)
    return plain


def decrypt(path: str, target: str, identity: Identity) -> None:
    """Decrypts a file to `target`. Raises Refused, also for a missing or wrong identity, and OSError."""
    record = read_record(path)
    recipients = record.recipients if record else ()
    if not identity.path:
        raise Refused(unusable_identity(path, "no identity is set", recipients))
    try:
        age.decrypt(path, target, identity.read(identity.path))
    except (LookupError, age.WrongIdentity) as error:
        raise Refused(unusable_identity(path, f"{identity.path} {error}", recipients)) from None
