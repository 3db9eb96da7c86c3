# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Note that this plugin util is **PRIVATE** to the collection. It can have breaking changes at any time.
# Do not use this from other collections or standalone plugins/modules!
"""The code that role_host needs for its calls.

Ansible would need over a second to pack all modules that role_host supports, and would send them all with each task.
"""

from __future__ import annotations

import base64
import fcntl
import hashlib
import typing as t
import zipfile
from pathlib import Path

from ansible import constants

from ._bundle import archive, sources


def with_code(calls: t.Sequence[t.Mapping[str, t.Any]]) -> dict[str, t.Any]:
    """The arguments of role_host. The first worker of a run that needs these modules packs them for all."""
    modules = sorted({f"_module.{call['module']}" for call in calls})
    cached = Path(constants.DEFAULT_LOCAL_TMP, f"quorum-etcd-code-{hashlib.sha256(repr(modules).encode()).hexdigest()}")
    with cached.with_suffix(".lock").open("w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        if not cached.exists():
            new = cached.with_suffix(".new")
            new.write_bytes(base64.b64encode(archive(sources(modules, "module_utils"), zipfile.ZIP_DEFLATED)))
            new.replace(cached)
    return {"calls": list(calls), "code": cached.read_text("ascii")}
