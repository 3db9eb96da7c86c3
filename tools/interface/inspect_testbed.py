# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Prints the API and the commands of the test bed in a checkout as JSON. It imports from that checkout, so it runs in
a process of its own.
"""

from __future__ import annotations

import argparse
import contextlib
import importlib
import inspect
import json
import re
import sys
from collections.abc import Iterator
from pathlib import Path
from typing import Any
from unittest import mock

Entries = Iterator[tuple[str, dict[str, Any]]]


def api(name: str, value: Any) -> Entries:
    yield name, {}
    if inspect.isclass(value):
        attributes = re.findall(r"\bself\.([a-z]\w*)(?:: .+)? = ", inspect.getsource(value))
        for key in {*dir(value), *inspect.get_annotations(value), *attributes} - {*dir(Exception)}:
            if not key.startswith("_"):
                yield from api(f"{name} attribute {key}", getattr(value, key, None))
        value = value.__init__
    if inspect.isfunction(value):
        for key, parameter in inspect.signature(value).parameters.items():
            if key != "self" and parameter.kind not in (parameter.VAR_POSITIONAL, parameter.VAR_KEYWORD):
                yield f"{name} parameter {key}", _properties(parameter.default, parameter.default is parameter.empty)


def command(name: str, parser: argparse.ArgumentParser) -> Entries:
    yield name, {}
    for action in parser._actions:
        if isinstance(action, argparse._SubParsersAction):
            for key, subparser in action.choices.items():
                yield from command(f"{name} command {key}", subparser)
        elif action.help != argparse.SUPPRESS and action.dest != "help" and action.nargs != argparse.REMAINDER:
            choices = {"choices": sorted(action.choices)} if action.choices else {}
            # False, 0, [] and no default all mean that the argument was not given.
            default = (
                action.default if action.default and action.default != argparse.SUPPRESS and action.nargs != 0 else None
            )
            for key in action.option_strings or [action.dest]:
                required = action.required and action.nargs != argparse.ZERO_OR_MORE
                yield f"{name} argument {key}", _properties(default, required) | choices


def _properties(default: object, required: bool) -> dict[str, Any]:
    if required:
        return {"required": True}
    return {"default": default} if isinstance(default, (str, int, float, list, tuple)) else {}


def _parser(module: str) -> argparse.ArgumentParser:
    """The parser of a command, which is stopped before it reads its arguments."""
    entry = importlib.import_module(module).main
    spy = mock.patch.object(argparse.ArgumentParser, "parse_args", autospec=True, side_effect=SystemExit)
    with spy as parse_args, contextlib.suppress(SystemExit):
        entry(*([] for _ in inspect.signature(entry).parameters))
    return parse_args.call_args.args[0]


def entries(root: Path) -> Entries:
    sys.path[:1] = [str(root)]
    if (root / "tests" / "testbed" / "etcd_testbed").is_dir():
        sys.path.insert(0, str(root / "tests" / "testbed"))
        package, images = "etcd_testbed", "etcd_testbed.images"
        yield from command("testbed_program lab", _parser("etcd_testbed.docker.terminal"))
    else:
        package, images = "tests.testbed", "tests.images"
    for name, program in {"main": package, "docker": f"{package}.docker", "images": images}.items():
        yield from command(f"testbed_program {name}", _parser(f"{program}.__main__"))
    module = importlib.import_module(package)
    for key in module.__all__:
        yield from api(f"testbed {key}", getattr(module, key))
    # Cluster and the pytest mark pass their keyword arguments on to it.
    yield from api("testbed State", importlib.import_module(f"{package}.state").State)


if __name__ == "__main__":
    print(json.dumps(dict(entries(Path(sys.argv[1])))))
