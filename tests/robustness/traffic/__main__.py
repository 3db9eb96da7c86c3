# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""One driver as a program of its own, and the judgement of what several of them noted.

python -m tests.robustness.traffic drive             until TRAFFIC_SECONDS are over, or SIGTERM
python -m tests.robustness.traffic check FILE ...    reads all voters; ends with 1 where something is wrong
python -m tests.robustness.traffic trial [NUMBER]    plants faults in histories of so many operations (100000), and
                                                     says what the judgement finds, and how long it takes

Which cluster: ETCDCTL_ENDPOINTS, ETCDCTL_CACERT, ETCDCTL_CERT, ETCDCTL_KEY and ETCDCTL_USER, as for etcdctl. A driver
appends its operations to the file TRAFFIC_HISTORY, which all drivers of a machine may share. It asks TRAFFIC_RATE times
a second at the most (50), for TRAFFIC_SECONDS (10). With TRAFFIC_SEED it makes the same choices again.
"""

from __future__ import annotations

import os
import random
import secrets
import signal
import sys
import threading
import time
from collections.abc import Mapping, Sequence
from pathlib import Path
from typing import Any, get_args

from etcd_testbed.gateway import GatewayError
from etcd_testbed.remote import RemoteCluster
from etcd_testbed.waiting import NotInTime

from .driver import Driver
from .endpoints import Endpoint
from .history import History, Operation, as_line, read_operations
from .judgement import check
from .planted import Fault, planted_history
from .summary import table
from .traffic import OPERATIONS_A_SECOND, replicas_of

PREFIX = "traffic/"
FILES = {"ETCDCTL_CACERT": "ca_cert", "ETCDCTL_CERT": "client_cert", "ETCDCTL_KEY": "client_key"}


class WrongUse(Exception):
    """A usage error. The message says what is missing and what to set."""


def connection_of(environment: Mapping[str, str]) -> dict[str, Any]:
    """Returns the connection options from the ETCDCTL_* environment variables."""
    if not environment.get("ETCDCTL_ENDPOINTS"):
        raise WrongUse("ETCDCTL_ENDPOINTS is not set; name the client URLs of the cluster, with commas between them")
    connection: dict[str, Any] = {"endpoints": environment["ETCDCTL_ENDPOINTS"].split(",")}
    connection.update({option: environment[name] for name, option in FILES.items() if environment.get(name)})
    if environment.get("ETCDCTL_USER"):
        connection["username"], _, connection["password"] = environment["ETCDCTL_USER"].partition(":")
    return connection


def drive(environment: Mapping[str, str]) -> int:
    """Runs one driver. Appends each operation to TRAFFIC_HISTORY at once, so that a kill loses none."""
    cluster = RemoteCluster(connection_of(environment))
    if not environment.get("TRAFFIC_HISTORY"):
        raise WrongUse("TRAFFIC_HISTORY is not set; name the file to which the operations are appended")
    members = [Endpoint(url, url) for url in cluster.endpoints]
    # A random name keeps the values unique even if another driver has the same seed.
    name = secrets.token_hex(4)
    stopping = threading.Event()
    signal.signal(signal.SIGTERM, lambda _number, _frame: stopping.set())
    timer = threading.Timer(_number(environment, "TRAFFIC_SECONDS", 10.0), stopping.set)
    timer.daemon = True
    timer.start()
    counts = {"acknowledged": 0, "failed": 0, "unknown": 0}
    with Path(environment["TRAFFIC_HISTORY"]).open("a", buffering=1) as history:

        def note(operation: Operation) -> None:
            history.write(as_line(operation) + "\n")
            if operation.answered is not None:
                counts[operation.outcome] += 1

        Driver(
            name,
            PREFIX,
            lambda: members,
            lambda url: cluster.gateway_of(url, keeps_alive=True),
            random.Random(environment.get("TRAFFIC_SEED", name)),
            note,
        ).work(_number(environment, "TRAFFIC_RATE", OPERATIONS_A_SECOND), stopping)
    print(f"driver {name}: " + ", ".join(f"{count} {outcome}" for outcome, count in counts.items()))
    return 0


def judge(environment: Mapping[str, str], files: Sequence[str]) -> int:
    """Checks the recorded operations against the voters' data and prints the result. Returns 1 on violations."""
    if not files:
        raise WrongUse("no file was named; name those that the drivers wrote (TRAFFIC_HISTORY)")
    operations = read_operations(map(Path, files))
    replicas = replicas_of(RemoteCluster(connection_of(environment)))
    violations = check(History(PREFIX, operations, replicas=replicas))
    for violation in violations:
        print(violation)
    print(table(operations))
    print(f"{len(operations)} operations, {len(replicas)} voters: {len(violations) or 'no'} violations")
    return 1 if violations else 0


def trial(count: int) -> int:
    """Tests the checker on histories of `count` operations. Returns 1 if it misses a fault or reports a false one."""
    is_right = True
    for fault in (None, *get_args(Fault)):
        history = planted_history(fault, count)
        began = time.process_time()
        violations = check(history)
        seconds = time.process_time() - began
        is_right &= bool(violations) == bool(fault)
        print(
            f"{fault or 'no fault':<20}{count:>9} operations{len(violations):>8} violations{seconds:>8.1f} s",
            flush=True,
        )
    return 0 if is_right else 1


def _number(environment: Mapping[str, str], name: str, default: float) -> float:
    return _positive(name, environment.get(name, ""), default)


def _positive(name: str, text: str, default: float) -> float:
    try:
        number = float(text or default)
    except ValueError:
        number = 0.0
    if number <= 0:
        raise WrongUse(f"{name}={text}: it is a number above 0")
    return number


def main(arguments: Sequence[str], environment: Mapping[str, str]) -> int:
    try:
        if arguments[:1] == ["check"]:
            return judge(environment, arguments[1:])
        if arguments == ["drive"]:
            return drive(environment)
        if arguments[:1] == ["trial"]:
            return trial(int(_positive("trial", "".join(arguments[1:]), 100_000)))
    except (WrongUse, NotInTime, GatewayError, OSError) as problem:
        print(f"error: {problem}", file=sys.stderr)
        return 2
    print(__doc__, file=sys.stderr)
    return 2


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:], os.environ))
