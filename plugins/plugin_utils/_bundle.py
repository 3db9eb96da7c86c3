# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Packs files of module_utils with their imports, for the program that the timers run."""

from __future__ import annotations

import io
import re
import typing as t
import zipfile
from pathlib import Path, PurePosixPath

_ROOT = Path(__file__).resolve().parents[1] / "module_utils"
# Parsing the files would take most of a second. A test compares these patterns with Python's parser.
_TYPE_IMPORTS = re.compile(r"\nif t\.TYPE_CHECKING:(?:\n(?: +.*)?$)+", re.MULTILINE)
_IMPORT = re.compile(r"from (\.+)([\w.]*) import ([\w, ]+|\([^)]*\))")


def sources(modules: t.Iterable[str], package: str) -> dict[str, str]:
    """The files of these modules and of all that they import, by their paths in `package`."""
    known = {path.relative_to(_ROOT).as_posix()[:-3].replace("/", "."): path for path in _ROOT.rglob("*.py")}
    found: dict[str, str] = {}
    missing = list(modules)
    while missing:
        name = missing.pop()
        if name in known and name not in found:
            found[name] = known[name].read_text("utf-8")
            missing += imports(name, found[name])
    files = {f"{package}/{name.replace('.', '/')}.py": text for name, text in found.items()}
    return {**{f"{one}/__init__.py": "" for path in files for one in PurePosixPath(path).parents if one.name}, **files}


def imports(name: str, text: str) -> t.Iterator[str]:
    """Candidate module names, covering both `from .model import Member` and `from . import model`."""
    for dots, module, names in _IMPORT.findall(_TYPE_IMPORTS.sub("", text)):
        package = [*name.split(".")[: -len(dots)], *filter(None, [module])]
        yield ".".join(package)
        yield from (".".join([*package, one]) for one in re.findall(r"\w+", names))


def archive(files: t.Mapping[str, str]) -> bytes:
    """Only an uncompressed archive is reproducible, because zlib output differs between implementations."""
    buffer = io.BytesIO()
    with zipfile.ZipFile(buffer, "w") as packed:
        for path in sorted(files):
            packed.writestr(zipfile.ZipInfo(path), files[path])
    return buffer.getvalue()
