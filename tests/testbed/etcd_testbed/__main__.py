# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The ``etcd-testbed`` command."""

from __future__ import annotations

import argparse
import contextlib
import json
import os
import sys
import time
from collections.abc import Callable, Iterator, Sequence
from pathlib import Path
from typing import Any

from . import control, fetching, holding, keeping, logs, pictures, programs, registry, releases, waiting
from .backend import BackendUnavailable
from .cluster import NoSuchMember
from .member import MemberExited
from .ports import NoPortLeft
from .state import ImpossibleState

USER_ERRORS = (
    BackendUnavailable, ImpossibleState, MemberExited, NoPortLeft, NoSuchMember, PermissionError, control.Refused,
    keeping.FolderInUse, keeping.PortTaken, releases.ReleaseMissing, registry.NameTaken, registry.NoSuchCluster,
    waiting.NotInTime,
)  # fmt: skip
STATE_OPTIONS = (
    "size", "dead", "leader_dead", "unstarted", "learners", "unstarted_learners", "tls", "auth", "partitioned",
    "strict", "timing", "user",
)  # fmt: skip
MEMBER_HELP = "etcd1, ..., or leader, follower, learner"


def main(arguments: Sequence[str] | None = None) -> int:
    command_line = list(sys.argv[1:] if arguments is None else arguments)
    args = _parser().parse_args(command_line)
    args.given = command_line
    try:
        return int(args.run(args) or 0)
    except (KeyboardInterrupt, BrokenPipeError):
        # Both are normal ways to quit. Redirect stdout so that the flush at exit does not fail again.
        os.dup2(os.open(os.devnull, os.O_WRONLY), sys.stdout.fileno())
        return 0
    except USER_ERRORS as error:
        print(f"{programs.ERROR_PREFIX}{str(error).splitlines()[0]}", file=sys.stderr)
        return 2


def _up(args: argparse.Namespace) -> None:
    """Starts a cluster, and runs it in this process until Ctrl-C or, with --detach, in the background."""
    if args.detach:
        record = holding.hold_in_background([*args.given, "--foreground"])
        _print_cluster(record, args.json, is_held_here=False)
        return
    with registry.claimed(args.name) as name:
        cluster = holding.cluster_of(_state_options(args), args.version, args.backend, args.keep, args.port)
        holding.hold(cluster, name, args.backend, lambda record: _print_cluster(record, args.json, is_held_here=True))
        if not args.json:
            print(f"\n{name} is gone")


def _state_options(args: argparse.Namespace) -> dict[str, Any]:
    """Returns the state options from the command line. The cluster is always partitionable."""
    options = {option: value for option, value in vars(args).items() if option in STATE_OPTIONS}
    implied = {"auth": True} if "user" in options else {}
    return {"timing": "default", "partitionable": True, **implied, **options}


def _parse_user(text: str) -> list[str]:
    name, colon, password = text.partition(":")
    if not (name and colon and password):
        raise argparse.ArgumentTypeError(f"{text!r} is not NAME:PASSWORD")
    return [name, password]


def _print_cluster(record: registry.Record, as_json: bool, is_held_here: bool) -> None:
    """Prints the cluster's status. ``is_held_here`` means that this process runs it, so Ctrl-C stops it."""
    if as_json:
        print(json.dumps(pictures.described(record)), flush=True)
    else:
        print(f"{pictures.picture(record)}\n\n{pictures.how_to_use(record, is_held_here)}", flush=True)


def _down(args: argparse.Namespace) -> None:
    records = registry.all_records() if args.all else [registry.find(args.name)]
    for record in records:
        registry.take_down(record)
        print(f"{record.name} is gone")


def _list(args: argparse.Namespace) -> None:
    if args.name:
        _print_cluster(registry.find(args.name), args.json, is_held_here=False)
        return
    records = registry.all_records()
    if args.json:
        print(json.dumps([pictures.described(record) for record in records]))
    elif not records:
        print(f"no cluster is running; start one with `{programs.COMMAND} up --size 3`")
    else:
        rows = [("NAME", "ETCD", "MEMBERS", "UP", "FIRST ENDPOINT"), *map(pictures.one_line, records)]
        print(pictures.table(rows, indent=""))


def _run_member_action(args: argparse.Namespace) -> None:
    """Has the process that manages the cluster run an action on members, and prints the result."""
    action = control.ACTIONS[args.action]
    options = {option: value for option, value in vars(args).items() if option in action.options}
    member_names = control.ask(registry.find(args.cluster).socket, args.action, args.member, options)
    print(f"{action.done} {', '.join(member_names)}")


def _logs(args: argparse.Namespace) -> None:
    record = registry.find(args.cluster)
    paths = {member.name: Path(member.log) for member in pictures.members(record, args.member)}
    member_logs = logs.Logs(lambda: paths)
    for line in member_logs.last_lines(args.lines):
        print(line)
    while args.follow and record.is_held():
        for line in member_logs.new_lines():
            print(line, flush=True)
        time.sleep(logs.POLL_INTERVAL)


def _etcdctl(args: argparse.Namespace) -> None:
    record = registry.find(args.cluster)
    etcdctl = releases.find(record.version).etcdctl
    os.execve(etcdctl, [str(etcdctl), *args.arguments], {**os.environ, **record.environment})


def _lab(args: argparse.Namespace) -> int:
    with _requiring_docker_packages():
        from .docker.terminal import main as lab
    return lab(args.arguments)


def _images(args: argparse.Namespace) -> int:
    with _requiring_docker_packages():
        from .images.__main__ import main as images
    return images(args.arguments)


@contextlib.contextmanager
def _requiring_docker_packages() -> Iterator[None]:
    """Converts a failed import to a BackendUnavailable that says what to install."""
    try:
        yield
    except ModuleNotFoundError as missing:
        raise BackendUnavailable(
            f"containers need the Python package {missing.name}: {programs.EXTRA_FOR_DOCKER}"
        ) from None


def _releases(args: argparse.Namespace) -> int:
    """Lists, locates or downloads etcd versions, and returns the exit code."""
    if args.which is not None:
        selected = releases.find(args.which or None)
        print(f"{selected.etcd}\n{selected.etcdctl}")
        return 0
    if args.fetch_maintained:
        if fetching.maintained() is None:
            print("Fetching a maintained etcd, once ...", flush=True)
            release = fetching.fetch_maintained()
            print(f"Fetched etcd {release.version} ({release.source}).")
        return 0
    missing = dict.fromkeys(_missing_versions(args.fetch or ()), "--fetch gets them")
    if args.fetch is not None:
        missing = _fetch(list(missing))
    installed = list(releases.available().values())
    if not installed:
        print(f"no etcd on this machine; set {releases.OVERRIDE} to an etcd binary")
    elif not args.brief:
        print(pictures.release_rows(installed))
    for reason in dict.fromkeys(missing.values()):
        affected_versions = [version for version, cause in missing.items() if cause == reason]
        versions = ", ".join(sorted(affected_versions, key=releases.numbers))
        consequence = "" if args.fetch else ", whose tests are skipped (on CI they fail)"
        print(f"missing: etcd {versions}{consequence}; {reason}", file=sys.stderr)
    return 1 if not installed or (missing and (args.fetch or os.environ.get("CI"))) else 0


def _missing_versions(wanted: Sequence[str]) -> list[str]:
    try:
        return fetching.missing(wanted)
    except LookupError as unknown:
        raise releases.ReleaseMissing(str(unknown)) from None


def _fetch(versions: Sequence[str]) -> dict[str, str]:
    """Fetches the versions, and returns the error of each one that failed."""
    missing: dict[str, str] = {}

    def report(fetched: fetching.Fetched) -> None:
        if fetched.source is None:
            missing[fetched.version] = fetched.problem
        outcome = f"{fetched.source}, {fetched.seconds:.0f} s" if fetched.source else "download failed"
        print(f"  {fetched.version:7} {outcome}", flush=True)

    if versions:
        print(f"fetching etcd {', '.join(versions)} into {releases.CACHE}, once ...", flush=True)
        fetching.fetch(versions, report)
    return missing


def _bench(args: argparse.Namespace) -> None:
    from .bench import measure

    for line in measure(args.rounds, args.version):
        print(line, flush=True)


def _parser() -> argparse.ArgumentParser:
    parser = argparse.ArgumentParser(
        prog=programs.COMMAND, description="Real etcd clusters in any state, for tests and experiments."
    )
    parser.add_argument("--cluster", metavar="NAME", help="the cluster to use, if several are running")
    commands = parser.add_subparsers(title="commands", required=True, metavar="COMMAND")
    _add_up_arguments(commands.add_parser("up", help="start a cluster and run it until Ctrl-C"))

    down = commands.add_parser("down", help="stop a cluster and remove its temporary files")
    down.add_argument("name", nargs="?", help="cluster name; optional if only one is running")
    down.add_argument("--all", action="store_true", help="stop all of your clusters")
    down.set_defaults(run=_down)

    listing = commands.add_parser("list", help="list the running clusters, or show the state of one")
    listing.add_argument("name", nargs="?")
    listing.add_argument("--json", action="store_true", help="print JSON")
    listing.set_defaults(run=_list)

    for name, action in control.ACTIONS.items():
        action_parser = commands.add_parser(name, help=action.meaning, description=action.meaning)
        if not action.is_for_newcomer:
            action_parser.add_argument("member", nargs="*" if action.can_be_for_all else "+", help=MEMBER_HELP)
        for option, settings in action.options.items():
            action_parser.add_argument(f"--{option}", default=argparse.SUPPRESS, **settings)
        action_parser.set_defaults(run=_run_member_action, action=name, member=[])

    logs_parser = commands.add_parser("logs", help="show member logs")
    logs_parser.add_argument("member", nargs="*", help=f"{MEMBER_HELP} (all)")
    logs_parser.add_argument("-f", "--follow", action="store_true", help="follow the logs")
    logs_parser.add_argument("-n", "--lines", type=int, default=20, metavar="N", help="lines per member (default: 20)")
    logs_parser.set_defaults(run=_logs)

    _add_passthrough(commands, "etcdctl", "run the matching etcdctl version against the cluster", _etcdctl)
    _add_passthrough(commands, "lab", "hosts in containers, with an inventory for Ansible: up, down", _lab)
    _add_passthrough(commands, "images", "manage the images for --backend docker: build, list, remove", _images)

    releases_parser = commands.add_parser("releases", help="list or download etcd versions")
    fetch = releases_parser.add_mutually_exclusive_group()
    fetch.add_argument(
        "--fetch-maintained", action="store_true", help="download a maintained version, unless one is installed"
    )
    fetch.add_argument(
        "--fetch",
        nargs="*",
        metavar="VERSION",
        help="download missing versions, such as 3.6.5, 3.6 or latest (default: those in releases.toml)",
    )
    fetch.add_argument(
        "--which", nargs="?", const="", metavar="VERSION", help="print the paths of an installed etcd and its etcdctl"
    )
    releases_parser.add_argument("--brief", action="store_true", help="report only downloaded and missing versions")
    releases_parser.set_defaults(run=_releases)

    bench = commands.add_parser("bench", help="measure the startup time of each cluster state")
    bench.add_argument("--rounds", type=int, default=10, metavar="N")
    bench.add_argument("--version", metavar="V")
    bench.set_defaults(run=_bench)
    return parser


def _add_up_arguments(up: argparse.ArgumentParser) -> None:
    # Suppress the defaults, which would conflict with the state of a cluster that is resumed with --keep.
    state = up.add_argument_group("state", argument_default=argparse.SUPPRESS)
    state.add_argument("--size", type=int, metavar="N", help="voting members to start (default: 3)")
    state.add_argument("--dead", type=int, metavar="N", help="voting members to kill")
    state.add_argument("--leader-dead", action="store_true", help="include the leader in the killed members")
    state.add_argument("--unstarted", type=int, metavar="N", help="voting members to register but not start")
    state.add_argument("--learners", type=int, metavar="N", help="learners to start and synchronize")
    state.add_argument("--unstarted-learners", type=int, metavar="N", help="learners to register but not start")
    state.add_argument("--tls", action="store_true", help="TLS with client certificates, also between peers")
    state.add_argument("--auth", action="store_true", help="enable authentication with the user root")
    state.add_argument(
        "--user",
        type=_parse_user,
        metavar="NAME:PASSWORD",
        help="enable authentication with this user, who gets full access",
    )
    state.add_argument(
        "--partitioned", action="append", metavar="NAMES", type=lambda names: names.split(","),
        help="members to isolate, such as etcd1,etcd2 or leader; may be repeated",
    )  # fmt: skip
    state.add_argument(
        "--no-strict", dest="strict", action="store_false", help="disable the strict reconfiguration check"
    )
    state.add_argument(
        "--timing",
        choices=("fast", "default"),
        help="heartbeat interval and election timeout: etcd's defaults, or a third of them (fast)",
    )
    up.add_argument("--version", metavar="V", help="etcd version: 3.5.1, or 3.5 for the newest installed 3.5.x")
    up.add_argument("--backend", choices=("processes", "docker"), default="processes")
    up.add_argument("--port", type=int, metavar="N", help="first client port, such as 2379")
    up.add_argument(
        "--keep", type=Path, metavar="FOLDER", help="keep the data in this directory, and resume from it next time"
    )
    up.add_argument("--name", help="cluster name (default: cluster-1, ...)")
    up.add_argument("--json", action="store_true", help="print the cluster details as one line of JSON")
    up.add_argument("--detach", action="store_true", help="run in the background")
    up.add_argument("--foreground", dest="detach", action="store_false", help=argparse.SUPPRESS)
    up.set_defaults(run=_up)


def _add_passthrough(commands: Any, name: str, help_text: str, run: Callable[[argparse.Namespace], int | None]) -> None:
    """Adds a subcommand that passes its arguments to another program."""
    # With this prefix character, the parser treats no argument as an option.
    parser = commands.add_parser(name, help=help_text, prefix_chars="\0", add_help=False)
    parser.add_argument("arguments", nargs=argparse.REMAINDER)
    parser.set_defaults(run=run)


if __name__ == "__main__":
    sys.exit(main())
