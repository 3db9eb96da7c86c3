# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The root filesystem of a bare machine: a tar file that is bootstrapped once per recipe and cached."""

from __future__ import annotations

import hashlib
import os
import subprocess
from collections.abc import Callable
from pathlib import Path

from etcd_testbed import cache

from .furnishing import PATH

SUITE = "trixie"
"""The codename of a Debian release with a recent enough Python."""
PACKAGES = ("git", "make", "python3-venv", "ca-certificates")
DROPPED = ("/usr/share/doc/*", "/usr/share/man/*", "/usr/share/locale/*")
BOOTSTRAP_SECONDS = 900
NAMESPACES = (
    "setpriv",
    "--pdeathsig",
    "KILL",
    "unshare",
    "--mount",
    "--propagation",
    "private",
    "--pid",
    "--fork",
    "--kill-child",
    "--ipc",
)
"""A command prefix that ties the command, its children and its mounts to the lifetime of the parent."""
WITH_PRIVATE_TMP = (*NAMESPACES, "sh", "-c", 'mount -t tmpfs tmpfs /tmp && exec "$@"', "sh")
"""The same, with a private /tmp."""


class PrerequisiteMissing(Exception):
    """The host lacks a prerequisite. The message names it and how to get it."""


class BootstrapFailed(Exception):
    """The root filesystem could not be built."""


def cached_tar(progress: Callable[[str], None]) -> Path:
    """Returns the tar file, bootstrapping it unless it is cached."""
    # Imported late: the images need packages that the rest of this package does not.
    from etcd_testbed.images import bootstrap
    from etcd_testbed.images.errors import ImageError

    directory = cache.folder() / "bare"
    try:
        sources = bootstrap.debian_sources(SUITE)
        tar = directory / f"{SUITE}-{_recipe_hash(sources)}.tar"
        with cache.locked("bare", BOOTSTRAP_SECONDS):
            if not tar.exists():
                bootstrap.require_mmdebstrap(progress)
                progress(f"bootstrapping Debian {SUITE} with {', '.join(PACKAGES)} (first run only, 1-2 minutes) ...")
                directory.mkdir(parents=True, exist_ok=True)
                _bootstrap(sources, tar)
    except ImageError as error:
        raise PrerequisiteMissing(str(error)) from error
    except cache.CacheUnusable as error:
        raise BootstrapFailed(str(error)) from error
    return tar


def _recipe_hash(sources: list[str]) -> str:
    return hashlib.sha256("\n".join([SUITE, *PACKAGES, *DROPPED, *sources]).encode()).hexdigest()[:12]


def _bootstrap(sources: list[str], tar: Path) -> None:
    for left_behind in tar.parent.glob(".*.tar"):
        left_behind.unlink()
    unfinished = tar.with_name(f".{tar.name}")
    drop = [f"--dpkgopt=path-exclude={pattern}" for pattern in DROPPED]
    command = [
        *WITH_PRIVATE_TMP,
        "mmdebstrap",
        "--variant=minbase",
        "--format=tar",
        f"--include={','.join(PACKAGES)}",
        *drop,
        SUITE,
        "-",
        "-",
    ]
    try:
        with unfinished.open("wb") as output:
            done = subprocess.run(
                command,
                input="\n".join(sources).encode() + b"\n",
                stdout=output,
                stderr=subprocess.PIPE,
                # mmdebstrap needs Debian's Python; another one on PATH may be under the hidden /tmp.
                env={**os.environ, "TMPDIR": "/tmp", "PATH": PATH},
                timeout=BOOTSTRAP_SECONDS,
                check=False,
            )
    except subprocess.TimeoutExpired as timeout:
        unfinished.unlink()
        raise BootstrapFailed(
            f"mmdebstrap of {SUITE} timed out after {BOOTSTRAP_SECONDS} s; check the Debian mirror of this machine"
        ) from timeout
    if done.returncode:
        unfinished.unlink()
        lines = done.stderr.decode(errors="replace").splitlines() or ["no output"]
        reason = next((line for line in lines if line.startswith("E:")), lines[-1])
        raise BootstrapFailed(
            f"mmdebstrap of {SUITE} failed: {reason}; check the Debian mirror of this machine (apt-get update)"
        )
    for older in tar.parent.glob("[!.]*.tar"):
        older.unlink()
    unfinished.rename(tar)
