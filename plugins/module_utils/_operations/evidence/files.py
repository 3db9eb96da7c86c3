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
from ..._formats.pki.x509 import InvalidCertificate, read_certificates
from ..data.data_dir import wal_directory
from ..data.database_file import database_path
from ..host.file_facts import pair_problem, read_bytes
from .logs import time_text


def certificate_files(keys: t.Mapping[str, str | None], clients_beside: str) -> list[CertificateFile]:
    """`keys` is keyed by certificate file. Other tools keep their client certificates beside that of the server."""
    directory = glob.escape(os.path.dirname(clients_beside))
    clients = (path for name in CLIENT_CERTIFICATES if clients_beside for path in glob.glob(f"{directory}/{name}"))
    others = (_certificate(path, "") for path in sorted(clients) if path not in keys)
    return [
        *(_certificate(path, key or "") for path, key in keys.items()),
        *(one for one in others if one["not_after"]),
    ]


def _certificate(path: str, key: str) -> CertificateFile:
    try:
        chain = read_certificates(read_bytes(path))
    except (OSError, InvalidCertificate) as error:
        problem = str(getattr(error, "strerror", error))
        return {"path": path, "ca": False, "not_before": None, "not_after": None, "expires_at": 0, "problem": problem}
    is_ca = chain[0].is_ca and not key
    # A bundle may keep a retired CA, or already have a future one.
    one = max(chain, key=lambda ca: (ca.not_before <= time.time(), ca.not_after)) if is_ca else chain[0]
    return {
        "path": path,
        "ca": is_ca,
        "not_before": time_text(one.not_before),
        "not_after": time_text(one.not_after),
        "expires_at": one.not_after,
        "problem": pair_problem(path, key),
    }


def last_change(data_dir: str, wal_dir: str) -> float:
    """When the database or the WAL last changed, or was moved into place.

    Raises OSError if a file cannot be opened, which must not pass for damage.
    """
    member, log = os.path.join(data_dir, "member"), wal_directory(data_dir, wal_dir)
    times = [0.0]
    for path in (os.path.join(member, "snap", "db"), *glob.glob(f"{glob.escape(log)}/*.wal")):
        with contextlib.suppress(FileNotFoundError, NotADirectoryError), open(path, "rb") as file:
            times.append(os.fstat(file.fileno()).st_ctime)
    for path in (data_dir, member, log):
        with contextlib.suppress(FileNotFoundError, NotADirectoryError), os.scandir(path):
            times.append(os.stat(path).st_ctime)
    return max(times)


def last_write(data_dir: str, wal_dir: str) -> float:
    """When the database or the WAL was last written, as by every run of etcd. A new owner or mode does not count."""
    times = [0.0]
    for path in (database_path(data_dir), *glob.glob(f"{glob.escape(wal_directory(data_dir, wal_dir))}/*.wal")):
        with contextlib.suppress(OSError):
            times.append(os.path.getmtime(path))
    # A time in the future is from a wrong clock.
    return max(written for written in times if written <= time.time())


def inaccessible(user: str, data_dir: str, wal_dir: str) -> list[str]:
    """The directories in which only another user may write to something that etcd opens."""
    patterns = {wal_dir: ("", "*.wal"), data_dir: ("", "member", "member/*/", "member/snap/db", "member/wal/*.wal")}
    with contextlib.suppress(KeyError, OSError):
        uid = int(user) if user.isdecimal() else pwd.getpwnam(user).pw_uid

        def is_denied(found: os.stat_result) -> bool:
            return uid not in (0, found.st_uid) and not found.st_mode & (stat.S_IWGRP | stat.S_IWOTH)

        return [
            directory
            for directory, names in patterns.items()
            if directory
            if any(is_denied(os.stat(path)) for name in names for path in glob.glob(f"{glob.escape(directory)}/{name}"))
        ]
    return []
