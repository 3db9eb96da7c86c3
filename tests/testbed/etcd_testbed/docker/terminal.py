# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""``etcd-testbed lab up|down``: container hosts and their inventory, for interactive use."""

from __future__ import annotations

import argparse
import shutil
import sys
from collections.abc import Sequence
from pathlib import Path
from typing import Any

import yaml

from .. import cache
from ..backend import BackendUnavailable
from ..member import MemberExited
from ..pictures import table
from ..programs import COMMAND
from ..releases import ReleaseMissing
from ..state import ImpossibleState, member_name
from ..waiting import NotInTime
from . import lab

PROJECT = "terminal"
"""The project label of these labs, independent of the working directory."""
MEMBERS, IDLE = "etcd", "idle"
"""Groups of the inventory."""


def main(arguments: Sequence[str]) -> int:
    args = _parser().parse_args(arguments)
    try:
        args.run(args)
    except (BackendUnavailable, ImpossibleState, MemberExited, NotInTime, OSError, ReleaseMissing) as problem:
        print(f"{COMMAND} lab: {problem}", file=sys.stderr)
        return 2
    return 0


def _up(args: argparse.Namespace) -> None:
    member_count = args.members + args.learners
    hosts = tuple(member_name(number) for number in range(1, max(args.hosts or 0, member_count) + 1))
    if not hosts:
        raise ImpossibleState("no hosts were requested; specify a number, such as --hosts 3")
    if _lab_directory(args.name).exists():
        raise ImpossibleState(
            f"a lab named {args.name} already exists; run `{COMMAND} lab down {args.name}`, or use another --name"
        )
    cluster = {"size": args.members, "dead": args.dead, "learners": args.learners, "tls": args.tls}
    scenario = lab.Scenario(
        args.name,
        _lab_directory(args.name),
        hosts,
        cluster=cluster if member_count else {},
        kind="systemd" if args.systemd else "node",
        version=args.version,
        project=PROJECT,
    )
    print(f"creating {len(hosts)} hosts ...", file=sys.stderr, flush=True)
    try:
        lab.create(scenario)
    except BaseException:
        shutil.rmtree(scenario.directory, ignore_errors=True)
        raise
    lab_inventory = in_groups(yaml.safe_load(scenario.inventory.read_text()), member_count)
    inventory = args.inventory or scenario.inventory
    inventory.write_text(yaml.safe_dump(lab_inventory, sort_keys=False))
    print(_format_lab(lab_inventory, inventory, args.name))


def in_groups(described: dict[str, Any], members: int) -> dict[str, Any]:
    """Adds groups to a lab's inventory. The first hosts are the cluster members."""
    names = list(described["all"]["hosts"])
    groups = {MEMBERS: names[:members], IDLE: names[members:]}
    children = {group: {"hosts": dict.fromkeys(hosts)} for group, hosts in groups.items()}
    return {"all": {**described["all"], "children": children}}


def _format_lab(lab_inventory: dict[str, Any], inventory_file: Path, name: str) -> str:
    groups = lab_inventory["all"]["children"]
    rows = [("HOST", "GROUP", "ADDRESS")]
    rows += [
        (host, next(group for group in groups if host in groups[group]["hosts"]), details["etcd_address"])
        for host, details in lab_inventory["all"]["hosts"].items()
    ]
    commands = [("look", f"ansible all -i {inventory_file} -m ping"), ("stop", f"{COMMAND} lab down {name}")]
    return f"{table(rows)}\n\n{table(commands)}"


def _down(args: argparse.Namespace) -> None:
    existing = sorted(folder.name for folder in _lab_directory("").glob("*"))
    names = [args.name] if args.name else existing
    if len(names) != 1 or names[0] not in existing:
        raise ImpossibleState(f"specify one of these labs: {', '.join(existing)}" if existing else "no lab is running")
    lab.remove(_lab_directory(names[0]), PROJECT)
    shutil.rmtree(_lab_directory(names[0]))
    print(f"{names[0]} is gone")


def _lab_directory(name: str) -> Path:
    return cache.folder() / "labs" / name


def _parser() -> argparse.ArgumentParser:
    parser = argparse.ArgumentParser(prog=f"{COMMAND} lab", description="Hosts in containers, and their inventory.")
    commands = parser.add_subparsers(title="commands", required=True, metavar="COMMAND")
    up = commands.add_parser("up", help="create hosts, optionally with a cluster")
    up.add_argument(
        "--hosts", type=int, metavar="N", help="total number of hosts, including idle ones (default: --members)"
    )
    up.add_argument("--members", type=int, default=0, metavar="N", help="voting members (default: 0, no cluster)")
    up.add_argument("--dead", type=int, default=0, metavar="N", help="voting members to kill")
    up.add_argument("--learners", type=int, default=0, metavar="N", help="learners to start and synchronize")
    up.add_argument("--tls", action="store_true", help="TLS with client certificates, also between peers")
    up.add_argument("--systemd", action="store_true", help="use hosts with systemd and SSH, and run etcd as a unit")
    up.add_argument("--version", metavar="V", help="etcd version: 3.5.1, or 3.5 for the newest installed 3.5.x")
    up.add_argument("--inventory", type=Path, metavar="FILE", help="write the inventory to this file")
    up.add_argument("--name", default="lab", help="lab name (default: lab)")
    up.set_defaults(run=_up)
    down = commands.add_parser("down", help="remove the hosts")
    down.add_argument("name", nargs="?", help="lab name; optional if only one is running")
    down.set_defaults(run=_down)
    return parser
