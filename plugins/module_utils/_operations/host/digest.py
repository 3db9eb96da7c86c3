# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Hashes files. The scheduled jobs and the action plugins have no AnsibleModule to do it."""

from __future__ import annotations

import hashlib

from ..._formats.bounded import open_file, read_chunks


def file_digest(path: str, algorithm: str = "sha256", limit: float = float("inf")) -> str:
    """Returns the hexadecimal digest of a file of at most `limit` bytes. Raises OSError and LimitExceeded."""
    digest = hashlib.new(algorithm)
    with open_file(path, limit) as file:
        for chunk in read_chunks(file, path, limit):
            digest.update(chunk)
    return digest.hexdigest()
