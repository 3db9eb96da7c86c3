# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs playbooks on containers, and replaces the module results with which the role's steps are tested."""

from __future__ import annotations

import json

from tests.support.module_results import RECORDED

from .playbooks import record


def save(results_by_module):
    for path in RECORDED.glob("*.json"):
        path.unlink()
    for module, results in results_by_module.items():
        (RECORDED / f"{module}.json").write_text(json.dumps(results, indent=2, sort_keys=True) + "\n")


if __name__ == "__main__":
    save(record())
