# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The rules for copying keys from a backup into a running cluster."""

from __future__ import annotations

import typing as t

from ..records.keys import KeyCount, Outcomes
from ..refusals import refusal as codes
from ..refusals import terms
from ..refusals.advice import Text, advise, in_order
from ..refusals.alarms import FREE_SPACE
from ..refusals.refusal import Refusal
from ..state.model import CORRUPT, NOSPACE, Cluster, Status, hex_id
from ..state.quorum import has_alarm
from ..state.sizes import size_text
from .patterns import patterns_text, printable

# What becomes of a selected key.
CREATE = "create"
OVERWRITE = "overwrite"
SAME = "same"
DIFFERENT = "different"
# The key differs, because the cluster has marked the object for deletion.
TERMINATING = "terminating"
# The key differs, because it now records the allocation of another Kubernetes object.
REASSIGNED = "reassigned"
LEASE_GONE = "lease_gone"
# The key's lease exists, but its client has deleted the key, as it does to release a lock.
RELEASED = "released"
# The key differs, because a client has taken it over with another lease.
TAKEN_OVER = "taken_over"
# A client has written the key since the plan, so it is left alone.
CHANGED_SINCE_PLAN = "changed_since_plan"
# The key was restored, and a client has already changed or deleted it.
CHANGED_AGAIN = "changed_again"
TOO_LARGE = "too_large"
# Some seconds after the restore, a client has deleted the key, which may be that client's job.
GONE = "gone"
# Like GONE, for a Kubernetes object that no controller brings back.
OBJECT_LOST = "object_lost"
# At the end of the wait, Kubernetes could still give the node port or the cluster IP of a Service to another one.
UNRESERVED = "unreserved"

# The `mod_revision` of a selected key that the plan leaves alone.
NO_WRITE = -1
SHOWN_NAMES = 10
_NAMES_IN_SENTENCE = 3
# The overhead of a stored key: its revision, its other fields and its element in a page.
_RECORD_BYTES = 64
# A page may stay half empty.
_PAGE_FACTOR = 2
# etcd adds the size of a request to that of the file, even if it fits into free pages.
_REQUEST_BYTES = 1536 * 1024


class Record(t.NamedTuple):
    """A key to restore. It is written only if its `mod_revision` in the cluster still matches; 0 means missing."""

    key: bytes
    value: bytes
    lease: int = 0
    mod_revision: int = 0

    @property
    def size(self) -> int:
        return len(self.key) + len(self.value) + _RECORD_BYTES

    @property
    def is_write(self) -> bool:
        return self.mod_revision != NO_WRITE

    def __repr__(self) -> str:
        return f"Record({self.key!r})"


class Live(t.NamedTuple):
    """The state of a key in the running cluster, compared with the backup. The default is a missing key."""

    mod_revision: int = 0
    has_same_value: bool = False
    lease: int = 0


class SourceBackup(t.NamedTuple):
    """The backup from which keys are restored.

    `cluster_id` is None without a metadata record. `has_other_history` means that the members' data has other writes.
    `successors` are the IDs of the clusters that a restore or recovery has made in its place.
    """

    cluster_id: str | None
    member_ids: t.Sequence[str]
    revision: int
    has_other_history: bool
    successors: t.Sequence[str] = ()


class Tally:
    """The number of keys for each outcome of a restore, with the first few names."""

    def __init__(self) -> None:
        self.outcomes: Outcomes = {}

    def add(self, outcome: str, key: bytes) -> None:
        keys = self.outcomes.setdefault(outcome, {"count": 0, "names": []})
        keys["count"] += 1
        if len(keys["names"]) < SHOWN_NAMES:
            keys["names"].append(printable(key))


def count_text(count: int) -> str:
    return "1 key" if count == 1 else f"{count} keys"


def first_names(keys: KeyCount, limit: int) -> list[str]:
    """Returns up to `limit` key names, followed by `and N more` if there are further keys."""
    names = keys["names"][:limit]
    hidden = keys["count"] - len(names)
    if hidden:
        return [*names, f"and {hidden} more"]
    return names


def describe_key_count(keys: KeyCount, limit: int = _NAMES_IN_SENTENCE) -> str:
    """Returns the number of keys, with the first names in parentheses."""
    return f"{count_text(keys['count'])} ({', '.join(first_names(keys, limit))})"


def describe_keys(keys: t.Collection[bytes]) -> str:
    return describe_key_count({"count": len(keys), "names": list(map(printable, sorted(keys)[:SHOWN_NAMES]))})


def has_writes(outcomes: Outcomes) -> bool:
    return CREATE in outcomes or OVERWRITE in outcomes


def count_writes(outcomes: Outcomes) -> int:
    return sum(outcomes[outcome]["count"] for outcome in (CREATE, OVERWRITE) if outcome in outcomes)


def plan_key(live: Live, lease: int, is_lease_gone: bool, may_overwrite: bool) -> str:
    """Returns what a restore does with a key that has this `lease` in the backup, given its state in the cluster."""
    if live.has_same_value:
        return SAME
    if is_lease_gone:
        # Without its lease, a lock or a leader key would never expire.
        return LEASE_GONE
    if not live.mod_revision:
        return CREATE
    if lease and live.lease not in (0, lease):
        # A lock or a leader key would return to its former holder.
        return TAKEN_OVER
    if may_overwrite:
        return OVERWRITE
    return DIFFERENT


def split_index(batch: t.Sequence[Record], is_attached: t.Callable[[Record], bool]) -> int:
    """Returns where to split an oversized batch: before its last unattached record, or else before its last one."""
    last = len(batch) - 1
    for index in range(last, 0, -1):
        if not is_attached(batch[index]):
            return index
    return last


def no_keys_selected(patterns: t.Sequence[str]) -> Refusal:
    return Refusal(
        codes.NO_KEYS_SELECTED,
        f"no key in the source matches {patterns_text(patterns)}",
        "A pattern must match the whole key, so end a prefix with *, and give several patterns as a list. If the keys "
        "are newer than the backup, set etcd_cluster_restore_until to an entry at which they existed. If they were "
        "already deleted, choose an earlier entry, revision or backup. With neither etcd_cluster_restore_until nor "
        "etcd_cluster_restore_revision, --check lists their deletions.",
    )


def check_patterns(unmatched: t.Sequence[str], accept: t.Sequence[str]) -> Refusal | None:
    """Refuses a selection of which some patterns match no key, because the run would restore only a part of it."""
    if not unmatched:
        return None
    return Refusal(
        codes.UNMATCHED_PATTERN,
        f"no key in the source matches {patterns_text(unmatched)}, so only a part of the selection would be restored",
        advise(
            "Correct or remove such a pattern. It must match the whole key, so end a prefix with *. If its keys did "
            "not exist in that state, restore them from another one in a separate run. To restore only the keys of "
            "the other patterns, use {}.",
            terms.accept(",".join([*accept, codes.UNMATCHED_PATTERN])),
        ),
    )


def check_source(source: SourceBackup, cluster: Cluster, accept: t.Sequence[str]) -> Refusal | None:
    """Refuses a backup that is neither from the running cluster's own past, nor of a cluster that it has replaced."""
    cluster_id = hex_id(cluster.cluster_id)
    if cluster_id in source.successors:
        return None
    revision = max(status.revision for status in cluster.statuses)
    member_ids = {hex_id(member.member_id) for member in cluster.members}
    if source.cluster_id not in (None, cluster_id):
        evidence = f"it has the cluster ID {source.cluster_id}, and no restore or recovery has replaced its state"
    elif source.cluster_id is None and member_ids.isdisjoint(source.member_ids):
        evidence = "it has none of the present members"
    elif source.revision > revision:
        evidence = f"it has revision {source.revision}, and the cluster only {revision}"
    elif source.has_other_history:
        evidence = "the members have other writes, as happens if a cluster is created again with the same IDs"
    else:
        return None
    return Refusal(
        codes.OTHER_CLUSTER_BACKUP,
        f"the backup is not from the running cluster {cluster_id}: {evidence}",
        advise(
            "Check the inventory and etcd_cluster_restore_from. To copy the keys from this backup, use {}.",
            terms.accept(",".join([*accept, codes.OTHER_CLUSTER_BACKUP])),
        ),
    )


def check_alarms(cluster: Cluster) -> Refusal | None:
    """Refuses if a CORRUPT or NOSPACE alarm keeps the cluster from accepting writes."""
    if has_alarm(cluster, CORRUPT):
        step = advise("Find the damaged member ({}), and repair it first.", terms.playbook("status"))
        return Refusal(codes.MEMBER_CORRUPT, "the cluster has a CORRUPT alarm, and rejects reads and writes", step)
    if has_alarm(cluster, NOSPACE):
        step = advise("Free space and disarm it ({}).", FREE_SPACE)
        return Refusal(codes.QUOTA_EXCEEDED, "the cluster has a NOSPACE alarm, and rejects writes", step, binding=True)
    return None


def check_quota(
    cluster: Cluster, size: int, configured_quota: int, safe_revision: t.Callable[[], int | None]
) -> Refusal | None:
    """Refuses to write `size` bytes of keys if a member's database could exceed its quota.

    `configured_quota` applies to a member that does not report its own. `safe_revision` returns a revision at which a
    compaction loses no key. It is slow, so it is called only for a refusal.
    """
    needed = _PAGE_FACTOR * size
    for status in cluster.statuses:
        quota = status.db_size_quota or configured_quota
        if needed and 0 < quota < _size_after(status, needed):
            member = cluster.member(status.member_id)
            label = member.label if member else "a member"
            return Refusal(
                codes.QUOTA_EXCEEDED,
                f"the keys need up to {size_text(needed)}, and the database of {label} already has "
                f"{size_text(status.db_size)} of its quota of {size_text(quota)}. A NOSPACE alarm would "
                "stop the writes of all clients",
                _quota_step(cluster, needed, quota, safe_revision),
            )
    return None


def _quota_step(cluster: Cluster, needed: int, quota: int, safe_revision: t.Callable[[], int | None]) -> Text:
    """Returns the next step for keys that exceed the quota: raise it with 25% to spare, or compact the history."""
    sufficient = max(_size_after(status, needed) for status in cluster.statuses) * 5 // 4
    step = f"Set quota-backend-bytes to {sufficient} or more on all members, or restore fewer keys in each run."
    # Deleted values take up space until a compaction.
    revision = safe_revision() if needed < quota else None
    if revision is None:
        return step
    template = "If no client needs the history, you can free its space: run etcdctl compaction --physical {}, then {}."
    defragment = terms.playbook("maintain", defrag_threshold="0", defrag_min_size="0")
    return in_order(step, advise(template, str(revision), defragment))


def _size_after(status: Status, needed: int) -> int:
    """Returns the largest size that etcd may compare with the member's quota while `needed` bytes are written."""
    # Before 3.4, etcd does not report the size in use.
    in_use = status.db_size_in_use or status.db_size
    return max(status.db_size, in_use + needed) + min(needed, _REQUEST_BYTES)
