# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs shell commands as root in a container, captures their complete output, and copies files."""

from __future__ import annotations

import io
import tarfile
import tempfile
from pathlib import Path
from typing import Any

from docker.models.containers import Container

OUTPUT_FILE = "/var/printed"
END_MARKER = "<end of output>"
CAPTURE_SCRIPT = f"""sh -c "$@" >{OUTPUT_FILE} 2>&1; code=$?; cat {OUTPUT_FILE} && printf '{END_MARKER}'; exit $code"""


def printed_by(container: Container, command: str, *arguments: object, **variables: str) -> str:
    """Runs a shell command that must succeed, and returns its combined stdout and stderr.

    The output goes through a file: a busy engine sometimes loses all that a short command printed, and still reports
    success (moby issue 27289; seen with Docker 20.10.24, once in 1500 commands beside two busy loops). The file is
    downloaded only then, because a download takes more CPU time than most commands.
    """
    result: Any = container.exec_run(
        ["sh", "-c", CAPTURE_SCRIPT, "sh", command, "sh", *map(str, arguments)], environment=variables
    )
    is_complete = result.output.endswith(END_MARKER.encode())
    printed = result.output.decode().removesuffix(END_MARKER) if is_complete else download_text(container, OUTPUT_FILE)
    assert result.exit_code == 0, printed
    return printed


def upload(container: Container, source: Path, path: str | Path) -> None:
    """Copies a file into the container, and creates its parent directories."""
    with tempfile.TemporaryFile() as file, source.open("rb") as content:
        with tarfile.open(fileobj=file, mode="w") as archive:
            entry = tarfile.TarInfo(str(path).lstrip("/"))
            entry.size, entry.mode = source.stat().st_size, source.stat().st_mode
            archive.addfile(entry, content)
        file.seek(0)
        container.put_archive("/", file)


def download_text(container: Container, path: str) -> str:
    chunks, _size = container.get_archive(path)
    with tarfile.open(fileobj=io.BytesIO(b"".join(chunks))) as archive:
        file = archive.extractfile(archive.getmembers()[0])
        assert file, path
        return file.read().decode()
