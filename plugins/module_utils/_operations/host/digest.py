# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Hashes files. The scheduled jobs and the action plugins have no AnsibleModule to do it."""

from __future__ import annotations

import hashlib

_CHUNK_BYTES = 1 << 20


def file_digest(path: str, algorithm: str = "sha256") -> str:
    """Returns the hexadecimal digest of a file. Raises OSError."""
    digest = hashlib.new(algorithm)
    with open(path, "rb") as file:
        for chunk in iter(lambda: file.read(_CHUNK_BYTES), b""):
            digest.update(chunk)
    return digest.hexdigest()
