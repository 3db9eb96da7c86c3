# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Commands as root on a host in a container, and all that they print."""

from __future__ import annotations

import io
import tarfile
from typing import Any

from docker.models.containers import Container

PRINTED = "/var/printed"
END = "<end of output>"
RECORDED = f"""sh -c "$@" >{PRINTED} 2>&1; code=$?; cat {PRINTED} && printf '{END}'; exit $code"""


def printed_by(container: Container, command: str, *arguments: object, **variables: str) -> str:
    """Runs a command of the shell, which has to succeed, and returns what it printed on both channels.

    The output goes through a file: a busy engine sometimes loses all that a short command printed, and still reports
    success (moby issue 27289; seen with Docker 20.10.24, once in 1500 commands beside two busy loops). The file is
    downloaded only then, because a download takes more CPU time than most commands.
    """
    answer: Any = container.exec_run(
        ["sh", "-c", RECORDED, "sh", command, "sh", *map(str, arguments)], environment=variables
    )
    is_complete = answer.output.endswith(END.encode())
    printed = answer.output.decode().removesuffix(END) if is_complete else text_of(container, PRINTED)
    assert answer.exit_code == 0, printed
    return printed


def text_of(container: Container, path: str) -> str:
    chunks, _size = container.get_archive(path)
    with tarfile.open(fileobj=io.BytesIO(b"".join(chunks))) as archive:
        file = archive.extractfile(archive.getmembers()[0])
        assert file, path
        return file.read().decode()
