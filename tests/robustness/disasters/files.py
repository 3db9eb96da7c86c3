# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Lists the files that are left of a cluster, each with the acknowledged writes that it has."""

from __future__ import annotations

from dataclasses import dataclass, replace
from pathlib import Path

from .contents import read_database, writes_in_increment, writes_in_wal
from .ledger import TRIAL

BACKUP, INCREMENT, DATABASE, WAL = "backup", "increment", "database", "wal"
DOWNLOAD, CONTROLLER = "download", "controller"


@dataclass(frozen=True)
class File:
    """A file in a `place`: the download, the controller or a host. A damaged one has the writes that it once had."""

    kind: str
    place: str
    path: Path
    cluster_id: int
    writes: frozenset[int]
    is_intact: bool = True


def is_saved(path):
    return path.suffix in (".db", ".increment")


def find_files(site):
    """Returns the files of all clusters that have a write. A database whose content is destroyed shows none."""
    directories = {DOWNLOAD: site.bucket, CONTROLLER: site.backup_dir}
    directories.update({name: host.jobs.backups for name, host in site.hosts.items()})
    files = []
    for place, directory in directories.items():
        for path in sorted(directory.rglob("*")):
            if path in site.damaged:
                files.append(replace(site.damaged[path], path=path, is_intact=False))
            elif path.suffix == ".db":
                files.append(_database_file(site, BACKUP, place, path))
            elif path.suffix == ".increment":
                files += _log_file(site, INCREMENT, place, path, writes_in_increment(path))
    for name, host in site.hosts.items():
        member = host.member.data_dir / "member"
        database = member / "snap" / "db"
        if database.exists() and database.read_bytes()[:1] != b"\xff":
            files.append(_database_file(site, DATABASE, name, database))
        files += _log_file(site, WAL, name, member / "wal", writes_in_wal(member / "wal"))
    return files


def _database_file(site, kind, place, path):
    database = read_database(path)
    of_last_write = site.ledger.writes[max(database.writes)].cluster_id if database.writes else 0
    if of_last_write == TRIAL:
        return File(kind, place, path, TRIAL, database.writes)
    # The result of a replay has a member of its own.
    return File(kind, place, path, site.cluster_id_of.get(max(database.member_ids), of_last_write), database.writes)


def _log_file(site, kind, place, path, writes):
    return [File(kind, place, path, site.ledger.writes[max(writes)].cluster_id, writes)] if writes else []
