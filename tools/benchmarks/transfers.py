# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Times the transfer of a compressible file to and from one host, on a fast link and at 100 Mbit/s."""

from __future__ import annotations

import json
import random
import statistics
import zlib
from collections import defaultdict
from pathlib import Path
from typing import Any

from etcd_testbed.session import current

from . import role
from .figures import Target, print_targets
from .restore import MIB

SIZE = 200
COPY = "/var/lib/transferred"
_LIMIT = "root tbf rate 100mbit burst 128kb latency 50ms"
# A queue limits only what leaves a device, so incoming packets pass through a second one.
LINKS = {
    "unlimited": "true",
    "100 Mbit/s": (
        f"tc qdisc add dev eth0 {_LIMIT} && ip link add incoming up type ifb && tc qdisc add dev incoming {_LIMIT} && "
        "tc qdisc add dev eth0 ingress && "
        "tc filter add dev eth0 ingress u32 match u32 0 0 action mirred egress redirect dev incoming"
    ),
}


def measure(rounds: int) -> list[Target]:
    file = current().new_directory() / "objects.json"
    _write_objects(file)
    targets = []
    with role.new_hosts(1, "plaintext") as hosts:
        hosts.use_action_plugins(Path(__file__).with_name("action_plugins"))
        for link, command in LINKS.items():
            hosts.run_tasks([{"ansible.builtin.raw": command}])
            targets += _compare(hosts, file, link, rounds)
    print_targets(targets)
    return targets


def _write_objects(file: Path) -> None:
    """Repeats one block, which is much larger than the window of zlib."""
    draw = random.Random(0)
    objects = [
        {"kind": "Pod", "name": f"web-{number}", "uid": draw.randbytes(16).hex(), "status": {"phase": "Running"}}
        for number in range(20_000)
    ]
    block = json.dumps(objects).encode()[:MIB]
    file.write_bytes(block * SIZE)
    print(f"{SIZE} MiB of JSON, which zlib shrinks to {len(zlib.compress(block)) / MIB:.0%}", flush=True)


def _compare(hosts: role.Hosts, file: Path, link: str, rounds: int) -> list[Target]:
    sides = [_tasks(file, "role"), _tasks(file, "stock")]
    seconds = defaultdict(list)
    for _round in range(rounds):
        for name, elapsed in hosts.run_tasks([*sides[0], *sides[1]]).tasks:
            seconds[name].append(elapsed)
        sides.reverse()
    targets = []
    for direction in ("upload", "fetch"):
        medians = {}
        for side in ("role", "stock"):
            times = seconds[f"{direction} {side}"]
            medians[side] = statistics.median(times)
            print(f"{link}, {direction}, {side}: {medians[side]:.1f} s ({min(times):.1f} to {max(times):.1f})")
        targets.append(Target(f"{link}: {direction}", 1, medians["role"] / medians["stock"], "× ssh -C"))
    return targets


def _tasks(file: Path, side: str) -> list[dict[str, Any]]:
    """Returns an upload and a fetch. Explicit `ssh_args` keep the stock side on the compressed connection."""
    variables = {"ansible_ssh_args": f"-C {role.SHARING}"} if side == "stock" else {}
    upload = {"staged_transfer": {"direction": "upload", "src": str(file), "dest": COPY}}
    if side == "stock":
        upload = {"ansible.builtin.copy": {"src": str(file), "dest": COPY, "mode": "0600"}}
    fetch = {"direction": "fetch", "src": COPY, "dest": f"{file}.fetched"}
    warm_up = {"direction": "upload", "src": __file__, "dest": f"{COPY}.small"}
    return [
        {"name": "Connect, and pack the functions", "staged_transfer": warm_up},
        {"name": f"upload {side}", **upload, "vars": variables},
        {"name": f"fetch {side}", "staged_transfer": fetch, "vars": variables},
        {"name": "Delete the copy", "ansible.builtin.raw": f"rm {COPY} && sync"},
    ]
