# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Loads PEM blocks into an SSL context, which reads keys only from files."""

from __future__ import annotations

import contextlib
import os
import tempfile
import typing as t

from ..._formats.pki.pem import Block, encode

if t.TYPE_CHECKING:
    import ssl


def load_identity(context: ssl.SSLContext, blocks: t.Iterable[Block]) -> None:
    """Loads a certificate chain and its key. Raises ssl.SSLError, OSError."""
    with as_file(encode(blocks)) as path:
        context.load_cert_chain(path, password="")


def load_cas(context: ssl.SSLContext, blocks: t.Iterable[Block]) -> None:
    """Makes the SSL context trust these CA certificates. Raises ssl.SSLError, OSError."""
    # Unlike `cadata`, a file keeps the restrictions of a TRUSTED CERTIFICATE.
    with as_file(encode(blocks)) as path:
        context.load_verify_locations(path)


@contextlib.contextmanager
def as_file(pem: str) -> t.Iterator[str]:
    """Yields the path of a temporary file with this PEM text. On Linux, not even a killed process leaves it behind."""
    with _private_file() as file:
        file.write(pem.encode("ascii"))
        file.flush()
        if isinstance(file.name, str):
            yield file.name
        else:
            yield f"/proc/self/fd/{file.fileno()}"


def _private_file() -> t.IO[bytes]:
    """Opens a temporary file: in memory if this Python supports that, and otherwise readable only by this user."""
    if not os.path.isdir("/proc/self/fd"):
        return tempfile.NamedTemporaryFile()
    if hasattr(os, "memfd_create"):
        with contextlib.suppress(OSError):
            return os.fdopen(os.memfd_create("pem"), "wb")
    return tempfile.TemporaryFile()
