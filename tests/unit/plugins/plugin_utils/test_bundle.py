# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A bundle has every file that its modules can import, including those that only a rare path needs."""

import ast
import subprocess
import sys
from importlib.util import resolve_name

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._module.role_host import MODULES
from ansible_collections.quorum.etcd.plugins.plugin_utils._bundle import imports, sources

from tests.documentation import ROOT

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
    """Ansible sends _module/__init__.py with role_host."""
    assert [name for name, path in FILES.items() if path.stem == "__init__" and path.read_text()] == [
        "_module.__init__"
    ]


def test_called_modules_need_only_the_parts_of_ansible_that_every_module_gets():
    program = "import sys, ansible.module_utils.basic; print(*sys.modules)"
    sent = subprocess.run([sys.executable, "-c", program], capture_output=True, text=True, check=True).stdout.split()
    texts = sources([f"_module.{name}" for name in MODULES], "top").values()
    nodes = [node for text in texts for node in runtime_imports(ast.parse(text))]
    names = {getattr(node, "module", None) or alias.name for node in nodes for alias in node.names}
    assert set() < {name for name in names if name.startswith("ansible")} <= set(sent)


@pytest.mark.parametrize("name", ["etcd_host_lease", "etcd_host_info"])
def test_other_modules_are_left_out(name):
    files = sources([f"_module.{name}"], "top")
    assert [one for one in MODULES if f"top/_module/{one}.py" in files] == [name]
