# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Copies the etcd binary out of a container image."""

from __future__ import annotations

import contextlib
import os
import shutil
import typing as t

from ..._client.errors import PREFLIGHT_FAILED, EtcdError
from ..._core.discovery.containers import ENGINES
from ..discovery.processes import database_holder
from .atomic import replacing
from .proc import open_binary
from .programs import Runner
from .scratch import PARENTS, NoSpace, scratch_directory

_SEARCH_PATH = ("usr/local/bin", "usr/bin", "bin")
_BINARY_BYTES = 64 * 1024 * 1024
_CONTAINER = "quorum-etcd-binary"
_CTR = ("ctr", "--namespace", "k8s.io", "images")


def copy_binary(run: Runner, image: str, data_dir: str, dest: str) -> None:
    """Copies the etcd binary to `dest` from the running member, or else from its container image. Raises EtcdError."""
    try:
        _write_binary(run, image, data_dir, dest)
    except OSError as error:
        message = f"cannot copy the etcd binary to {dest}: {error.strerror}"
        raise EtcdError(PREFLIGHT_FAILED, message, next_step="Check the disk space, and run with become.") from error


@contextlib.contextmanager
def temporary_binary(run: Runner, image: str, data_dir: str) -> t.Iterator[str]:
    """Yields the path of a temporary copy of a containerized member's etcd binary. Raises EtcdError."""
    # Hardened hosts mount all temporary directories with noexec.
    parent = next((path for path in PARENTS if _allows_programs(path)), data_dir)
    try:
        with scratch_directory(_BINARY_BYTES, parent=parent) as directory:
            path = os.path.join(directory, "etcd")
            copy_binary(run, image, data_dir, path)
            yield path
    except NoSpace as error:
        message = f"cannot copy the etcd binary: {error}"
        raise EtcdError(PREFLIGHT_FAILED, message, next_step="Free disk space there.") from error


def _allows_programs(directory: str) -> bool:
    """Returns whether this user can write a program to the directory and execute it there."""
    return os.access(directory, os.W_OK) and not os.statvfs(directory).f_flag & os.ST_NOEXEC


def _write_binary(run: Runner, image: str, data_dir: str, dest: str) -> None:
    """Writes the binary of the etcd that uses `data_dir` to `dest`, or the image's binary if no such etcd runs."""
    directory = os.path.dirname(dest)
    os.makedirs(directory, 0o755, exist_ok=True)
    with contextlib.ExitStack() as stack:
        try:
            source = stack.enter_context(open_binary(database_holder(data_dir)))
        except FileNotFoundError:
            source = stack.enter_context(_open_from_image(run, image, os.path.join(directory, "image")))
        with replacing(dest, 0o755) as copy:
            shutil.copyfileobj(source, copy)
            os.fchmod(copy.fileno(), 0o755)


def _open_from_image(run: Runner, image: str, temporary_path: str) -> t.ContextManager[t.BinaryIO]:
    """Opens an image's etcd binary with the first container engine that has the image, or else with containerd."""
    for engine in ENGINES:
        code, _output, _errors = run([engine, "image", "inspect", "--", image])
        if code == 0:
            return _open_with_engine(run, engine, image, temporary_path)
    return _open_with_containerd(run, image, temporary_path)


@contextlib.contextmanager
def _open_with_engine(run: Runner, engine: str, image: str, path: str) -> t.Iterator[t.BinaryIO]:
    """Yields an image's etcd binary, which is copied temporarily to `path` from a container that is never started."""
    remove_command = [engine, "rm", "--volumes", _CONTAINER]
    # A killed run may have left the container.
    run(remove_command)
    try:
        _code, _output, errors = run([engine, "create", f"--name={_CONTAINER}", "--", image, "etcd"])
        for directory in _SEARCH_PATH:
            code, _output, _errors = run([engine, "cp", f"{_CONTAINER}:/{directory}/etcd", path])
            if code == 0:
                break
        else:
            raise _unreadable_image_error(image, errors)
        with open(path, "rb") as file:
            yield file
    finally:
        run(remove_command)
        with contextlib.suppress(FileNotFoundError):
            os.unlink(path)


def _unreadable_image_error(image: str, errors: str) -> EtcdError:
    return EtcdError(
        PREFLIGHT_FAILED,
        f"etcd is not running, and its binary cannot be read from the image {image}: "
        f"{errors.strip() or 'the image has none'}",
        next_step="Install the same etcd version on the host, and set etcd_cluster_program_dir.",
    )


@contextlib.contextmanager
def _open_with_containerd(run: Runner, image: str, mount: str) -> t.Iterator[t.BinaryIO]:
    """Yields an image's etcd binary, while containerd has the image mounted at `mount`."""

    def unmount() -> None:
        run([*_CTR, "unmount", "--rm", mount])
        with contextlib.suppress(OSError):
            os.rmdir(mount)

    # A killed run may have left it mounted.
    unmount()
    os.makedirs(mount, 0o700, exist_ok=True)
    try:
        code, _output, errors = run([*_CTR, "mount", image, mount])
        candidates = [os.path.join(mount, directory, "etcd") for directory in _SEARCH_PATH]
        paths = [path for path in candidates if os.path.isfile(path)]
        if code or not paths:
            raise _unreadable_image_error(image, errors)
        with open(paths[0], "rb") as file:
            yield file
    finally:
        unmount()
