# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs a module in a process of its own, on a host that has python3-systemd."""

import json
import os
import subprocess
import sys

from tests.support.documentation import ROOT

PROGRAM = """
import sys, types
def send(*arguments, **fields):
    print(arguments, fields, file=sys.stderr)
sys.modules["systemd"] = types.SimpleNamespace(
    journal=types.SimpleNamespace(send=send, sendv=send), daemon=types.SimpleNamespace(booted=lambda: True)
)
from ansible_collections.quorum.etcd.plugins.modules.{module} import main
main()
"""


def run(module, arguments):
    """The result and the journal."""
    done = subprocess.run(
        [sys.executable, "-c", PROGRAM.format(module=module)],
        input=json.dumps({"ANSIBLE_MODULE_ARGS": arguments}),
        env={**os.environ, "PYTHONPATH": str(ROOT / ".cache" / "collections")},
        capture_output=True,
        text=True,
        check=False,
    )
    result = json.loads(done.stdout)
    # Since ansible-core 2.22, this tells the controller what to mask.
    result.pop("_ansible_new_secrets", None)
    return result, done.stderr
