# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Checks and refusals for restoring a member from a snapshot."""

from __future__ import annotations

import typing as t

from ..refusals import refusal as codes
from ..refusals import terms
from ..refusals.advice import Advice, advise
from ..refusals.refusal import Refusal
from ..state import peer_urls, versions

# Revisions are signed 64-bit integers. This leaves half of their range for writes.
MAX_REVISION = 2**62


def data_dir_not_empty(data_dir: str, description: str) -> Refusal:
    return Refusal(
        codes.STALE_DATA,
        f"{data_dir} already holds data: {description}",
        "Check whether the data is still needed. To keep it under another name and restore, set replace.",
    )


def data_in_use(data_dir: str) -> Refusal:
    return Refusal(
        codes.DATA_IN_USE,
        f"a running etcd process is using the data in {data_dir}",
        "Stop it first.",
    )


def check_snapshot_version(path: str, data_version: str | None, release: str | None) -> Refusal | None:
    """Refuses a snapshot that is newer than the collection supports, or newer than the etcd binary's `release`.

    `data_version` is the snapshot's storage version or cluster version. A missing version is accepted.
    """
    snapshot_minor = versions.minor_of(data_version or "")
    binary_minor = versions.minor_of(release or "")
    if data_version and (snapshot_minor is None or snapshot_minor > versions.NEWEST_TESTED):
        return Refusal(
            codes.VERSION_UNSUPPORTED,
            f"{path} has the storage version {data_version}, and this release of quorum.etcd can restore only "
            f"snapshots of etcd {versions.format_minor(versions.NEWEST_TESTED)} or older",
            "Upgrade the collection, or run `etcdutl snapshot restore` of that etcd version on each host.",
        )
    if snapshot_minor is None or binary_minor is None or snapshot_minor <= binary_minor:
        return None
    needed = versions.format_minor(snapshot_minor)
    return Refusal(
        codes.VERSION_UNSUPPORTED,
        f"{path} is a snapshot of etcd {needed}, which etcd {release} cannot read",
        f"Install etcd {needed} or newer first.",
    )


def check_unique_addresses(initial_cluster: t.Mapping[str, tuple[str, ...]]) -> Refusal | None:
    """Refuses two members with the same peer address."""
    owners: dict[str, str] = {}
    for name, urls in initial_cluster.items():
        for address in sorted(peer_urls.addresses(urls)):
            if owners.setdefault(address, name) != name:
                return Refusal(
                    codes.INVALID_PEER_URL,
                    f"initial_cluster gives the address {address} to both {owners[address]} and {name}",
                    advise(
                        "Give each member its own peer URL in {}.", Advice("initial_cluster", terms.option("peer_urls"))
                    ),
                )
    return None


def check_revision_bump(revision: int, bump: int) -> Refusal | None:
    """Refuses a revision bump that would leave too few revisions for later writes."""
    if not bump or revision + bump <= MAX_REVISION:
        return None
    return Refusal(
        codes.REVISION_TOO_LARGE,
        f"an increase of {bump} would raise the revision {revision} above 2^62, and etcd fails when it overflows",
        "Use a smaller bump_revision or min_revision. They only have to cover the writes since the snapshot.",
    )


def revision_above(snapshot: int, known: t.Iterable[int | None], bump: int) -> int:
    """Returns a revision well above the known ones, at which a snapshot with the revision `snapshot` can start.

    It is that revision plus a multiple of `bump`, so that writes to the old cluster rarely change it.
    """
    plausible = [revision for revision in known if revision and _is_plausible(revision, bump)]
    # Half a bump is reserved for the writes that were not seen: those until the stop, and those of lost members.
    highest_possible = max([snapshot, *plausible]) + bump // 2
    bump_count = (highest_possible - snapshot) // bump + 1
    return snapshot + bump_count * bump


def _is_plausible(revision: int, bump: int) -> bool:
    """Returns whether a restore can start above this revision. A damaged database can have any number."""
    return revision < MAX_REVISION - 2 * bump


def check_revision_rises(snapshot: int, initial: int, replaced: int | None, bump: int) -> Refusal | None:
    """Refuses to start at the revision `initial` if the replaced data has a higher one.

    A user who keeps the `snapshot`'s own revision has chosen that. The advice adds a multiple of `bump` to it.
    """
    if initial == snapshot or replaced is None or replaced <= initial or not _is_plausible(replaced, bump):
        return None
    return Refusal(
        codes.REVISION_TOO_LARGE,
        f"the data to replace has the revision {replaced}, but the new cluster would start at {initial}, so watchers "
        "would miss writes",
        f"Give all members min_revision: {revision_above(snapshot, [replaced], bump)}, or the highest value that any "
        "host names. If the new cluster has already started on other hosts, also set a new initial_cluster_token.",
    )


def no_checksum(path: str) -> Refusal:
    return Refusal(
        codes.SNAPSHOT_DAMAGED,
        f"{path} has no checksum: it is truncated, or is a copy of member/snap/db from a data directory",
        advise(
            "Use a snapshot if you have one. A copied database lacks the writes that were only in the WAL, and changed "
            "values cannot be detected. To restore it anyway, use {}.",
            terms.setting("skip_hash_check", "true"),
        ),
    )


def too_large(path: str, limit: int) -> Refusal:
    return Refusal(
        codes.SNAPSHOT_TOO_LARGE,
        f"{path} unpacks to more than the limit of {limit} bytes",
        advise("If this is the right file, raise {}.", terms.option("max_size")),
    )


def unusable_archive(path: str, problem: str) -> Refusal:
    return Refusal(
        codes.NOT_A_SNAPSHOT, f"the archive {path} {problem}", "Extract the snapshot to restore, and give its path."
    )


def no_scratch_space(purpose: str, problem: str) -> Refusal:
    return Refusal(codes.TOO_LITTLE_ROOM, f"cannot {purpose}: {problem}", "Free disk space, then run this again.")


def rehearsal_failed(cause: str) -> Refusal:
    return Refusal(
        codes.REHEARSAL_FAILED,
        f"a temporary etcd did not serve the restored snapshot: {cause}",
        "If the cause is in the data, use another snapshot. Otherwise check the etcd binary and the free memory.",
    )
