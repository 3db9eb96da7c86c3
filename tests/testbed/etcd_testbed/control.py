# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The control protocol between the CLI and the process that manages a cluster.

Uses JSON lines over a Unix socket next to the cluster's record:

    {"do": "kill", "members": ["leader"], "options": {}}    ->    {"answer": ["etcd2"]}, or {"problem": "why not"}
"""

from __future__ import annotations

import json
import os
import socket
from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import contextmanager, suppress
from dataclasses import dataclass, field
from pathlib import Path
from typing import TYPE_CHECKING, Any, NoReturn

from .backend import BackendUnavailable, Conditions, NotOnThisBackend, NotPartitionable, VersionFixed
from .gateway import GatewayError
from .member import Member, MemberExited, WrongFault
from .releases import ReleaseMissing
from .waiting import NotInTime

if TYPE_CHECKING:
    from .cluster import Cluster, Way

ANSWER_SECONDS = 90.0
"""Timeout of a control request. A restart waits until the member is ready, and several members may be named."""
REQUEST_SECONDS = 5.0
SIGNAL_CHECK_SECONDS = 0.5


class Refused(Exception):
    """The action failed. The message comes from the process that manages the cluster."""


@dataclass(frozen=True)
class Action:
    """A CLI action on a member."""

    do: Callable[..., object]
    """The function that runs the action. It takes the member, and the options as keyword arguments."""
    done: str
    """The verb of the result message, as in ``killed etcd2``."""
    meaning: str
    """The help text of the command."""
    options: Mapping[str, Mapping[str, Any]] = field(default_factory=dict)
    """The keyword arguments of :meth:`argparse.ArgumentParser.add_argument` for each option."""
    can_be_for_all: bool = False
    """Whether the action applies to all members if none is given."""
    is_for_newcomer: bool = False
    """Whether the action applies to an unregistered host, and takes no member argument."""


def _cut_off(member: Member, way: Way = "both", clients: bool = False) -> None:
    if clients:
        member.cut_off_clients()
    else:
        member.cut_off(way)


def _degrade(member: Member, **conditions: float) -> None:
    if not any(conditions.values()):
        raise WrongFault("no link condition was given; specify one, such as --delay 0.1 or --loss 0.05")
    member.degrade_links(Conditions(**conditions))  # type: ignore[arg-type]


SIDES: Mapping[str, Mapping[str, Any]] = {
    "way": {"choices": ("to", "from"), "help": "block only incoming (to) or outgoing (from) peer traffic"},
    "clients": {"action": "store_true", "help": "block client traffic instead of peer traffic"},
}
CONDITIONS: Mapping[str, Mapping[str, Any]] = {
    "delay": {"type": float, "metavar": "SECONDS", "help": "added latency"},
    "jitter": {"type": float, "metavar": "SECONDS", "help": "maximum additional random latency"},
    "loss": {
        "type": float,
        "metavar": "SHARE",
        "help": "fraction of packets that are lost and retransmitted, such as 0.05",
    },
    "resets": {"type": float, "metavar": "SHARE", "help": "fraction of packets that reset the connection"},
}
KIND: Mapping[str, Mapping[str, Any]] = {"learner": {"action": "store_true", "help": "join as a learner"}}
RELEASE: Mapping[str, Mapping[str, Any]] = {"version": {"required": True, "metavar": "V", "help": "3.5.1, or 3.5"}}
CLOCK: Mapping[str, Mapping[str, Any]] = {
    "ahead": {"type": int, "required": True, "metavar": "SECONDS", "help": "clock offset; -60 is one minute behind"}
}
ACTIONS = {
    "join": Action(Member.join, "joined:", "add a member on a new host", KIND, is_for_newcomer=True),
    "start": Action(Member.start, "started", "start a registered member for the first time"),
    "kill": Action(Member.kill, "killed", "kill a member (SIGKILL)"),
    "stop": Action(Member.stop, "stopped", "stop a member (SIGTERM); a leader transfers leadership first"),
    "restart": Action(Member.restart, "restarted", "restart a member with its existing data"),
    "pause": Action(Member.pause, "paused", "freeze a member (SIGSTOP); its connections stay open"),
    "resume": Action(Member.resume, "resumed", "resume a paused member (SIGCONT)"),
    "wipe": Action(Member.wipe, "wiped", "delete the data of a stopped member"),
    "install": Action(Member.install, "installed it on", "select the etcd version for a member's next start", RELEASE),
    "fill-disk": Action(Member.fill_disk, "filled the disk of", "simulate a full disk, which makes etcd exit"),
    "free-disk": Action(Member.free_disk, "freed the disk of", "undo fill-disk; does not restart etcd"),
    "copy-data": Action(
        Member.copy_data, "copied the data of", "copy a member's data for roll-back; etcd may be running"
    ),
    "roll-back": Action(Member.roll_back, "rolled back", "restore the last copy of a stopped member's data"),
    "set-clock": Action(Member.set_clock, "set the clock of", "shift a member's clock until its next start", CLOCK),
    "cut-off": Action(_cut_off, "cut off", "block a member's peer or client traffic", SIDES),
    "degrade": Action(
        _degrade, "degraded the links of", "add latency or packet loss to peer links", CONDITIONS, can_be_for_all=True
    ),
    "heal": Action(Member.heal, "healed", "remove all network faults", can_be_for_all=True),
}
REFUSALS = (
    BackendUnavailable, GatewayError, LookupError, MemberExited, NotInTime, NotOnThisBackend, NotPartitionable, OSError,
    ReleaseMissing, ValueError, VersionFixed, WrongFault,
)  # fmt: skip


@contextmanager
def listening(path: Path) -> Iterator[socket.socket]:
    """Opens the control socket, accessible only to its owner."""
    path.unlink(missing_ok=True)
    with socket.socket(socket.AF_UNIX) as listener:
        with _short_name(path) as name:
            listener.bind(name)
        path.chmod(0o600)
        listener.listen()
        yield listener


def serve(listener: socket.socket, cluster: Cluster, changed: Callable[[], object]) -> NoReturn:
    """Serves requests sequentially until a signal arrives. Calls ``changed`` after each request."""
    # A signal that arrives in another thread, or just before accept(), does not interrupt it.
    listener.settimeout(SIGNAL_CHECK_SECONDS)
    while True:
        try:
            connection, _ = listener.accept()
        except TimeoutError:
            continue
        # The client may disconnect before the response.
        with connection, suppress(OSError):
            connection.settimeout(REQUEST_SECONDS)
            with connection.makefile("rw", encoding="utf-8") as lines:
                for request in lines:
                    lines.write(json.dumps(_answer(cluster, request)) + "\n")
                    changed()
                    lines.flush()


def ask(path: Path, do: str, members: Sequence[str], options: Mapping[str, Any]) -> list[str]:
    """Requests one of the ACTIONS for members given by name or role, and returns their names.

    An empty list selects all members. Raises :class:`Refused`.
    """
    with socket.socket(socket.AF_UNIX) as connection:
        connection.settimeout(ANSWER_SECONDS)
        try:
            with _short_name(path) as name:
                connection.connect(name)
            with connection.makefile("rw", encoding="utf-8") as lines:
                lines.write(json.dumps({"do": do, "members": list(members), "options": dict(options)}) + "\n")
                lines.flush()
                reply = json.loads(lines.readline())
        except (OSError, ValueError) as problem:
            raise Refused(f"the process that manages the cluster does not respond: {problem}") from problem
    if "problem" in reply:
        raise Refused(reply["problem"])
    return list(reply["answer"])


def _answer(cluster: Cluster, request: str) -> dict[str, object]:
    """Runs a JSON request, and returns the reply: the names of the affected members, or the problem."""
    try:
        parsed = json.loads(request)
        action, names, options = ACTIONS[parsed["do"]], parsed["members"], parsed["options"]
    except (KeyError, TypeError, ValueError):
        return {"problem": f"invalid request: {request.strip()}"}
    try:
        # Resolve all roles first, because the action can change the leader.
        members = (
            [_unregistered_host(cluster)]
            if action.is_for_newcomer
            else list(dict.fromkeys(cluster[name] for name in names)) or cluster.members
        )
        for member in members:
            action.do(member, **options)
    except REFUSALS as error:
        return {"problem": str(error).splitlines()[0]}
    return {"answer": [member.name for member in members]}


def _unregistered_host(cluster: Cluster) -> Member:
    """Returns an unregistered host, reusing one whose join failed."""
    idle = [member for member in cluster.members if not member.was_started and cluster.registered(member) is None]
    return idle[0] if idle else cluster.spare()


@contextmanager
def _short_name(path: Path) -> Iterator[str]:
    """Yields a short alias of the path. Socket paths are limited to 107 bytes, which TMPDIR may exceed."""
    folder = os.open(path.parent, os.O_PATH | os.O_DIRECTORY)
    try:
        yield f"/proc/self/fd/{folder}/{path.name}"
    finally:
        os.close(folder)
