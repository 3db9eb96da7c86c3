# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Builds an etcd release from its Go modules, into the user's cache.

``go install …@version`` rejects modules with ``replace`` directives, so the release is built as a dependency of an
empty module. Go caches downloads and build results across releases and clones.
"""

from __future__ import annotations

import os
import re
import shutil
from pathlib import Path

from . import catalogue
from .release_cache import PROGRAMS, FetchFailed, keep, run, working_folder

SOURCE = "Go modules"
OLDEST = (3, 5)
"""The oldest etcd version that can be built. Older versions are a single, invalid Go module."""
SECONDS = 900
"""Timeout per step, sized for a busy machine. A whole build usually takes a minute."""
MODULE = {"etcd": "server", "etcdctl": "etcdctl", "etcdutl": "etcdutl"}
LIBRARIES = ("api", "client/pkg", "client", "pkg")
"""etcd's other modules. A pre-release may still require their previous versions, which its repository replaces."""
ENVIRONMENT = {"CGO_ENABLED": "0", "GOFLAGS": "-buildvcs=false", "GOWORK": "off"}
TOOLCHAIN = "GOTOOLCHAIN"
"""The variable that selects Go's toolchain.

It defaults to `auto` here, so that Go downloads a newer toolchain if etcd needs one. Debian's Go would not.
"""
OLDEST_GO = (1, 21)
"""The first Go version that can download toolchains."""
GO_INSTALL_DIR = "/usr/local/go/bin"
LINKER = "-ldflags=-s -w"
"""Linker flags that strip debug symbols, which make the binaries a third larger."""


def fetch(version: str) -> str:
    """Builds an etcd version into the cache, and returns the version. Raises FetchFailed. Takes no lock."""
    if catalogue.numbers(version)[:2] < OLDEST:
        raise FetchFailed("only etcd 3.5 and newer can be built from their modules")
    go = find_go()
    with working_folder(f"go-{version}") as folder:
        return _build(go, version, folder)


def find_go() -> str:
    """Returns the path of the go command. Raises FetchFailed if it is missing or too old."""
    go = shutil.which("go") or shutil.which("go", path=GO_INSTALL_DIR)
    oldest = ".".join(map(str, OLDEST_GO))
    if go is None:
        raise FetchFailed(f"Go {oldest} or newer is needed, and this machine has none (apt-get install golang-go)")
    match = re.search(r"go(\d+)\.(\d+)", run("go version", [go, "version"], SECONDS))
    if match is None or (int(match[1]), int(match[2])) < OLDEST_GO:
        raise FetchFailed(f"Go {oldest} or newer is needed, and {go} is {match[0] if match else 'something else'}")
    return go


def _build(go: str, version: str, folder: Path) -> str:
    (folder / "go.mod").write_text("module etcd-release\n")
    (folder / "programs").mkdir()
    environment = {**ENVIRONMENT, TOOLCHAIN: os.environ.get(TOOLCHAIN, "auto")}
    packages = {program: f"go.etcd.io/etcd/{MODULE[program]}/v3" for program in PROGRAMS}
    modules = [f"go.etcd.io/etcd/{module}/v3@v{version}" for module in (*MODULE.values(), *LIBRARIES)]
    run("go get", [go, "get", *modules], SECONDS, folder, environment)
    for program, package in packages.items():
        command = [go, "build", "-trimpath", LINKER, "-o", f"programs/{program}", package]
        run(f"go build of {program}", command, SECONDS, folder, environment)
    built = keep(folder / "programs", SOURCE)
    if built != version:
        raise FetchFailed(f"the modules of {version} are etcd {built}")
    return built
