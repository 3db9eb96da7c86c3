# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The packaging of module_utils files and their imports into the ZIP program that runs a host's scheduled jobs."""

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
    """Returns the source of these modules and of all that they import, by their paths in `package`."""
    paths = {path.relative_to(_ROOT).as_posix()[:-3].replace("/", "."): path for path in _ROOT.rglob("*.py")}
    texts: dict[str, str] = {}
    to_visit = list(modules)
    while to_visit:
        name = to_visit.pop()
        if name in paths and name not in texts:
            texts[name] = paths[name].read_text("utf-8")
            to_visit += imports(name, texts[name])
    files = {f"{package}/{name.replace('.', '/')}.py": text for name, text in texts.items()}
    init_files = {}
    for file in files:
        for directory in PurePosixPath(file).parents:
            if directory.name:
                init_files[f"{directory}/__init__.py"] = ""
    return {**init_files, **files}


def imports(name: str, text: str) -> t.Iterator[str]:
    """Yields the names of the modules that the module `name` may import relatively, given its source."""
    for dots, module, names in _IMPORT.findall(_TYPE_IMPORTS.sub("", text)):
        package = name.split(".")[: -len(dots)]
        if module:
            package.append(module)
        # The text does not tell `from .model import Member` from `from . import model`, so both are covered.
        yield ".".join(package)
        for imported in re.findall(r"\w+", names):
            yield ".".join([*package, imported])


def archive(files: t.Mapping[str, str]) -> bytes:
    """Returns a reproducible ZIP archive of the files, which are given as texts by path."""
    buffer = io.BytesIO()
    # Only an uncompressed archive is reproducible, because zlib output differs between implementations.
    with zipfile.ZipFile(buffer, "w") as packed:
        for path in sorted(files):
            packed.writestr(zipfile.ZipInfo(path), files[path])
    return buffer.getvalue()
