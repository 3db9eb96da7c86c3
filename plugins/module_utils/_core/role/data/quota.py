# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Compares the snapshot of a restore or recovery with the quota of the new members."""

from __future__ import annotations

from ...config.flags import flag_name
from ...refusals import refusal as codes
from ...refusals import terms
from ...refusals.advice import advise
from ...refusals.refusal import Refusal
from ...service.preflight import quota_bytes
from ...state.sizes import size_text
from ..run.state import Run

_FLAG = "quota-backend-bytes"
_MIB = 1024 * 1024
# A restored member rewrites pages before its first client does: its members, its users, and a compaction.
_MAX_RESERVE_BYTES = 4 * _MIB
_RESERVE_DIVISOR = 20
_UNLIMITED_BYTES = 2**50


def quota_of(run: Run) -> int:
    """Returns the backend quota, in bytes, with which the host's member will start. A negative quota is unlimited."""
    settings = run.desired["settings"]
    if run.desired["is_foreign"]:
        instance = run.options["instance"]
        settings = instance["next_settings"] or instance["settings"]
    by_flag = {flag_name(key): value for key, value in settings.items()}
    return quota_bytes(str(by_flag.get(_FLAG) or ""))


def harmless_size(run: Run) -> int:
    """Returns the size of a database, in bytes, that leaves a quarter of every member's quota free."""
    quotas = [quota_of(host) for host in run.everywhere]
    return min((quota * 3 // 4 for quota in quotas if quota >= 0), default=_UNLIMITED_BYTES)


def _where_quota_is_set(run: Run) -> str:
    if run.desired["is_foreign"]:
        return "the configuration of each member"
    return "etcd_cluster_settings"


def _fits(size: int, quota: int) -> bool:
    """Returns whether a database of `size` bytes leaves some room within the quota. A negative quota is unlimited."""
    reserve = min(_MAX_RESERVE_BYTES, quota // _RESERVE_DIVISOR)
    return quota < 0 or size + reserve <= quota


def check_snapshot(run: Run) -> Refusal | None:
    """Refuses a snapshot that would fill any member's backend quota. One member's NOSPACE alarm stops all writes."""
    size = run.snapshot_contents["database_size"]
    too_small = [host for host in run.everywhere if not _fits(size, quota_of(host))]
    if not too_small:
        return None
    quotas = ", ".join(f"{size_text(quota_of(host))} on {host.host}" for host in too_small)
    # A quarter more than the database, rounded up to the next MiB.
    suggested = (size * 5 // 4 // _MIB + 1) * _MIB
    return Refusal(
        codes.QUOTA_EXCEEDED,
        f"the snapshot's database has {size_text(size)}, which leaves no room within the quota ({quotas}), so the "
        "new cluster would raise a NOSPACE alarm and reject writes",
        advise(
            "Set {} to {} or more in {}. To continue with this quota and free space afterwards, use {}.",
            _FLAG,
            str(suggested),
            _where_quota_is_set(run),
            terms.accept(codes.QUOTA_EXCEEDED),
        ),
    )


def may_exceed(run: Run, cluster_id: str) -> bool:
    """Returns whether the restore of the cluster `cluster_id` may continue although its snapshot fills the quota."""
    # Once a host has the new cluster's data, a refusal would prolong the outage.
    is_begun = any(host["data_dir"]["cluster_id"] == cluster_id for host in run.hosts)
    return is_begun or codes.QUOTA_EXCEEDED in run.options["accept"]


def exceeded_text(run: Run) -> str:
    """Returns a warning if the restored database fills a member's backend quota, or else an empty string."""
    if check_snapshot(run) is None:
        return ""
    return (
        "The restored database fills the quota, so writes raise a NOSPACE alarm. Run quorum.etcd.maintain to free the "
        f"space of its history. If that is not enough, raise {_FLAG} in {_where_quota_is_set(run)}."
    )
