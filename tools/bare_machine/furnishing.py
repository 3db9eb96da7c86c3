# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Shares the host's devices, name resolution, CA certificates and package sources with a bare machine."""

from __future__ import annotations

import os
import shutil
import subprocess
from collections.abc import Iterator
from pathlib import Path

DEVICES = ("null", "zero", "full", "random", "urandom", "tty")
HOST_FILES = ("/etc/resolv.conf", "/etc/hosts", "/etc/ssl/certs/ca-certificates.crt", "/etc/pip.conf")
CERTIFICATES = {"SSL_CERT_FILE", "SSL_CERT_DIR", "REQUESTS_CA_BUNDLE", "CURL_CA_BUNDLE"}
PROXIES = {"http_proxy", "https_proxy", "no_proxy", "HTTP_PROXY", "HTTPS_PROXY", "NO_PROXY"}
PATH = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"


def mount(*arguments: str) -> None:
    subprocess.run(["mount", *arguments], check=True)


def provision(root: Path) -> None:
    """Mounts /proc and /dev, and copies the package source settings."""
    mount("-t", "proc", "proc", str(root / "proc"))
    _make_devices(root / "dev")
    for name in HOST_FILES:
        if Path(name).exists():
            _copy(Path(name), root)
    named = list(_paths_in_settings())
    # Copy files first: a file may be inside a mounted directory, and must not be written through that mount.
    for path in (path for path in named if path.is_file()):
        _copy(path, root)
    for path in (path for path in named if path.is_dir()):
        (root / path.relative_to("/")).mkdir(parents=True, exist_ok=True)
        mount("-o", "bind,ro", str(path), str(root / path.relative_to("/")))


def settings() -> dict[str, str]:
    """The host's proxy, CA and pip environment variables."""
    wanted = CERTIFICATES | PROXIES | {name for name in os.environ if name.startswith("PIP_")} - {"PIP_CACHE_DIR"}
    return {name: value for name, value in os.environ.items() if name in wanted}


def copy_pip_settings(home: Path) -> None:
    """Copies the current user's pip configuration into `home`."""
    for name in (".config/pip/pip.conf", ".pip/pip.conf"):
        file = Path("~", name).expanduser()
        if file.is_file():
            (home / name).parent.mkdir(parents=True, exist_ok=True)
            shutil.copyfile(file, home / name)


def _make_devices(directory: Path) -> None:
    mount("-t", "tmpfs", "-o", "mode=755,size=1g", "tmpfs", str(directory))
    for name in DEVICES:
        (directory / name).touch()
        mount("--bind", f"/dev/{name}", str(directory / name))
    (directory / "pts").mkdir()
    mount("-t", "devpts", "-o", "newinstance,ptmxmode=0666,mode=0620", "devpts", str(directory / "pts"))
    (directory / "shm").mkdir()
    (directory / "shm").chmod(0o1777)
    for name, target in {
        "ptmx": "pts/ptmx",
        "fd": "/proc/self/fd",
        "stdin": "fd/0",
        "stdout": "fd/1",
        "stderr": "fd/2",
    }.items():
        (directory / name).symlink_to(target)


def _paths_in_settings() -> Iterator[Path]:
    for value in settings().values():
        for word in value.split():
            if word.startswith("/") and word != "/":
                yield Path(word)


def _copy(file: Path, root: Path) -> None:
    target = root / file.relative_to("/")
    target.parent.mkdir(parents=True, exist_ok=True)
    # The target may be a symlink to a file on the host.
    target.unlink(missing_ok=True)
    shutil.copyfile(file, target)
