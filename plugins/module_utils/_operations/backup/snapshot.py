# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Takes a snapshot that two members agree on, and writes it to a file atomically."""

from __future__ import annotations

import contextlib
import errno
import fcntl
import os
import typing as t
from concurrent.futures import ThreadPoolExecutor

from ..._client.errors import EtcdError
from ..._client.gateway.http_endpoints import list_v2_keys
from ..._core.backup.agreement import Sample, Verdict, agreement_warnings, check_current, judge
from ..._core.backup.snapshot_refusals import no_intact_copy, unusable_path, without_quorum
from ..._core.backup.snapshots import Snapshot, snapshot_sources
from ..._core.backup.v2_keys import check_no_v2_keys, combined, unknown_warnings
from ..._core.refusals.refusal import Refusal
from ..._core.state.model import Cluster, Member, hex_id
from ..._core.state.versions import may_have_v2_keys
from ..._formats.bbolt.key_digests import key_digests
from ..cluster.endpoint_pool import EndpointPool
from ..cluster.exceptions import Refused
from ..cluster.observe import observe
from ..host import git_ignore
from ..host.atomic import rename
from .disk_space import require_disk_space
from .download import Download, Target, download
from .room import require_backup_space
from .snapshot_records import PARTIAL_SUFFIX, require_replaceable, time_text, write_record
from .staging import is_staged
from .verification import DamagedDatabase, path_error, verify_contents

if t.TYPE_CHECKING:
    from ..._client.endpoint import Endpoint

_STALE_SUFFIX = ".stale"
# How often a comparison starts again after a compaction.
_MAX_RESTARTS = 2


class SnapshotResult(t.NamedTuple):
    """A new snapshot, None in check mode, and how long its transfer took.

    `damaged` names the members whose database has failed verification. `refusal` says why the snapshot is stale: it
    is saved, but the backup has failed.
    """

    cluster: Cluster
    snapshot: Snapshot | None
    seconds: float = 0.0
    warnings: tuple[str, ...] = ()
    damaged: tuple[str, ...] = ()
    refusal: Refusal | None = None


def require_snapshot_space(path: str, size: int) -> None:
    """Requires room for a snapshot, which stays on its disk unless it is in transit. Raises Refused, OSError."""
    if is_staged(path):
        require_disk_space(path, size)
    else:
        require_backup_space(path, size)


def take_snapshot(
    pool: EndpointPool,
    path: str,
    idle_timeout: float,
    check_mode: bool,
    test: t.Callable[[Snapshot], None] | None = None,
    refuses_v2_keys: bool = False,
    require_space: t.Callable[[str, int], None] = require_snapshot_space,
) -> SnapshotResult:
    """Writes a snapshot to `path`, after `test` has passed. Raises Refused, EtcdError.

    An existing file is replaced, but not by a stale snapshot, which is saved beside it. `idle_timeout` is the number
    of seconds for which a member may send no data. `require_space` gets the path and the size of the database.
    """
    require_replaceable(path)
    cluster = observe(pool)
    sources = snapshot_sources(cluster)
    if isinstance(sources, Refusal):
        raise Refused(sources)
    warnings = _require_no_v2_keys(pool, cluster, sources) if refuses_v2_keys else ()
    partial_path = path + PARTIAL_SUFFIX
    try:
        _require_writable(path)
        require_space(path, max(status.db_size for status in cluster.statuses))
        if check_mode:
            refusal = None if cluster.has_quorum else without_quorum()
            return SnapshotResult(cluster, None, warnings=warnings, refusal=refusal)
        with partial_file(partial_path) as descriptor:
            taken = _Search(pool, cluster, Target(path, descriptor, idle_timeout)).run(sources)
            snapshot = t.cast(Snapshot, taken.snapshot)
            if test:
                test(snapshot._replace(path=partial_path))
            # Write the record before the rename, so that a killed run never leaves a snapshot without one.
            write_record(snapshot)
            rename(partial_path, snapshot.path)
            return taken._replace(warnings=(*warnings, *taken.warnings))
    except OSError as error:
        raise path_error(path, error) from error


class _Search:
    """Looks for a member whose snapshot is intact, and agrees with that of another member.

    Each snapshot replaces the previous one in the partial file, so the comparison needs no further disk space. etcd's
    own hash is no alternative, because it pauses writes.
    """

    def __init__(self, pool: EndpointPool, cluster: Cluster, target: Target) -> None:
        self._pool = pool
        self._cluster = cluster
        self._target = target
        # The snapshot in the partial file, by its member.
        self._received: dict[Member, tuple[Download, Snapshot]] = {}
        self._failures: dict[Member, EtcdError] = {}
        self._damaged: list[Member] = []
        self._warnings: list[str] = []

    def run(self, sources: t.Sequence[Member]) -> SnapshotResult:
        """Leaves a verified snapshot in the partial file, preferably from the first of `sources`."""
        verdict = Verdict([], [], is_confirmed=False)
        # Without quorum, the members have not applied the same entries.
        if self._cluster.has_quorum and len(sources) > 1:
            verdict = self._compare([sources[1], sources[0], *sources[2:]])
        for member in dict.fromkeys([*verdict.agreeing, *sources]):
            if member in self._failures or member in self._damaged:
                continue
            with self._noting_faults_of(member):
                received, snapshot = self._received.get(member) or self._download(member)
                os.fsync(self._target.descriptor)
                return self._result(member, received, snapshot, verdict)
        if self._damaged:
            raise Refused(no_intact_copy("; ".join(self._warnings)))
        raise next(iter(self._failures.values()))

    def _compare(self, pending: list[Member]) -> Verdict:
        """Reads the members' snapshots in turn, until the latest is confirmed or no member is left."""
        samples: list[Sample] = []
        restarts = 0
        while pending and not judge(samples, len(self._cluster.voters)).is_confirmed:
            member = pending.pop(0)
            with self._noting_faults_of(member):
                _received, snapshot = self._download(member, may_be_kept=bool(samples))
                sample = _sample(member, snapshot, self._target.descriptor, samples)
                if samples and sample.compacted > samples[0].compacted:
                    if restarts == _MAX_RESTARTS:
                        self._warnings.append("etcd has compacted its history during each comparison")
                        break
                    restarts += 1
                    pending[:0] = [earlier.member for earlier in samples]
                    samples.clear()
                samples.append(sample)
        return judge(samples, len(self._cluster.voters))

    def _download(self, member: Member, may_be_kept: bool = True) -> tuple[Download, Snapshot]:
        """Replaces the content of the partial file with a member's snapshot, and verifies it."""
        self._received.clear()
        received = download(self._endpoint(member), self._target, self._cluster.has_quorum)
        with ThreadPoolExecutor(1) as worker:
            syncing = worker.submit(os.fsync, self._target.descriptor) if may_be_kept else None
            try:
                snapshot = verify_contents(self._target.path, self._target.descriptor, received.checksum)
            finally:
                # Only the first fsync reports a write error.
                if syncing:
                    syncing.result()
        self._received[member] = received, snapshot
        return self._received[member]

    def _endpoint(self, member: Member) -> Endpoint:
        return t.cast("Endpoint", self._pool.member(member.member_id))

    @contextlib.contextmanager
    def _noting_faults_of(self, member: Member) -> t.Iterator[None]:
        """Ends the block if the member's stream fails or its database is damaged, and excludes that member."""
        try:
            yield
        except DamagedDatabase as error:
            # A local write error takes precedence, so that it is not blamed on the member.
            os.fsync(self._target.descriptor)
            self._damaged.append(member)
            self._warnings.append(
                f"{member.label} has a damaged database ({error.problem}). It may not survive a restart, so check its "
                "disk and replace it (quorum.etcd.replace)"
            )
        except EtcdError as error:
            self._failures[member] = error
            self._warnings.append(f"{member.label} did not provide a snapshot: {error}")

    def _result(self, member: Member, received: Download, verified: Snapshot, verdict: Verdict) -> SnapshotResult:
        """Describes the verified snapshot of a member, with what the comparison has shown about it."""
        path = self._target.path
        refusal = check_current(member, verdict, self._cluster.has_quorum)
        is_stale = refusal is not None
        if is_stale and os.path.lexists(path):
            path += _STALE_SUFFIX
            require_replaceable(path)
        warnings = list(self._warnings)
        if not is_stale:
            warnings += agreement_warnings(member, verdict, len(self._cluster.voters), self._warnings)
        snapshot = verified._replace(
            path=path,
            hash=None,
            cluster_id=hex_id(self._cluster.cluster_id),
            member=member.name,
            taken_at=time_text(received.requested_at),
            is_stale=is_stale,
        )
        damaged = tuple(member.name for member in self._damaged)
        return SnapshotResult(self._cluster, snapshot, received.seconds, tuple(warnings), damaged, refusal)


def _sample(member: Member, snapshot: Snapshot, descriptor: int, earlier: t.Sequence[Sample]) -> Sample:
    """Returns the digests of a verified snapshot that a comparison with the `earlier` and later ones needs."""
    revision = snapshot.revision or 0
    compacted = max([snapshot.compacted_revision or 0, *(sample.compacted for sample in earlier)])
    revisions = {revision, *(sample.revision for sample in earlier if sample.revision < revision)}
    digests = key_digests(lambda position, size: os.pread(descriptor, size, position), compacted, revisions)
    return Sample(member, revision, compacted, digests)


def _require_no_v2_keys(pool: EndpointPool, cluster: Cluster, members: t.Iterable[Member]) -> tuple[str, ...]:
    """Raises Refused if the members' v2 API has keys, or hides them. Returns a warning if that is unknown."""
    if not any(map(may_have_v2_keys, cluster.versions)):
        return ()
    urls = [t.cast("Endpoint", pool.member(member.member_id)).url for member in members]
    listings = [list_v2_keys(url, pool.connection, pool.connection.request_timeout) for url in urls]
    # Each member has its own setting for the v2 API, so one that has not answered may be the only one that serves it.
    served = [listing for listing in listings if listing.is_served]
    keys = combined(served or [listing for listing in listings if listing.names is None] or listings)
    refusal = check_no_v2_keys(keys)
    if refusal:
        raise Refused(refusal)
    return tuple(unknown_warnings(keys))


def _require_writable(path: str) -> None:
    """Raises OSError if the path is a directory or its parent is not writable."""
    if os.path.isdir(path):
        raise IsADirectoryError(errno.EISDIR, os.strerror(errno.EISDIR), path)
    directory = os.path.dirname(path)
    if os.path.isdir(directory) and not os.access(directory, os.W_OK | os.X_OK):
        raise PermissionError(errno.EACCES, os.strerror(errno.EACCES), directory)


@contextlib.contextmanager
def partial_file(path: str) -> t.Iterator[int]:
    """Yields an exclusively locked file, and deletes it afterwards unless it was renamed. Git ignores both names."""
    final_path = path[: -len(PARTIAL_SUFFIX)]
    git_ignore.protect(path, final_path, final_path + _STALE_SUFFIX)
    descriptor = _open_locked(path)
    try:
        yield descriptor
    finally:
        if _is_same_file(path, descriptor):
            os.unlink(path)
        os.close(descriptor)


def _open_locked(path: str) -> int:
    """Opens or creates a private file, locks it and returns its descriptor. Raises Refused if another task has it."""
    descriptor = os.open(path, os.O_RDWR | os.O_CREAT | os.O_NOFOLLOW | os.O_CLOEXEC, 0o600)
    try:
        fcntl.flock(descriptor, fcntl.LOCK_EX | fcntl.LOCK_NB)
    except BlockingIOError:
        pass
    else:
        # The previous lock holder may have renamed the file.
        if _is_same_file(path, descriptor):
            os.fchmod(descriptor, 0o600)
            return descriptor
    os.close(descriptor)
    step = "Wait for that task to end, or give each task its own path."
    raise Refused(unusable_path(path, "another task is writing it", step))


def _is_same_file(path: str, descriptor: int) -> bool:
    try:
        return os.path.samestat(os.stat(path), os.fstat(descriptor))
    except FileNotFoundError:
        return False
