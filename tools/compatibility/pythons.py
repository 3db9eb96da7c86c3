# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Tests the modules for each combination of ansible-core, controller Python and managed node Python.

Each host is localhost with a different interpreter. Python versions that are not installed are skipped.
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
from tests.support.ansible_playbook import COLLECTIONS
from tools.matrix import Pair, installed, pairs, prepare

TASKS = Path(__file__).with_name("tasks.yml")
OLDEST_ON_HOSTS = {
    **dict.fromkeys(("2.14", "2.15", "2.16", "2.17", "2.18", "2.19"), (3, 8)),
    **dict.fromkeys(("2.20", "2.21", "2.22"), (3, 9)),
}
"""The oldest Python on hosts that both the modules and an ansible-core support."""
BROKEN_ON_HOSTS = dict.fromkeys(("2.19", "2.20", "2.21"), (3, 15))
"""The first Python on which even `ping` fails, because ansible-core patches a private function of `dataclasses`."""
RECAP = re.compile(r"^python(?P<python>[\d.]+) +: ok=.*unreachable=(?P<unreachable>\d+) +failed=(?P<failed>\d+)", re.M)
PASSED, FAILED, UNSUPPORTED = "passed", "failed", "unsupported"
CELLS = {PASSED: "passed", FAILED: "**failed**", UNSUPPORTED: "–"}
RECORD = Path(__file__).with_name("pythons.json")
TEXT = """
## ansible-core and Python

This table covers the modules. For each combination of ansible-core, controller Python and host Python, the test adds
and removes a member, then takes and verifies a snapshot. `make compatibility` runs it with every installed Python.
"–" marks a combination in which Ansible runs no module.

CI tests the role and the playbooks on ansible-core 2.22 with Python 3.15, and runs the role briefly with Debian 12's
`ansible-core` package. `make test-all` also runs every playbook, `--limit` and a refusal on 2.14 with Python 3.9 and on
2.16 with Python 3.10, and the tutorial with Debian's package. `make matrix` runs the unit tests on 2.18 and newer.

Versions before 2.20 no longer receive upstream fixes. They remain supported while these tests pass, because stable
distributions ship them, and because they manage hosts with Python 3.8. Older versions than 2.14 are
[refused](refusals.md#ansible_unsupported). On a newer version than 2.22, the role warns once per run, because it uses
some of Ansible's internals.

Before 2.17, a failure looks different in two ways. The other hosts report that they have stopped because of it. And if
a host becomes unreachable during a change, Ansible ends the play without the role's cleanup, as if the run were killed.
The next run resumes it. If only the final verification fails on a host, the run fails, but the other hosts continue
with the rest of the play.

"""

Outcomes = Mapping[str, str]
"""The outcome by host Python version."""


def collection_version() -> str:
    """Returns the version in galaxy.yml, which is recorded with each result."""
    galaxy = Path(__file__).resolve().parents[2] / "galaxy.yml"
    return str(yaml.safe_load(galaxy.read_text())["version"])


def numbers(python: str) -> tuple[int, ...]:
    return tuple(map(int, python.split(".")))


def runs_modules(core: str, python: str) -> bool:
    """Returns whether this ansible-core can run modules on a host with this Python."""
    if core in BROKEN_ON_HOSTS and numbers(python) >= BROKEN_ON_HOSTS[core]:
        return False
    return numbers(python) >= OLDEST_ON_HOSTS[core]


def outcomes_for(pair: Pair, pythons: Mapping[str, Path]) -> Outcomes:
    """Runs the tasks on one host per Python version."""
    supported = {version: path for version, path in pythons.items() if runs_modules(pair.core, version)}
    output = run_tasks(pair, supported)
    statuses = {
        found["python"]: PASSED if found["unreachable"] == found["failed"] == "0" else FAILED
        for found in RECAP.finditer(output)
    }
    if set(statuses) != set(supported) or FAILED in statuses.values():
        print(output, flush=True)
    return {version: statuses.get(version, FAILED) if version in supported else UNSUPPORTED for version in pythons}


def run_tasks(pair: Pair, pythons: Mapping[str, Path]) -> str:
    """Runs tasks.yml and returns the output of ansible-playbook."""
    python = prepare(pair)
    with ExitStack() as stack:
        directory = Path(stack.enter_context(TemporaryDirectory()))
        hosts = {}
        for version, path in pythons.items():
            cluster, own = stack.enter_context(Cluster(1)), directory / version
            own.mkdir()
            hosts[f"python{version}"] = {
                "ansible_python_interpreter": str(path),
                "endpoints": cluster.endpoints,
                "peer_url": cluster.spare().peer_url,
                "folder": str(own),
            }
        inventory = directory / "hosts.yml"
        inventory.write_text(yaml.safe_dump({"all": {"hosts": hosts, "vars": {"ansible_connection": "local"}}}))
        settings = {
            "ANSIBLE_COLLECTIONS_PATH": str(COLLECTIONS),
            "ANSIBLE_HOME": str(directory / "ansible"),
            "ANSIBLE_REMOTE_TMP": str(directory / "ansible" / "tmp"),
        }
        ran = subprocess.run(
            [python, "-m", "ansible", "playbook", "--inventory", inventory, TASKS],
            env={**os.environ, **settings},
            capture_output=True,
            text=True,
            check=False,
        )
    return ran.stdout + ran.stderr


def host_pythons() -> dict[str, Path]:
    """The installed Python versions that are supported on managed nodes, oldest first."""
    oldest = min(OLDEST_ON_HOSTS.values())
    found = installed()
    return {version: found[version] for version in sorted(found, key=numbers) if numbers(version) >= oldest}


def run_all(chosen: Iterable[Pair] | None = None) -> bool:
    """Tests every pair and records the results. Returns whether all passed."""
    if chosen is None:
        chosen = pairs()
    data: dict[str, Outcomes] = {}
    for pair in chosen:
        data[pair.name] = outcomes_for(pair, host_pythons())
        print(
            f"{pair.name:10} {', '.join(f'{python} {status}' for python, status in data[pair.name].items())}",
            flush=True,
        )
    record = {"collection": collection_version(), "date": datetime.date.today().isoformat(), "pairs": data}
    RECORD.write_text(json.dumps(record, indent=1) + "\n")
    return not any(FAILED in statuses.values() for statuses in data.values())


def section() -> str:
    """The part of the page about ansible-core and Python."""
    record = json.loads(RECORD.read_text())
    versions = sorted({python for statuses in record["pairs"].values() for python in statuses}, key=numbers)
    rows = [["ansible-core", "Python", *(f"host {version}" for version in versions)], ["---"] * (2 + len(versions))]
    controllers: dict[tuple[str, tuple[str, ...]], list[str]] = {}
    for name, statuses in record["pairs"].items():
        core, python = name.split("-")
        cells = tuple(CELLS[statuses[version]] if version in statuses else "" for version in versions)
        controllers.setdefault((core, cells), []).append(python)
    rows += [[core, ", ".join(pythons), *cells] for (core, cells), pythons in controllers.items()]
    last_run = f"\nLast run: {record['date']} (collection {record['collection']}). Later changes are not covered.\n"
    return TEXT + "".join(f"| {' | '.join(row)} |\n" for row in rows) + last_run
