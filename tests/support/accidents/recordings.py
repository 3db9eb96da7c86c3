# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Recorded accidents: the writes that one command has caused, without values.

The first line of a file has the command. Each later line has an entry number, an action, a key, and any range end.
"""

from pathlib import Path
from typing import NamedTuple

DIRECTORY = Path(__file__).with_name("recorded")


class Request(NamedTuple):
    """A write in a Raft entry.

    `action` is create, update, mark (an update of an object that is marked for deletion) or delete. The action
    `exists` stands for a key from before the command.
    """

    entry: int
    action: str
    key: str
    range_end: str = ""


def names() -> list[str]:
    return sorted(path.stem for path in DIRECTORY.glob("*.txt"))


def save(name: str, command: str, requests: list[Request]) -> None:
    lines = [f"# {command}", *(" ".join(map(str, request)).rstrip() for request in requests)]
    (DIRECTORY / f"{name}.txt").write_text("\n".join(lines) + "\n")


def load(name: str) -> list[Request]:
    _command, *lines = (DIRECTORY / f"{name}.txt").read_text().splitlines()
    return [Request(int(entry), *fields) for entry, *fields in map(str.split, lines)]
