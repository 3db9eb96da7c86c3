# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Tasks that run parts of the role's steps in a test's own play, and leases that need no root."""

from __future__ import annotations

import base64
import json
import re
import zlib
from pathlib import Path
from typing import Any

PLUGINS = Path(__file__).with_name("ansible_plugins")


def step_part(part: str, **arguments: Any) -> dict[str, Any]:
    """Returns a task that runs a function of ansible_plugins/action/step_part.py."""
    return {"step_part": {"part": part, **arguments}}


def function_task(function: str, /, **arguments: Any) -> dict[str, Any]:
    """Returns a task that calls a function such as `host_info.describe_host` on its host, as a step does."""
    return step_part("call", function=function, arguments=arguments)


def sent_code(payloads: str) -> set[str]:
    """Returns the modules, and the files of the called functions, in the text that Ansible has piped to Python."""
    names = set(re.findall(r"(?:ansible|plugins)\.modules\.(\w+)", payloads))
    for encoded in re.findall(r'"request": "([^"]+)"', payloads):
        requests = json.loads(zlib.decompress(base64.b64decode(encoded)))["requests"]
        names |= {request["name"].partition(".")[0] for request in requests}
    return names


def local_leases(directory: Path) -> dict[str, str]:
    """Returns the environment variables with which the role keeps each host's lease in `directory`/<host>."""
    directory.mkdir(exist_ok=True)
    return {"ANSIBLE_CALLBACK_PLUGINS": str(PLUGINS / "callback"), "QUORUM_ETCD_TEST_LEASES": str(directory)}
