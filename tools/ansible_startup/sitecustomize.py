# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read by each Python that a scenario starts on this machine: what Ansible does anew in each of its processes, it does
once for all of them.

- It packs each module with everything that this imports, once for a run of a playbook: a quarter of its processor time.
- It compiles each template in the process of each task and host: a tenth.
- It brings each task to this machine, too, as an archive, which Python compiles anew.
- It looks for garbage, although it keeps nearly all that it makes until it ends some seconds later.
"""

from __future__ import annotations

import gc
import hashlib
import marshal
import os
import sys
from contextlib import suppress
from importlib.machinery import PathFinder

import archive_cache  # type: ignore[import-not-found]

NEW_OBJECTS = 200_000
"""After how many Python looks for garbage; its own is 700."""
KEPT = os.environ.get("QUORUM_ETCD_KEPT_BY_ANSIBLE", "")
"""A folder for what is kept, which lasts no longer than the sources stay the same."""


def keep_modules(constants):
    """Ansible's own cache of packed modules, which ends with each of its runs, becomes one that lasts. It knows modules
    by name, so each set of collections has its own.
    """
    collections = hashlib.sha256(repr(constants.COLLECTIONS_PATHS).encode()).hexdigest()
    kept = os.path.join(KEPT, "modules", collections)
    os.makedirs(kept, exist_ok=True)
    os.symlink(kept, os.path.join(constants.DEFAULT_LOCAL_TMP, "ansiballz_cache"))


def keep_templates(templating):
    environment = templating.AnsibleEnvironment
    compile_anew = environment.compile

    def compile_once(self, source, name=None, filename=None, raw=False, defer_init=False):
        if raw or not isinstance(source, str):
            return compile_anew(self, source, name, filename, raw, defer_init)
        context = templating._TemplateCompileContext.current(optional=True)
        syntax = [getattr(self, field) for field in templating._TEMPLATE_OVERRIDE_FIELD_NAMES]
        decisive = (str(source), name, filename, defer_init, syntax, context and context.escape_backslashes)
        kept = os.path.join(KEPT, "templates", hashlib.sha256(repr(decisive).encode()).hexdigest())
        with suppress(OSError), open(kept, "rb") as file:
            return marshal.load(file)  # noqa: S302 - written below
        code = compile_anew(self, source, name, filename, raw, defer_init)
        part = f"{kept}.{os.getpid()}"
        with open(part, "wb") as file:
            marshal.dump(code, file)
        os.rename(part, kept)
        return code

    environment.compile = compile_once


CHANGES = {
    "ansible.constants": keep_modules,
    "ansible._internal._templating._jinja_bits": keep_templates,
}


class ChangedOnImport:
    """Finds the modules above, and changes them when they have been imported."""

    @staticmethod
    def find_spec(name, path, _target=None):
        change = CHANGES.pop(name, None)
        spec = PathFinder.find_spec(name, path) if change else None
        if spec is None or change is None:
            return None
        spec.loader = Changing(spec.loader, change)  # type: ignore[assignment]
        return spec


class Changing:
    """Loads a module as its own loader does, and changes it then."""

    def __init__(self, loader, change):
        self._loader, self._change = loader, change

    def __getattr__(self, name):
        return getattr(self._loader, name)

    def exec_module(self, module):
        self._loader.exec_module(module)
        self._change(module)


gc.set_threshold(NEW_OBJECTS)
if KEPT:
    sys.meta_path.insert(0, ChangedOnImport)
    archive_cache.FOLDER = os.path.join(KEPT, "archives")
    archive_cache.begin()
