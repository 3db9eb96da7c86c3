# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads the dates of a member's certificates, and the owners and dates of its data."""

from __future__ import annotations

import contextlib
import glob
import os
import pwd
import stat
import time
import typing as t

from ..._core.discovery.origins import CLIENT_CERTIFICATES
from ..._core.records.evidence import CertificateFile
from ..._formats.bounded import LimitExceeded, open_file, read_bytes
from ..._formats.pki.x509 import InvalidCertificate, read_certificates
from ..data.data_dir import wal_directory
from ..data.database_file import database_path
from ..host.file_facts import key_pair_problem
from .logs import time_text


def certificate_files(keys: t.Mapping[str, str | None], clients_beside: str) -> list[CertificateFile]:
    """Returns the validity dates and problems of certificate files. `keys` maps each to its key file, or to None.

    If `clients_beside` names a server certificate, the client certificates that other tools keep beside it are added.
    """
    client_paths = []
    if clients_beside:
        directory = glob.escape(os.path.dirname(clients_beside))
        for pattern in CLIENT_CERTIFICATES:
            client_paths += glob.glob(f"{directory}/{pattern}")
    requested = [_describe_certificate(path, key or "") for path, key in keys.items()]
    clients = [_describe_certificate(path, "") for path in sorted(client_paths) if path not in keys]
    return requested + [client for client in clients if client["not_after"]]


def _describe_certificate(path: str, key: str) -> CertificateFile:
    """Returns a certificate file's validity dates, and any problem in loading it with the optional `key` file."""
    try:
        chain = read_certificates(read_bytes(path))
    except (OSError, LimitExceeded, InvalidCertificate) as error:
        problem = str(getattr(error, "strerror", error))
        return {
            "path": path,
            "ca": False,
            "common_name": "",
            "not_before": None,
            "not_after": None,
            "expires_at": 0,
            "problem": problem,
        }
    is_ca = chain[0].is_ca and not key
    certificate = chain[0]
    if is_ca:
        # A bundle may keep a retired CA, or already have a future one.
        certificate = max(chain, key=lambda ca: (ca.not_before <= time.time(), ca.not_after))
    return {
        "path": path,
        "ca": is_ca,
        "common_name": certificate.common_name,
        "not_before": time_text(certificate.not_before),
        "not_after": time_text(certificate.not_after),
        "expires_at": certificate.not_after,
        "problem": key_pair_problem(path, key),
    }


def last_change(data_dir: str, wal_dir: str) -> float:
    """Returns when the database or the WAL last changed, or was moved into place.

    Raises OSError if a file cannot be opened, which must not pass for damage.
    """
    member_dir = os.path.join(data_dir, "member")
    wal_path = wal_directory(data_dir, wal_dir)
    times = [0.0]
    for path in (os.path.join(member_dir, "snap", "db"), *glob.glob(f"{glob.escape(wal_path)}/*.wal")):
        with contextlib.suppress(FileNotFoundError, NotADirectoryError), open_file(path) as file:
            times.append(os.fstat(file.fileno()).st_ctime)
    for path in (data_dir, member_dir, wal_path):
        with contextlib.suppress(FileNotFoundError, NotADirectoryError), os.scandir(path):
            times.append(os.stat(path).st_ctime)
    return max(times)


def last_write(data_dir: str, wal_dir: str) -> float:
    """Returns the latest modification time of the database and the WAL files; 0 if there are none.

    Every run of etcd writes to them. A new owner or mode does not count.
    """
    times = [0.0]
    for path in (database_path(data_dir), *glob.glob(f"{glob.escape(wal_directory(data_dir, wal_dir))}/*.wal")):
        with contextlib.suppress(OSError):
            times.append(os.path.getmtime(path))
    # A time in the future is from a wrong clock.
    return max(written for written in times if written <= time.time())


def unwritable_directories(user: str, data_dir: str, wal_dir: str) -> list[str]:
    """Returns the WAL directory, the data directory or both, if `user` cannot write to etcd's files in them.

    The result is empty if the user is unknown or a file cannot be examined.
    """
    patterns = {wal_dir: ("", "*.wal"), data_dir: ("", "member", "member/*/", "member/snap/db", "member/wal/*.wal")}
    with contextlib.suppress(KeyError, OSError):
        uid = int(user) if user.isdecimal() else pwd.getpwnam(user).pw_uid
        return [path for path in patterns if path and _has_unwritable_entry(path, patterns[path], uid)]
    return []


def _has_unwritable_entry(directory: str, patterns: t.Iterable[str], uid: int) -> bool:
    """Returns whether a glob pattern in the directory matches something that only a user other than `uid` may write."""
    for pattern in patterns:
        for path in glob.glob(f"{glob.escape(directory)}/{pattern}"):
            entry = os.stat(path)
            if uid not in (0, entry.st_uid) and not entry.st_mode & (stat.S_IWGRP | stat.S_IWOTH):
                return True
    return False
