# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Loaded by every Python process that a test starts on the controller. Avoids work that Ansible repeats:

- packing each module with its imports, once per playbook run (a quarter of its CPU time);
- compiling each template, once per task and host (a tenth);
- compiling the plugins of collections, once per playbook run;
- polling for results every millisecond;
- compiling the module archive of each local task;
- collecting garbage, although nearly all objects live until the process exits.
"""

from __future__ import annotations

import hashlib
import os
import sys
from importlib.machinery import PathFinder

import archive_cache  # type: ignore[import-not-found]

CACHE_DIR = os.environ.get("QUORUM_ETCD_KEPT_BY_ANSIBLE", "")
"""The cache directory. It must not outlive a change to the sources."""


def cache_modules(constants):
    """Makes the AnsiballZ cache persistent. Its key is the module name, so each collections path gets its own."""
    collections = hashlib.sha256(repr(constants.COLLECTIONS_PATHS).encode()).hexdigest()
    cached = os.path.join(CACHE_DIR, "modules", collections)
    os.makedirs(cached, exist_ok=True)
    os.symlink(cached, os.path.join(constants.DEFAULT_LOCAL_TMP, "ansiballz_cache"))
    constants.DEFAULT_INTERNAL_POLL_INTERVAL = 0.02


def cache_templates(templating):
    environment = templating.AnsibleEnvironment
    original_compile = environment.compile

    def compile_once(self, source, name=None, filename=None, raw=False, defer_init=False):
        if raw or not isinstance(source, str):
            return original_compile(self, source, name, filename, raw, defer_init)
        context = templating._TemplateCompileContext.current(optional=True)
        syntax = [getattr(self, field) for field in templating._TEMPLATE_OVERRIDE_FIELD_NAMES]
        key = (str(source), name, filename, defer_init, syntax, context and context.escape_backslashes)
        return archive_cache.cached(
            repr(key).encode(), lambda: original_compile(self, source, name, filename, raw, defer_init)
        )

    environment.compile = compile_once


def cache_plugins(finder):
    def compile_once(source, filename, **options):
        return archive_cache.cached(repr((source, filename)).encode(), lambda: compile(source, filename, **options))

    finder.compile = compile_once


PATCHES = {
    "ansible.utils.collection_loader._collection_finder": cache_plugins,
    "ansible.constants": cache_modules,
    "ansible._internal._templating._jinja_bits": cache_templates,
}


class PatchingFinder:
    """An import hook that patches the modules above after they are imported."""

    @staticmethod
    def find_spec(name, path, _target=None):
        patch = PATCHES.pop(name, None)
        spec = PathFinder.find_spec(name, path) if patch else None
        if spec is None or patch is None:
            return None
        spec.loader = PatchingLoader(spec.loader, patch)  # type: ignore[assignment]
        return spec


class PatchingLoader:
    """Wraps a loader and patches the module after loading it."""

    def __init__(self, loader, patch):
        self._loader, self._patch = loader, patch

    def __getattr__(self, name):
        return getattr(self._loader, name)

    def exec_module(self, module):
        self._loader.exec_module(module)
        self._patch(module)


if CACHE_DIR:
    sys.meta_path.insert(0, PatchingFinder)
    archive_cache.FOLDER = os.path.join(CACHE_DIR, "archives")
    archive_cache.begin()
