# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""`make integration`: runs pytest on real clusters, in parallel. Arguments are passed to pytest.

With `--one-release`, only the tests for the default etcd version run.
"""

from __future__ import annotations

import os
import subprocess
import sys
import tempfile
from collections.abc import Sequence

from etcd_testbed import cache, releases
from tests.support.differences import CHOICE

from . import ansible_startup

PYTEST = (sys.executable, "-m", "pytest", "-q", "-p", "tests.support.left_out", "-n", "auto", "--dist", "worksteal")
ONE_RELEASE = "--one-release"


def main(arguments: Sequence[str]) -> int:
    command = [*PYTEST, "-p", "tests.support.sampling", *arguments]
    with ansible_startup.shared_cache(), tempfile.TemporaryDirectory(prefix="quorum-etcd-cache-") as empty:
        environment = dict(os.environ)
        if ONE_RELEASE in command:
            command.remove(ONE_RELEASE)
            command += ["-p", "tests.support.one_release"]
            release = releases.find(os.environ.get(CHOICE) or None)
            # Hide the other cached releases, so that the result is the same as on a new machine.
            environment |= {CHOICE: release.version, releases.OVERRIDE: str(release.etcd), cache.OVERRIDE: empty}
        return subprocess.run(command, env=environment, check=False).returncode


if __name__ == "__main__":
    try:
        sys.exit(main(sys.argv[1:]))
    except releases.ReleaseMissing as missing:
        sys.exit(f"error: {missing}")
    except KeyboardInterrupt:
        sys.exit(130)
