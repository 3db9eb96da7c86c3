# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""`start CONNECTION` starts the scenario's background writer; `stop` stops it and prints its report.

Called from playbooks, where Molecule sets MOLECULE_EPHEMERAL_DIRECTORY.
"""

from __future__ import annotations

import json
import os
import sys
from pathlib import Path

from etcd_testbed import writing


def main(command: str, *arguments: str) -> None:
    folder = Path(os.environ["MOLECULE_EPHEMERAL_DIRECTORY"]) / "lab"
    if command == "start":
        writing.start(folder, json.loads(*arguments))
    else:
        print(json.dumps(writing.stop(folder)))


if __name__ == "__main__":
    main(*sys.argv[1:])
