#!/usr/bin/python
# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: host_functions
short_description: "Internal: Run functions of the etcd_cluster role on a host"
version_added: 1.0.0
description:
  - Imports the source code that it is given from memory, and runs the requested functions in one process.
  - It works only inside the role P(quorum.etcd.etcd_cluster#role), and can change in any release.
author:
  - The quorum.etcd founders (@quorum-etcd)
extends_documentation_fragment:
  - quorum.etcd._attributes
  - quorum.etcd._attributes.full_support
options:
  sources:
    description: The source files by path, as compressed JSON in Base64.
    type: str
    required: true
  request:
    description: The functions and their arguments, as compressed JSON in Base64.
    type: str
    required: true
"""

EXAMPLES = r"""
# Use the quorum.etcd.etcd_cluster role instead.
"""

RETURN = r"""
output:
  description: The results of the functions, as JSON text.
  type: str
  returned: success
"""

import sys

# Python puts the working directory or that of this file first, where another user may have placed a module.
if __name__ == "__main__" and not (sys.flags.isolated or getattr(sys.flags, "safe_path", False)):
    del sys.path[0]

import binascii
import importlib
import json
import os
import typing as t
import zlib
from importlib.machinery import ModuleSpec
from types import ModuleType

# Ansible pastes the options here, and sends this file without its own module code. Base64 cannot end the string.
OPTIONS = r"""<<INCLUDE_ANSIBLE_MODULE_JSON_ARGS>>"""


class Importer:
    """A finder and loader of the modules whose source it has. It needs no disk, and compiles only what is imported."""

    def __init__(self, sources: dict[str, str]) -> None:
        self._sources = sources

    def _path_of(self, name: str) -> str:
        stem = name.replace(".", "/")
        return f"{stem}.py" if f"{stem}.py" in self._sources else f"{stem}/__init__.py"

    def find_spec(self, name: str, _path: object = None, _target: object = None) -> ModuleSpec | None:
        path = self._path_of(name)
        if path not in self._sources:
            return None
        return ModuleSpec(name, self, is_package=path.endswith("/__init__.py"))  # type: ignore[arg-type]

    def create_module(self, _spec: ModuleSpec) -> None:
        """Lets Python create the module as usual."""

    def exec_module(self, module: ModuleType) -> None:
        path = self._path_of(module.__name__)
        exec(compile(self._sources[path], path, "exec", dont_inherit=True), vars(module))  # noqa: S102

    def get_source(self, name: str) -> str:
        """Returns the source for a traceback."""
        return self._sources[self._path_of(name)]


def decode(text: str) -> t.Any:
    return json.loads(zlib.decompress(binascii.a2b_base64(text)))


def main() -> None:
    options = json.loads(OPTIONS)
    # Without pipelining, this file is on the disk with its secrets, where a killed controller would leave it.
    is_uploaded = os.path.isabs(sys.argv[0]) and not options["_ansible_keep_remote_files"]
    if is_uploaded and os.access(os.path.dirname(sys.argv[0]), os.W_OK):
        os.unlink(sys.argv[0])
    sys.meta_path.insert(0, Importer(decode(options["sources"])))
    runner = importlib.import_module("quorum_etcd._functions.runner")
    json.dump({"output": runner.run_requests(**decode(options["request"]))}, sys.stdout)


# ansible-test also runs this file, without options.
if __name__ == "__main__" and OPTIONS.startswith("{"):
    main()
