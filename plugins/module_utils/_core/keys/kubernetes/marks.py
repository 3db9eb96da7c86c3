# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds the put with which the deletion of a Kubernetes object began.

That put sets `deletionTimestamp`. The key is deleted when the finalizers have run, which for a container includes the
deletion of its objects. In an encrypted value the mark is invisible, and is inferred from the order of the writes.
"""

from __future__ import annotations

import typing as t
from dataclasses import dataclass

from ..bursts import NEAR
from ..existing import Recent
from ..patterns import TO_THE_END
from ..writes import Deletion, Mark, Write
from .clock import SECOND, Clock
from .layout import MANAGER_LEASE, Layout, ObjectKey

# The resources that have no status and rarely a finalizer, so that an update is a change of their data.
_DATA_ONLY = (b"secrets/", b"configmaps/")
# The time in which a controller begins to empty a marked container.
_MAX_DELAY = 60 * SECOND


@dataclass
class _Container:
    """A namespace or CRD that is or may be marked for deletion, and what has happened to its objects since."""

    mark: Mark
    has_deletions: bool = False
    has_puts: bool = False


class Marks:
    """The Kubernetes objects that are or may be marked for deletion, tracked while a WAL is read.

    `marked` has the keys of the namespaces and CRDs that are already marked in the backup.
    """

    def __init__(self, layout: Layout, marked: t.Iterable[bytes]) -> None:
        self._layout = layout
        self._clock = Clock()
        self._objects: Recent[bytes, Mark] = Recent()
        self._containers: Recent[bytes, _Container] = Recent()
        # The last put of each key that is visibly marked.
        self._unfinished: Recent[bytes, Write] = Recent()
        for key in marked:
            self._containers.store(key, _Container(Mark(key, 0, 0, is_certain=True)))

    def put(self, write: Write, is_new: bool) -> None:
        """Records whether a put may mark a Kubernetes object for deletion. `is_new` means that it creates the key."""
        if write.is_object:
            self._layout.add_object(write.key)
        parts = self._layout.parse(write.key)
        if parts is None:
            return
        if write.key == parts.root + MANAGER_LEASE:
            self._clock.renew(write.key, write.entry)
        mark = Mark(write.key, write.entry, self._clock.time_of(write.entry), bool(write.is_terminating))
        if write.is_terminating:
            self._unfinished.store(write.key, write)

        if not _may_be_marked(write, parts, is_new):
            self._unmark(write.key)
        elif parts.is_container:
            self._mark_container(mark)
        elif not self._object_mark(write.key, mark.time):
            self._objects.store(write.key, mark)
        if not parts.is_container:
            self._note_put(parts, mark.time, is_new)

    def delete(self, deletion: Deletion) -> Deletion:
        """Records the deletion of a Kubernetes object, and returns it with its times and its cause filled in.

        The deletion begins with the put that marked the object. Its cause is the mark on its namespace or CRD, if any.
        """
        parts = self._layout.parts(deletion.key)
        now = self._clock.time_of(deletion.entry)
        deletion = deletion._replace(time=now, removal_time=now, prefixes=parts.prefixes)
        mark = self._object_mark(deletion.key, now)
        if mark:
            deletion = deletion.begun_by(mark)

        causes = []
        for container in self._marked_containers(parts, now):
            container.has_deletions = True
            if parts.is_container:
                # Its removal proves that it was marked.
                container.mark.is_certain = True
            if container.mark.entry <= deletion.begun:
                causes.append(container.mark)
        cause = max(causes, key=lambda mark: (mark.is_certain, mark.entry), default=None)
        if parts.is_derived or (cause and cause.is_certain and parts.resource not in _DATA_ONLY):
            # Controllers update its status during the deletion, which is no loss.
            deletion = deletion._replace(written=deletion.created)
        if not deletion.is_pending:
            self._unmark(deletion.key)
        return deletion._replace(cause=cause)

    def forget(self, key: bytes, range_end: bytes) -> None:
        """Forgets the marks on a key or a range that was deleted without the API server."""
        if not range_end:
            self._unmark(key)
            return
        for marked in list(self._unfinished.items):
            if key <= marked and (marked < range_end or range_end == TO_THE_END):
                self._unmark(marked)

    def unfinished(self) -> list[Write]:
        """Returns the last put of each object that still waits for its finalizers."""
        return list(self._unfinished.items.values())

    def _unmark(self, key: bytes) -> None:
        self._objects.items.pop(key, None)
        self._containers.items.pop(key, None)
        self._unfinished.items.pop(key, None)

    def _object_mark(self, key: bytes, now: float) -> Mark | None:
        """Returns the put that marked an object for deletion, or None. An uncertain mark counts only while recent."""
        mark = self._objects.items.get(key)
        if mark and (mark.is_certain or now - mark.time <= NEAR):
            return mark
        return None

    def _marked_containers(self, parts: ObjectKey, now: float) -> t.Iterator[_Container]:
        """Yields the object's namespace and CRD, if they are or may be in the course of being deleted."""
        for container in filter(None, map(self._containers.items.get, parts.containers)):
            if container.mark.is_certain or container.has_deletions or now - container.mark.time <= _MAX_DELAY:
                yield container

    def _mark_container(self, mark: Mark) -> None:
        """Records a put as the start of the deletion of a namespace or CRD, unless that has already started."""
        container = self._containers.items.get(mark.key)
        if container is None or not _is_status_update(container, mark.time):
            self._containers.store(mark.key, _Container(mark))

    def _note_put(self, parts: ObjectKey, now: float, is_new: bool) -> None:
        """Records a put to an object, which may disprove that its namespace or CRD is being deleted."""
        for container in self._marked_containers(parts, now):
            container.has_puts = True
            # A marked container accepts no new objects, apart from requests that were already under way.
            is_late = container.has_deletions or now - container.mark.time > NEAR
            if is_new and is_late and not container.mark.is_certain:
                self._unmark(container.mark.key)


def _may_be_marked(write: Write, parts: ObjectKey, is_new: bool) -> bool:
    """Returns whether a put marks an object for deletion or, if its value is encrypted, could do so."""
    if write.is_terminating is not None:
        return write.is_terminating
    return write.is_update and not is_new and parts.resource not in _DATA_ONLY


def _is_status_update(container: _Container, now: float) -> bool:
    """Returns whether a further put to a namespace or CRD continues its deletion, rather than begins it."""
    if container.mark.is_certain or container.has_deletions:
        return True
    return now - container.mark.time <= NEAR and not container.has_puts
