# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Note that this module util is **PRIVATE** to the collection. It can have breaking changes at any time.
# Do not use this from other collections or standalone plugins/modules!
"""Runs the program age."""

from __future__ import annotations

import os
import re
import socket
import subprocess
import typing as t

from ..._core.backup import encryption, snapshot_refusals
from ..._core.backup.backups import backup_seconds
from ..cluster.exceptions import Refused
from ..host.programs import search_path

_HEADERS = (b"age-encryption.org/", b"-----BEGIN AGE ENCRYPTED FILE-----")
_WRONG_KEY = re.compile("no identity matched|did not match any")
_DISK_FULL = re.compile("no space left|quota exceeded|file too large")


class WrongIdentity(Exception):
    """The message never has a part of the key."""


def is_encrypted(path: str) -> bool:
    """False if the file cannot be read."""
    if not (os.path.isfile(path) and os.access(path, os.R_OK)):
        return False
    with open(path, "rb") as file:
        return file.read(max(map(len, _HEADERS))).startswith(_HEADERS)


def check_recipients(recipients: t.Sequence[str]) -> None:
    """Raises Refused."""
    encrypt(os.devnull, os.devnull, recipients)


def encrypt(source: str, target: str, recipients: t.Sequence[str]) -> None:
    """Raises Refused and OSError."""
    if any(map(encryption.has_private_key, recipients)):
        raise Refused(encryption.not_encrypted("a recipient is a private key"))
    problem = _run(["--encrypt", *(f"--recipient={one}" for one in recipients)], source, target)
    if problem:
        raise Refused(encryption.not_encrypted(problem))


def decrypt(source: str, target: str, identity: str) -> None:
    """`identity` is the content of an identity file. Raises WrongIdentity, Refused and OSError.

    After a failure, `target` may have a part of the plaintext.
    """
    # age quotes parts of an identity that it cannot parse.
    if _run(["--encrypt", "--identity=-"], os.devnull, os.devnull, identity):
        raise WrongIdentity("is not an age identity or an SSH key without a passphrase")
    problem = _run(["--decrypt", "--identity=-"], source, target, identity)
    if _WRONG_KEY.search(problem):
        raise WrongIdentity("has the key of none of its recipients")
    if problem:
        raise Refused(snapshot_refusals.damaged(source, f"it is truncated or was changed (age: {problem})"))


def _run(options: t.Sequence[str], source: str, target: str, identity: str = "") -> str:
    """Returns age's error, or an empty string."""
    seconds = backup_seconds(os.path.getsize(source))
    with open(target, "wb", opener=lambda path, flags: os.open(path, flags, 0o600)) as output:
        try:
            ended = subprocess.run(
                ["age", *options, os.path.abspath(source)],
                env={**os.environ, "PATH": search_path()},
                input=identity.encode("utf-8", "surrogateescape"),
                stdout=output,
                stderr=subprocess.PIPE,
                timeout=seconds,
                check=False,
                # Without a terminal, it cannot wait for a passphrase.
                start_new_session=True,
            )
        except OSError as error:
            raise Refused(encryption.age_missing(socket.gethostname(), error.strerror or str(error))) from error
        except subprocess.TimeoutExpired as error:
            raise Refused(snapshot_refusals.unusable_path(source, f"age did not finish in {seconds} s")) from error
    first_line = ended.stderr.decode("utf-8", "replace").strip().partition("\n")[0]
    problem = re.sub("^(age: )?[Ee]rror: ", "", first_line) if ended.returncode else ""
    if ended.returncode < 0 or _DISK_FULL.search(problem):
        raise Refused(snapshot_refusals.unusable_path(target, problem or f"age got signal {-ended.returncode}"))
    return problem or (f"it exited with code {ended.returncode}" if ended.returncode else "")
