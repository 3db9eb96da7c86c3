# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Builds the images on the official Debian image, or on a bootstrapped base if no registry is reachable."""

from __future__ import annotations

import collections
import contextlib
import time
import typing as t

import docker
import docker.errors
import requests.exceptions

from .. import cache
from .bootstrap import bootstrap
from .errors import ImageError
from .recipe import ARCHIVES, CONTEXT, LABEL, QUALIFIED_PLAIN, REPOSITORY, SUITE, Image, recipe_hash

PULL_TIMEOUT = 300
BUILD_TIMEOUT = 900


def build(
    client: docker.DockerClient,
    kinds: t.Sequence[str],
    tell: t.Callable[[str], None],
    refresh: bool = False,
    suite: str = SUITE,
) -> None:
    """Builds the missing images of these kinds, or all with `refresh`, and reports each step.

    A concurrent build in another clone waits, and then reuses the images.
    """
    images = [Image(kind, suite) for kind in kinds]
    are_up_to_date = not refresh and all(image_id(client, image.name) for image in images)
    with contextlib.nullcontext() if are_up_to_date else cache.locked("images", BUILD_TIMEOUT):
        make_missing(client, images, tell, refresh)
    if Image("plain") in images:
        repository, tag = QUALIFIED_PLAIN.split(":")
        client.api.tag(Image("plain").name, repository, tag)


def make_missing(
    client: docker.DockerClient, images: t.Sequence[Image], tell: t.Callable[[str], None], refresh: bool
) -> None:
    """Builds the images that are missing, or all with `refresh`, and passes progress messages to `tell`."""
    missing = [image for image in images if refresh or image_id(client, image.name) is None]
    for image in images:
        if image not in missing:
            tell(f"{image.name}: unchanged")
    if not missing:
        return
    base = base_image(client, missing[0], tell, refresh)
    for image in missing:
        started = time.monotonic()
        replaced = image_id(client, image.name)
        run_build(client, image, base)
        if replaced:
            with contextlib.suppress(docker.errors.APIError):
                client.images.remove(replaced)
        tell(f"{image.name}: built on {base} in {time.monotonic() - started:.0f} s")


def image_id(client: docker.DockerClient, name: str) -> str | None:
    """Returns the image ID, or None if the image is missing."""
    try:
        return client.images.get(name).id
    except docker.errors.ImageNotFound:
        return None


def base_image(client: docker.DockerClient, image: Image, tell: t.Callable[[str], None], refresh: bool) -> str:
    """Returns the name of the base image. Pulls or bootstraps it if it is missing, or with `refresh`."""
    for name in (image.official_base, image.bootstrapped_base):
        if not refresh and image_id(client, name):
            return name
    started = time.monotonic()
    pull_error = pull(client, image.official_base)
    if pull_error is None:
        tell(f"{image.official_base}: pulled in {time.monotonic() - started:.0f} s")
        return image.official_base
    tell(f"{image.official_base}: pull failed ({pull_error}); bootstrapping from this machine's Debian mirror")
    base = bootstrap(client, image, tell)
    tell(f"{base}: bootstrapped in {time.monotonic() - started:.0f} s")
    return base


def pull(client: docker.DockerClient, name: str) -> str | None:
    """Pulls an image within PULL_TIMEOUT. Returns a one-line error, or None on success."""
    repository, tag = name.split(":")
    deadline = time.monotonic() + PULL_TIMEOUT
    try:
        for event in client.api.pull(repository, tag=tag, stream=True, decode=True):
            if "error" in event:
                return " ".join(event["error"].split())
            if time.monotonic() > deadline:
                return f"timed out after {PULL_TIMEOUT} s"
    except (docker.errors.APIError, requests.exceptions.RequestException) as error:
        return " ".join(str(getattr(error, "explanation", None) or error).split())
    return None


def run_build(client: docker.DockerClient, image: Image, base: str) -> None:
    output: collections.deque[str] = collections.deque(maxlen=20)
    deadline = time.monotonic() + BUILD_TIMEOUT
    # The API uses the engine's classic builder, which does not depend on buildx.
    for event in client.api.build(
        path=str(CONTEXT),
        tag=image.name,
        target=image.kind,
        buildargs={"BASE": base},
        labels={LABEL: recipe_hash()},
        rm=True,
        forcerm=True,
        decode=True,
    ):
        output.extend(event.get("stream", "").splitlines())
        if "error" in event:
            raise _build_error(f"{image.name}: {event['error']}", list(output))
        if time.monotonic() > deadline:
            raise ImageError(
                f"{image.name}: not built after {BUILD_TIMEOUT} s; last output: {output[-1] if output else 'none'}",
                "check the Debian mirror",
            )


def _build_error(summary: str, output: list[str]) -> ImageError:
    """Returns the error of a failed build, with apt's last error or else the end of the output."""
    apt_errors = [line for line in output if line.startswith("E:")]
    if apt_errors:
        return ImageError(f"{summary} {apt_errors[-1]}", "run the build again, or check that apt works on this machine")
    return ImageError(" ".join([summary, *output[-3:]]), "check that the engine can run a container, and build again")


def remove(client: docker.DockerClient, tell: t.Callable[[str], None]) -> None:
    """Removes the project's unused images from all checkouts, and the bytecode cache volume."""
    for image in client.images.list(filters={"label": LABEL}):
        # Podman lists a name with its registry.
        names = [tag for tag in image.tags if tag.rpartition("/")[2].startswith(f"{REPOSITORY}:")]
        if not image.tags:
            names = [str(image.id)]
        for name in names:
            try:
                client.images.remove(name)
                tell(f"{name}: removed")
            except docker.errors.APIError as error:
                tell(f"{name}: kept ({error.explanation})")
    with contextlib.suppress(docker.errors.APIError):
        client.volumes.get(ARCHIVES).remove()
