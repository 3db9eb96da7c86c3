# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Encrypts and decrypts files with the program age."""

from __future__ import annotations

import os
import re
import socket
import subprocess
import typing as t

from ..._core.backup import encryption, snapshot_refusals
from ..._core.backup.backups import backup_seconds
from ..._core.backup.recipients import InvalidRecipients, parse_recipients
from ..._core.refusals.file_errors import ACCESS, FREE_SPACE
from ..._core.refusals.refusal import Refusal
from ..._formats.bounded import read_start
from ..cluster.exceptions import Refused
from ..host.programs import search_path

_HEADERS = (b"age-encryption.org/", b"-----BEGIN AGE ENCRYPTED FILE-----")
_CLASSIC_HEADER = re.compile(rb"age-encryption.org/v1\n-> (X25519 |ssh-)")
_CONTROLLER = "the controller"

# age exits with 1 after every failure, so only its message has the cause.
_NOT_THE_ERROR = re.compile("age: (warning: |hint: |report unexpected )")
_WRITE_FAILED = re.compile("write /dev/stdout: |no space left|quota exceeded|file too large")
_WRONG_KEY = re.compile("no identity matched|did not match any|file is passphrase-encrypted")
_UNUSABLE_KEY = re.compile('^reading "-"|(obtain|read) passphrase')
_DAMAGED = re.compile(
    r"failed to read (header|nonce)(?!.*age-encryption.org/v[2-9])|invalid header intro|bad header MAC|invalid armor"
    r"|(invalid|failed to parse) \S+ recipient|failed to decrypt (file key|and authenticate)|trailing data"
    r"|last chunk is empty|unexpected EOF$"
)


class WrongIdentity(Exception):
    """An identity file cannot decrypt a backup. The message never has a part of the key."""


def is_encrypted(path: str) -> bool:
    """Returns whether the file has an age header; False if it cannot be read."""
    return read_start(path, max(map(len, _HEADERS))).startswith(_HEADERS)


def check_recipients(recipients: t.Sequence[str], machine: str = _CONTROLLER) -> None:
    """Raises Refused unless age can encrypt for every recipient. `machine` is what the user calls this machine."""
    encrypt(os.devnull, os.devnull, recipients, machine)


def encrypt(source: str, target: str, recipients: t.Sequence[str], machine: str = "") -> None:
    """Encrypts a file for every recipient. Raises Refused and OSError."""
    machine = machine or socket.gethostname()
    try:
        keys = parse_recipients(recipients)
    except InvalidRecipients as error:
        cause = f"the list of recipients is invalid. {error}".rstrip(".")
        raise Refused(encryption.encryption_failed(machine, cause)) from None
    problem = _encrypt_for(keys, machine, source, target)
    if problem:
        raise Refused(_recipient_refusal(keys, machine) or encryption.encryption_failed(machine, problem))


def _encrypt_for(keys: t.Sequence[str], machine: str, source: str = os.devnull, target: str = os.devnull) -> str:
    """Encrypts a file for these public keys, and returns age's error or an empty string."""
    return _convert(["--encrypt", *(f"--recipient={key}" for key in keys)], source, target, machine)


def _recipient_refusal(keys: t.Sequence[str], machine: str) -> Refusal | None:
    """Returns a refusal for the key that has made an encryption fail, by trying each alone; None if no key has."""
    too_old = None
    for position, key in enumerate(keys, 1):
        problem = _encrypt_for([key], machine)
        if not problem:
            continue
        version = _version(machine)
        if not encryption.is_post_quantum(key) or encryption.supports_post_quantum(version):
            return encryption.rejected_recipient(machine, position, problem)
        too_old = encryption.too_old_to_encrypt(machine, version)
    # A newer age would not help with a mix of post-quantum and other keys.
    if len(set(map(encryption.is_post_quantum, keys))) > 1:
        return encryption.mixed_recipients()
    return too_old


def decrypt(source: str, target: str, identity: str) -> None:
    """Decrypts a file on the controller with the content of an identity file. Raises WrongIdentity, Refused, OSError.

    Each key is tried alone, because age rejects a whole file for one key that it cannot use.
    After a failure, `target` may have a part of the plaintext.
    """
    keys = encryption.split_identities(identity)
    unusable = []
    plugin_problem = ""
    for key in keys:
        problem = _convert(["--decrypt", "--identity=-"], source, target, _CONTROLLER, f"{key}\n")
        if not problem:
            return
        if _WRONG_KEY.search(problem):
            continue
        if _UNUSABLE_KEY.search(problem):
            # This problem is never shown: age quotes parts of a key that it cannot parse.
            unusable.append(key)
        elif "plugin" in problem:
            plugin_problem = problem
        else:
            raise Refused(_file_refusal(source, problem))
    if any(map(encryption.is_post_quantum, unusable)):
        _require_support_for(source)
    if plugin_problem:
        raise WrongIdentity(f"has a key whose plugin has failed (age: {plugin_problem})")
    if unusable == keys:
        raise WrongIdentity("is not an age identity or an SSH key without a passphrase")
    if unusable:
        raise WrongIdentity("has a key that age cannot use, and the others belong to none of its recipients")
    raise WrongIdentity("has the key of none of its recipients")


def _file_refusal(source: str, problem: str) -> Refusal:
    """Returns the refusal for a failed decryption. It calls the file damaged only if age's error shows that."""
    if _DAMAGED.match(problem):
        return snapshot_refusals.damaged(source, f"it is truncated or was changed (age: {problem})")
    step = "Install the latest age from https://age-encryption.org, and test it on this file with age --decrypt."
    return snapshot_refusals.unusable_path(source, f"age has failed on {_CONTROLLER}: {problem}", step)


def _require_support_for(source: str) -> None:
    """Raises Refused if the file may be for a post-quantum key, and age is too old for that."""
    is_classic = _CLASSIC_HEADER.match(read_start(source, 64))
    version = _version(_CONTROLLER)
    if not (is_classic or encryption.supports_post_quantum(version)):
        raise Refused(encryption.too_old_to_decrypt(source, _CONTROLLER, version))


def _version(machine: str) -> str:
    """Returns the output of `age --version`. `machine` names this machine in a refusal."""
    process = _run(["--version"], subprocess.PIPE, backup_seconds(0), machine)
    return process.stdout.decode("utf-8", "replace").strip()


def _convert(options: t.Sequence[str], source: str, target: str, machine: str, identity: str = "") -> str:
    """Runs age on a file, and returns its error or an empty string. Raises Refused if it cannot read or write."""
    seconds = backup_seconds(os.path.getsize(source))
    with open(target, "wb", opener=lambda path, flags: os.open(path, flags, 0o600)) as output:
        process = _run([*options, os.path.abspath(source)], output.fileno(), seconds, machine, identity)
    if not process.returncode:
        return ""
    if process.returncode < 0:
        step = f"Check the kernel log (dmesg) on {machine} for a lack of memory, and the user's limits (ulimit -a)."
        raise Refused(snapshot_refusals.unusable_path(target, f"age got signal {-process.returncode}", step))
    problem = _error_in(process.stderr.decode("utf-8", "replace")) or f"it exited with code {process.returncode}"
    redacted = encryption.without_keys(problem)
    if _WRITE_FAILED.search(problem):
        raise Refused(snapshot_refusals.unusable_path(target, redacted, f"{FREE_SPACE}."))
    if f" {os.path.abspath(source)}: " in problem:
        raise Refused(snapshot_refusals.unusable_path(source, redacted, f"{ACCESS}."))
    return redacted


def _error_in(stderr: str) -> str:
    """Returns the line of age's stderr that is marked as an error, or else the first that is no warning or hint."""
    marked = re.search("^(?:age: )?[Ee]rror: (.+)", stderr, re.MULTILINE)
    if marked:
        return marked[1]
    for line in stderr.splitlines():
        if line and not _NOT_THE_ERROR.match(line):
            return line
    return ""


def _run(
    arguments: t.Sequence[str], stdout: int, seconds: float, machine: str, stdin: str = ""
) -> subprocess.CompletedProcess[bytes]:
    """Runs age, whatever its exit code. Raises Refused if it cannot be started or exceeds `seconds`."""
    try:
        return subprocess.run(
            ["age", *arguments],
            env={**os.environ, "PATH": search_path()},
            input=stdin.encode("utf-8"),
            stdout=stdout,
            stderr=subprocess.PIPE,
            timeout=seconds,
            check=False,
            # Without a terminal, it cannot wait for a passphrase.
            start_new_session=True,
        )
    except OSError as error:
        raise Refused(encryption.age_missing(machine, error.strerror or str(error))) from error
    except subprocess.TimeoutExpired as error:
        step = "Check the load on that machine's disk, and whether an age plugin waits for its device."
        refusal = snapshot_refusals.unusable_path(f"age on {machine}", f"it ran for over {seconds} s", step)
        raise Refused(refusal) from error
