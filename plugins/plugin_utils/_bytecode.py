# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A bytecode cache for the collection on the controller, where Ansible would compile every imported file in every run.

The cache is not beside the sources, because `ansible-galaxy collection verify` reports additional files.
"""

from __future__ import annotations

import contextlib
import os
import sys
import typing as t
import zlib
from importlib.machinery import ModuleSpec, SourceFileLoader
from importlib.util import spec_from_file_location
from pathlib import Path
from types import CodeType

from ansible import constants

from ..module_utils._formats.bounded import read_start

_PLUGINS = __name__.rsplit(".", 2)[0]
_CACHED_PACKAGES = (f"{_PLUGINS}.module_utils.", f"{_PLUGINS}.plugin_utils.")


class _Loader(SourceFileLoader):
    """Python's own loader, with another place for the bytecode. It ignores a cache that it cannot read or write."""

    _is_damaged = False

    def get_code(self, fullname: str) -> CodeType | None:
        try:
            return super().get_code(fullname)
        except (EOFError, ValueError, TypeError, ImportError):
            # A power loss can damage a cached file.
            self._is_damaged = True
            return super().get_code(fullname)

    def path_stats(self, path: str) -> dict[str, t.Any]:
        """Identifies a source by its content instead of its time, because all installed versions share the cache."""
        source = self.get_data(path)
        return {"mtime": zlib.crc32(source), "size": len(source)}

    def get_data(self, path: str) -> bytes:
        if not path.endswith(".pyc"):
            return super().get_data(path)
        # Python compiles the source if the cached file is empty, and then tries to replace that.
        return b"" if self._is_damaged else read_start(self._cache_file())

    def set_data(self, path: str, data: t.Any, **options: t.Any) -> None:  # noqa: ARG002
        super().set_data(self._cache_file(), data, **options)

    def _cache_file(self) -> str:
        name = f"{self.name}.{sys.implementation.cache_tag}.opt-{sys.flags.optimize}.pyc"
        return os.path.join(sys.pycache_prefix or constants.ANSIBLE_HOME, "quorum-etcd-bytecode", name)


class Finder:
    """An entry for `sys.meta_path` that finds the collection's shared Python files. Packages are left to Ansible."""

    def find_spec(self, name: str, path: t.Sequence[str] | None, _target: object = None) -> ModuleSpec | None:
        if not (path and name.startswith(_CACHED_PACKAGES)):
            return None
        file = Path(next(iter(path)), f"{name.rpartition('.')[2]}.py")
        if not file.is_file():
            return None
        return spec_from_file_location(name, file, loader=_Loader(name, str(file)))  # type: ignore[arg-type]


@contextlib.contextmanager
def cached_imports() -> t.Iterator[None]:
    """Uses the cache for the imports within the block. A plugin must not leave Ansible's import hooks changed."""
    finder = Finder()
    sys.meta_path.insert(0, finder)
    try:
        yield
    finally:
        sys.meta_path.remove(finder)
