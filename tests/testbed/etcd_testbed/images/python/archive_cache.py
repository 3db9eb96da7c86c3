# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Caches the bytecode of zip archives and of dataclasses. Every Python on a test host imports this at startup.

Ansible sends each module as an archive, and compiling it takes a third of a task's CPU time. The hosts share the cache
through a Docker volume.
"""

import atexit
import dataclasses
import functools
import gc
import hashlib
import marshal
import os
import sys
import zipimport
from contextlib import suppress

FOLDER = "/var/cache/python-archives"
GC_THRESHOLD = 200_000
"""Allocations between garbage collections. Nearly all of Ansible's objects live until the process exits."""
_compile = zipimport._compile_source  # type: ignore[attr-defined]


def cached(key, compile_code):
    """Returns the code object stored under `key`. Calls `compile_code` if there is none."""
    path = os.path.join(FOLDER, hashlib.sha256(sys.version.encode() + key).hexdigest())
    with suppress(OSError, ValueError, EOFError), open(path, "rb") as file:
        # marshal.load() would call read() for every object.
        return marshal.loads(file.read())  # noqa: S302 - only the owner can write to the directory
    code = compile_code()
    with suppress(OSError):
        os.makedirs(FOLDER, mode=0o700, exist_ok=True)
        part = f"{path}.{os.getpid()}"
        # A process on another host can have the same PID.
        with open(part, "xb") as file:
            marshal.dump(code, file)
        os.rename(part, path)
    return code


def _compile_once(path, source, *module):
    # Since Python 3.15, zipimport also passes the name of the module.
    return cached(path.rpartition(".zip")[2].encode() + source, lambda: _compile(path, source, *module))


def _exec_cached(source, *namespaces):
    exec(cached(source.encode(), lambda: compile(source, "<string>", "exec")), *namespaces)  # noqa: S102


def begin():
    gc.set_threshold(GC_THRESHOLD)
    atexit.register(gc.freeze)
    zipimport._compile_source = _compile_once  # type: ignore[attr-defined]
    # zipimport loads each module twice in a row, the first time for its file name.
    zipimport._get_module_code = functools.lru_cache(1)(zipimport._get_module_code)  # type: ignore[attr-defined]
    dataclasses.exec = _exec_cached  # type: ignore[attr-defined]
