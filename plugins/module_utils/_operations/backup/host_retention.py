# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Deletes a host's scheduled backups: those that have expired, and those that must make room for etcd."""

from __future__ import annotations

import os
import typing as t

from ..._core.backup import reserve
from ..._core.backup.names import backups_by_short_name
from ..._core.backup.reserve import Deletable, Space
from ..._core.backup.snapshots import Retention, Snapshot, StoredSnapshot, host_retention
from ..._core.state.model import Cluster, hex_id
from ..archive.directory import find_increments
from ..cluster.exceptions import Refused
from ..host.atomic import remove
from ..host.member_disks import member_at, running_members
from ..host.stored_format import warning_text
from . import catalog
from .backups import find_expired, prune
from .recorded_retention import read_retentions, set_by_task, set_by_timer, try_to_record
from .room import space_beside
from .snapshot_records import differs_from_record, remove_snapshot

Reserve = t.Callable[[Space], int]


class HostRetention:
    """The retention in the settings of a backup job. Its methods raise Refused and OSError.

    `status` is that of the job's last run. Warnings are added to `warnings`. The `spared` backups are never deleted to
    make room, nor is the last one that has passed its rehearsal, if a later one has failed.
    """

    def __init__(
        self,
        settings: t.Mapping[str, t.Any],
        status: t.Mapping[str, t.Any],
        warnings: list[str],
        spared: t.Iterable[str] = (),
    ) -> None:
        self._directory: str = settings["directory"]
        self._data_dir: str = settings.get("data_dir", "")
        self._wal_dir: str = settings.get("wal_dir", "")
        self._limits = settings.get("keep"), settings.get("keep_days") or None
        self._is_default = self._limits == (None, None)
        self._spared = set(spared)
        if status.get("rehearsed") and status.get("rehearsal_error"):
            self._spared.add(status["rehearsed"]["path"])
        self._previous_path: str = (status.get("newest") or {}).get("path", "")
        self.warnings = warnings

    def record(self) -> None:
        """Records the limits that the user has set, if any."""
        if not self._is_default:
            retention = host_retention(*self._limits)
            self.warnings += try_to_record(self._directory, set_by_timer(self._data_dir), retention)

    def apply(self, snapshot: Snapshot) -> None:
        """Deletes the backups that have expired with a new one."""
        retention = self._retention(snapshot.cluster_id or "")
        self.warnings += prune(snapshot.path, snapshot.cluster_id, snapshot.revision, retention).warnings

    def make_room_before(self, cluster: Cluster, size: int, wanted: int = 0) -> None:
        """Requires room to write a backup of `size` bytes, and if possible for `wanted` further bytes."""
        space = self._space(size)
        if space is None:
            return
        space = space.with_backup(size)
        revision = max((status.revision for status in cluster.statuses), default=0)
        newest = self._newest(hex_id(cluster.cluster_id))
        # The new backup would be stale, or of a rebuilt cluster.
        if not cluster.has_quorum or (newest and revision < (newest.revision or 0)):
            newest = None
        with_wanted = space._replace(free=space.free - wanted)
        if not (wanted and self._free(self._reserve_before(with_wanted), with_wanted, newest)):
            self._require(self._reserve_before(space), space, size, newest)

    def make_room_after(self, snapshot: Snapshot, may_displace: bool) -> None:
        """Requires the reserve with a new backup in the directory."""
        space = self._space(snapshot.size)
        if space is None:
            return
        new = StoredSnapshot(snapshot.path, snapshot.cluster_id or "", 0, snapshot.revision)
        # The default never exchanges the only earlier backup for the new one.
        self._require(reserve.backup_reserve, space, snapshot.size, new if may_displace else None, least=2)

    def make_room_for_archive(self, cluster_id: str, size: int) -> None:
        """Frees the WAL archive's reserve and `size` further bytes, if that is possible."""
        space = self._space(0)
        if space is None:
            return
        # The next backup needs an older one to displace.
        self._free(reserve.archive_reserve, space._replace(free=space.free - size), self._newest(cluster_id), least=2)

    def _reserve_before(self, space: Space) -> Reserve:
        """Returns the reserve to free before a backup is written. `space` includes that backup."""
        # If the default must delete backups now, it does so only if the new one can then stay.
        if self._is_default and space.free < reserve.rotation_reserve(space):
            return reserve.backup_reserve
        return reserve.rotation_reserve

    def _retention(self, cluster_id: str) -> Retention:
        """Returns the retention for a cluster's backups. The default has no limit if the earlier ones are unknown."""
        if not self._is_default:
            return host_retention(*self._limits)
        try:
            recorded = read_retentions(self._directory)
        except Refused as refused:
            self.warnings.append(warning_text(refused.refusal))
            return Retention()
        keys = (set_by_timer(self._data_dir), set_by_task(cluster_id))
        return host_retention(*self._limits, earlier=(recorded[key] for key in keys if key in recorded))

    def _space(self, snapshot_size: int) -> Space | None:
        # The member may be stopped, and the job's sandbox hides the processes of other users.
        members = [member_at(self._data_dir, self._wal_dir)] if self._data_dir else running_members()
        return space_beside(members, self._directory, snapshot_size)

    def _newest(self, cluster_id: str) -> StoredSnapshot | None:
        for path, record, _taken, _written in catalog.taken_backups(self._directory):
            if record.cluster_id == cluster_id and not record.is_stale:
                return StoredSnapshot(path, cluster_id, 0, record.revision)
        return None

    def _require(self, needed: Reserve, space: Space, size: int, newest: StoredSnapshot | None, least: int = 1) -> None:
        """Frees a reserve, or refuses the backup of `size` bytes that `space` includes."""
        if not self._free(needed, space, newest, least):
            free = space.free + size
            raise Refused(reserve.too_little_room(self._directory, size, free, needed(space), reserve.SCHEDULED_STEP))

    def _free(self, needed: Reserve, space: Space, newest: StoredSnapshot | None, least: int = 1) -> bool:
        """Deletes backups before `newest` until a reserve is free. Returns False, and deletes none, if that fails."""
        if space.free >= needed(space):
            return True
        if newest is None or differs_from_record(newest.path):
            return False
        paths = reserve.deletions_for(needed, space, self._deletable(newest, least))
        for path in paths or ():
            remove_snapshot(path)
            remove(*self._increments_of(path))
            self.warnings.append(f"{path} was deleted, so that etcd keeps enough disk space.")
        return paths is not None

    def _deletable(self, newest: StoredSnapshot, least: int) -> list[Deletable]:
        """Returns the expired backups, and then those that the default gives up down to `least`, the oldest first."""
        retention = self._retention(newest.cluster_id)
        paths = list(reversed(find_expired(newest, retention)[0]))
        if self._is_default and retention != Retention():
            paths += reversed(find_expired(newest, Retention(least, earlier=retention.earlier))[0])
        return [
            Deletable(path, os.path.getsize(path), sum(map(os.path.getsize, self._increments_of(path))))
            for path in dict.fromkeys(paths)
            if path not in self._spared
        ]

    def _increments_of(self, path: str) -> list[str]:
        """Returns the increments that are deleted with a backup."""
        # The archive has yet to copy the writes since a new backup from the increments of the previous one.
        if path == self._previous_path:
            return []
        names = backups_by_short_name([os.path.basename(path)])
        return [file for name, file in find_increments(self._directory) if name.backup in names]
