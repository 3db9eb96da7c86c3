# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The test images and their names.

A tag ends in a hash of the build context. An image is therefore rebuilt only when its files change, and checkouts with
different files do not overwrite each other's images.
"""

from __future__ import annotations

import hashlib
import os
from dataclasses import dataclass
from pathlib import Path

CONTEXT = Path(__file__).parent
CONTEXT_FILES = ("Dockerfile", "python/archive_cache.pth", "python/archive_cache.py", "etcd-start", "etcd-stop")

REPOSITORY = "quorum-etcd-test"
LABEL = "quorum.etcd.image"
ARCHIVES = f"{REPOSITORY}-python-archives"
"""The Docker volume for the hosts' bytecode cache (archive_cache.py)."""

SUITE = "trixie"
"""The base Debian release, by the codename that mirrors use."""

KINDS = ("plain", "node", "systemd")
"""`plain`: an idle host on which the tests start etcd. `node` adds the bytecode cache, and `systemd` an init system."""

PLAIN = f"{REPOSITORY}:plain"
"""A fixed second name of the `plain` image, for the platforms in a `molecule.yml`. Each build updates it."""
QUALIFIED_PLAIN = f"docker.io/library/{PLAIN}"
"""The same name in full. Podman may otherwise store it below `localhost/`, where the Docker driver does not look."""

OVERRIDE = "ETCD_TEST_IMAGE"


@dataclass(frozen=True)
class Image:
    """An image: `kind` is a Dockerfile stage, and `suite` the base Debian release.

    It does not contain etcd, which is copied into each host.
    """

    kind: str
    suite: str = SUITE

    @property
    def name(self) -> str:
        return f"{REPOSITORY}:{self.kind}-{self.suite}-{recipe_hash()}"

    @property
    def official_base(self) -> str:
        return f"debian:{self.suite}-slim"

    @property
    def bootstrapped_base(self) -> str:
        return f"{REPOSITORY}:base-{self.suite}"


def recipe_hash() -> str:
    digest = hashlib.sha256()
    for name in CONTEXT_FILES:
        digest.update(name.encode() + b"\0" + (CONTEXT / name).read_bytes() + b"\0")
    return digest.hexdigest()[:12]


def all_names() -> list[str]:
    """Returns the names of all images that a full test run needs."""
    return sorted({image_name(kind) for kind in KINDS})


def image_name(kind: str = "node", suite: str = SUITE) -> str:
    """Returns the name of the image for hosts of this kind, or the value of ETCD_TEST_IMAGE if it is set."""
    return os.environ.get(OVERRIDE) or Image(kind, suite).name
