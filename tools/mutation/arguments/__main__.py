# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Drops each argument of each call in the role's steps, and lists those that no test notices."""

from __future__ import annotations

import argparse
import sys
from collections.abc import Mapping, Sequence
from pathlib import Path
from tempfile import TemporaryDirectory

import pytest
from ansible_collections.quorum.etcd.plugins.plugin_utils._call import Call
from ansible_collections.quorum.etcd.plugins.plugin_utils._step import Step

from ..planting import ROOT, STEP_TESTS, NoVerdict
from ..step_faults import DIRECTORY
from .reasons import REASONS
from .tracing import Tracer
from .trials import NEVER_SET, Trial, Trials


def run_trials(steps: Path, tests: Path, words: Sequence[str]) -> list[Trial]:
    """Runs pytest in this process, and returns a result for each selected argument. Raises NoVerdict."""
    tracer = Tracer(steps)
    trials = Trials(tracer, words)
    with tracer.installed(Call, Step), TemporaryDirectory(prefix="quorum-etcd-arguments-") as directory:
        options = ["-qq", "--assert=plain", "--tb=native", "--disable-warnings", f"--basetemp={directory}"]
        code = pytest.main([str(tests), *options], plugins=[trials])
    if trials.error or code != pytest.ExitCode.OK:
        raise NoVerdict(trials.error or f"pytest exited with code {code}")
    if not trials.results:
        raise NoVerdict("no function, module or argument matches")
    return trials.results


def report(trials: Sequence[Trial], reasons: Mapping[str, str], is_complete: bool) -> int:
    """Prints the arguments that can be dropped without a test failing, and returns the exit code.

    The code is 1 if `reasons` does not excuse such an argument, or if a complete run leaves a reason unused.
    """
    unnoticed = [trial for trial in trials if trial.gap]
    accepted = [trial for trial in unnoticed if trial.gap == NEVER_SET and trial.argument.label in reasons]
    for trial in unnoticed:
        argument = trial.argument
        line = f"{argument.site.file}:{argument.site.line}: {argument.label}: {trial.gap}"
        if trial in accepted:
            line += f" (accepted: {reasons[argument.label]})"
        print(line)
    unexplained = [trial for trial in unnoticed if trial not in accepted]
    print(f"{len(trials)} arguments, {len(unnoticed)} unnoticed, {len(unexplained)} of them without a reason")
    stale = set(reasons) - {trial.argument.label for trial in accepted} if is_complete else set()
    for label in sorted(stale):
        print(f"error: {label!r} is not always unset: delete it from reasons.py", file=sys.stderr)
    if unexplained:
        print(f"error: assert these arguments in {STEP_TESTS}/arguments", file=sys.stderr)
    return 1 if unexplained or stale else 0


def main() -> int:
    parser = argparse.ArgumentParser(prog="python -m tools.mutation.arguments", description=__doc__)
    parser.add_argument(
        "words", nargs="*", metavar="WORD", help="drop only arguments with this word in their function, module or name"
    )
    parser.add_argument("--steps", type=Path, default=ROOT / DIRECTORY, help="the directory of the steps")
    parser.add_argument("--tests", type=Path, default=ROOT / STEP_TESTS, help="the tests that must notice")
    options = parser.parse_args()
    try:
        trials = run_trials(options.steps, options.tests, options.words)
    except NoVerdict as problem:
        print(f"error: {problem}", file=sys.stderr)
        return 2
    return report(trials, REASONS, is_complete=not options.words)


if __name__ == "__main__":
    sys.exit(main())
