# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Adds the new public names of a checkout to the snapshot, and lists its breaking changes. Never drops an entry."""

from __future__ import annotations

import argparse
import sys
from pathlib import Path

from . import snapshot
from .extract import extract


def main() -> int:
    parser = argparse.ArgumentParser(prog="python -m tools.interface", description=__doc__)
    parser.add_argument("checkout", nargs="?", type=Path, default=Path(__file__).parents[2], help="default: this one")
    root = parser.parse_args().checkout.resolve()
    if not (root / "galaxy.yml").is_file():
        parser.error(f"{root} has no galaxy.yml; give the root directory of a checkout")
    recorded, current = snapshot.load(), extract(root)
    updated = snapshot.extended(recorded, current)
    snapshot.save(updated)
    print(f"{len(updated) - len(recorded)} entries added to {snapshot.SNAPSHOT.name}")
    problems = snapshot.report(recorded, current)
    for problem in problems:
        print(f"breaking change: {problem}", file=sys.stderr)
    return 1 if problems else 0


if __name__ == "__main__":
    sys.exit(main())
