# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Measures the CPU time that each function-level import saves a task that skips it.

As in a real task, the collection is compiled from a source archive on every run, and the standard library is loaded
from bytecode. Modules that the importing module has already loaded are not counted.
"""

from __future__ import annotations

import ast
import os
import statistics
import subprocess
import sys
import tempfile
import zipfile
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from importlib.util import resolve_name
from pathlib import Path

from .figures import Target

ROOT = Path(__file__).resolve().parents[2]
PACKAGE = "ansible_collections.quorum.etcd"
MODULE_UTILS = Path("plugins/module_utils")
ENTRY_MODULE = f"{PACKAGE}.plugins.module_utils._functions.etcd_member"
MIN_SAVING_MS = 2.0
"""The saving that justifies a function-level import: about 1% of a no-op task."""
CHILD = """
import importlib, sys, time
import ansible.module_utils.basic
for name in sys.argv[1].split():
    importlib.import_module(name)
began = time.process_time()
for name in sys.argv[2].split():
    importlib.import_module(name)
print(time.process_time() - began)
"""


@dataclass(frozen=True)
class LateImport:
    """The imports inside one function."""

    file: Path
    function: str
    names: tuple[str, ...]

    @property
    def importer(self) -> str:
        return ".".join((PACKAGE, *self.file.with_suffix("").parts))


def late_imports() -> list[LateImport]:
    """All imports inside functions of `plugins/module_utils`, in the order of files and lines."""
    return [found for path in sorted((ROOT / MODULE_UTILS).rglob("*.py")) for found in _of_file(path)]


def _of_file(path: Path) -> Iterator[LateImport]:
    file = path.relative_to(ROOT)
    package = ".".join((PACKAGE, *file.parent.parts))
    for function in ast.walk(ast.parse(path.read_text())):
        if isinstance(function, ast.FunctionDef):
            names = [name for node in ast.walk(function) for name in _names(node, package)]
            if names:
                yield LateImport(file, function.name, tuple(names))


def _names(node: ast.AST, package: str) -> list[str]:
    if isinstance(node, ast.Import):
        return [alias.name for alias in node.names]
    if not isinstance(node, ast.ImportFrom):
        return []
    source = resolve_name("." * node.level + (node.module or ""), package)
    # The collection's __init__.py files are empty, so a name imported from a package is a module.
    if source.startswith(PACKAGE) and ROOT.joinpath(*source.removeprefix(PACKAGE).split(".")).is_dir():
        return [f"{source}.{alias.name}" for alias in node.names]
    return [source]


def measure(rounds: int) -> list[Target]:
    """Prints each saving in milliseconds, and relative to the import time of `etcd_member`."""
    late = late_imports()
    with tempfile.TemporaryDirectory() as directory:
        archive = _archive(Path(directory))
        always = _median(archive, rounds, "sys", (ENTRY_MODULE,))
        print(f"\netcd_member loads in {always:.1f} ms")
        print(f"\nimports inside functions, median of {rounds}, milliseconds\n")
        saved = [_median(archive, rounds, one.importer, one.names) for one in late]
    for one, milliseconds in sorted(zip(late, saved), key=lambda pair: -pair[1]):
        place = str(one.file.relative_to(MODULE_UTILS))
        loaded = " ".join(name.rpartition(".")[2] for name in one.names)
        print(f"{milliseconds:6.1f} {milliseconds / always:5.0%}  {place:42} {loaded}")
    return [Target("imports with too small a saving", 0, sum(ms < MIN_SAVING_MS for ms in saved), "imports")]


def _archive(directory: Path) -> Path:
    archive = directory / "collection.zip"
    with zipfile.ZipFile(archive, "w", zipfile.ZIP_DEFLATED) as sources:
        for package in ("ansible_collections", "ansible_collections/quorum", "ansible_collections/quorum/etcd"):
            sources.writestr(f"{package}/__init__.py", "")
        sources.writestr("ansible_collections/quorum/etcd/plugins/__init__.py", "")
        sources.writestr("ansible_collections/quorum/etcd/plugins/module_utils/__init__.py", "")
        for path in (ROOT / MODULE_UTILS).glob("*/**/*.py"):
            sources.write(path, f"ansible_collections/quorum/etcd/{path.relative_to(ROOT)}")
    return archive


def _median(archive: Path, rounds: int, loaded_before: str, names: Sequence[str]) -> float:
    command = [sys.executable, "-c", CHILD, loaded_before, " ".join(names)]
    environment = {**os.environ, "PYTHONPATH": str(archive), "PROTOCOL_BUFFERS_PYTHON_IMPLEMENTATION": "python"}
    return 1000 * statistics.median(
        float(subprocess.run(command, env=environment, check=True, capture_output=True, text=True).stdout)
        for _round in range(rounds)
    )
