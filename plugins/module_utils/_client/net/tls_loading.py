# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Note that this module util is **PRIVATE** to the collection. It can have breaking changes at any time.
# Do not use this from other collections or standalone plugins/modules!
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
    with _as_file(blocks) as path:
        context.load_cert_chain(path, password="")


def load_cas(context: ssl.SSLContext, blocks: t.Iterable[Block]) -> None:
    """Unlike `cadata`, a file keeps the restrictions of a TRUSTED CERTIFICATE. Raises ssl.SSLError, OSError."""
    with _as_file(blocks) as path:
        context.load_verify_locations(path)


@contextlib.contextmanager
def _as_file(blocks: t.Iterable[Block]) -> t.Iterator[str]:
    with _private_file() as file:
        file.write(encode(blocks).encode("ascii"))
        file.flush()
        yield file.name if isinstance(file.name, str) else f"/proc/self/fd/{file.fileno()}"


def _private_file() -> t.IO[bytes]:
    """In memory on Linux; elsewhere a temporary file that only this user can read."""
    if hasattr(os, "memfd_create") and os.path.isdir("/proc/self/fd"):
        with contextlib.suppress(OSError):
            return os.fdopen(os.memfd_create("pem"), "wb")
    return tempfile.NamedTemporaryFile()
