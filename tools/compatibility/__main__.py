# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""`python -m tools.compatibility 3.6 [integration] [molecule]`: runs the named parts, or both.

Without an etcd version, tests the ansible-core and Python versions. The argument `page` only regenerates the page.
"""

from __future__ import annotations

import datetime
import os
import subprocess
import sys
from collections.abc import Mapping, Sequence

from etcd_testbed import ReleaseMissing, releases
from tests.support.differences import CHOICE
from tests.support.sampling import FULL
from tools.scenarios import catalogue

from . import pythons, results
from .results import PARTS

DIRECTORIES = ("tests/integration/client", "tests/integration/inventory_plugin", "tests/integration/modules")
"""The tests of the playbooks take hours for each version, so the scenarios stand for them."""


def environment_for(release: str) -> dict[str, str]:
    """Makes this etcd version the default for all tests. With `CI`, a missing prerequisite is a failure."""
    etcd = str(releases.find(release).etcd)
    return {
        **os.environ,
        "CI": "true",
        FULL: "1",
        CHOICE: release,
        releases.CHOICE_FOR_SCENARIOS: release,
        releases.OVERRIDE: etcd,
    }


def command_for(part: str, release: str) -> list[str]:
    """Omits the tests and scenarios that pin an etcd version, or need a newer one."""
    if part == "molecule":
        unpinned = [scenario for scenario in catalogue.load() if not scenario.releases]
        return ["tools.scenarios", *(scenario.name for scenario in unpinned if scenario.supports(release))]
    return ["tools.run_integration", *DIRECTORIES, "-p", "tests.support.one_release"]


def run_part(part: str, release: str, environment: Mapping[str, str]) -> results.Result:
    done = subprocess.run([sys.executable, "-m", *command_for(part, release)], env=environment, check=False)
    return {
        "collection": pythons.collection_version(),
        "date": datetime.date.today().isoformat(),
        "passed": done.returncode == 0,
    }


def main(arguments: Sequence[str]) -> int:
    if list(arguments) == ["page"]:
        results.write(results.read())
        return 0
    release, *named = arguments or [""]
    if set(named) - PARTS.keys() or (named and not release):
        print("usage: make compatibility [RELEASE=3.6 [PART=integration|molecule]]", file=sys.stderr)
        return 2
    if not release:
        all_passed = pythons.run_all()
        results.write(results.read())
        return 0 if all_passed else 1
    try:
        release = releases.find(release).version
        environment = environment_for(release)
    except ReleaseMissing as missing:
        print(f"compatibility: {missing}", file=sys.stderr)
        return 1
    ran = {part: run_part(part, release, environment) for part in named or PARTS}
    known = results.read()
    results.write({**known, release: {**known.get(release, {}), **ran}})
    print(f"recorded in {results.RECORD} and {results.PAGE}")
    return 0 if all(result["passed"] for result in ran.values()) else 1


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
