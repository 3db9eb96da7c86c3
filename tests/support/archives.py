# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs a host's backup and archive jobs beside a member of the test bed, and restores from their off-site files."""

from __future__ import annotations

import json
from pathlib import Path
from typing import Any

from ansible_collections.quorum.etcd.plugins.module_utils._core.archive.selection import Wanted
from ansible_collections.quorum.etcd.plugins.module_utils._core.state.model import hex_id
from ansible_collections.quorum.etcd.plugins.module_utils._module import scheduled_jobs
from ansible_collections.quorum.etcd.plugins.module_utils._operations.archive.bucket_files import BucketFiles
from ansible_collections.quorum.etcd.plugins.module_utils._operations.archive.chain import ChainRequest
from ansible_collections.quorum.etcd.plugins.module_utils._operations.archive.collect import collect
from ansible_collections.quorum.etcd.plugins.module_utils._operations.archive.found_increments import FoundIncrements
from ansible_collections.quorum.etcd.plugins.module_utils._operations.backup.catalog import taken_backups
from ansible_collections.quorum.etcd.plugins.module_utils._operations.backup.encrypted import NO_IDENTITY, Identity
from ansible_collections.quorum.etcd.plugins.module_utils._operations.backup.verification import read_snapshot
from ansible_collections.quorum.etcd.plugins.module_utils._operations.host.job_status import read_last_run


class ArchivingHost:
    """A simulated host whose backup and archive jobs copy each file to the directory `offsite`.

    `settings` are the backup job's settings. A test may change them between runs.
    """

    def __init__(self, folder: Path, connection: dict[str, Any], data_dir: Path, **settings: Any) -> None:
        self.folder = folder
        self.backups = folder / "backups"
        self.offsite = folder / "offsite"
        self.state_dir = folder / "etcd-archive"
        self.data_dir = data_dir
        for directory in (self.backups, self.offsite, self.state_dir):
            directory.mkdir(parents=True)
        self.settings = {
            "directory": str(self.backups),
            "connection": connection,
            "keep": 7,
            "keep_days": 0,
            "offsite_command": ["cp", "{path}", f"{self.offsite}/{{name}}"],
            "offsite_timeout": 0,
            "recipients": [],
            "data_dir": str(data_dir),
            **settings,
        }

    def config(self, job: str) -> str:
        """Writes the configuration files of both jobs, and returns the path of this job's file."""
        archive = {
            "job": "archive",
            "directory": str(self.state_dir),
            "interval": 60,
            "backup_config": str(self.folder / "backup.conf"),
            "backup_unit": "etcd-backup",
            "data_dir": str(self.data_dir),
            "wal_dir": "",
            "client_urls": [],
            "request_timeout": 5,
        }
        (self.folder / "backup.conf").write_text(json.dumps(self.settings))
        (self.folder / "archive.conf").write_text(json.dumps(archive))
        return str(self.folder / f"{job}.conf")

    def back_up(self, exit_code: int = 0) -> Path:
        """Runs the backup job, asserts its exit code, and returns the path of the off-site copy."""
        assert scheduled_jobs.main([self.config("backup")]) == exit_code
        return self.offsite / Path(taken_backups(str(self.backups))[0].path).name

    def archive(self, exit_code: int | None = 0) -> dict[str, Any]:
        """Runs the archive job, asserts its exit code if one is given, and returns its status."""
        code = scheduled_jobs.main([self.config("archive")])
        status: dict[str, Any] = read_last_run(str(self.state_dir))
        assert exit_code in (code, None), status
        return status

    @property
    def newest_backup(self) -> Path:
        return self.offsite / Path(read_last_run(str(self.backups))["newest"]["path"]).name

    @property
    def increments(self) -> list[Path]:
        return sorted(self.offsite.glob("*.increment*"))


def collect_for(backup: Path, bundle: Path, until: str = "end", identity: Path | None = None) -> dict[str, Any]:
    """Bundles the increments in and below the directory of a plain backup, and describes the archive."""
    member_ids = [hex_id(member.member_id) for member in read_snapshot(str(backup)).members or ()]
    request = ChainRequest(str(backup), str(backup.parent), Wanted(backup.name, member_ids, "", None), until, False)
    key = Identity(str(identity), lambda path: Path(path).read_text()) if identity else NO_IDENTITY
    bundle.unlink(missing_ok=True)
    series = BucketFiles().add_tree(str(backup.parent)).increments
    paths = [file.found(stem) for stem, files in series.items() for file in files]
    return dict(collect(FoundIncrements(paths, str(bundle), key), request, str(bundle))[0])


def archived_option(archive: dict[str, Any], bundle: Path) -> dict[str, Any]:
    return {"path": str(bundle), "last_index": archive["last_index"], "last_digest": archive["last_digest"]}
