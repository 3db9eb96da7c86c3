# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""`python -m tools.scenarios [--if-available] [--sample] [NAME]...`"""

from __future__ import annotations

import os
import signal
import sys
from collections.abc import Sequence

from etcd_testbed import releases
from etcd_testbed.backend import BackendAbsent, BackendUnavailable
from etcd_testbed.docker import backend_class
from tests.support.sampling import FULL

from .. import ansible_startup
from .catalogue import ON_REQUEST, ROOT, Scenario, chains_of, load, sampled
from .report import Report
from .side_by_side import run_in_parallel

WORKERS = -(-3 * (os.cpu_count() or 1) // 2)
"""More workers than cores, because a scenario spends half its time waiting."""
IF_AVAILABLE = "--if-available"
"""Unless `CI` is set, skip the named scenarios that this machine cannot run, instead of failing."""
SAMPLE = "--sample"
"""Run only a seeded sample of the role's scenarios."""


def main(arguments: Sequence[str]) -> int:
    wanted = [name for name in arguments if name not in (IF_AVAILABLE, SAMPLE)]
    known = load()
    names = [scenario.name for scenario in known]
    unknown = sorted(set(wanted) - set(names))
    if unknown:
        print(f"unknown scenario {', '.join(unknown)}; use one of: {', '.join(names)}", file=sys.stderr)
        return 2
    os.chdir(ROOT)
    chosen = [
        scenario for scenario in known if (scenario.name in wanted if wanted else scenario.name not in ON_REQUEST)
    ]
    if SAMPLE in arguments:
        everything, chosen = chosen, sampled(chosen)
        if omitted := [scenario.name for scenario in everything if scenario not in chosen]:
            print(f"molecule: not in this sample: {', '.join(omitted)}. {FULL}=1 runs every scenario.")
    # Skipping is a failure in CI, and for scenarios that were requested by name.
    skip_exit_code = 1 if (wanted and IF_AVAILABLE not in arguments) or os.environ.get("CI") else 0
    try:
        require_engine()
        without_release = version_skip_reasons(chosen)
        for problem in dict.fromkeys(without_release.values()):
            report_skipped(problem, [name for name, why in without_release.items() if why == problem])
        here = [scenario for scenario in chosen if scenario.name not in without_release]
        exit_code = run_all(here) if here else 0
        return exit_code or (skip_exit_code if without_release else 0)
    except BackendAbsent as absent:
        report_skipped(str(absent), [scenario.name for scenario in chosen])
        return skip_exit_code
    except BackendUnavailable as broken:
        print(f"molecule: {broken}", file=sys.stderr)
        return 1


def require_engine() -> None:
    """Raises BackendAbsent if a prerequisite is missing, or BackendUnavailable if hosts cannot be created."""
    backend_class()
    from etcd_testbed.docker.preflight import engine_for_labs
    from etcd_testbed.images import recipe

    engine_for_labs(recipe.all_names())


def version_skip_reasons(scenarios: Sequence[Scenario]) -> dict[str, str]:
    """The skip reason, by name, for each scenario whose etcd version is missing or too old."""
    reasons = {}
    for scenario in scenarios:
        try:
            for release in scenario.releases or [os.environ.get(releases.CHOICE_FOR_SCENARIOS) or None]:
                found = releases.find(release)
                if not scenario.supports(found.version):
                    reasons[scenario.name] = f"etcd {found.version} was chosen, not {scenario.since} or newer"
        except releases.ReleaseMissing as missing:
            reasons[scenario.name] = str(missing)
    return reasons


def report_skipped(why: str, names: Sequence[str]) -> None:
    print(f"molecule: {why}\nmolecule: skipped: {', '.join(names)}", file=sys.stderr)


def run_all(scenarios: Sequence[Scenario]) -> int:
    from .run import LOGS, Runner

    LOGS.mkdir(parents=True, exist_ok=True)
    runner, report = Runner(), Report()
    for number in (signal.SIGINT, signal.SIGTERM):
        signal.signal(number, lambda *_: runner.stop())
    with ansible_startup.shared_cache():
        run_in_parallel(chains_of(scenarios), WORKERS, lambda chain: runner.run_chain(chain, report.record))
    return report.close(len(scenarios))


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
