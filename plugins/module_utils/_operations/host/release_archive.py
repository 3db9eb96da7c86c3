# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Unpacks the binaries of a release archive."""

from __future__ import annotations

import os
import shutil
import tarfile
import typing as t
import zlib

from ..._core.state.sizes import size_text
from ..._formats.bbolt.archives import TarHeader
from ..._formats.bounded import MAX_DATA_BYTES, open_file
from .atomic import flush
from .digest import file_digest
from .host_files import HostFileProblem

if t.TYPE_CHECKING:
    from .programs import Runner

BINARIES = ("etcd", "etcdctl", "etcdutl")
_ZSTD_MAGIC = b"\x28\xb5\x2f\xfd"
_CHUNK_BYTES = 1 << 20


def checksum_of(path: str, algorithm: str) -> str:
    """Returns a file's checksum in the form `algorithm:digest`. Raises OSError."""
    return f"{algorithm}:{file_digest(path, algorithm)}"


def unpack(run: Runner, archive: str, directory: str) -> list[str]:
    """Extracts an archive's binaries to the directory, and returns their names. Raises HostFileProblem, OSError."""
    names: list[str] = []
    try:
        with tarfile.open(_decompress_if_zstd(run, archive), tarinfo=TarHeader) as packed:
            for member in packed:
                name = os.path.basename(member.name)
                if member.isfile() and name in BINARIES and name not in names:
                    source = t.cast("t.BinaryIO", packed.extractfile(member))
                    _write_binary(source, member.size, os.path.join(directory, name))
                    names.append(name)
    except (tarfile.TarError, EOFError, zlib.error) as error:
        raise HostFileProblem(f"The file is not an intact tar archive ({error})", "Use a release archive") from error
    if "etcd" not in names:
        raise HostFileProblem("The archive contains no file named etcd", "Use a release archive for Linux")
    return sorted(names)


def _decompress_if_zstd(run: Runner, archive: str) -> str:
    """Returns the path of a decompressed copy of a zstd archive, or the unchanged path of any other archive."""
    with open_file(archive, MAX_DATA_BYTES) as file:
        if file.read(len(_ZSTD_MAGIC)) != _ZSTD_MAGIC:
            # Python reads the other compression formats itself.
            return archive
    code, _output, errors = run(["zstd", "--decompress", "--force", "-o", f"{archive}.tar", archive])
    if code:
        raise HostFileProblem(f"zstd cannot decompress the archive: {errors.strip()}", "Install zstd, or use gzip")
    return f"{archive}.tar"


def _write_binary(source: t.BinaryIO, size: int, path: str) -> None:
    """Writes an executable file of `size` bytes. Raises HostFileProblem first if it does not fit on the disk."""
    # A running member may write to the same disk, and would fail if it filled up.
    free = shutil.disk_usage(os.path.dirname(path)).free
    if free < size:
        raise HostFileProblem(
            f"Not enough disk space for {path}: {size_text(size)} needed, {size_text(free)} free",
            "Free some space without deleting etcd's data, and run this again",
        )
    with open(path, "wb") as file:
        shutil.copyfileobj(source, file, _CHUNK_BYTES)
    os.chmod(path, 0o755)  # noqa: S103
    flush(path)
