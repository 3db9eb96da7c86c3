# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The place on the controller for snapshots that were fetched or decrypted, and that must not outlive the run.

It is in Ansible's temporary directory for the process, which Ansible deletes when it exits. A killed process cannot, so
the name identifies it to the next run.
"""

from __future__ import annotations

import contextlib
import functools
import json
import os
import shutil
import socket
import tempfile
import time
import typing as t
from pathlib import Path

from ansible import constants
from ansible.errors import AnsibleError

from ..module_utils._core.backup.snapshots import SECONDS_PER_DAY
from ..module_utils._core.state.text import decode_keys
from ..module_utils._operations.backup.encrypted import Identity
from ..module_utils._operations.host import git_ignore
from ..module_utils._operations.host.atomic import flush
from ..module_utils._operations.lease.controller import Processes
from ._compat import file_content

_PREFIX = "quorum-etcd-plaintext"
_HOST_FILE = "host-file.json"


def _own() -> Path:
    """Returns the directory for this run's temporary files. Its name identifies the process and the machine."""
    # The parent of a worker is the process that runs the playbook.
    process = os.getppid()
    owner = (str(process), Processes().start_time(process), socket.gethostname())
    return Path(constants.DEFAULT_LOCAL_TMP, "_".join((_PREFIX, *owner)))


def new_directory() -> str:
    """Creates a private directory that lasts until `remove` is called, and returns its path. Raises OSError."""
    remove_leftovers()
    # Ansible's setting local_tmp may name a directory in the project's checkout.
    git_ignore.ignore_all(str(_own()))
    return tempfile.mkdtemp(dir=_own())


@contextlib.contextmanager
def temporary_directory() -> t.Iterator[str]:
    """Yields a new private directory, and deletes it after the block."""
    directory = new_directory()
    try:
        yield directory
    finally:
        _delete(directory)


def note_host_file(host: str, path: str) -> None:
    """Notes a temporary file on a host, which no registered result would name after a failure. Raises OSError."""
    Path(new_directory(), _HOST_FILE).write_text(json.dumps([host, path]), "utf-8")


def host_files() -> list[list[str]]:
    """Returns the host and the path of each temporary file that `note_host_file` has recorded."""
    return sorted(json.loads(note.read_text("utf-8")) for note in _own().glob(f"*/{_HOST_FILE}"))


def remove() -> None:
    """Deletes all temporary snapshots and notes of this run from the controller."""
    _delete(str(_own()))


def _delete(directory: str) -> None:
    """Deletes a directory tree, and flushes the deletion to disk. Ignores errors."""
    if os.path.isdir(directory):
        shutil.rmtree(directory, ignore_errors=True)
        with contextlib.suppress(OSError):
            flush(directory)


def remove_leftovers() -> None:
    """Deletes the temporary snapshots of runs that were killed."""
    for path in Path(constants.DEFAULT_LOCAL_TMP).parent.glob(f"*/{_PREFIX}_*"):
        with contextlib.suppress(OSError, ValueError):
            process, start, machine = path.name.split("_", 3)[1:]
            is_old = time.time() - path.stat().st_mtime > SECONDS_PER_DAY
            # Another machine may share the home directory. Its runs count as dead after a day.
            is_local = machine == socket.gethostname()
            is_dead = Processes().is_dead(int(process), start) if is_local else is_old
            if is_dead:
                shutil.rmtree(path)


def identity(path: str, action: t.Any) -> Identity:
    """Returns the age identity that decrypts backups. Its file at `path` may be encrypted with Ansible Vault."""

    # Ansible Vault would otherwise decrypt the key for every increment.
    @functools.lru_cache(maxsize=None)
    def read(name: str) -> str:
        if not os.path.exists(name):
            raise LookupError("does not exist")
        try:
            return decode_keys(file_content(action._loader, os.path.abspath(name)))
        except AnsibleError:
            raise LookupError("cannot be read, or needs another Vault password") from None

    return Identity(path, read)
