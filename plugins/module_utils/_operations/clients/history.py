# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Records when the endpoints and CAs in an etcd client's files changed, to find processes that use older ones.

The record describes running processes, so it need not survive a reboot. Without it, only the present files and their
modification times are known.
"""

from __future__ import annotations

import contextlib
import hashlib
import json
import os
import time

from ..._core.config.client_config import CA_FILE
from ..._core.config.client_processes import Versions, endpoints_file, endpoints_in, with_version
from ..host.atomic import replace_file
from ..host.file_facts import read_text_if_exists

DIRECTORY = "/run/quorum-etcd-clients"


class History:
    """The endpoints and CA bundles that a client's files have had since the boot, with the time of each change.

    The constructor reads the saved history, and adds the present files to it in memory.
    """

    def __init__(self, directory: str, kind: str) -> None:
        self._path = f"{DIRECTORY}/{_digest(directory)}.json"
        self.endpoints: Versions = []
        self.bundles: Versions = []
        with contextlib.suppress(OSError, ValueError):
            self.endpoints, self.bundles = json.loads(read_text_if_exists(self._path) or "")
        settings_path = f"{directory}/{endpoints_file(kind)}"
        bundle_path = f"{directory}/{CA_FILE}"
        self.installed = endpoints_in(read_text_if_exists(settings_path) or "")
        self.endpoints = with_version(self.endpoints, self.installed, _mtime_since_boot(settings_path))
        self.bundles = with_version(
            self.bundles, _digest(read_text_if_exists(bundle_path) or ""), _mtime_since_boot(bundle_path)
        )

    def save(self) -> None:
        """Writes the history to /run, or does nothing if permission is denied."""
        # Only root can write there. A missing record makes more processes count as outdated, never fewer.
        with contextlib.suppress(PermissionError):
            os.makedirs(DIRECTORY, 0o755, exist_ok=True)
            replace_file(self._path, json.dumps([self.endpoints, self.bundles]), 0o644)


def _digest(text: str) -> str:
    """Returns a shortened SHA-256 of the text; empty if the text is empty."""
    if not text:
        return ""
    return hashlib.sha256(text.encode("utf-8")).hexdigest()[:32]


def _mtime_since_boot(path: str) -> float:
    """Returns when a file was last written, in seconds since boot; 0 if it is missing or its time is in the future.

    A later step of the clock does not affect a time since boot.
    """
    with contextlib.suppress(FileNotFoundError):
        age = time.time() - os.stat(path).st_mtime
        if age < 0:
            # The file was written before the clock was set back. No restart would ever be later.
            return 0
        return time.clock_gettime(time.CLOCK_BOOTTIME) - age
    return 0
