# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds a snapshot that a restore accepts among the files of another backup tool."""

from __future__ import annotations

import contextlib
import os
import tempfile
import typing as t

from ..._core.records.snapshots import UsableSnapshot
from ..backup.age import is_encrypted
from ..backup.encrypted import NO_IDENTITY, Identity, decrypt_into
from ..backup.snapshot_input import open_snapshot
from ..cluster.exceptions import Refused
from ..data.database_file import read_database_file

# Each reads a whole file.
_MAX_ATTEMPTS = 6


def best_snapshot(paths: t.Iterable[str], identity: Identity = NO_IDENTITY, work: str = "") -> UsableSnapshot | None:
    """Returns the latest intact snapshot among these files, or None. `work` is a private directory for decryption."""
    plain = []
    packed = []
    for path in paths:
        with contextlib.suppress(Refused, OSError):
            content = read_database_file(path)
            if content:
                plain.append((content.revision or 0, path))
            else:
                # The revision in an archive or an encrypted file is unknown until it is unpacked.
                packed.append((int(os.path.getmtime(path)), path))
    found = (_first_intact(sorted(ranked, reverse=True), identity, work) for ranked in (plain, packed))
    return max(filter(None, found), key=lambda snapshot: snapshot["revision"], default=None)


def _first_intact(ranked: t.Sequence[tuple[int, str]], identity: Identity, work: str) -> UsableSnapshot | None:
    for _rank, path in ranked[:_MAX_ATTEMPTS]:
        with contextlib.suppress(Refused, OSError), tempfile.TemporaryDirectory(dir=work or None) as directory:
            file = decrypt_into(path, directory, identity) if is_encrypted(path) else path
            with open_snapshot(file, work) as snapshot:
                return {"path": path, "revision": snapshot.revision or 0}
    return None
