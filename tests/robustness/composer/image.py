# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Builds the image for the Compose file, with etcd, the test commands and their dependencies."""

from __future__ import annotations

import argparse
import importlib.util
import io
import sys
import tarfile
from collections.abc import Iterable, Iterator
from importlib.metadata import version
from pathlib import Path

import docker
import docker.errors

from etcd_testbed import releases
from etcd_testbed.backend import BackendUnavailable
from etcd_testbed.docker.engine import connect
from etcd_testbed.images import build as builder
from etcd_testbed.images.recipe import LABEL, REPOSITORY, image_name
from etcd_testbed.releases import Release, ReleaseMissing

ROOT = Path(__file__).resolve().parents[3]
TEMPLATE = ROOT / "tests" / "robustness" / "template"
NAME = f"{REPOSITORY}:composer"
COLLECTION = "ansible_collections/quorum/etcd"
TESTS = ("robustness/__init__.py", "robustness/traffic", "robustness/template", "integration/modules/driver.py")
"""The paths under tests/ that the commands import."""


def build(client: docker.DockerClient, release: Release) -> str:
    """Builds the image and returns its ID. Takes about a second if little has changed."""
    builder.build(client, ["node"], _print_progress)
    image, _log = client.images.build(
        fileobj=context(release.programs),
        custom_context=True,
        tag=NAME,
        buildargs={"NODE": image_name("node")},
        labels={LABEL: "composer"},
        rm=True,
        forcerm=True,
    )
    _print_progress(f"{NAME}: {image.short_id}, etcd {release.version}")
    return str(image.id)


def context(programs: Iterable[Path]) -> io.BytesIO:
    """Returns the Docker build context as a tar archive."""
    packed = io.BytesIO()
    with tarfile.open(fileobj=packed, mode="w", dereference=True) as files:
        files.add(TEMPLATE / "Dockerfile", "Dockerfile")
        files.add(TEMPLATE / "membership", "test/membership", filter=_without_caches)
        for program in programs:
            files.add(program, f"programs/{program.name}")
        for source, name in _modules():
            files.add(source, f"python/{name}", filter=_without_caches)
    packed.seek(0)
    return packed


def _modules() -> Iterator[tuple[Path, str]]:
    """Yields the source of everything that the commands import, and its destination relative to PYTHONPATH."""
    for package in ("antithesis", "etcd_testbed"):
        yield _folder_of(package), package
    # The SDK reads its own version from this directory.
    dist_info = f"antithesis-{version('antithesis')}.dist-info"
    yield _folder_of("antithesis").with_name(dist_info), dist_info
    # Only the parts of ansible-core that it also sends to managed hosts.
    for name in ("__init__.py", "_vendor", "release.py", "module_utils"):
        yield _folder_of("ansible") / name, f"ansible/{name}"
    for name in ("modules", "module_utils"):
        yield ROOT / "plugins" / name, f"{COLLECTION}/plugins/{name}"
    for name in TESTS:
        yield ROOT / "tests" / name, f"tests/{name}"


def _folder_of(package: str) -> Path:
    spec = importlib.util.find_spec(package)
    assert spec, package
    assert spec.submodule_search_locations, package
    return Path(next(iter(spec.submodule_search_locations)))


def _without_caches(entry: tarfile.TarInfo) -> tarfile.TarInfo | None:
    # Docker also uses the modification time to recognize unchanged files.
    entry.mtime = 0
    return None if "__pycache__" in entry.name else entry


def _print_progress(line: str) -> None:
    print(f"image: {line}", flush=True)


def main() -> int:
    parser = argparse.ArgumentParser(prog="python -m tests.robustness.composer.image", description=__doc__)
    parser.add_argument("--release", help="the newest here otherwise")
    try:
        build(connect(), releases.find(parser.parse_args().release))
    except (BackendUnavailable, ReleaseMissing, docker.errors.DockerException) as problem:
        print(f"image: {problem}", file=sys.stderr)
        return 1
    return 0


if __name__ == "__main__":
    sys.exit(main())
