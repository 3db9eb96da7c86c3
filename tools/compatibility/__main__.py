# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""`python -m tools.compatibility 3.6.16 [integration] [molecule]`: runs the named parts, or both.

Without an etcd version, tests the ansible-core and Python versions. The argument `page` only regenerates the page, for
example after adding a module or playbook.
"""

from __future__ import annotations

import datetime
import json
import os
import re
import subprocess
import sys
import tempfile
from collections.abc import Callable, Mapping, Sequence
from pathlib import Path

from etcd_testbed import ReleaseMissing, releases
from tests.integration.differences import CHOICE
from tools.scenarios import catalogue

from . import pythons, results, subjects
from .outcomes import OUTPUT_VARIABLE
from .results import PARTS, PartResult, Tally

LAB_CHOICE = "ETCD_LAB_VERSION"
EXCLUDED_DIRECTORIES = ("demo", "testbed", "testbed_docker")
"""The integration test directories that cover the demo and the test bed."""
SCENARIO_RESULT = re.compile(r"(ok|FAILED) +(\S+) +[\d.]+ s\b.*")
SKIPPED = re.compile(r"molecule: skipped: (.+)")

Outcomes = dict[str, str]
"""The outcome by test name: passed, failed or left_out (skipped)."""


def environment_for(release: str) -> dict[str, str]:
    """An environment that makes this etcd version the default for all tests."""
    etcd = releases.find(release).etcd
    return {**os.environ, CHOICE: release, releases.OVERRIDE: str(etcd), LAB_CHOICE: release}


def run_integration(environment: Mapping[str, str]) -> Outcomes:
    with tempfile.TemporaryDirectory() as directory:
        output_file = Path(directory, "outcomes")
        output_file.touch()
        ignored = [f"--ignore=tests/integration/{name}" for name in EXCLUDED_DIRECTORIES]
        command = [
            sys.executable,
            "-m",
            "tools.run_integration",
            "tests/integration",
            "-p",
            "tools.compatibility.outcomes",
            *ignored,
        ]
        subprocess.run(command, env={**environment, OUTPUT_VARIABLE: str(output_file)}, check=False)
        data = [json.loads(line) for line in output_file.read_text().splitlines()]
    return {line["test"]: line["outcome"] for line in data}


def scenarios_command() -> list[str]:
    """The command that runs all scenarios that do not pin an etcd version."""
    names = [scenario.name for scenario in catalogue.load() if not scenario.releases]
    return [sys.executable, "-m", "tools.scenarios", *names]


def run_molecule(environment: Mapping[str, str]) -> Outcomes:
    statuses: Outcomes = {}
    with subprocess.Popen(
        scenarios_command(), env=dict(environment), stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True
    ) as process:
        for line in process.stdout or ():
            print(line, end="", flush=True)
            if match := SCENARIO_RESULT.fullmatch(line.strip()):
                statuses[match[2]] = "passed" if match[1] == "ok" else "failed"
            elif left_out := SKIPPED.fullmatch(line.strip()):
                statuses.update(dict.fromkeys(left_out[1].split(", "), "left_out"))
    return statuses


RUNNERS: Mapping[str, tuple[Callable[[Mapping[str, str]], Outcomes], Callable[[str], frozenset[str]]]] = {
    "integration": (run_integration, lambda test: subjects.of_file(test.partition("::")[0])),
    "molecule": (run_molecule, subjects.of_scenario),
}
"""For each part: its runner, and a function that maps a test to its subjects."""


def run_part(part: str, environment: Mapping[str, str]) -> PartResult:
    run, subjects_of = RUNNERS[part]
    statuses = run(environment)
    of_all = results.count_by_subject((outcome, ("all",)) for outcome in statuses.values()).get("all", Tally())
    of_each = results.count_by_subject((outcome, subjects_of(test)) for test, outcome in statuses.items())
    return PartResult(datetime.date.today().isoformat(), of_all, of_each)


def summary(release: str, parts: Mapping[str, PartResult]) -> str:
    table = results.render_page({release: parts}).partition("\n\n|")[2].partition("\n## ")[0]
    return table.replace("`", "").replace("*", "")


def main(arguments: Sequence[str]) -> int:
    if list(arguments) == ["page"]:
        results.write(results.read())
        return 0
    release, *named = arguments or [""]
    if set(named) - PARTS.keys() or (named and not release):
        print("usage: make compatibility [RELEASE=3.6.16 [PART=integration|molecule]]", file=sys.stderr)
        return 2
    if not release:
        all_passed = pythons.run_all()
        results.write(results.read())
        return 0 if all_passed else 1
    try:
        environment = environment_for(release)
    except ReleaseMissing as missing:
        print(f"compatibility: {missing}", file=sys.stderr)
        return 1
    ran = {part: run_part(part, environment) for part in named or PARTS}
    print(f"\n|{summary(release, ran)}")
    if any(result.all == Tally() for result in ran.values()):
        print("compatibility: a part ran no tests, so no results were recorded", file=sys.stderr)
        return 1
    known = results.read()
    results.write({**known, release: {**known.get(release, {}), **ran}})
    print(f"recorded in {results.RECORD.relative_to(subjects.ROOT)} and {results.PAGE.relative_to(subjects.ROOT)}")
    return 1 if any(result.all.failed for result in ran.values()) else 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
