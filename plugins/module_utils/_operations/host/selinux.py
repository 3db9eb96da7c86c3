# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Restores the SELinux contexts of installed files."""

from __future__ import annotations

import errno
import os
import shutil
import typing as t

from .atomic import flush
from .programs import run_program, search_path


def restore_contexts(paths: t.Iterable[str]) -> None:
    """Gives files the default SELinux contexts of their paths, if restorecon is installed. Raises OSError.

    Otherwise a new file has the context of its directory, and a renamed one keeps its own. restorecon does nothing if
    SELinux is disabled.
    """
    program = shutil.which("restorecon", path=search_path())
    names = sorted({os.path.abspath(path) for path in paths})
    if not (program and names):
        return
    code, _output, errors = run_program([program, "-i", *names])
    if code:
        cause = errors.strip() or f"exit code {code}"
        raise OSError(errno.EIO, f"restorecon failed: {cause}", ", ".join(names))
    flush(*names)
