# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Links the checkout for the calling Molecule scenario, checks Docker, and prints what is missing as JSON.

`molecule/shared/create.yml` fetches each item in a task of its own, because Ansible shows the name of a task while it
runs, but not its output.
"""

from __future__ import annotations

import dataclasses
import json
import os
import sys
from collections.abc import Iterator
from dataclasses import dataclass
from typing import TYPE_CHECKING

from etcd_testbed import fetching, releases
from etcd_testbed.backend import BackendAbsent, BackendUnavailable
from etcd_testbed.docker import backend_class

from .. import environment
from . import packages

if TYPE_CHECKING:
    from etcd_testbed.docker.lab import Scenario

HOPS = "QUORUM_ETCD_HOPS"
"""The versions through which `role_killed` takes its cluster, such as `3.6-3.7`."""


@dataclass(frozen=True)
class Need:
    """Something that is missing, and the arguments of the Python command that fetches it."""

    description: str
    arguments: tuple[str, ...]


def missing_packages() -> Iterator[Need]:
    if not packages.are_importable():
        yield Need(
            f"trustme and community.docker from the Python package index into {packages.directory()}",
            ("-m", packages.__name__),
        )


def missing_releases(scenario: Scenario) -> Iterator[Need]:
    command = ("-m", "etcd_testbed", "releases", "--brief")
    wanted = list(scenario.installed_versions)
    if hops := os.environ.get(HOPS):
        wanted += hops.split("-")
    if scenario.version is None:
        if fetching.maintained() is None:
            yield Need(f"a maintained etcd release into {releases.CACHE}", (*command, "--fetch-maintained"))
    elif not _is_installed(scenario.version):
        wanted.append(scenario.version)
    if wanted and (versions := _missing_versions(wanted)):
        yield Need(f"etcd {', '.join(versions)} into {releases.CACHE}", (*command, "--fetch", *versions))


def _is_installed(version: str) -> bool:
    """Whether the hosts can mount this version. Any patch release satisfies a minor version."""
    try:
        releases.find(version)
    except releases.ReleaseMissing:
        return False
    return True


def _missing_versions(wanted: list[str]) -> list[str]:
    try:
        return fetching.missing(wanted)
    except LookupError as unknown:
        raise releases.ReleaseMissing(str(unknown)) from None


def missing_image(scenario: Scenario) -> Iterator[Need]:
    """Raises BackendUnavailable if Docker cannot run the scenario."""
    from etcd_testbed.docker import preflight
    from etcd_testbed.images import recipe

    preflight.require_client()
    engine = preflight.engine_with([])
    image = recipe.image_name(scenario.kind)
    try:
        preflight.require_image(engine.client, image)
    except BackendAbsent:
        if os.environ.get(recipe.OVERRIDE):
            raise
        yield Need(
            f"Debian {recipe.SUITE}, and build the image {image} from it",
            ("-m", "etcd_testbed", "images", "build", "--kind", scenario.kind),
        )


def main() -> None:
    # This reports a missing Docker SDK, which the modules of `etcd_testbed.docker` import.
    backend_class()
    from etcd_testbed.docker.lab import Scenario

    scenario = Scenario.from_environment(os.environ)
    environment.link_tree()
    packages.link_into(scenario.directory)
    needs = [*missing_packages(), *missing_image(scenario), *missing_releases(scenario)]
    print(json.dumps([dataclasses.asdict(need) for need in needs]))


if __name__ == "__main__":
    try:
        main()
    except (BackendUnavailable, releases.ReleaseMissing) as problem:
        sys.exit(str(problem))
    except OSError as problem:
        sys.exit(f"cannot prepare the scenario: {problem}; run it in a checkout that you can write to")
