# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Lists the files that are left of a cluster, each with the acknowledged writes that it has."""

from __future__ import annotations

import subprocess
from dataclasses import dataclass, replace
from pathlib import Path

from .contents import read_database, writes_in_increment, writes_in_wal
from .ledger import TRIAL

BACKUP, INCREMENT, DATABASE, WAL = "backup", "increment", "database", "wal"
DOWNLOAD, CONTROLLER = "download", "controller"
# The place of another tool's snapshots, which only a run that names one can find.
ELSEWHERE = "elsewhere"


@dataclass(frozen=True)
class File:
    """A file in a `place`, which is one of the above or a host. A damaged one has the writes that it once had."""

    kind: str
    place: str
    path: Path
    cluster_id: int
    writes: frozenset[int]
    is_intact: bool = True
    saved_at: float = 0


def is_saved(path):
    return _suffix(path) in (".db", ".increment")


def _suffix(path):
    return Path(path.name.removesuffix(".age")).suffix


def _plain(site, path):
    """Returns the path of a file's content, which is a decrypted copy if the file is encrypted."""
    if path.suffix != ".age":
        return path
    copy = site.folder / "decrypted" / path.stem
    if not copy.exists():
        copy.parent.mkdir(exist_ok=True)
        subprocess.run(["age", "--decrypt", "--identity", site.key.identity, "--output", copy, path], check=True)
    return copy


def find_files(site):
    """Returns the files of all clusters that have a write. A database whose content is destroyed shows none."""
    directories = {DOWNLOAD: site.bucket, CONTROLLER: site.backup_dir, ELSEWHERE: site.elsewhere}
    directories.update({name: host.backup_dir for name, host in site.hosts.items()})
    files = []
    for place, directory in directories.items():
        for path in sorted(directory.rglob("*")):
            if path in site.damaged:
                files.append(replace(site.damaged[path], path=path, is_intact=False))
            elif _suffix(path) == ".db":
                files.append(_database_file(site, BACKUP, place, path))
            elif _suffix(path) == ".increment":
                files += _log_file(site, INCREMENT, place, path, writes_in_increment(_plain(site, path)))
    for name, host in site.hosts.items():
        member = host.member.data_dir / "member"
        database = member / "snap" / "db"
        if database.exists() and database.read_bytes()[:1] != b"\xff":
            files.append(_database_file(site, DATABASE, name, database))
        files += _log_file(site, WAL, name, member / "wal", writes_in_wal(member / "wal"))
    return [file for file in files if file.writes]


def _database_file(site, kind, place, path):
    database = read_database(_plain(site, path))
    cluster_id = site.ledger.writes[max(database.writes)].cluster_id if database.writes else 0
    if cluster_id != TRIAL:
        # The result of a replay has a member of its own.
        cluster_id = site.cluster_id_of.get(max(database.member_ids), cluster_id)
    return File(kind, place, path, cluster_id, database.writes, saved_at=path.stat().st_mtime)


def _log_file(site, kind, place, path, writes):
    return [File(kind, place, path, site.ledger.writes[max(writes)].cluster_id, writes)] if writes else []
