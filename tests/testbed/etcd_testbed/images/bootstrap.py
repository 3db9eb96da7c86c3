# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Builds a Debian base image with mmdebstrap, without a container registry.

Uses the mirror from the apt configuration, or deb.debian.org on other distributions.
"""

from __future__ import annotations

import os
import shutil
import subprocess
import tempfile
from collections.abc import Callable
from pathlib import Path

import docker

from .. import cache
from .errors import ImageError, PieceMissing
from .recipe import LABEL, Image

BOOTSTRAP_TIMEOUT = 600
INSTALL = ["apt-get", "install", "--yes", "mmdebstrap"]
INSTALL_TIMEOUT = 300
UNREACHABLE = (
    "Could not resolve",
    "Temporary failure resolving",
    "Could not connect",
    "Unable to connect",
    "Network is unreachable",
    "Connection timed out",
)
"""apt errors that indicate an unreachable mirror, as opposed to an invalid one."""

KEYRING = Path("/usr/share/keyrings/debian-archive-keyring.gpg")
"""Debian's archive keys. Other distributions ship them in a package of the same name."""
MIRRORS = (
    ("http://deb.debian.org/debian", ""),
    ("http://deb.debian.org/debian", "-updates"),
    ("http://deb.debian.org/debian-security", "-security"),
)


def bootstrap(client: docker.DockerClient, image: Image, tell: Callable[[str], None]) -> str:
    """Builds and imports the base of `image`, and returns its name. Raises ImageError."""
    with cache.locked("mmdebstrap", 2 * INSTALL_TIMEOUT):
        require_mmdebstrap(tell)
    sources = debian_sources(image.suite)
    with tempfile.TemporaryDirectory(prefix="quorum-etcd-image-") as folder:
        # With a pipe, Docker would import the partial output of a failed bootstrap.
        tar = Path(folder, "base.tar")
        run_mmdebstrap(image.suite, sources, tar)
        with tar.open("rb") as stream:
            # Podman ignores the separate argument `tag`.
            client.api.import_image_from_data(
                stream, repository=image.bootstrapped_base, changes=[f"LABEL {LABEL}=base", 'CMD ["bash"]']
            )
    return image.bootstrapped_base


def require_mmdebstrap(tell: Callable[[str], None]) -> None:
    """Installs mmdebstrap if it is missing, or raises PieceMissing with instructions."""
    if shutil.which("mmdebstrap"):
        return
    if os.geteuid() != 0 or not shutil.which("apt-get"):
        raise PieceMissing(
            "no container registry responds, and the fallback, mmdebstrap, is not installed",
            f"run as root: {' '.join(INSTALL)}",
        )
    tell(f"mmdebstrap is not installed; installing it: {' '.join(INSTALL)}")
    for command in (["apt-get", "update", "--quiet"], INSTALL):
        result = subprocess.run(
            command,
            capture_output=True,
            text=True,
            timeout=INSTALL_TIMEOUT,
            check=False,
            env={**os.environ, "DEBIAN_FRONTEND": "noninteractive"},
        )
        if result.returncode:
            raise PieceMissing(
                f"no container registry responds, and '{' '.join(command)}' failed: {last_line(result.stderr)}",
                "install mmdebstrap manually",
            )


def debian_sources(suite: str) -> list[str]:
    """Returns the apt sources for `suite`, from the configured Debian mirrors or else from deb.debian.org."""
    targets = {tuple(line.split()) for line in apt_targets().splitlines()}
    debian_targets = sorted(
        target[1:] for target in targets if len(target) == 4 and target[0] == "Debian" and target[3] == "main"
    )
    # "bookworm" of "bookworm", "bookworm-security" and "bookworm-updates"
    release = min((codename for _uri, codename, _component in debian_targets), key=len, default=None)
    if release is None:
        if not KEYRING.exists():
            raise PieceMissing(
                "apt has no Debian mirror configured, and no keys to verify one",
                "install debian-archive-keyring",
            )
        return [f"deb [signed-by={KEYRING}] {uri} {suite}{suffix} main" for uri, suffix in MIRRORS]
    renamed = {
        (uri, codename.replace(release, suite, 1))
        for uri, codename, _component in debian_targets
        if codename.startswith(release)
    }
    return [f"deb {uri} {codename} main" for uri, codename in sorted(renamed)]


def apt_targets() -> str:
    """Returns apt's index targets, one per line, or an empty string if apt is missing."""
    if not shutil.which("apt-get"):
        return ""
    command = [
        "apt-get",
        "indextargets",
        "--format",
        "$(ORIGIN) $(REPO_URI) $(CODENAME) $(COMPONENT)",
        "Created-By: Packages",
    ]
    return subprocess.run(command, capture_output=True, text=True, check=False).stdout


def run_mmdebstrap(suite: str, sources: list[str], tar: Path) -> None:
    include = ["--include=ca-certificates"] if any(" https:" in source for source in sources) else []
    # minbase matches the official slim images. Smaller variants lack useradd, which the role and etcd's packages need.
    command = ["mmdebstrap", "--variant=minbase", "--format=tar", *include, suite, str(tar), "-"]
    try:
        result = subprocess.run(
            command,
            input="\n".join(sources) + "\n",
            capture_output=True,
            text=True,
            timeout=BOOTSTRAP_TIMEOUT,
            check=False,
        )
    except subprocess.TimeoutExpired as timeout:
        raise ImageError(
            f"mmdebstrap of {suite} timed out after {BOOTSTRAP_TIMEOUT} s", "check the Debian mirror of this machine"
        ) from timeout
    if result.returncode:
        unreachable = any(word in result.stderr for word in UNREACHABLE)
        raise (PieceMissing if unreachable else ImageError)(
            f"mmdebstrap of {suite} failed: {last_line(result.stderr)}",
            "check the Debian mirror of this machine (apt-get update)",
        )


def last_line(text: str) -> str:
    """Returns the line of stderr that gives the cause."""
    lines = [line.strip() for line in text.splitlines() if line.strip()]
    errors = [line for line in lines if line.startswith("E:")]
    return (errors or lines or ["no message"])[-1]
