# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""`make tutorial`: starts the four empty hosts of docs/tutorial.md, and a shell. They are removed when it exits."""

from __future__ import annotations

import os
import shutil
import signal
import subprocess
import sys

import yaml

from etcd_testbed import ReleaseMissing, catalogue
from etcd_testbed.backend import BackendUnavailable
from etcd_testbed.docker import lab
from tests.support.ansible_playbook import ROOT
from tests.support.mirror import Mirror

DIRECTORY = ROOT / ".cache" / "tutorial"
VERSION = catalogue.exact(catalogue.LATEST)
LAB = lab.Scenario(
    "tutorial", DIRECTORY / ".lab", ("n1", "n2", "n3", "n4"), {}, "systemd", VERSION, has_etcd=False, stock=True
)


def write_host_vars() -> None:
    """With these, the tutorial's inventory needs only the host names, and nothing is downloaded again."""
    mirror = Mirror(LAB.directory / "mirror")
    mirror.add(VERSION)
    shared = {
        "ansible_become": False,
        "etcd_cluster_address": "{{ etcd_address }}",
        "etcd_cluster_mirror": str(mirror.directory),
        "etcd_cluster_download_dir": str(LAB.directory / "downloads"),
    }
    (DIRECTORY / "host_vars").mkdir()
    for name, connection in yaml.safe_load(LAB.inventory.read_text())["all"]["hosts"].items():
        (DIRECTORY / "host_vars" / f"{name}.yml").write_text(yaml.safe_dump({**connection, **shared}))


def remove() -> None:
    lab.destroy(LAB)
    shutil.rmtree(DIRECTORY, ignore_errors=True)


def main() -> int:
    for number in (signal.SIGTERM, signal.SIGHUP):
        signal.signal(number, signal.default_int_handler)
    remove()
    try:
        lab.create(LAB)
        write_host_vars()
        print("n1 to n4 are running. Follow docs/tutorial.md; `exit` deletes them and this directory.", flush=True)
        environment = {**os.environ, "PS1": "tutorial$ "}
        return subprocess.run(["bash", "--norc"], cwd=DIRECTORY, env=environment, check=False).returncode
    finally:
        remove()


if __name__ == "__main__":
    try:
        sys.exit(main())
    except (BackendUnavailable, ReleaseMissing) as problem:
        sys.exit(f"error: {problem}")
    except KeyboardInterrupt:
        sys.exit(130)
