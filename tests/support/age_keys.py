# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Key pairs for encrypted backups, and the tested versions of age."""

from __future__ import annotations

import functools
import os
import shutil
import subprocess
from pathlib import Path
from typing import NamedTuple, NoReturn

import pytest

from etcd_testbed import cache, go_modules, release_cache

OLD_AGE = "1.1.1"
"""The version of Debian 12, which has no post-quantum keys."""
NEW_AGE = "1.4.0"


class Key(NamedTuple):
    identity: Path
    recipient: str

    @property
    def secret(self) -> str:
        return self.identity.read_text().split()[-1]


def installed_program(program: str) -> str:
    """Returns the path of one of age's programs in PATH. If it is missing, skips the test, or fails it on CI."""
    return shutil.which(program) or _skip_or_fail_on_ci("age is missing: install it, or run .ci/machine")


def new_key(path: Path) -> Key:
    """Makes the default kind of key with the age in PATH."""
    return _generate(installed_program("age-keygen"), path)


def new_key_of(version: str, path: Path) -> Key:
    """Makes a classic key with OLD_AGE, and a post-quantum key with NEW_AGE."""
    return _generate(str(age_directory(version) / "age-keygen"), path)


def new_ssh_key(path: Path, kind: str = "ed25519", *options: str) -> Key:
    subprocess.run(["ssh-keygen", "-q", "-t", kind, "-N", "", "-C", "Doe, Jane", *options, "-f", path], check=True)
    return Key(path, Path(f"{path}.pub").read_text().strip())


def _generate(program: str, path: Path) -> Key:
    subprocess.run([program, "--output", path], check=True, capture_output=True)
    return Key(path, subprocess.check_output([program, "-y", path], text=True).strip())


@functools.cache
def age_directory(version: str) -> Path:
    """Returns the directory with this version of age. Builds it into the cache once, unless it is installed."""
    program = shutil.which("age")
    if program and subprocess.check_output([program, "--version"], text=True).strip("v\n") == version:
        return Path(program).parent
    directory = cache.folder() / "age" / version
    with cache.locked(f"age-{version}", go_modules.SECONDS):
        if not directory.exists():
            _build(version, directory)
    return directory


def _build(version: str, directory: Path) -> None:
    unfinished = directory.with_name(f".{version}")
    toolchain = os.environ.get(go_modules.TOOLCHAIN, "auto")
    environment = {**go_modules.ENVIRONMENT, go_modules.TOOLCHAIN: toolchain, "GOBIN": str(unfinished)}
    packages = [f"filippo.io/age/cmd/{program}@v{version}" for program in ("age", "age-keygen")]
    try:
        command = [go_modules.find_go(), "install", "-trimpath", *packages]
        release_cache.run("go install", command, go_modules.SECONDS, environment=environment)
    except release_cache.FetchFailed as problem:
        _skip_or_fail_on_ci(f"age {version} cannot be built: {problem}")
    unfinished.rename(directory)


def _skip_or_fail_on_ci(reason: str) -> NoReturn:
    if os.environ.get("CI"):
        pytest.fail(reason)
    pytest.skip(reason)
