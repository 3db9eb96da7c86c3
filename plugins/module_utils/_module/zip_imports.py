# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Note that this module util is **PRIVATE** to the collection. It can have breaking changes at any time.
# Do not use this from other collections or standalone plugins/modules!
"""Halves the time to import the collection's code from the archive that Ansible sends with each task.

The archive contains only sources, and zipimport compiles each module twice: once to determine its file name, and once
to run it (Lib/zipimport.py, find_spec and get_filename). With about forty modules per task, that takes longer than all
requests to etcd. This finder determines the file name without compiling.
"""

from __future__ import annotations

import os
import sys
import typing as t
from importlib.machinery import ModuleSpec
from zipimport import ZipImportError, zipimporter

if t.TYPE_CHECKING:
    from types import ModuleType

# Imports from outside this collection are not affected.
_PACKAGE_PREFIX = __name__.rsplit(".", 2)[0] + "."


class SingleCompilation:
    """Finds this collection's modules in an archive, and leaves all others to the next finder."""

    @staticmethod
    def find_spec(fullname: str, path: t.Sequence[str] | None, _target: ModuleType | None = None) -> ModuleSpec | None:
        if not path or not fullname.startswith(_PACKAGE_PREFIX):
            return None
        importer, name = _importer(path[0]), fullname.rpartition(".")[2]
        if importer is None:
            return None
        try:
            is_package = importer.is_package(name)
        except ImportError:
            return None
        place = os.path.join(path[0], name)
        file = os.path.join(place, "__init__.py") if is_package else place + ".py"
        spec = ModuleSpec(fullname, t.cast("t.Any", importer), origin=file, is_package=is_package)
        spec.has_location = True
        if spec.submodule_search_locations is not None:
            spec.submodule_search_locations.append(place)
        return spec


def _importer(directory: str) -> zipimporter | None:
    """The importer for a directory, which Python creates on first use; None if the directory is not in an archive."""
    known = sys.path_importer_cache.get(directory)
    if known is None:
        try:
            sys.path_importer_cache[directory] = known = zipimporter(directory)
        except ZipImportError:
            return None
    return known if isinstance(known, zipimporter) else None


def compile_once() -> None:
    """Installs the finder for later imports. Does nothing if the collection is not in an archive."""
    if isinstance(getattr(__spec__, "loader", None), zipimporter):
        sys.meta_path.insert(0, SingleCompilation)
