# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A bundle has every file that its modules can import, including those that only a rare path needs."""

import ast
from importlib.util import resolve_name

from ansible_collections.quorum.etcd.plugins.plugin_utils._bundle import imports

from tests.support.documentation import ROOT

UTILS = ROOT / "plugins" / "module_utils"
FILES = {".".join(path.relative_to(UTILS).with_suffix("").parts): path for path in UTILS.rglob("*.py")}


def runtime_imports(node):
    is_for_types = isinstance(node, ast.If) and ast.unparse(node.test) == "t.TYPE_CHECKING"
    for child in node.orelse if is_for_types else ast.iter_child_nodes(node):
        yield from [child] if isinstance(child, (ast.Import, ast.ImportFrom)) else runtime_imports(child)


def test_the_patterns_find_the_imports_that_the_parser_finds():
    for name, path in FILES.items():
        expected = set()
        for node in (one for one in runtime_imports(ast.parse(path.read_text())) if getattr(one, "level", 0)):
            base = resolve_name("." * node.level + (node.module or ""), f"top.{name}".rpartition(".")[0])
            expected |= {base, *(f"{base}.{alias.name}" for alias in node.names)}
        expected = {one.removeprefix("top.") for one in expected}
        assert FILES.keys() & imports(name, path.read_text()) == FILES.keys() & expected, name


def test_packages_have_no_code_that_a_bundle_would_omit():
    assert [name for name, path in FILES.items() if path.stem == "__init__" and path.read_text()] == []
