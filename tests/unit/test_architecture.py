# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The core is pure, each layer imports only the layers below it, and no imports form a cycle."""

from __future__ import annotations

import ast
import subprocess
import sys
import textwrap
from importlib.util import resolve_name
from pathlib import Path

import graphlib
import pytest

ROOT = Path(__file__).resolve().parents[2]
PLUGINS = ROOT / "plugins"
COLLECTION_PREFIX = "ansible_collections.quorum.etcd."
MODULE_UTILS = PLUGINS / "module_utils"
CORE = sorted((MODULE_UTILS / "_core").rglob("*.py"))

# What each layer may import of ours besides itself. `_client` shares the core's values, not its decisions.
ALLOWED_IMPORTS = {
    "_core": set(),
    "_formats": {"_core.state.text", "_core.refusals"},
    "_client": {"_formats", "_core.state.model", "_core.state.text", "_core.refusals"},
    "_operations": {"_client", "_formats", "_core"},
    "_functions": {"_operations", "_client", "_formats", "_core"},
    "_module": {"_functions", "_operations", "_client", "_formats", "_core"},
}
# What the core may use of the standard library: values and text, no clock, no environment, no files, no network.
PURE = {
    "__future__",
    "abc",
    "collections",
    "dataclasses",
    "ast",
    "base64",
    "binascii",
    "bisect",
    "datetime",
    "difflib",
    "enum",
    "errno",
    "functools",
    "hashlib",
    "heapq",
    "ipaddress",
    "itertools",
    "json",
    "math",
    "operator",
    "re",
    "shlex",
    "string",
    "struct",
    "textwrap",
    "types",
    "typing",
    "unicodedata",
}
PURE_PARTS = {"collections.abc", "urllib.parse"}
IMPURE_BUILTINS = {"__import__", "breakpoint", "eval", "exec", "input", "open", "print"}
# These read the clock or the local time zone, or can return a time without a zone, which counts as local.
IMPURE_METHODS = {"now", "utcnow", "today", "astimezone", "utcfromtimestamp", "fromisoformat", "strptime"}
ZONE_KEYWORDS = {"datetime": "tzinfo", "fromtimestamp": "tz"}

IMPORT_IN_ISOLATION = textwrap.dedent(
    """
    # datetime imports time. Another test keeps the core from reading the clock through it.
    import datetime, importlib, os, sys

    BLOCKED = {"ansible", "asyncio", "etcd3", "grpc", "http", "logging", "requests", "select", "selectors",
    "socket", "ssl", "subprocess", "time"}

    class Blocker:
        def find_spec(self, name, path=None, target=None):
            if name.split(".")[0] in BLOCKED:
                raise ImportError(f"the core imports {name}")

    class Environment(dict):
        def refuse(self, *arguments):
            raise RuntimeError("the core reads the environment")
        __getitem__ = __contains__ = __iter__ = get = keys = items = refuse

    sys.path.insert(0, sys.argv[1])
    for loaded in [name for name in sys.modules if name.split(".")[0] in BLOCKED]:
        del sys.modules[loaded]
    sys.meta_path.insert(0, Blocker())
    os.environ = Environment()
    for name in sys.argv[2:]:
        importlib.import_module(name)
    print(len(sys.argv[2:]))
    """
)


def module_name(path: Path, root: Path = ROOT) -> str:
    """Returns the name that Ansible gives a file of the collection."""
    parts = path.relative_to(root).with_suffix("").parts
    return ".".join(("ansible_collections", "quorum", "etcd", *(part for part in parts if part != "__init__")))


def imports_of(path: Path, root: Path = ROOT) -> set[str]:
    """Returns the absolute names of the modules that a file imports, also in functions and for annotations."""
    package = module_name(path.with_name("__init__.py"), root)
    names = set()
    for node in ast.walk(ast.parse(path.read_text())):
        if isinstance(node, ast.Import):
            names |= {alias.name for alias in node.names}
        elif isinstance(node, ast.ImportFrom):
            source = resolve_name("." * node.level + (node.module or ""), package)
            for alias in node.names:
                # `from .state import model` imports a module, and `from .model import Member` a value of one.
                name = f"{source}.{alias.name}"
                names.add(name if is_own_module(name, root) else source)
    return names


def is_own_module(name: str, root: Path) -> bool:
    """Returns whether an absolute name is a file or a package of the collection."""
    if not name.startswith(COLLECTION_PREFIX):
        return False
    path = root.joinpath(*name.removeprefix(COLLECTION_PREFIX).split("."))
    return path.is_dir() or path.with_suffix(".py").is_file()


def find_import_cycle(root: Path) -> list[str]:
    """Returns the modules of one import cycle in `plugins`, each importing the next, or an empty list."""
    graph = {module_name(path, root): imports_of(path, root) for path in sorted(root.glob("plugins/**/*.py"))}
    try:
        graphlib.TopologicalSorter(graph).prepare()
    except graphlib.CycleError as error:
        return [name.removeprefix(COLLECTION_PREFIX) for name in reversed(error.args[1])]
    return []


def own_imports(path: Path) -> set[str]:
    """What a file imports of ours, seen from `module_utils` (`_core.state.model`); other places keep their full
    name.
    """
    ours = {name.removeprefix(COLLECTION_PREFIX) for name in imports_of(path) if name.startswith(COLLECTION_PREFIX)}
    return {name.removeprefix("plugins.module_utils.") for name in ours}


def may_import(name: str, allowed: set[str]) -> bool:
    return any(name == layer or name.startswith(f"{layer}.") for layer in allowed)


def test_the_core_imports_without_ansible_network_clock_and_environment():
    done = subprocess.run(
        [
            sys.executable,
            "-I",
            "-c",
            IMPORT_IN_ISOLATION,
            str(ROOT / ".cache" / "collections"),
            *map(module_name, CORE),
        ],
        capture_output=True,
        text=True,
        check=False,
        timeout=60,
    )
    assert done.stdout.strip() == str(len(CORE)), done.stderr
    assert len(CORE) > 5


@pytest.mark.parametrize("path", CORE, ids=lambda path: path.name)
def test_the_core_uses_only_the_pure_part_of_the_standard_library(path):
    ours = "ansible_collections.quorum.etcd.plugins.module_utils._core"
    foreign = {name for name in imports_of(path) if name not in PURE | PURE_PARTS and not may_import(name, {ours})}
    assert not foreign


@pytest.mark.parametrize("path", CORE, ids=lambda path: path.name)
def test_the_core_neither_reads_nor_prints(path):
    calls = {
        node.func.id
        for node in ast.walk(ast.parse(path.read_text()))
        if isinstance(node, ast.Call) and isinstance(node.func, ast.Name)
    }
    assert not calls & IMPURE_BUILTINS


def clock_and_zone_reads(source: str) -> list[str]:
    """Returns the calls whose result can depend on the clock or the local time zone."""
    reads = []
    for node in ast.walk(ast.parse(source)):
        if isinstance(node, ast.Call):
            name = ast.unparse(node.func).rpartition(".")[2]
            lacks_zone = name in ZONE_KEYWORDS and ZONE_KEYWORDS[name] not in {given.arg for given in node.keywords}
            if name in IMPURE_METHODS or lacks_zone:
                reads.append(ast.unparse(node))
    return reads


def test_the_core_reads_neither_the_clock_nor_the_local_time_zone():
    assert {path: reads for path in CORE if (reads := clock_and_zone_reads(path.read_text()))} == {}


@pytest.mark.parametrize(
    "call",
    [
        "datetime.now(timezone.utc)",
        "datetime.datetime.utcnow()",
        "date.today()",
        "moment.astimezone()",
        "datetime.fromtimestamp(0)",
        "datetime(2027, 1, 2)",
    ],
)
def test_read_of_the_clock_or_the_local_time_zone_is_detected(call):
    assert clock_and_zone_reads(call) == [call]


@pytest.mark.parametrize("layer", ALLOWED_IMPORTS)
def test_a_layer_imports_only_the_layers_below_it(layer):
    files = sorted((MODULE_UTILS / layer).rglob("*.py"))
    wrong = {
        str(path.relative_to(MODULE_UTILS)): names
        for path in files
        if (names := {n for n in own_imports(path) if not may_import(n, ALLOWED_IMPORTS[layer] | {layer})})
    }
    assert files
    assert not wrong


def test_no_function_for_a_host_imports_ansible():
    """The role sends no part of Ansible with its functions. Only the controller downloads releases."""
    below_modules = [path for path in MODULE_UTILS.rglob("*.py") if path.parent.name != "_module"]
    importers = [path for path in below_modules if any(may_import(name, {"ansible"}) for name in imports_of(path))]
    assert importers == [MODULE_UTILS / "_functions" / "release_archive.py"]


def test_there_is_no_other_layer():
    assert {path.name for path in MODULE_UTILS.iterdir() if path.name not in ("__init__.py", "__pycache__")} == set(
        ALLOWED_IMPORTS
    )


def test_plugins_have_no_import_cycle():
    cycle = find_import_cycle(ROOT)
    assert not cycle, " imports ".join(cycle)


@pytest.mark.parametrize(
    "closing_import",
    [
        "from .first import VALUE",
        "from . import first",
        "from ..package import first",
        "import ansible_collections.quorum.etcd.plugins.package.first",
        "def function():\n    from .first import VALUE",
        "if TYPE_CHECKING:\n    from .first import VALUE",
    ],
)
def test_import_cycle_is_detected(tmp_path, closing_import):
    package = tmp_path / "plugins" / "package"
    package.mkdir(parents=True)
    (package / "first.py").write_text("from .second import VALUE")
    (package / "second.py").write_text("from .third import VALUE")
    (package / "third.py").write_text("VALUE = 1")
    assert find_import_cycle(tmp_path) == []

    (package / "third.py").write_text(closing_import)
    assert set(find_import_cycle(tmp_path)) == {f"plugins.package.{name}" for name in ("first", "second", "third")}


def modules() -> list[Path]:
    return sorted(PLUGINS.glob("modules/[!_]*.py"))


@pytest.mark.parametrize("path", modules(), ids=lambda path: path.stem)
def test_a_module_is_thin(path):
    """Documentation, arguments in, one call, JSON out: it uses only the two top layers, and has a short main()."""
    assert {name for name in own_imports(path) if not may_import(name, {"_module", "_functions"})} == set()
    functions = [node for node in ast.parse(path.read_text()).body if isinstance(node, ast.FunctionDef)]
    if not functions:
        assert (PLUGINS / "action" / path.name).exists()
        return
    main = next(node for node in functions if node.name == "main")
    assert (main.end_lineno or 0) - main.lineno + 1 <= 40


@pytest.mark.parametrize("path", sorted(PLUGINS.glob("inventory/[!_]*.py")), ids=lambda path: path.stem)
def test_an_inventory_asks_no_etcd_itself(path):
    """It takes its options from Ansible and gives it hosts; what lies between is of `_module` and of the core."""
    allowed = {"_module", "_core", "plugins.plugin_utils._compat"}
    assert {name for name in own_imports(path) if not may_import(name, allowed)} == set()


def test_rules_read_fields_of_the_operation_instead_of_comparing_it():
    declared = ast.parse((MODULE_UTILS / "_core/role/run/operations.py").read_text()).body
    names = {one.id for node in declared if isinstance(node, ast.Assign) for one in node.targets}
    comparisons = [
        f"{path.relative_to(PLUGINS)}:{node.lineno}"
        for path in PLUGINS.rglob("*.py")
        for node in ast.walk(ast.parse(path.read_text()))
        if isinstance(node, ast.Compare)
        and "operation" in ast.unparse(node).lower()
        and names & {getattr(one, "id", getattr(one, "attr", "")) for one in ast.walk(node)}
    ]
    assert "DEPLOY" in names
    assert not comparisons


def test_the_conversion_of_options_imports_no_feature():
    """Every module imports it, so the hosts would compile that feature for every task."""
    assert own_imports(MODULE_UTILS / "_module/option_forms.py") == {"_core.options.converters"}
    assert own_imports(MODULE_UTILS / "_core/options/converters.py") == {"_core.config.spelling", "_core.state.sizes"}


def test_plugins_are_directly_in_the_directory_of_their_type():
    nested = {path.relative_to(PLUGINS).parts[0] for path in PLUGINS.glob("*/*/**/*.py")}
    assert nested == {"module_utils", "plugin_utils"}
