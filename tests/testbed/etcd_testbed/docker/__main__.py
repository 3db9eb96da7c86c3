# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""`python -m etcd_testbed.docker preflight|create|destroy|clean`, used by Molecule and the Makefile."""

from __future__ import annotations

import argparse
import os
import sys
from pathlib import Path

from ..backend import BackendUnavailable
from ..member import MemberExited
from ..releases import ReleaseMissing
from ..state import ImpossibleState
from ..waiting import NotInTime
from . import backend_class

COMMANDS = {
    "preflight": "check the prerequisites for running containers",
    "create": "create the hosts of the calling Molecule scenario, and print the settings that have no effect",
    "destroy": "remove the hosts of the calling Molecule scenario",
    "clean": "remove leftovers of this project's Molecule scenarios and of finished runs",
}


def main() -> int:
    parser = argparse.ArgumentParser(prog=f"python -m {__package__}")
    commands = parser.add_subparsers(dest="command", required=True)
    for name, help_text in COMMANDS.items():
        commands.add_parser(name, help=help_text, description=help_text)
    command = parser.parse_args().command
    try:
        backend_class()
        run(command)
    except (BackendUnavailable, ImpossibleState, MemberExited, NotInTime, ReleaseMissing) as problem:
        print(f"test bed: {problem}", file=sys.stderr)
        return 1
    return 0


def run(command: str) -> None:
    from . import lab, molecule_config, ownership
    from .preflight import engine_for_labs

    if command == "create":
        # The inventory of an earlier run would add its hosts to the scenario's.
        lab.remove(lab.ephemeral_directory(os.environ))
        lab.create(lab.Scenario.from_environment(os.environ))
        if state_file := os.environ.get("MOLECULE_STATE_FILE"):
            molecule_config.replace_docker_driver(Path(state_file))
        for warning in molecule_config.warnings_of_calling_scenario(os.environ):
            print(warning)
    elif command == "destroy":
        # The configuration may have become invalid since the hosts were created.
        lab.remove(lab.ephemeral_directory(os.environ))
    elif command == "preflight":
        from ..images import recipe

        engine_for_labs(recipe.all_names())
    else:
        client = engine_for_labs([]).client
        removed = [*ownership.remove_leftovers(client), *ownership.remove_labs_of_this_project(client)]
        print("\n".join(f"removed {name}" for name in removed) or "nothing to remove")


if __name__ == "__main__":
    sys.exit(main())
