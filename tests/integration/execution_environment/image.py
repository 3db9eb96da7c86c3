# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The execution environment as it is described for users, built on the Debian base of the tests' hosts.

Debian's packages and PyPI come from where this machine gets them.
"""

from __future__ import annotations

import subprocess
import sys
from pathlib import Path
from typing import Any

import docker
import docker.errors
import yaml

from etcd_testbed import cache
from etcd_testbed.images import build as images
from etcd_testbed.images.recipe import LABEL, REPOSITORY, Image
from tools.bare_machine import package_sources
from tools.lint import package

DEFINITION = Path(__file__).parents[3] / "extensions" / "awx" / "execution-environment.yml"
KIND = "execution-environment"
NAME = f"{REPOSITORY}:{KIND}"
CERTIFICATES = "/etc/pip-ca.crt"
SETTINGS = {"/etc/pip.conf": "/etc/pip.conf", "/etc/ssl/certs/ca-certificates.crt": CERTIFICATES}
"""The files by which pip finds packages on this machine, and trusts those that they come from, and their places in the
image. Debian's package of certificates would replace a file that has its own name there.
"""
BUILD_SECONDS = 1500


def build(client: docker.DockerClient, folder: Path) -> str:
    """Builds the image, and returns its name. What does not depend on the checkout comes from an earlier build."""
    package.build(folder)
    (folder / DEFINITION.name).write_text(yaml.safe_dump(definition()))
    run("ansible-builder", "create", "--output-filename", "Dockerfile", cwd=folder)
    with cache.locked("images", BUILD_SECONDS):
        arguments = {
            "EE_BASE_IMAGE": images.base_image(client, Image("node"), print, refresh=False),
            "PKGMGR": "/usr/bin/apt-get",
        }
        try:
            client.images.build(path=str(folder / "context"), tag=NAME, buildargs=arguments, forcerm=True)
        except docker.errors.BuildError as failure:
            printed = "".join(line.get("stream", "") for line in failure.build_log)
            raise AssertionError(f"{failure}\n{printed[-4000:]}") from failure
        # The stages, and the image that this one replaces.
        for left in client.images.list(filters={"label": f"{LABEL}={KIND}", "dangling": True}):
            client.images.remove(str(left.id))
    return NAME


def definition() -> dict[str, Any]:
    """What users get, with the settings of this machine."""
    described = yaml.safe_load(DEFINITION.read_text())
    files = [Path(name) for name in SETTINGS if Path(name).exists()]
    described["additional_build_files"] += [{"src": str(file), "dest": "settings"} for file in files]
    variables = {name: value for name, value in package_sources.variables().items() if not value.startswith("/")}
    if CERTIFICATES in (SETTINGS[str(file)] for file in files):
        variables["PIP_CERT"] = CERTIFICATES
    described["additional_build_steps"]["prepend_base"][:0] = [
        f"LABEL {LABEL}={KIND}",
        *(f"COPY _build/settings/{file.name} {SETTINGS[str(file)]}" for file in files),
        *(f'ENV {name}="{value}"' for name, value in variables.items()),
    ]
    return described


def run(program: str, *arguments: str, cwd: Path) -> None:
    """Runs a program of the tests' environment."""
    command = [str(Path(sys.executable).with_name(program)), *arguments]
    done = subprocess.run(command, cwd=cwd, capture_output=True, text=True, check=False)
    assert done.returncode == 0, done.stdout + done.stderr
