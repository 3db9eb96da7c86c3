# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs playbooks on containers, and replaces the module results with which the role's steps are tested."""

from __future__ import annotations

import json
import sys
import tempfile
from pathlib import Path

from tests.support.module_results import RECORDED

from . import playbooks
from .reduction import reduced


def save(logs):
    """The second run is read first: it has found a healthy cluster, which is the default state of a test."""
    order = [1, 0, *range(2, len(playbooks.RUNS))]
    calls = [json.loads(line) for index in order for line in (logs / f"{index}.jsonl").read_text().splitlines()]
    for path in RECORDED.glob("*.json"):
        path.unlink()
    for module, results in reduced(calls).items():
        lines = (f"{json.dumps(name)}: {json.dumps(one, sort_keys=True)}" for name, one in results.items())
        (RECORDED / f"{module}.json").write_text("{\n" + ",\n".join(lines) + "\n}\n")


def main():
    with tempfile.TemporaryDirectory(prefix="quorum-etcd-recording-") as name:
        for playbook, failures in playbooks.run_all(Path(name), Path(name)):
            print(playbook, flush=True)
            if failures:
                sys.exit(f"error: {failures}")
        save(Path(name))


if __name__ == "__main__":
    main()
