# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""`python -m tools.lint [NAME]...`: runs the named gates or gate sets (default: all), one per core."""

from __future__ import annotations

import os
import signal
import sys
import tempfile
import time
import traceback
from collections.abc import Callable, Iterable, Iterator
from concurrent.futures import FIRST_COMPLETED, Future, ThreadPoolExecutor, wait
from pathlib import Path

from . import ansible_lint, package, sanity, site
from .gate import COLLECTION, GateFailed, GateResult, GateSkipped, kill_all, run

POLL_INTERVAL = 0.5


def command(*argv: str | Path) -> Callable[[Path], None]:
    """A gate that runs a single command."""

    def gate(_scratch: Path) -> None:
        run(argv)

    return gate


# Slowest first, so that the quick ones fill the gaps.
GATES: dict[str, Callable[[Path], None]] = {
    "sanity": sanity.check,
    "sanity-ends": sanity.check_the_oldest_and_the_newest,
    "ansible-lint": ansible_lint.check_all,
    "ansible-lint-shipped": ansible_lint.check_shipped,
    "types": command("mypy", COLLECTION / "plugins", "extensions/eda/plugins", "tests/testbed/etcd_testbed", "tools"),
    "documentation": command(
        *("antsibull-docs", "lint-collection-docs", "--plugin-docs", "--skip-rstcheck", "--check-extra-docs-refs"),
        *("--validate-collection-refs", "dependent", COLLECTION),
    ),
    "site": site.check,
    "package": package.check,
    "importer": package.check_import,
    "oldest-python": command("vermin", "--no-tips", "--violations", "--target=3.8-", "--no-parse-comments", "plugins"),
    "changelog": command("antsibull-changelog", "lint"),
    "licenses": command("reuse", "lint", "--lines"),
    "ruff": command("ruff", "check", "--quiet", "--output-format", "concise", "."),
    "layout": command("ruff", "format", "--check", "--quiet", "--output-format", "concise", "."),
    "shell": command(
        *("shellcheck", ".ci/run", ".ci/hosted", ".ci/machine", ".ci/python", ".ci/unprivileged-make"),
        "examples/renewal/etcd-renewal",
    ),
}
QUICK = ("types", "oldest-python", "changelog", "ruff", "layout", "shell")
SETS = {
    "quick": QUICK,
    "test": ("ansible-lint-shipped", *QUICK, "documentation", "package", "licenses"),
    "test-all": tuple(gate for gate in GATES if gate not in ("sanity", "ansible-lint-shipped")),
    "all": tuple(gate for gate in GATES if gate not in ("sanity-ends", "ansible-lint-shipped")),
}
"""The gates of each tier. `make lint` runs `all`, whose sanity tests use every installed Python."""


def run_gate(name: str) -> GateResult:
    started = time.monotonic()
    report = ""
    with tempfile.TemporaryDirectory(prefix=f"quorum-etcd-{name}-") as scratch:
        try:
            GATES[name](Path(scratch))
        except GateSkipped as reason:
            return GateResult(name, "", time.monotonic() - started, skip_reason=str(reason))
        except GateFailed as failure:
            report = str(failure)
        except Exception:  # noqa: BLE001 - a crash fails this gate, but must not stop the others
            report = traceback.format_exc()
    return GateResult(name, report, time.monotonic() - started)


def main(chosen: list[str]) -> int:
    unknown = [name for name in chosen if name not in GATES and name not in SETS]
    if unknown:
        print(
            f"error: unknown gate {', '.join(unknown)}; use one of {', '.join(GATES)}, or one of the sets "
            f"{', '.join(SETS)}"
        )
        return 2
    return run_gates([gate for name in chosen or ["all"] for gate in SETS.get(name, (name,))])


def run_gates(chosen: list[str]) -> int:
    """Runs the gates, prints each status, then the output of those that failed."""
    results = []
    with ThreadPoolExecutor(max_workers=os.cpu_count()) as workers:
        try:
            for result in _as_completed([workers.submit(run_gate, name) for name in chosen]):
                print(result.status_line, flush=True)
                results.append(result)
        except KeyboardInterrupt:
            workers.shutdown(wait=False, cancel_futures=True)
            kill_all()
            raise
    failed = [result for result in results if result.report]
    skipped = sum(1 for result in results if result.skip_reason)
    for result in failed:
        print(f"\n--- {result.gate} ---\n{result.report}")
    summary = f"{len(results) - len(failed) - skipped} passed, {len(failed)} failed"
    print(f"\n{summary}, {skipped} skipped" if skipped else f"\n{summary}")
    return 1 if failed else 0


def _as_completed(running: Iterable[Future[GateResult]]) -> Iterator[GateResult]:
    pending = set(running)
    while pending:
        # Use a timeout: Python handles a signal that arrives just before a wait only after the wait returns.
        done, pending = wait(pending, POLL_INTERVAL, FIRST_COMPLETED)
        yield from (future.result() for future in done)


if __name__ == "__main__":
    # Handle SIGTERM like Ctrl-C, so that child processes and temporary directories are cleaned up.
    signal.signal(signal.SIGTERM, signal.default_int_handler)
    try:
        sys.exit(main(sys.argv[1:]))
    except KeyboardInterrupt:
        sys.exit(130)
