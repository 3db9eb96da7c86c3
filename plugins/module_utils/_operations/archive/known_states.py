# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Collects the states of a cluster that a machine's backups, increments and member database show."""

from __future__ import annotations

import contextlib
import os
import tempfile
import typing as t

from ..._core.backup.later_writes.latest import find_latest
from ..._core.backup.later_writes.refusal import later_writes_refusal
from ..._core.backup.later_writes.rule import later_states
from ..._core.backup.later_writes.state import DATABASE, KnownState, with_content
from ..._core.backup.names import ENCRYPTED_EXTENSION, time_in_name
from ..._core.backup.snapshots import Snapshot
from ..backup.encrypted import NO_IDENTITY, Identity
from ..backup.verification import with_name
from ..cluster.exceptions import Refused
from ..data.database_file import database_path
from ..data.known_state import named_state, read_state
from .bucket_files import BucketFiles
from .survey import Survey, read_backup_state


def states_on_host(data_dir: str, directories: t.Iterable[str]) -> list[KnownState]:
    """Returns the states in these backup directories, and then that of the member's database. Raises OSError."""
    files = BucketFiles()
    for directory in directories:
        files.add_tree(directory, levels=0)
    # Without an identity, nothing is decrypted into the working directory.
    states = Survey(files, NO_IDENTITY, tempfile.gettempdir()).states(is_on_host=True)
    database = read_state(database_path(data_dir), DATABASE, database_path(data_dir))
    return [*states, database] if database else states


def states_on_controller(backup_dir: str) -> list[KnownState]:
    """Returns the states in the controller's backups and saved histories. Raises OSError."""
    if not backup_dir:
        return []
    return Survey(BucketFiles().add_tree(backup_dir, levels=1), NO_IDENTITY, tempfile.gettempdir()).states()


def with_decrypted(states: t.Sequence[KnownState], identity: Identity, work: str) -> list[KnownState]:
    """Completes the controller's states with the content of those encrypted backups that the identity decrypts.

    `work` is a private directory. This reads whole files, so it is only worthwhile before a refusal.
    """
    contents = {}
    for path in {state.backup for state in states if is_unread(state)}:
        with contextlib.suppress(Refused, OSError):
            contents[path] = read_backup_state(path, identity, work)
    return [
        with_content(state, contents[state.backup]) if is_unread(state) and state.backup in contents else state
        for state in states
    ]


def is_unread(state: KnownState) -> bool:
    """Returns whether `with_decrypted` may add to a state."""
    return not (state.host or state.put_digests) and state.backup.endswith(ENCRYPTED_EXTENSION)


def survey_around(backup: str) -> Survey:
    """Describes the files around a named backup, without decrypting any. Raises OSError."""
    since = time_in_name(os.path.basename(backup))
    return Survey(BucketFiles().add_around(backup), NO_IDENTITY, tempfile.gettempdir(), since)


def require_latest(path: str, snapshot: Snapshot, data_dir: str) -> None:
    """Raises Refused if a file around the snapshot at `path` is ahead of that snapshot and the replaced data.

    `snapshot` describes its verified plain copy. Raises OSError.
    """
    result = named_state(path, with_name(snapshot, path))
    own = os.path.join(os.path.dirname(path), "")
    # The directories beside a copied snapshot are unrelated, unless they have the uploads of other hosts.
    known = [
        state
        for state in survey_around(path).states_around(result)
        if state.path.startswith(own) or time_in_name(os.path.basename(state.path))
    ]
    later = later_states(result, known, settled=states_on_host(data_dir, ()))
    if later:
        raise Refused(later_writes_refusal(later, find_latest(result, later, known), (), playbook="restore"))
