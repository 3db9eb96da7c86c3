# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Whether hosts with each Python can change a cluster, from each ansible-core and the Pythons that run it.

Each host is this machine with another interpreter. Pythons that are not installed here are left out.
"""

from __future__ import annotations

import datetime
import json
import os
import re
import subprocess
from collections.abc import Iterable, Mapping
from contextlib import ExitStack
from pathlib import Path
from tempfile import TemporaryDirectory

import yaml

from etcd_testbed import Cluster
from tests.ansible_playbook import COLLECTIONS
from tools.matrix import Pair, installed, pairs, prepare

TASKS = Path(__file__).with_name("tasks.yml")
OLDEST_ON_HOSTS = {"2.18": (3, 8), "2.19": (3, 8), "2.20": (3, 9), "2.21": (3, 9), "2.22": (3, 9)}
"""The first Python on hosts that each ansible-core supports (its ansible_test/_util/target/common/constants.py)."""
RECAP = re.compile(r"^python(?P<python>[\d.]+) +: ok=.*unreachable=(?P<unreachable>\d+) +failed=(?P<failed>\d+)", re.M)
PASSED, FAILED, UNSUPPORTED = "passed", "failed", "unsupported"
CELLS = {PASSED: "passed", FAILED: "**failed**", UNSUPPORTED: "–"}
RECORD = Path(__file__).with_name("pythons.json")
TEXT = """
## ansible-core and Python

This table is about the modules. Hosts with each Python added and removed a member, took a snapshot and verified it,
from each ansible-core with each Python of the controller. `make compatibility` does this with all Pythons that it
finds. "–" is a pair that ansible-core does not support.

The role and the playbooks are tested on one ansible-core, and `make test-all` also has the oldest and the newest deploy
a cluster.

ansible-core 2.18 and 2.19 get no more fixes from their authors. They stay supported here while these runs pass, since
they are the last that manage hosts with Python 3.8, such as Ubuntu 20.04.

"""

Ends = Mapping[str, str]
"""How the tasks ended, by the Python of the host."""


def numbers(python: str) -> tuple[int, ...]:
    return tuple(map(int, python.split(".")))


def ends_on(pair: Pair, pythons: Mapping[str, Path]) -> Ends:
    """How the tasks ended on a host with each of these Pythons."""
    supported = {version: path for version, path in pythons.items() if numbers(version) >= OLDEST_ON_HOSTS[pair.core]}
    said = run_tasks(pair, supported)
    ends = {
        found["python"]: PASSED if found["unreachable"] == found["failed"] == "0" else FAILED
        for found in RECAP.finditer(said)
    }
    if set(ends) != set(supported) or FAILED in ends.values():
        print(said, flush=True)
    return {version: ends.get(version, FAILED) if version in supported else UNSUPPORTED for version in pythons}


def run_tasks(pair: Pair, pythons: Mapping[str, Path]) -> str:
    """What ansible-playbook printed."""
    python = prepare(pair)
    with ExitStack() as stack:
        folder = Path(stack.enter_context(TemporaryDirectory()))
        hosts = {}
        for version, path in pythons.items():
            cluster, own = stack.enter_context(Cluster(1)), folder / version
            own.mkdir()
            hosts[f"python{version}"] = {
                "ansible_python_interpreter": str(path),
                "endpoints": cluster.endpoints,
                "peer_url": cluster.spare().peer_url,
                "folder": str(own),
            }
        inventory = folder / "hosts.yml"
        inventory.write_text(yaml.safe_dump({"all": {"hosts": hosts, "vars": {"ansible_connection": "local"}}}))
        settings = {
            "ANSIBLE_COLLECTIONS_PATH": str(COLLECTIONS),
            "ANSIBLE_HOME": str(folder / "ansible"),
            "ANSIBLE_REMOTE_TMP": str(folder / "ansible" / "tmp"),
        }
        ran = subprocess.run(
            [python, "-m", "ansible", "playbook", "--inventory", inventory, TASKS],
            env={**os.environ, **settings},
            capture_output=True,
            text=True,
            check=False,
        )
    return ran.stdout + ran.stderr


def on_hosts() -> dict[str, Path]:
    """The Pythons of this machine that hosts may have, oldest first."""
    oldest = min(OLDEST_ON_HOSTS.values())
    found = installed()
    return {version: found[version] for version in sorted(found, key=numbers) if numbers(version) >= oldest}


def run_all(chosen: Iterable[Pair] | None = None) -> bool:
    """Runs every pair, and notes what it came to. Whether all passed."""
    told: dict[str, Ends] = {}
    for pair in pairs() if chosen is None else chosen:
        told[pair.name] = ends_on(pair, on_hosts())
        print(f"{pair.name:10} {', '.join(f'{python} {end}' for python, end in told[pair.name].items())}", flush=True)
    record = {"date": datetime.date.today().isoformat(), "pairs": told}
    RECORD.write_text(json.dumps(record, indent=1) + "\n")
    return not any(FAILED in ends.values() for ends in told.values())


def section() -> str:
    """The part of the page about ansible-core and Python."""
    record = json.loads(RECORD.read_text())
    versions = sorted({python for ends in record["pairs"].values() for python in ends}, key=numbers)
    rows = [["ansible-core", "Python", *(f"host {version}" for version in versions)], ["---"] * (2 + len(versions))]
    for name, ends in record["pairs"].items():
        rows.append([*name.split("-"), *(CELLS[ends[version]] if version in ends else "" for version in versions)])
    return TEXT + "".join(f"| {' | '.join(row)} |\n" for row in rows) + f"\nLast run: {record['date']}.\n"
