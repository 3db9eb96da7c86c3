# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Checks once whether the test containers can run. Fails with one line, within 15 seconds on an idle machine."""

from __future__ import annotations

import functools
import os
import shutil
import sys
import time
from collections.abc import Callable, Sequence
from dataclasses import dataclass
from pathlib import Path

import docker
import docker.errors
import requests.exceptions

from ..backend import BackendAbsent, BackendUnavailable
from ..images import recipe
from ..programs import COMMAND
from .engine import CALL_SECONDS, connect, engine_address, patience, why_unreachable

BUDGET_SECONDS = 15.0
"""Total timeout of all requests on an idle machine."""
FREE_BYTES = 500 * 1000 * 1000
"""The required free disk space: enough for a few clusters and Docker's overhead."""


@dataclass(frozen=True)
class Engine:
    """An engine that passed the preflight check, and its properties."""

    client: docker.DockerClient
    cgroup_version: int


def engine_for_clusters(image: str) -> Engine:
    """Returns an engine that can run the image. Raises BackendUnavailable."""
    return engine_with([image])


def engine_for_labs(images: Sequence[str]) -> Engine:
    """Returns an engine that has the images, and requires the Ansible connection plugin that Molecule uses."""
    require_connection_plugin()
    return engine_with(images)


def engine_with(images: Sequence[str]) -> Engine:
    """Returns an engine that has the images. Raises BackendUnavailable."""
    return _checked_engine(os.getpid(), os.environ.get("DOCKER_HOST", ""), tuple(images))


@functools.cache
def _checked_engine(_process: int, docker_host: str, images: tuple[str, ...]) -> Engine:
    """Connects to the engine, and checks its images and disk. The first argument is only a cache key."""
    deadline = time.monotonic() + patience(BUDGET_SECONDS)
    client = connect()
    try:
        # All requests share one deadline, because the engine may hang after the first.
        _set_timeout(client, deadline)
        info = client.info()
        for image in images:
            _set_timeout(client, deadline)
            require_image(client, image)
    except (docker.errors.DockerException, requests.exceptions.RequestException) as error:
        raise BackendUnavailable(why_unreachable(error, engine_address())) from error
    if not docker_host.startswith(("ssh:", "tcp:")):
        require_disk(Path(info.get("DockerRootDir") or "/"), free_bytes)
    client.api.timeout = CALL_SECONDS
    return Engine(client, int(info.get("CgroupVersion") or 1))


def _set_timeout(client: docker.DockerClient, deadline: float) -> None:
    client.api.timeout = max(0.1, deadline - time.monotonic())  # type: ignore[assignment]


def require_image(client: docker.DockerClient, image: str) -> None:
    try:
        client.images.get(image)
    except docker.errors.ImageNotFound:
        raise BackendAbsent(f"the Docker engine has no image {image}; {_how_to_get(image)}") from None


def _how_to_get(image: str) -> str:
    if os.environ.get(recipe.OVERRIDE) == image:
        return f"pull or build it, or unset {recipe.OVERRIDE}"
    return f"run: {COMMAND} images build"


def free_bytes(folder: Path) -> int:
    return shutil.disk_usage(folder).free


def require_disk(root: Path, free_below: Callable[[Path], int]) -> None:
    """Requires free space in Docker's root directory, if it is accessible."""
    try:
        free = free_below(root)
    except OSError:
        return
    if free < FREE_BYTES:
        raise BackendUnavailable(
            f"only {free // 1000000} MB are free on the disk of the Docker engine ({root}); free disk space, "
            "e.g. docker system prune"
        )


def require_connection_plugin() -> None:
    """Requires community.docker and the docker command, through which Ansible reaches the containers."""
    roots = [
        *sys.path,
        *os.environ.get("ANSIBLE_COLLECTIONS_PATH", "").split(":"),
        "~/.ansible/collections",
        "/usr/share/ansible/collections",
    ]
    plugin = "ansible_collections/community/docker/plugins/connection/docker.py"
    if not any(root and Path(root).expanduser().joinpath(plugin).is_file() for root in roots):
        raise BackendAbsent(
            "the collection community.docker is missing; run `ansible-galaxy collection install community.docker`, "
            "or `make environment` in a checkout of quorum.etcd"
        )
    require_client()


def require_client() -> None:
    if not shutil.which("docker"):
        raise BackendAbsent(
            "the docker command is not on PATH, and the connections to the containers need it; install the Docker "
            "client, or podman-docker"
        )
