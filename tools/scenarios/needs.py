# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Links the checkout for the calling Molecule scenario, checks Docker, and prints what is missing as JSON.

The argument says what creates the hosts: `docker` or `testbed`. `molecule/shared/dependencies.yml` fetches each item in
a task of its own, because Ansible shows the name of a task while it runs, but not its output.
"""

from __future__ import annotations

import dataclasses
import json
import os
import sys
from collections.abc import Iterable, Iterator, Mapping
from dataclasses import dataclass
from pathlib import Path
from typing import TYPE_CHECKING, Any

from etcd_testbed import fetching, releases
from etcd_testbed.backend import BackendAbsent, BackendUnavailable
from etcd_testbed.docker import backend_class, molecule_config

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
        yield Need(packages.description(), ("-m", packages.__name__))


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
    """Whether the hosts can get this version. Any patch release satisfies a minor version."""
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
        yield _image_need(image, scenario.kind)


def missing_platform_image(platforms: Iterable[Mapping[str, Any]]) -> Iterator[Need]:
    """Requires an up-to-date plain image if a platform names it. The Docker driver pulls any other image."""
    from etcd_testbed.docker import preflight
    from etcd_testbed.images import build, recipe

    preflight.require_client()
    client = preflight.engine_with([]).client
    if not any(platform.get("image") == recipe.PLAIN for platform in platforms):
        return
    current = build.image_id(client, recipe.Image("plain").name)
    if current is None or current != build.image_id(client, recipe.QUALIFIED_PLAIN):
        yield _image_need(recipe.PLAIN, "plain")


def _image_need(image: str, kind: str) -> Need:
    from etcd_testbed.images import recipe

    return Need(
        f"Debian {recipe.SUITE}, and build the image {image} from it",
        ("-m", "etcd_testbed", "images", "build", "--kind", kind),
    )


def refuse_testbed_options(config: Mapping[str, Any]) -> None:
    """Raises WrongScenario if a scenario of the Docker driver has an option that only the test bed applies."""
    from etcd_testbed.docker.lab import OPTIONS, WrongScenario

    if misplaced := sorted(molecule_config.options_of(config).keys() & OPTIONS):
        raise WrongScenario(
            f"the Docker driver does not apply the test bed's options {', '.join(misplaced)}; remove them, and use "
            f"platforms, prepare.yml or {releases.CHOICE_FOR_SCENARIOS}"
        )


def refuse_shared_state(config: Mapping[str, Any]) -> None:
    """Raises WrongScenario if Molecule would run all scenarios on the hosts of `default`."""
    from etcd_testbed.docker.lab import WrongScenario

    if config.get("shared_state"):
        raise WrongScenario(
            "each scenario needs its own hosts, so --shared-state cannot work; omit it, or run several scenarios with "
            'make molecule SCENARIO="NAME ..."'
        )


def main(created_by: str) -> None:
    # This reports a missing Docker SDK, which the modules of `etcd_testbed.docker` import.
    backend_class()
    from etcd_testbed.docker.lab import Scenario

    config = molecule_config.read(Path(os.environ["MOLECULE_FILE"]))
    refuse_shared_state(config)
    if created_by == "docker":
        refuse_testbed_options(config)
    scenario = Scenario.from_environment(os.environ)
    environment.link_tree()
    packages.link_into(scenario.directory)
    images = missing_platform_image(config["platforms"]) if created_by == "docker" else missing_image(scenario)
    needs = [*missing_packages(), *images, *missing_releases(scenario)]
    print(json.dumps([dataclasses.asdict(need) for need in needs]))


if __name__ == "__main__":
    try:
        main(sys.argv[1])
    except (BackendUnavailable, releases.ReleaseMissing) as problem:
        sys.exit(str(problem))
    except OSError as problem:
        sys.exit(f"cannot prepare the scenario: {problem}; run it in a checkout that you can write to")
